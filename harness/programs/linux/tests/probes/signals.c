// Signals: their actions, masks and handlers.
#include "probe.h"
#include <fenv.h>
#include <setjmp.h>
#include <ucontext.h>

static int is_blocked(int signal) {
    sigset_t mask;
    pthread_sigmask(SIG_BLOCK, NULL, &mask);
    return sigismember(&mask, signal);
}

static int is_pending(int signal) {
    sigset_t pending;
    sigpending(&pending);
    return sigismember(&pending, signal);
}

CASE(errors) {
    struct sigaction action = {.sa_handler = count_signal, .sa_mask = *only(SIGHUP),
            .sa_flags = SA_RESTART | SA_NODEFER}, old;
    SHOW(sigaction(SIGKILL, &action, NULL));
    SHOW(sigaction(SIGSTOP, NULL, &old));
    SHOW(syscall(SYS_rt_sigaction, 65, NULL, buffer, 8));
    SHOW(syscall(SYS_rt_sigaction, SIGUSR1, NULL, buffer, 4));
    SHOW(sigaction(SIGUSR1, &action, NULL) ?: sigaction(SIGUSR1, NULL, &old));
    SHOW(old.sa_handler == count_signal && sigismember(&old.sa_mask, SIGHUP));
    SHOW(old.sa_flags);
    SHOW(sigprocmask(9, only(SIGUSR1), NULL));
    block(SIGKILL);
    SHOW(is_blocked(SIGKILL));
    SHOW(kill(getpid(), 65));
    SHOW(kill(getpid(), 0));
    SHOW(tgkill(getpid(), gettid(), 0));
    SHOW(tgkill(getpid(), 0, 0));
    SHOW(tgkill(getppid(), gettid(), 0));
}

CASE(default_actions) {
    int signals[] = {SIGHUP, SIGINT, SIGQUIT, SIGSEGV, SIGTRAP, SIGSYS, SIGALRM, SIGCHLD, SIGURG, SIGWINCH, SIGCONT,
            SIGRTMIN};
    for (size_t i = 0; i < COUNT(signals); i++) IN_CHILD(kill(getpid(), signals[i]));
}

static void describe(int signal, siginfo_t *info, void *context) {
    say("signal %d, code %d, from this process: %d, value %d", info->si_signo, info->si_code, info->si_pid == getpid(),
        info->si_code == SI_QUEUE ? info->si_int : 0);
    say("blocked: itself %d, SIGHUP %d; before: itself %d", is_blocked(signal), is_blocked(SIGHUP),
        sigismember(&((ucontext_t *)context)->uc_sigmask, signal));
}

CASE(handlers) {
    MUST(sigaction(SIGUSR1, &(struct sigaction){.sa_sigaction = describe, .sa_mask = *only(SIGHUP),
            .sa_flags = SA_SIGINFO}, NULL));
    SHOW(kill(getpid(), SIGUSR1));
    SHOW(raise(SIGUSR1));
    SHOW(sigqueue(getpid(), SIGUSR1, (union sigval){42}));
    SHOW(is_blocked(SIGUSR1) + is_blocked(SIGHUP));
    handle(SIGUSR1, describe, SA_SIGINFO | SA_NODEFER);
    SHOW(raise(SIGUSR1));
    IN_CHILD(handle(SIGUSR1, describe, SA_SIGINFO | SA_RESETHAND); SHOW(raise(SIGUSR1)); SHOW(raise(SIGUSR1)));
}

static void raise_again(int signal) {
    int depth = ++handled[signal];
    say("handler %d begins", depth);
    if (depth < 3) raise(signal);
    say("handler %d ends", depth);
}

static void print_signal(int signal) { say("handling signal %d", signal); }

CASE(nesting) {
    handle(SIGUSR1, raise_again, 0);
    raise(SIGUSR1);
    handle(SIGUSR2, raise_again, SA_NODEFER);
    raise(SIGUSR2);
    // The frame of the second signal lies on that of the first, so its handler runs first.
    handle(SIGUSR1, print_signal, 0);
    handle(SIGUSR2, print_signal, 0);
    block(SIGUSR1), block(SIGUSR2);
    raise(SIGUSR2), raise(SIGUSR1);
    SHOW(sigprocmask(SIG_SETMASK, only(0), NULL));
}

CASE(pending) {
    handle(SIGUSR1, count_signal, 0);
    handle(SIGRTMIN, count_signal, 0);
    block(SIGUSR1), block(SIGRTMIN);
    for (int i = 0; i < 3; i++) kill(getpid(), SIGUSR1), kill(getpid(), SIGRTMIN);
    SHOW(is_pending(SIGUSR1));
    unblock(SIGUSR1), unblock(SIGRTMIN);
    SHOW(handled[SIGUSR1]);
    SHOW(handled[SIGRTMIN]);
    block(SIGUSR1);
    raise(SIGUSR1);
    signal(SIGUSR1, SIG_IGN);
    SHOW(is_pending(SIGUSR1));
    raise(SIGUSR1);
    SHOW(is_pending(SIGUSR1));
    unblock(SIGUSR1);
    SHOW(is_pending(SIGUSR1));
}

CASE(waiting) {
    siginfo_t info;
    handle(SIGUSR1, describe, SA_SIGINFO | SA_RESTART);
    block(SIGUSR1), block(SIGRTMIN);
    pid_t child = FORK(kill(getppid(), SIGUSR1));
    SHOW(sigsuspend(only(SIGHUP)));
    SHOW(is_blocked(SIGUSR1) && !is_blocked(SIGHUP));
    REAP(child);
    SHOW(sigtimedwait(only(SIGUSR1), &info, MILLISECONDS(0)));
    SHOW(sigtimedwait(only(SIGUSR1), &info, MILLISECONDS(2)));
    SHOW(sigtimedwait(only(SIGUSR1), &info, &(struct timespec){0, -1}));
    child = FORK(for (int i = 1; i < 3; i++) sigqueue(getppid(), SIGRTMIN, (union sigval){i}));
    for (int i = 0; i < 2; i++)
        SHOW(sigwaitinfo(only(SIGRTMIN), &info) == SIGRTMIN && info.si_pid == child ? info.si_int : 0);
    REAP(child);
    start_interrupting(count_signal, SA_RESTART);
    SHOW(sigwaitinfo(only(SIGUSR1), &info));
    SHOW(pause());
}

static int ends[2];

static void write_at_the_third(int signal) {
    if (++handled[signal] == 3) MUST(write(ends[1], "x", 1));
}

CASE(restarting) {
    MUST(pipe(ends));
    start_interrupting(count_signal, 0);
    SHOW(read(ends[0], buffer, 9));
    stop_interrupting();
    handled[SIGALRM] = 0;
    start_interrupting(write_at_the_third, SA_RESTART);
    DATA(read(ends[0], buffer, 9));
    // An ignored signal interrupts nothing.
    start_interrupting(SIG_IGN, 0);
    SHOW(poll(NULL, 0, 6));
}

static char other_stack[1 << 16];
static sigjmp_buf escape;

static void describe_stack(int signal) {
    stack_t now;
    char *here = __builtin_frame_address(0);
    sigaltstack(NULL, &now);
    say("on the other stack: %d, flags %d",
            here > other_stack && here < other_stack + sizeof other_stack, now.ss_flags);
    SHOW((uintptr_t)here % 16);
    if (now.ss_flags == SS_ONSTACK) SHOW(sigaltstack(&(stack_t){.ss_flags = SS_DISABLE}, NULL));
    if (signal == SIGSEGV) _exit(3);
}

static void *overflow_the_stack(void *unused) {
    MUST(sigaltstack(&(stack_t){other_stack, 0, sizeof other_stack}, NULL));
    for (;;) *(volatile char *)__builtin_alloca(1024) = 0;
    return NULL;
}

CASE(another_stack) {
    handle(SIGUSR1, describe_stack, SA_ONSTACK);
    handle(SIGUSR2, describe_stack, 0);
    raise(SIGUSR1);
    SHOW(sigaltstack(&(stack_t){other_stack, 0, 100}, NULL));
    SHOW(sigaltstack(&(stack_t){other_stack, 77, sizeof other_stack}, NULL));
    SHOW(sigaltstack(&(stack_t){other_stack, 0, sizeof other_stack}, NULL));
    raise(SIGUSR1);
    raise(SIGUSR2);
    IN_CHILD(handle(SIGSEGV, describe_stack, SA_ONSTACK); join(start_thread(overflow_the_stack, NULL)));
    IN_CHILD(handle(SIGSEGV, describe_stack, 0); join(start_thread(overflow_the_stack, NULL)));
}

static char *page;

static void mend_or_escape(int signal, siginfo_t *info, void *context) {
    say("signal %d, code %d, in the page: %d", signal, info->si_code, info->si_addr == page + 5);
    if (info->si_addr == page + 5) mprotect(page, PAGE, PROT_READ | PROT_WRITE);
    else if (signal == SIGILL) ((ucontext_t *)context)->uc_mcontext.gregs[REG_RIP] += 2;
    else if (signal != SIGTRAP) siglongjmp(escape, 1);
}

CASE(faults) {
    volatile int zero = 0, five = 5;
    IN_CHILD(*(volatile char *)unmapped = 1);
    int signals[] = {SIGSEGV, SIGFPE, SIGILL, SIGTRAP};
    for (size_t i = 0; i < COUNT(signals); i++) handle(signals[i], mend_or_escape, SA_SIGINFO);
    page = (char *)MUST(mmap(NULL, PAGE, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
    page[5] = 9;
    SHOW(page[5]);
    if (!sigsetjmp(escape, 1)) *(volatile char *)unmapped = 1;
    if (!sigsetjmp(escape, 1)) SHOW(five / zero);
    __asm__ volatile("ud2");
    __asm__ volatile("int3");
    SHOW(is_blocked(SIGSEGV));
    IN_CHILD(block(SIGSEGV); *(volatile char *)unmapped = 1);
    IN_CHILD(signal(SIGSEGV, SIG_IGN); *(volatile char *)unmapped = 1);
}

static void overwrite_registers(int signal) {
    say("the handler rounds to nearest: %d", fegetround() == FE_TONEAREST);
    fesetround(FE_DOWNWARD);
    __asm__ volatile("pcmpeqd %%xmm7, %%xmm7; mov $-1, %%r8" ::: "xmm7", "r8");
    if (__builtin_cpu_supports("avx")) __asm__ volatile("vzeroall");
}

CASE(registers_survive_a_handler) {
    long before[4] = {1, 2, 3, 4}, after[4] = {}, number = SYS_kill, kept, red_zone;
    handle(SIGUSR1, overwrite_registers, 0);
    fesetround(FE_UPWARD);
    __asm__ volatile("movdqu %4, %%xmm7; mov $77, %%r8; movq $88, -120(%%rsp); syscall;"
                     "movdqu %%xmm7, %1; mov %%r8, %2; mov -120(%%rsp), %3"
                     : "+a"(number), "=m"(after), "=r"(kept), "=r"(red_zone)
                     : "m"(before), "D"(getpid()), "S"(SIGUSR1)
                     : "rcx", "r11", "r8", "xmm7");
    say("%ld %ld %ld %ld, rounds upward: %d", after[0], after[1], kept, red_zone, fegetround() == FE_UPWARD);
    number = SYS_kill;
    if (__builtin_cpu_supports("avx")) {
        __asm__ volatile("vmovdqu %2, %%ymm7; syscall; vmovdqu %%ymm7, %1"
                         : "+a"(number), "=m"(after)
                         : "m"(before), "D"(getpid()), "S"(SIGUSR1)
                         : "rcx", "r11", "xmm7");
        say("%ld %ld", after[2], after[3]);
    }
}

static volatile pid_t handling_thread;
static void note_thread(int signal) { handling_thread = gettid(); }

static void *suspend(void *unused) {
    sigset_t none;
    sigemptyset(&none);
    sigsuspend(&none);
    return (void *)(long)(handling_thread == gettid());
}

static void *report_pending(void *unused) { return (void *)(long)is_pending(SIGUSR1); }

CASE(threads) {
    handle(SIGUSR1, note_thread, 0);
    block(SIGUSR1);
    pthread_t thread = start_thread(suspend, NULL);
    kill(getpid(), SIGUSR1);
    SHOW(join(thread));
    thread = start_thread(suspend, NULL);
    pthread_kill(thread, SIGUSR1);
    SHOW(join(thread));
    raise(SIGUSR1);
    SHOW(join(start_thread(report_pending, NULL)));
    kill(getpid(), SIGUSR1);
    SHOW(join(start_thread(report_pending, NULL)));
}

static void *show_sets(void *unused) {
    char line[256];
    sprintf(line, "/proc/self/task/%d/status", gettid());
    FILE *status = fopen(line, "r");
    while (fgets(line, sizeof line, status))
        if (strstr(line, "Pnd:") || strstr(line, "SigBlk:")) say("%s", strtok(line, "\n"));
    fclose(status);
    return NULL;
}

CASE(the_status_of_a_thread_has_its_signals) {
    block(SIGUSR1);
    block(SIGUSR2);
    raise(SIGUSR1);
    kill(getpid(), SIGUSR2);
    show_sets(NULL);
    join(start_thread(show_sets, NULL));
}

CASE(a_signal_reaches_a_spinning_thread) {
    start_interrupting(count_signal, SA_RESTART);
    while (!handled[SIGALRM]) {}
    say("the loop has ended");
}
