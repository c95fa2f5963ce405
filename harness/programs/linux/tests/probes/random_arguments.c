// Calls with random numbers and arguments. They must never run on a real computer, so this probe refuses to start there.
#include "sequence.h"
#include "sockets.h"
#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include <sys/utsname.h>

// These calls would end or damage the probe, or the timer that interrupts its waits.
static const int skipped[] = {
    SYS_exit, SYS_exit_group, SYS_fork, SYS_vfork, SYS_clone, SYS_execve, SYS_execveat, SYS_arch_prctl, SYS_close_range,
    SYS_munmap, SYS_mprotect, SYS_brk, SYS_madvise, SYS_mremap, SYS_rt_sigreturn, SYS_rt_sigaction, SYS_rt_sigprocmask,
    SYS_kill, SYS_alarm, SYS_setitimer,
};

static long any_number(void) {
    if (below(4)) return below(2) ? below(4) : below(16);
    return ONE_OF(-1L, AT_FDCWD, 16, 64, PAGE, 1L << below(64), INT_MAX, INT_MIN, LONG_MAX, LONG_MIN, -PAGE);
}

static long any_argument(long *words) {
    if (below(3)) return any_number();
    if (below(2)) return (long)(words + below(16));
    return (long)ONE_OF("a", "d", "d/a", ".", "..", "", "/", "/proc/self/fd/4", "/dev/zero");
}

static void open_one_of_each(void) {
    int ends[2];
    mkdir("d", 0755);
    open("a", O_RDWR | O_CREAT, 0644), open("d", O_RDONLY), epoll_create1(0), eventfd(1, 0),
            timerfd_create(CLOCK_MONOTONIC, 0);
    MUST(pipe(ends) | socketpair(AF_UNIX, ONE_OF(SOCK_STREAM, SOCK_DGRAM), 0, ends));
    connect_pair(ends, ends + 1);
    socket(AF_INET, SOCK_DGRAM, 0);
}

HELPER(sequence) {
    struct utsname names;
    if (uname(&names) || strcmp(names.nodename, "server") || getpid() != 101) exit(1);
    seed_from_arguments();
    // A call can overwrite what follows its buffer, so nothing does.
    long *words = (long *)MUST(mmap(NULL, 2 * PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
    MUST(mprotect((char *)words + PAGE, PAGE, PROT_NONE));
    open_one_of_each();
    start_interrupting(count_signal, 0);
    for (int i = 0; i < 1500; i++) {
        long number = below(2) ? below(80) : below(335), values[6], is_skipped = 0;
        for (size_t j = 0; j < COUNT(skipped); j++) is_skipped |= number == skipped[j];
        for (int j = 0; j < 24; j++) words[j] = any_argument(words);
        for (int j = 0; j < 6; j++) values[j] = any_argument(words);
        if (below(2)) values[0] = 3 + below(13);
        // A fixed mapping would replace memory of the probe.
        if (number == SYS_mmap) values[3] &= ~MAP_FIXED;
        if (!is_skipped) syscall(number, values[0], values[1], values[2], values[3], values[4], values[5]);
    }
}
