// Descriptors: their numbers and flags, and the locks of files.
#include "probe.h"
#include <sys/file.h>

CASE(numbers) {
    create("file", "abcdef");
    SHOW(open("file", O_RDONLY));
    SHOW(open("file", O_RDONLY));
    SHOW(close(3));
    SHOW(close(3));
    SHOW(close(-1));
    SHOW(dup(4));
    SHOW(dup(CLOSED_FD));
    SHOW(dup2(4, 4));
    SHOW(dup2(CLOSED_FD, CLOSED_FD));
    SHOW(dup2(CLOSED_FD, 4));
    SHOW(dup2(4, -1));
    SHOW(dup2(4, INT_MAX));
    SHOW(dup2(4, 20));
    SHOW(dup3(4, 4, 0));
    SHOW(dup3(4, 21, O_NONBLOCK));
    SHOW(dup3(4, 21, O_CLOEXEC));
    SHOW(fcntl(4, F_DUPFD, 20));
    SHOW(fcntl(4, F_DUPFD_CLOEXEC, 0));
    SHOW(fcntl(4, F_DUPFD, -1));
    SHOW(fcntl(4, F_DUPFD, INT_MAX));
    SHOW(fcntl(4, 12345));
    SHOW(fcntl(CLOSED_FD, F_GETFD));
    SHOW(close(0));
    SHOW(open("file", O_RDONLY));
}

CASE(copies_share_the_offset_and_status) {
    int fd = file_with("file", "abcdef"), copy = dup(fd), other = open("file", O_RDONLY);
    DATA(read(fd, buffer, 2));
    DATA(read(copy, buffer, 2));
    DATA(read(other, buffer, 2));
    SHOW(fcntl(fd, F_SETFL, O_APPEND | O_NONBLOCK | O_WRONLY | O_TRUNC | O_SYNC));
    SHOW(fcntl(copy, F_GETFL));
    SHOW(fcntl(other, F_GETFL));
    IN_CHILD(DATA(read(fd, buffer, 1)); SHOW(fcntl(fd, F_SETFL, 0)); close(copy));
    SHOW(fcntl(copy, F_GETFL));
    close(fd);
    DATA(read(copy, buffer, 9));
}

CASE(flags) {
    int fd = MUST(open("file", O_WRONLY | O_CREAT | O_EXCL | O_TRUNC | O_CLOEXEC | O_NOCTTY, 0600));
    SHOW(fcntl(fd, F_GETFL));
    SHOW(fcntl(fd, F_GETFD));
    SHOW(fcntl(dup(fd), F_GETFD));
    SHOW(fcntl(dup2(fd, fd), F_GETFD));
    SHOW(fcntl(dup2(fd, 30), F_GETFD));
    SHOW(fcntl(dup3(fd, 30, O_CLOEXEC), F_GETFD));
    SHOW(fcntl(fcntl(fd, F_DUPFD_CLOEXEC, 0), F_GETFD));
    SHOW(fcntl(fd, F_SETFD, 0));
    SHOW(fcntl(fd, F_GETFD));
    SHOW(ioctl(fd, FIOCLEX));
    SHOW(fcntl(fd, F_GETFD));
    SHOW(ioctl(fd, FIONCLEX));
    SHOW(fcntl(fd, F_GETFD));
    SHOW(ioctl(fd, FIONBIO, &(int){1}));
    SHOW(fcntl(fd, F_GETFL));
    SHOW(fcntl(open("file", O_RDWR | O_SYNC), F_GETFL));
    SHOW(fcntl(open("file", O_RDWR | O_DSYNC | O_APPEND), F_GETFL));
    SHOW(fcntl(open("file", O_PATH), F_GETFL));
    SHOW(fcntl(open(".", O_RDONLY | O_DIRECTORY), F_GETFL));
    SHOW(ioctl(fd, TCGETS, buffer));
    SHOW(ioctl(1, TIOCGWINSZ, buffer));
    SHOW(ioctl(CLOSED_FD, TCGETS, buffer));
}

CASE(close_range) {
    for (int fd = 3; fd < 9; fd++) MUST(dup2(0, fd));
    SHOW(syscall(SYS_close_range, 5, 4, 0));
    SHOW(syscall(SYS_close_range, 4, 5, 64));
    SHOW(syscall(SYS_close_range, 4, 5, 0));
    SHOW(syscall(SYS_close_range, 7, ~0U, CLOSE_RANGE_CLOEXEC));
    for (int fd = 3; fd < 10; fd++) SHOW(fcntl(fd, F_GETFD));
}

CASE(limit) {
    int ends[2];
    SHOW(setrlimit(RLIMIT_NOFILE, &(struct rlimit){5, 5}));
    SHOW(dup(0));
    SHOW(pipe(ends));
    SHOW(dup(0));
    SHOW(dup(0));
    SHOW(open("file", O_RDWR | O_CREAT, 0600));
    SHOW(access("file", F_OK));
    SHOW(dup2(0, 5));
    SHOW(fcntl(0, F_DUPFD, 5));
    SHOW(fcntl(0, F_DUPFD, 4));
}

static int lock(int fd, int command, int type, long start, long len) {
    return fcntl(fd, command, &(struct flock){type, SEEK_SET, start, len});
}

static void show_conflict(int fd, int command, int type, long start, long len) {
    struct flock found = {type, SEEK_SET, start, len};
    MUST(fcntl(fd, command, &found));
    const char *owner = found.l_pid == -1 ? "a description" : found.l_pid == getppid() ? "the parent" : "another";
    if (found.l_type == F_UNLCK) say("%ld+%ld is free", start, len);
    else say("%ld+%ld meets type %d at %ld+%ld of %s", start, len, found.l_type, found.l_start, found.l_len, owner);
}

CASE(record_locks) {
    int fd = file_with("file", "0123456789");
    SHOW(lock(fd, F_SETLK, F_WRLCK, 0, 10));
    SHOW(lock(fd, F_SETLK, F_WRLCK, 10, 10));
    show_conflict(fd, F_GETLK, F_WRLCK, 0, 0);
    IN_CHILD(show_conflict(fd, F_GETLK, F_RDLCK, 5, 1); SHOW(lock(fd, F_SETLK, F_RDLCK, 19, 5));
             SHOW(lock(fd, F_SETLK, F_WRLCK, 20, 0)));
    SHOW(lock(fd, F_SETLK, F_UNLCK, 4, 2));
    SHOW(lock(fd, F_SETLK, F_RDLCK, 12, 0));
    IN_CHILD(for (int at = 0; at < 16; at += 4) show_conflict(fd, F_GETLK, F_WRLCK, at, 1);
             SHOW(lock(fd, F_SETLK, F_RDLCK, 12, 1)));
    // Closing any descriptor of the file releases all locks of the process.
    close(open("file", O_RDONLY));
    IN_CHILD(show_conflict(fd, F_GETLK, F_WRLCK, 0, 0));
    SHOW(fcntl(fd, F_SETLK, &(struct flock){F_WRLCK, SEEK_END, -2, -3}));
    IN_CHILD(show_conflict(fd, F_GETLK, F_WRLCK, 0, 0));
    SHOW(lock(open("file", O_RDONLY), F_SETLK, F_WRLCK, 0, 0));
    SHOW(lock(open("file", O_WRONLY), F_SETLK, F_RDLCK, 0, 0));
    SHOW(lock(fd, F_SETLK, F_WRLCK, -1, 1));
    SHOW(lock(fd, F_SETLK, 77, 0, 1));
}

CASE(description_locks) {
    int first = file_with("file", ""), second = open("file", O_RDWR), copy = dup(first);
    SHOW(lock(first, F_OFD_SETLK, F_WRLCK, 0, 10));
    SHOW(lock(copy, F_OFD_SETLK, F_WRLCK, 5, 10));
    SHOW(lock(second, F_OFD_SETLK, F_RDLCK, 0, 1));
    SHOW(lock(first, F_SETLK, F_RDLCK, 0, 1));
    show_conflict(second, F_OFD_GETLK, F_RDLCK, 0, 0);
    SHOW(fcntl(first, F_OFD_SETLK, &(struct flock){F_WRLCK, .l_pid = 1}));
    close(first);
    SHOW(lock(second, F_OFD_SETLK, F_RDLCK, 0, 1));
    close(copy);
    SHOW(lock(second, F_OFD_SETLK, F_RDLCK, 0, 1));
}

CASE(flock) {
    int first = file_with("file", ""), second = open("file", O_RDONLY), copy = dup(first);
    SHOW(flock(first, LOCK_SH));
    SHOW(flock(second, LOCK_SH | LOCK_NB));
    SHOW(flock(second, LOCK_EX | LOCK_NB));
    SHOW(flock(second, LOCK_UN));
    SHOW(flock(copy, LOCK_EX | LOCK_NB));
    SHOW(lock(second, F_SETLK, F_RDLCK, 0, 0));
    IN_CHILD(SHOW(flock(first, LOCK_EX | LOCK_NB)); SHOW(flock(second, LOCK_SH | LOCK_NB)));
    close(first);
    SHOW(flock(second, LOCK_SH | LOCK_NB));
    close(copy);
    SHOW(flock(second, LOCK_EX | LOCK_NB));
    SHOW(flock(second, 0));
    SHOW(flock(CLOSED_FD, LOCK_SH));
    SHOW(flock(open(".", O_RDONLY), LOCK_EX | LOCK_NB));
    SHOW(flock(open(".", O_RDONLY), LOCK_EX | LOCK_NB));
}

CASE(waiting_for_locks) {
    int fd = file_with("file", ""), locked[2];
    MUST(pipe(locked));
    pid_t holder = FORK(lock(fd, F_SETLK, F_WRLCK, 0, 0); flock(open("file", O_RDONLY), LOCK_EX);
                        MUST(write(locked[1], "x", 1)); pause());
    MUST(read(locked[0], buffer, 1));
    start_interrupting(count_signal, 0);
    SHOW(lock(fd, F_SETLKW, F_WRLCK, 0, 0));
    SHOW(flock(fd, LOCK_SH));
    stop_interrupting();
    kill(holder, SIGKILL);
    SHOW(lock(fd, F_SETLKW, F_WRLCK, 0, 0));
    SHOW(flock(fd, LOCK_SH));
    REAP(holder);
}
