// Further things that servers expect: watches, terminals, asynchronous I/O, copies, semaphores and scheduling.
#include "sockets.h"

#include <linux/aio_abi.h>
#include <sched.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <sys/sem.h>
#include <termios.h>

static void show_watched(int fd) {
    long len = read(fd, buffer, sizeof buffer);
    for (long at = 0; at < len;) {
        struct inotify_event *event = (void *)(buffer + at);
        say("watch %d: %#x %s%s", event->wd, event->mask, event->len ? event->name : "", event->cookie ? " with a cookie" : "");
        at += sizeof *event + event->len;
    }
}

CASE(watches) {
    int fd = MUST(inotify_init1(IN_NONBLOCK));
    MUST(mkdir("folder", 0755));
    SHOW(inotify_add_watch(fd, "missing", IN_ALL_EVENTS));
    SHOW(inotify_add_watch(fd, "folder", 0));
    SHOW(inotify_add_watch(fd, "folder", IN_ALL_EVENTS & ~IN_ACCESS));
    SHOW(read(fd, buffer, 100));
    int file = MUST(open("folder/new", O_CREAT | O_WRONLY, 0644));
    SHOW(inotify_add_watch(fd, "folder/new", IN_MODIFY | IN_ONLYDIR));
    MUST(write(file, "a", 1));
    MUST(write(file, "b", 1));
    MUST(fchmod(file, 0600));
    MUST(close(file));
    MUST(rename("folder/new", "folder/settings"));
    EVENTS(fd);
    SHOW(unread(fd));
    SHOW(read(fd, buffer, 8));
    show_watched(fd);
    SHOW(inotify_add_watch(fd, "folder/settings", IN_DELETE_SELF | IN_MOVE_SELF));
    MUST(rename("folder/settings", "moved"));
    show_watched(fd);
    MUST(unlink("moved"));
    show_watched(fd);
    MUST(mkdir("folder/inner", 0755));
    SHOW(inotify_rm_watch(fd, 1));
    SHOW(inotify_rm_watch(fd, 1));
    show_watched(fd);
}

CASE(terminals) {
    int master = MUST(posix_openpt(O_RDWR | O_NOCTTY));
    MUST(unlockpt(master));
    int slave = MUST(open(ptsname(master), O_RDWR | O_NOCTTY));
    SHOW(isatty(slave));
    MUST(write(slave, "out\n", 4));
    await_bytes(master, 5);
    DATA(read(master, buffer, 100));
    struct termios settings;
    MUST(tcgetattr(slave, &settings));
    settings.c_lflag &= ~ECHO;
    MUST(tcsetattr(slave, TCSANOW, &settings));
    MUST(write(master, "one\rtwo\n\4", 9));
    for (int line = 0; line < 3; line++) DATA(read(slave, buffer, 100));
    struct winsize size = {24, 80};
    MUST(ioctl(master, TIOCSWINSZ, &size));
    size.ws_col = 0;
    MUST(ioctl(slave, TIOCGWINSZ, &size));
    SHOW(size.ws_col);
    MUST(close(slave));
    SHOW(read(master, buffer, 100));
}

CASE(descriptors_of_processes) {
    pid_t child = FORK(pause());
    int fd = MUST(syscall(SYS_pidfd_open, child, 0));
    EVENTS(fd);
    SHOW(syscall(SYS_pidfd_send_signal, fd, SIGTERM, NULL, 0));
    AWAIT(fd, POLLIN);
    REAP(child);
    SHOW(syscall(SYS_pidfd_send_signal, fd, SIGTERM, NULL, 0));
    SHOW(syscall(SYS_pidfd_send_signal, file_with("file", ""), SIGTERM, NULL, 0));
}

static void *await_request(void *context) {
    struct io_event event;
    return (void *)syscall(SYS_io_getevents, context, 1, 1, &event, NULL);
}

CASE(asynchronous_io) {
    aio_context_t context = 0;
    MUST(syscall(SYS_io_setup, 8, &context));
    int fd = file_with("file", "0123456789"), counter = MUST(eventfd(0, 0));
    struct iocb request = {.aio_data = 7, .aio_lio_opcode = IOCB_CMD_PWRITE, .aio_fildes = fd, .aio_buf = (long)"ab", .aio_nbytes = 2,
                           .aio_offset = 3, .aio_flags = IOCB_FLAG_RESFD, .aio_resfd = counter};
    struct io_event event;
    SHOW(syscall(SYS_io_getevents, context, 0, 1, &event, NULL));
    SHOW(syscall(SYS_io_submit, context, 1, &(struct iocb *){&request}));
    SHOW(read(counter, buffer, 8));
    SHOW(syscall(SYS_io_getevents, context, 1, 1, &event, NULL));
    say("%d: %d", (int)event.data, (int)event.res);
    DATA(content_of("file"));
    request.aio_fildes = CLOSED_FD;
    SHOW(syscall(SYS_io_submit, context, 1, &(struct iocb *){&request}));
    pthread_t waiting = start_thread(await_request, (void *)context);
    nanosleep(MILLISECONDS(5), NULL);
    SHOW(syscall(SYS_io_destroy, context));
    SHOW(join(waiting));
}

CASE(copies) {
    int from = file_with("from", "0123456789"), to = file_with("to", ""), ends[2];
    off_t offset = 2;
    SHOW(copy_file_range(from, &offset, to, NULL, 3, 0));
    SHOW(offset);
    MUST(pipe(ends));
    SHOW(splice(from, NULL, to, NULL, 4, 0));
    SHOW(splice(ends[0], NULL, to, NULL, 4, SPLICE_F_NONBLOCK));
    SHOW(splice(from, NULL, ends[1], NULL, 4, 0));
    SHOW(splice(ends[0], NULL, to, NULL, 9, 0));
    DATA(content_of("to"));
}

CASE(semaphores) {
    int id = MUST(semget(IPC_PRIVATE, 2, 0600));
    SHOW(semop(id, &(struct sembuf){0, -1, IPC_NOWAIT}, 1));
    SHOW(semop(id, &(struct sembuf){2, 1, 0}, 1));
    pid_t child = FORK(MUST(semop(id, (struct sembuf[]){{0, -1, 0}, {1, 5, 0}}, 2)));
    SHOW(semctl(id, 0, SETVAL, 3));
    REAP(child);
    say("%d %d", semctl(id, 0, GETVAL), semctl(id, 1, GETVAL));
    SHOW(semctl(id, 0, IPC_RMID));
    SHOW(semctl(id, 0, GETVAL));
}

CASE(scheduling) {
    SHOW(sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){1}));
    SHOW(sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){0}));
    SHOW(sched_getscheduler(0));
    SHOW(sched_get_priority_max(SCHED_FIFO));
    SHOW(setpriority(PRIO_PROCESS, 0, 19));
    IN_CHILD(SHOW(getpriority(PRIO_PROCESS, 0)));
}

CASE(destinations_of_datagrams) {
    int fd = MUST(socket(AF_INET, SOCK_DGRAM, 0)), sender = MUST(socket(AF_INET, SOCK_DGRAM, 0));
    MUST(bind(fd, (void *)&(struct sockaddr_in){AF_INET}, sizeof(struct sockaddr_in)));
    MUST(set_option(fd, IPPROTO_IP, IP_PKTINFO, 1));
    struct sockaddr_in to = {AF_INET, htons(port_of(fd)), {inet_addr("127.0.0.9")}};
    MUST(sendto(sender, "hi", 2, 0, (void *)&to, sizeof to));
    struct cmsghdr control[8];
    struct msghdr message = {.msg_iov = &(struct iovec){buffer, 9}, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof control};
    DATA(recvmsg(fd, &message, 0));
    struct in_pktinfo *about = (void *)CMSG_DATA(control);
    say("%d on interface %d for %s", control->cmsg_type, about->ipi_ifindex, inet_ntoa(about->ipi_addr));
}

// Every port that the host chooses can listen, although many are in TIME_WAIT.
CASE(chosen_ports) {
    for (int round = 0; round < 500; round++) {
        int client, server;
        connect_pair(&client, &server);
        MUST(close(client));
        MUST(read(server, buffer, 1));
        MUST(close(server));
    }
    say("done");
}

// Runtimes measure how fast the processor is.
CASE(loops_that_time_themselves) {
    for (int has_pause = 0; has_pause < 2; has_pause++) {
        int64_t rounds = 8, took;
        do {
            rounds *= 2, took = nanoseconds(CLOCK_MONOTONIC);
            for (volatile int64_t round = 0; round < rounds; round++) if (has_pause) __builtin_ia32_pause();
            took = nanoseconds(CLOCK_MONOTONIC) - took;
        } while (took < (has_pause ? 50000 : 1001));
        SHOW(rounds < 1 << 24);
    }
}

static volatile int is_set;

static void *set_later(void *unused) {
    nanosleep(MILLISECONDS(1), NULL);
    is_set = 1;
    return unused;
}

CASE(a_loop_that_waits_and_counts) {
    pthread_t thread = start_thread(set_later, NULL);
    volatile uint64_t rounds = 0;
    while (!is_set) rounds++;
    SHOW(join(thread));
}
