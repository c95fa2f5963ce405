// Pipes, and the descriptors for events, timers and signals.
#include "probe.h"
#include <sys/eventfd.h>
#include <sys/signalfd.h>
#include <sys/timerfd.h>

static int reader, writer;

static void open_pipe(int flags) {
    int ends[2];
    MUST(pipe2(ends, flags));
    reader = ends[0], writer = ends[1];
}

CASE(basics) {
    struct stat status;
    SHOW(pipe2((int[2]){}, O_APPEND));
    SHOW(pipe(unmapped));
    open_pipe(O_NONBLOCK | O_CLOEXEC);
    SHOW(reader);
    SHOW(fcntl(reader, F_GETFL));
    SHOW(fcntl(writer, F_GETFL));
    SHOW(fcntl(writer, F_GETFD));
    SHOW(fstat(reader, &status) ?: (long)status.st_mode);
    EVENTS(reader);
    EVENTS(writer);
    SHOW(read(reader, buffer, 9));
    SHOW(read(reader, buffer, 0));
    SHOW(write(writer, "", 0));
    SHOW(write(writer, "abc", 3));
    SHOW(writev(writer, (struct iovec[]){{"de", 2}, {"f", 1}}, 2));
    SHOW(unread(reader));
    EVENTS(reader);
    DATA(read(reader, buffer, 4));
    SHOW(read(writer, buffer, 1));
    SHOW(write(reader, "x", 1));
    SHOW(lseek(reader, 0, SEEK_SET));
    SHOW(pread(reader, buffer, 1, 0));
    SHOW(pwrite(writer, "x", 1, 0));
    close(writer);
    EVENTS(reader);
    DATA(read(reader, buffer, 9));
    EVENTS(reader);
    DATA(read(reader, buffer, 9));
}

CASE(capacity) {
    open_pipe(O_NONBLOCK);
    SHOW(fcntl(writer, F_GETPIPE_SZ));
    SHOW(write(writer, buffer, sizeof buffer));
    SHOW(write(writer, buffer, 1));
    EVENTS(writer);
    SHOW(read(reader, buffer, 100));
    EVENTS(writer);
    SHOW(write(writer, buffer, 101));
    SHOW(read(reader, buffer, PAGE - 100));
    EVENTS(writer);
    SHOW(write(writer, buffer, 100));
    // A write of at most PIPE_BUF bytes is never split.
    SHOW(write(writer, buffer, PIPE_BUF));
    SHOW(read(reader, buffer, sizeof buffer));
    SHOW(fcntl(writer, F_SETPIPE_SZ, 5000));
    SHOW(write(writer, buffer, sizeof buffer));
    SHOW(fcntl(writer, F_SETPIPE_SZ, PAGE));
}

CASE(broken) {
    open_pipe(0);
    close(reader);
    EVENTS(writer);
    IN_CHILD(SHOW(write(writer, "x", 1)));
    handle(SIGPIPE, count_signal, 0);
    SHOW(write(writer, "", 0));
    SHOW(write(writer, "x", 1));
    SHOW(handled[SIGPIPE]);
    signal(SIGPIPE, SIG_IGN);
    SHOW(write(writer, "x", 1));
}

CASE(blocking_writes_are_whole) {
    open_pipe(0);
    pid_t child = FORK(close(reader); _exit(write(writer, buffer, sizeof buffer) == sizeof buffer ? 0 : 1));
    close(writer);
    long total = 0;
    for (long len; (len = MUST(read(reader, buffer, 5000)));) total += len;
    SHOW(total);
    REAP(child);
}

CASE(an_interrupted_write_returns_its_progress) {
    open_pipe(0);
    start_interrupting(count_signal, SA_RESTART);
    SHOW(write(writer, buffer, sizeof buffer));
    start_interrupting(count_signal, 0);
    SHOW(write(writer, buffer, 1));
}

CASE(small_writes_do_not_mix) {
    open_pipe(0);
    for (char letter = 'a'; letter < 'd'; letter++)
        FORK(memset(buffer, letter, 3000); for (int i = 0; i < 40; i++) MUST(write(writer, buffer, 3000)));
    close(writer);
    FILE *input = fdopen(reader, "r");
    int whole = 0;
    while (fread(buffer, 3000, 1, input)) whole += memcmp(buffer, buffer + 1, 2999) == 0;
    SHOW(whole);
    while (wait(NULL) > 0) {}
}

static long take(int fd) {
    uint64_t count;
    return read(fd, &count, 8) < 0 ? -1 : (long)count;
}

static long add(int fd, uint64_t count) { return write(fd, &count, 8); }

CASE(eventfd) {
    SHOW(eventfd(0, 2));
    int fd = SHOW(eventfd(3, EFD_NONBLOCK));
    SHOW(fcntl(fd, F_GETFL));
    EVENTS(fd);
    SHOW(add(fd, 4));
    SHOW(read(fd, buffer, 7));
    SHOW(write(fd, buffer, 7));
    SHOW(take(fd));
    SHOW(take(fd));
    SHOW(add(fd, 0));
    EVENTS(fd);
    SHOW(add(fd, UINT64_MAX));
    SHOW(add(fd, UINT64_MAX - 1));
    EVENTS(fd);
    SHOW(add(fd, 1));
    SHOW(read(fd, buffer, 100));
    int semaphore = eventfd(2, EFD_SEMAPHORE | EFD_NONBLOCK);
    for (int i = 0; i < 3; i++) SHOW(take(semaphore));
    int blocking = eventfd(0, 0);
    pid_t child = FORK(add(blocking, 9));
    SHOW(take(blocking));
    REAP(child);
}

CASE(timerfd) {
    struct itimerspec old;
    SHOW(timerfd_create(99, 0));
    SHOW(timerfd_create(CLOCK_MONOTONIC, 1));
    int fd = SHOW(timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK));
    SHOW(take(fd));
    SHOW(add(fd, 1));
    SHOW(timerfd_settime(fd, 0, &(struct itimerspec){{0}, {0, 1000000000}}, NULL));
    SHOW(timerfd_settime(0, 0, &(struct itimerspec){}, NULL));
    SHOW(timerfd_settime(fd, 0, &(struct itimerspec){{7, 0}, {1000, 0}}, NULL));
    EVENTS(fd);
    SHOW(timerfd_settime(fd, 0, &(struct itimerspec){{0}, *MILLISECONDS(2)}, &old));
    SHOW(old.it_interval.tv_sec == 7 && old.it_value.tv_sec > 900 && old.it_value.tv_sec <= 1000);
    AWAIT(fd, POLLIN);
    EVENTS(fd);
    SHOW(read(fd, buffer, 7));
    SHOW(take(fd));
    SHOW(take(fd));
    SHOW(timerfd_gettime(fd, &old) ?: old.it_value.tv_sec + old.it_value.tv_nsec);
    // Setting the timer discards its expirations.
    MUST(timerfd_settime(fd, TFD_TIMER_ABSTIME, &(struct itimerspec){{0}, {0, 1}}, NULL));
    AWAIT(fd, POLLIN);
    MUST(timerfd_settime(fd, 0, &(struct itimerspec){}, NULL));
    SHOW(take(fd));
    // A periodic timer that began 2,500 seconds ago has expired three times.
    int wall = timerfd_create(CLOCK_REALTIME, 0);
    SHOW(timerfd_settime(wall, TFD_TIMER_ABSTIME, &(struct itimerspec){{1000, 0}, {time(NULL) - 2500, 0}}, NULL));
    SHOW(take(wall));
    MUST(timerfd_settime(wall, 0, &(struct itimerspec){*MILLISECONDS(1), *MILLISECONDS(1)}, NULL));
    SHOW(take(wall) >= 1 && take(wall) >= 1);
}

CASE(signalfd) {
    struct signalfd_siginfo found[3];
    block(SIGUSR1), block(SIGUSR2), block(SIGCHLD);
    int fd = SHOW(signalfd(-1, only(SIGUSR1), SFD_NONBLOCK));
    SHOW(signalfd(0, only(SIGUSR1), 0));
    SHOW(read(fd, found, sizeof found));
    kill(getpid(), SIGUSR2);
    EVENTS(fd);
    sigqueue(getpid(), SIGUSR1, (union sigval){42});
    EVENTS(fd);
    SHOW(read(fd, found, 100));
    sigset_t *both = only(SIGUSR1);
    sigaddset(both, SIGUSR2);
    SHOW(signalfd(fd, both, 0));
    SHOW(read(fd, found, sizeof found));
    for (int i = 0; i < 2; i++)
        say("signal %d, code %d, value %d, mine: %d", found[i].ssi_signo, found[i].ssi_code, found[i].ssi_int,
            (pid_t)found[i].ssi_pid == getpid());
    EVENTS(fd);
    pid_t child = FORK(_exit(5));
    SHOW(read(signalfd(-1, only(SIGCHLD), 0), found, sizeof found));
    say("code %d, status %d, of the child: %d", found->ssi_code, found->ssi_status, (pid_t)found->ssi_pid == child);
    REAP(child);
}
