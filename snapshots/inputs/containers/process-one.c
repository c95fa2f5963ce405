// Prints what process 1 of a namespace sees of signals and orphans.
#define _GNU_SOURCE
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static volatile int handled;

static void handle(int signal) { handled = signal; }

static void from_child(int target, int signal) {
    pid_t child = fork();
    if (child == 0) _exit(kill(target, signal) == 0 ? 0 : errno);
    int status;
    while (waitpid(child, &status, 0) < 0) {}
    printf("> kill(%d, %d) gives %d, handled %d\n", target, signal, WEXITSTATUS(status), handled);
    handled = 0;
}

int main(void) {
    setvbuf(stdout, NULL, _IONBF, 0);
    printf("> pid %d, parent %d\n", getpid(), getppid());
    int signals[] = {SIGTERM, SIGKILL, SIGSTOP, SIGTSTP, SIGSEGV};
    for (int i = 0; i < 5; i++) from_child(1, signals[i]);
    printf("> raise gives %d\n", raise(SIGTERM));
    signal(SIGTERM, handle);
    from_child(1, SIGTERM);
    from_child(-1, SIGTERM);

    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGUSR1);
    sigprocmask(SIG_BLOCK, &set, NULL);
    from_child(1, SIGUSR1);
    printf("> a blocked signal waits: %d\n", sigtimedwait(&set, NULL, &(struct timespec){0, 0}));
    from_child(1, SIGUSR1);
    printf("> unblocking gives %d\n", sigprocmask(SIG_UNBLOCK, &set, NULL));

    pid_t child = fork();
    if (child == 0) {
        if (fork() == 0) {
            while (getppid() != 1) usleep(1000);
            _exit(7);
        }
        _exit(0);
    }
    int status;
    waitpid(child, &status, 0);
    siginfo_t info;
    waitid(P_ALL, 0, &info, WEXITED | WNOWAIT);
    printf("> the orphan %d is a zombie: %d\n", info.si_pid, kill(info.si_pid, 0) == 0);
    pid_t orphan = wait(&status);
    printf("> the orphan %d exits with %d, and is gone: %d\n", orphan, WEXITSTATUS(status), kill(orphan, 0) != 0);

    if (fork() == 0) {
        sleep(1);
        printf("> a process outlives process 1\n");
    }
    return 0;
}
