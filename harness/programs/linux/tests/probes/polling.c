// poll, select and epoll.
#include "probe.h"
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/select.h>
#include <sys/timerfd.h>

static int reader, writer;

static void open_pipe(void) {
    int ends[2];
    MUST(pipe2(ends, O_NONBLOCK));
    reader = ends[0], writer = ends[1];
}

static void put(int fd) { MUST(write(fd, "x", 1)); }

CASE(poll) {
    open_pipe();
    struct pollfd entries[] = {
        {reader, POLLIN | POLLRDNORM, -1}, {writer, POLLIN | POLLWRNORM, -1}, {-1, POLLIN, -1},
        {CLOSED_FD, 0, -1}, {reader, 0, -1},
    };
    for (int round = 0; round < 3; round++) {
        if (round == 1) put(writer);
        if (round == 2) close(writer);
        SHOW(poll(entries, COUNT(entries), -1));
        for (size_t i = 0; i < COUNT(entries); i++) TEXT(event_names(entries[i].revents));
    }
    SHOW(poll(unmapped, 1, 0));
    SHOW(syscall(SYS_poll, entries, INT_MAX, 0));
    int64_t start = nanoseconds(CLOCK_MONOTONIC);
    SHOW(poll(NULL, 0, 3));
    SHOW(nanoseconds(CLOCK_MONOTONIC) - start >= 3000000);
    SHOW(ppoll(NULL, 0, &(struct timespec){0, -1}, NULL));
    struct timespec left = *MILLISECONDS(1);
    SHOW(syscall(SYS_ppoll, NULL, 0, &left, NULL, 8));
    SHOW(left.tv_nsec);
}

CASE(select) {
    open_pipe();
    fd_set in, out, other;
    for (int round = 0; round < 3; round++) {
        if (round == 1) put(writer);
        if (round == 2) close(reader), reader = 0;
        FD_ZERO(&in);
        FD_SET(reader, &in);
        FD_SET(writer, &in);
        out = other = in;
        SHOW(select(writer + 1, &in, &out, &other, NULL));
        say("in %lx, out %lx, other %lx", in.fds_bits[0], out.fds_bits[0], other.fds_bits[0]);
    }
    FD_SET(20, &in);
    SHOW(select(21, &in, NULL, NULL, NULL));
    SHOW(select(-1, NULL, NULL, NULL, NULL));
    SHOW(syscall(SYS_select, 0, NULL, NULL, NULL, &(struct timeval){-1, 0}));
    open_pipe();
    FD_ZERO(&in);
    FD_SET(reader, &in);
    struct timeval left = {0, 2000};
    SHOW(syscall(SYS_select, reader + 1, &in, NULL, NULL, &left));
    SHOW(left.tv_usec + in.fds_bits[0]);
    FD_SET(reader, &in);
    left.tv_sec = 1000;
    pid_t child = FORK(put(writer));
    SHOW(select(reader + 1, &in, NULL, NULL, &left));
    SHOW(left.tv_sec > 900 && left.tv_sec <= 1000);
    REAP(child);
}

CASE(masks_apply_during_the_wait) {
    struct epoll_event event;
    sigset_t none, now;
    sigemptyset(&none);
    handle(SIGUSR1, count_signal, SA_RESTART);
    block(SIGUSR1);
    raise(SIGUSR1);
    SHOW(ppoll(NULL, 0, NULL, &none));
    raise(SIGUSR1);
    SHOW(pselect(0, NULL, NULL, NULL, NULL, &none));
    raise(SIGUSR1);
    SHOW(epoll_pwait(epoll_create1(0), &event, 1, -1, &none));
    SHOW(handled[SIGUSR1]);
    // A ready descriptor comes before a signal, which stays pending.
    raise(SIGUSR1);
    SHOW(ppoll(&(struct pollfd){0, POLLIN}, 1, NULL, &none));
    SHOW(handled[SIGUSR1]);
    sigprocmask(SIG_BLOCK, NULL, &now);
    SHOW(sigismember(&now, SIGUSR1));
}

CASE(waits_are_never_restarted) {
    struct epoll_event event;
    start_interrupting(count_signal, SA_RESTART);
    SHOW(poll(NULL, 0, -1));
    SHOW(select(0, NULL, NULL, NULL, NULL));
    SHOW(epoll_wait(epoll_create1(0), &event, 1, PATIENCE));
}

static int watch(int epoll, int operation, int fd, uint32_t events) {
    return epoll_ctl(epoll, operation, fd, &(struct epoll_event){events, {.u64 = fd}});
}

// The ready descriptors with their events, in the order in which epoll returns them.
static const char *ready(int epoll, int most, int timeout) {
    static char text[512];
    struct epoll_event events[8];
    int count = MUST(epoll_wait(epoll, events, most, timeout));
    text[0] = 0;
    for (int i = 0; i < count; i++)
        sprintf(text + strlen(text), "%ld:%s; ", events[i].data.u64, event_names(events[i].events));
    return text;
}

CASE(epoll_errors) {
    struct epoll_event event;
    open_pipe();
    SHOW(epoll_create(0));
    SHOW(epoll_create1(1));
    int epoll = SHOW(epoll_create1(EPOLL_CLOEXEC));
    SHOW(fcntl(epoll, F_GETFD));
    SHOW(watch(epoll, EPOLL_CTL_MOD, reader, EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_DEL, reader, 0));
    SHOW(watch(epoll, EPOLL_CTL_ADD, reader, EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_ADD, reader, EPOLLIN));
    SHOW(watch(epoll, 9, reader, EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_ADD, epoll, EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_ADD, CLOSED_FD, EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_ADD, file_with("file", ""), EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_ADD, open(".", O_RDONLY), EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_ADD, 0, EPOLLIN));
    SHOW(watch(reader, EPOLL_CTL_ADD, writer, EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_MOD, reader, EPOLLIN | EPOLLEXCLUSIVE));
    SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, writer, NULL));
    SHOW(epoll_ctl(epoll, EPOLL_CTL_DEL, reader, NULL));
    SHOW(epoll_wait(epoll, &event, 0, 0));
    SHOW(epoll_wait(reader, &event, 1, 0));
    SHOW(epoll_wait(epoll, &event, 1, 2));
    SHOW(syscall(SYS_epoll_pwait2, epoll, &event, 1, MILLISECONDS(1), NULL, 8));
    SHOW(read(epoll, buffer, 8));
}

CASE(level_triggered) {
    int epoll = epoll_create1(0);
    open_pipe();
    watch(epoll, EPOLL_CTL_ADD, reader, EPOLLIN);
    TEXT(ready(epoll, 8, 0));
    put(writer);
    TEXT(ready(epoll, 8, 0));
    TEXT(ready(epoll, 8, 0));
    watch(epoll, EPOLL_CTL_ADD, writer, EPOLLOUT);
    // Ready descriptors take turns.
    for (int i = 0; i < 4; i++) TEXT(ready(epoll, 1, 0));
    MUST(read(reader, buffer, 9));
    TEXT(ready(epoll, 8, 0));
    watch(epoll, EPOLL_CTL_MOD, reader, 0);
    close(writer);
    TEXT(ready(epoll, 8, 0));
}

CASE(edge_triggered) {
    int epoll = epoll_create1(0);
    open_pipe();
    put(writer);
    watch(epoll, EPOLL_CTL_ADD, reader, EPOLLIN | EPOLLET);
    TEXT(ready(epoll, 8, 0));
    TEXT(ready(epoll, 8, 0));
    put(writer);
    TEXT(ready(epoll, 8, 0));
    MUST(read(reader, buffer, 1));
    TEXT(ready(epoll, 8, 0));
    watch(epoll, EPOLL_CTL_MOD, reader, EPOLLIN | EPOLLET);
    TEXT(ready(epoll, 8, 0));
    put(writer);
    MUST(read(reader, buffer, 9));
    TEXT(ready(epoll, 8, 0));
    watch(epoll, EPOLL_CTL_DEL, reader, 0);
    watch(epoll, EPOLL_CTL_ADD, writer, EPOLLOUT | EPOLLET);
    TEXT(ready(epoll, 8, 0));
    MUST(write(writer, buffer, sizeof buffer));
    TEXT(ready(epoll, 8, 0));
    MUST(read(reader, buffer, sizeof buffer));
    TEXT(ready(epoll, 8, 0));
    close(reader);
    TEXT(ready(epoll, 8, 0));
    TEXT(ready(epoll, 8, 0));
}

CASE(edges_of_counters_and_timers) {
    int epoll = epoll_create1(0), counter = eventfd(0, 0), timer = timerfd_create(CLOCK_MONOTONIC, 0);
    watch(epoll, EPOLL_CTL_ADD, counter, EPOLLIN | EPOLLET);
    watch(epoll, EPOLL_CTL_ADD, timer, EPOLLIN | EPOLLET);
    for (int i = 0; i < 2; i++) {
        eventfd_write(counter, 1);
        TEXT(ready(epoll, 8, 0));
        timerfd_settime(timer, 0, &(struct itimerspec){{0}, *MILLISECONDS(1)}, NULL);
        TEXT(ready(epoll, 8, PATIENCE));
        TEXT(ready(epoll, 8, 0));
    }
}

CASE(one_shot) {
    int epoll = epoll_create1(0);
    open_pipe();
    watch(epoll, EPOLL_CTL_ADD, reader, EPOLLIN | EPOLLONESHOT);
    put(writer);
    TEXT(ready(epoll, 8, 0));
    put(writer);
    close(writer);
    TEXT(ready(epoll, 8, 0));
    SHOW(watch(epoll, EPOLL_CTL_ADD, reader, EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_MOD, reader, EPOLLIN | EPOLLONESHOT));
    TEXT(ready(epoll, 8, 0));
    TEXT(ready(epoll, 8, 0));
}

CASE(nested) {
    int outer = epoll_create1(0), inner = epoll_create1(0), edge = epoll_create1(0);
    open_pipe();
    watch(inner, EPOLL_CTL_ADD, reader, EPOLLIN);
    SHOW(watch(outer, EPOLL_CTL_ADD, inner, EPOLLIN | EPOLLOUT));
    SHOW(watch(edge, EPOLL_CTL_ADD, inner, EPOLLIN | EPOLLET));
    SHOW(watch(inner, EPOLL_CTL_ADD, outer, EPOLLIN));
    EVENTS(outer);
    pid_t child = FORK(put(writer));
    TEXT(ready(outer, 8, PATIENCE));
    REAP(child);
    EVENTS(outer);
    TEXT(ready(edge, 8, 0));
    TEXT(ready(edge, 8, 0));
    put(writer);
    TEXT(ready(edge, 8, 0));
    MUST(read(reader, buffer, 9));
    TEXT(ready(outer, 8, 0));
}

CASE(an_entry_lasts_as_long_as_its_description) {
    int epoll = epoll_create1(0);
    open_pipe();
    int copy = dup(reader);
    put(writer);
    watch(epoll, EPOLL_CTL_ADD, reader, EPOLLIN);
    SHOW(watch(epoll, EPOLL_CTL_ADD, copy, EPOLLIN));
    TEXT(ready(epoll, 8, 0));
    SHOW(watch(epoll, EPOLL_CTL_DEL, copy, 0));
    close(reader);
    TEXT(ready(epoll, 8, 0));
    SHOW(watch(epoll, EPOLL_CTL_DEL, reader, 0));
    SHOW(eventfd(0, 0) == reader);
    SHOW(watch(epoll, EPOLL_CTL_DEL, reader, 0));
    SHOW(watch(epoll, EPOLL_CTL_ADD, reader, EPOLLOUT));
    close(copy);
    TEXT(ready(epoll, 8, 0));
    IN_CHILD(SHOW(watch(epoll, EPOLL_CTL_DEL, reader, 0)));
    TEXT(ready(epoll, 8, 0));
}

static void *wait_for_one(void *epoll) { return (void *)ready(*(int *)epoll, 1, PATIENCE); }

CASE(adding_wakes_a_waiting_thread) {
    int epoll = epoll_create1(0), counter = eventfd(1, 0);
    pthread_t thread = start_thread(wait_for_one, &epoll);
    sched_yield();
    watch(epoll, EPOLL_CTL_ADD, counter, EPOLLIN);
    TEXT((char *)join(thread));
}
