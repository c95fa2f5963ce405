// Clocks, sleeping and timers.
#include "probe.h"
#include <sys/times.h>

CASE(clocks) {
    struct timespec value;
    struct timeval day;
    for (clockid_t clock = CLOCK_REALTIME; clock <= CLOCK_BOOTTIME; clock++) {
        int64_t first = nanoseconds(clock);
        MUST(syscall(SYS_clock_gettime, clock, &value));
        int64_t second = value.tv_sec * 1000000000L + value.tv_nsec;
        say("clock %d is in order: %d", clock,
                first <= second && second <= nanoseconds(clock) && value.tv_nsec < 1000000000);
        SHOW(clock_getres(clock, &value) == 0 && value.tv_sec == 0 && value.tv_nsec > 0);
    }
    SHOW(clock_gettime(99, &value));
    SHOW(clock_getres(99, &value));
    SHOW(syscall(SYS_clock_gettime, CLOCK_MONOTONIC, unmapped));
    SHOW(gettimeofday(&day, NULL));
    SHOW(labs(nanoseconds(CLOCK_REALTIME) / 1000000000 - day.tv_sec) < 60 && labs(time(NULL) - day.tv_sec) < 60);
    SHOW(labs(syscall(SYS_time, NULL) - day.tv_sec) < 60);
    SHOW(day.tv_sec > 1000000000);
    clockid_t own;
    CODE(pthread_getcpuclockid(pthread_self(), &own));
    SHOW(clock_gettime(own, &value));
    TRY(times(&(struct tms){}));
    SHOW(getrusage(RUSAGE_SELF, &(struct rusage){}));
    SHOW(getrusage(77, &(struct rusage){}));
}

CASE(reading_a_clock_lets_it_advance) {
    clockid_t clocks[] = {CLOCK_MONOTONIC, CLOCK_REALTIME, CLOCK_MONOTONIC_COARSE, CLOCK_PROCESS_CPUTIME_ID};
    for (size_t i = 0; i < COUNT(clocks); i++) {
        for (int64_t end = nanoseconds(clocks[i]) + 500000; nanoseconds(clocks[i]) < end;) {}
        say("clock %d has advanced", clocks[i]);
    }
}

CASE(sleep) {
    int64_t start = nanoseconds(CLOCK_MONOTONIC);
    SHOW(syscall(SYS_nanosleep, MILLISECONDS(2), NULL));
    CODE(clock_nanosleep(CLOCK_REALTIME, 0, MILLISECONDS(2), NULL));
    SHOW(nanoseconds(CLOCK_MONOTONIC) - start >= 4000000);
    for (clockid_t clock = CLOCK_REALTIME; clock <= CLOCK_MONOTONIC; clock++) {
        int64_t end = nanoseconds(clock) + 2000000;
        CODE(clock_nanosleep(clock, TIMER_ABSTIME, &(struct timespec){end / 1000000000, end % 1000000000}, NULL));
        SHOW(nanoseconds(clock) >= end);
        CODE(clock_nanosleep(clock, TIMER_ABSTIME, MILLISECONDS(0), NULL));
    }
    SHOW(nanosleep(MILLISECONDS(0), NULL));
    SHOW(nanosleep(&(struct timespec){0, 1000000000}, NULL));
    SHOW(nanosleep(&(struct timespec){-1, 0}, NULL));
    SHOW(nanosleep(unmapped, NULL));
    CODE(clock_nanosleep(99, 0, MILLISECONDS(1), NULL));
}

CASE(interrupted_sleep) {
    struct timespec left = {};
    start_interrupting(count_signal, SA_RESTART);
    SHOW(nanosleep(&(struct timespec){1000, 0}, &left));
    SHOW(left.tv_sec > 900 && left.tv_sec <= 1000);
    left.tv_sec = 5;
    CODE(clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &(struct timespec){time(NULL) + 1000, 0}, &left));
    SHOW(left.tv_sec);
    SHOW(nanosleep(&(struct timespec){LONG_MAX, 999999999}, NULL));
}

CASE(alarms) {
    struct itimerval old;
    SHOW(alarm(1000));
    SHOW(alarm(2000) > 900);
    SHOW(getitimer(ITIMER_REAL, &old) == 0 && old.it_value.tv_sec > 1900 && old.it_value.tv_sec <= 2000);
    SHOW(setitimer(ITIMER_REAL, &(struct itimerval){{0}, {0, 1000000}}, NULL));
    SHOW(syscall(SYS_setitimer, 9, &old, NULL));
    block(SIGALRM);
    SHOW(setitimer(ITIMER_REAL, &(struct itimerval){{7, 0}, {0, 1000}}, &old) ?: old.it_interval.tv_sec);
    siginfo_t info;
    SHOW(sigwaitinfo(only(SIGALRM), &info));
    SHOW(info.si_code);
    SHOW(setitimer(ITIMER_REAL, &(struct itimerval){}, &old) ?: old.it_interval.tv_sec);
    SHOW(alarm(0));
    IN_CHILD(unblock(SIGALRM); ualarm(1000, 0); pause());
}

static void write_to(union sigval fd) { MUST(write(fd.sival_int, "x", 1)); }

CASE(timers) {
    timer_t timer;
    siginfo_t info;
    struct itimerspec left, soon = {{0}, *MILLISECONDS(1)};
    struct sigevent event = {.sigev_value = {42}, .sigev_signo = SIGUSR1, .sigev_notify = SIGEV_SIGNAL};
    block(SIGUSR1), block(SIGALRM);
    SHOW(timer_create(99, &event, &timer));
    SHOW(timer_create(CLOCK_REALTIME, &event, &timer));
    SHOW(timer_settime(timer, TIMER_ABSTIME, &(struct itimerspec){{1000, 0}, {time(NULL) - 2500, 0}}, NULL));
    SHOW(sigwaitinfo(only(SIGUSR1), &info));
    say("code %d, value %d, overruns %d", info.si_code, info.si_int, info.si_overrun);
    SHOW(timer_getoverrun(timer));
    SHOW(timer_gettime(timer, &left) == 0 && left.it_value.tv_sec > 400 && left.it_value.tv_sec <= 500);
    IN_CHILD(SHOW(timer_gettime(timer, &left)));
    SHOW(timer_delete(timer));
    SHOW(timer_delete(timer));
    SHOW(timer_create(CLOCK_MONOTONIC, NULL, &timer) ?: timer_settime(timer, 0, &soon, NULL));
    SHOW(sigwaitinfo(only(SIGALRM), NULL));
    SHOW(timer_gettime(timer, &left) ?: left.it_value.tv_nsec);
    int ends[2];
    MUST(pipe(ends));
    event = (struct sigevent){.sigev_value = {ends[1]}, .sigev_notify = SIGEV_THREAD,
            .sigev_notify_function = write_to};
    SHOW(timer_create(CLOCK_MONOTONIC, &event, &timer) ?: timer_settime(timer, 0, &soon, NULL));
    AWAIT(ends[0], POLLIN);
}
