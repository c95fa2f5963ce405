// Starting processes, waiting for them, and their groups.
#include "probe.h"
#include <sched.h>
#include <spawn.h>
#include <sys/prctl.h>

#define SELF "/proc/self/exe"

// Prints what a new program has inherited.
HELPER(report) {
    sigset_t mask, pending;
    struct sigaction first, second;
    for (char **argument = arguments + 2; *argument; argument++) say("argument \"%s\"", *argument);
    say("GREETING is %s", getenv("GREETING") ?: "not set");
    for (int fd = 3; fd < 8; fd++)
        if (fcntl(fd, F_GETFD) >= 0) say("descriptor %d is open", fd);
    sigprocmask(SIG_BLOCK, NULL, &mask);
    sigpending(&pending);
    sigaction(SIGUSR1, NULL, &first);
    sigaction(SIGUSR2, NULL, &second);
    say("SIGUSR1 has its default: %d, SIGUSR2 is ignored: %d",
            first.sa_handler == SIG_DFL, second.sa_handler == SIG_IGN);
    say("SIGHUP is blocked: %d, pending: %d", sigismember(&mask, SIGHUP), sigismember(&pending, SIGHUP));
    say("leads its group: %d, is the first thread: %d", getpgrp() == getpid(), gettid() == getpid());
    exit(7);
}

CASE(fork) {
    pid_t parent = getpid();
    volatile int value = 1;
    block(SIGUSR1);
    raise(SIGUSR1);
    alarm(1000);
    IN_CHILD(value = 2; SHOW(getppid() == parent && getpid() != parent && gettid() == getpid()); SHOW(alarm(0));
             unblock(SIGUSR1); exit(256 + 3));
    SHOW(value);
    IN_CHILD(abort());
    pid_t child = syscall(SYS_fork);
    if (child == 0) _exit(4);
    REAP(child);
}

CASE(vfork) {
    static volatile int shared;
    pid_t child = vfork();
    if (child == 0) shared = 1, _exit(2);
    SHOW(shared);
    REAP(child);
    child = vfork();
    if (child == 0) execl(SELF, "probe", "report", NULL), _exit(1);
    REAP(child);
}

CASE(posix_spawn) {
    pid_t child;
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_addopen(&actions, 5, "created", O_WRONLY | O_CREAT, 0644);
    posix_spawn_file_actions_adddup2(&actions, 5, 6);
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
    char *words[] = {"probe", "report", "spawned", NULL}, *environment[] = {"GREETING=hello", NULL};
    int error = posix_spawn(&child, SELF, &actions, &attributes, words, environment);
    REAP(child);
    CODE(error);
    SHOW(fcntl(5, F_GETFD));
    CODE(posix_spawn(&child, "missing", NULL, NULL, words, environment));
    SHOW(wait(NULL));
    SHOW(system("echo one two | (read first second; echo $second > file); exit 3") >> 8);
    DATA(content_of("file"));
}

CASE(exec) {
    MUST(open("/dev/null", O_RDONLY | O_CLOEXEC));
    MUST(open("/dev/null", O_RDONLY));
    handle(SIGUSR1, count_signal, 0);
    signal(SIGUSR2, SIG_IGN);
    IN_CHILD(block(SIGHUP); raise(SIGHUP);
             execle(SELF, "probe", "report", "", "two words", NULL, (char *[]){"GREETING=hi", NULL}));
    IN_CHILD(SHOW(fexecve(open(SELF, O_RDONLY | O_CLOEXEC), (char *[]){"probe", "report", NULL}, (char *[]){NULL})));
}

static void create_program(const char *path, const char *content) {
    create(path, content);
    MUST(chmod(path, 0755));
}

CASE(scripts_and_copies) {
    char program[PATH_MAX] = "";
    MUST(readlink(SELF, program, sizeof program - 1));
    MUST(symlink(program, "interpreter"));
    create_program("script", "#! ./interpreter  report \nignored");
    IN_CHILD(SHOW(execl("./script", "name", "argument", NULL)));
    create_program("shell", "#!/bin/sh\necho \"$0 $1\"\n");
    IN_CHILD(SHOW(execl("./shell", "name", "argument", NULL)));
    int from = open(SELF, O_RDONLY), to = open("copy", O_WRONLY | O_CREAT, 0755);
    for (long len; (len = MUST(read(from, buffer, sizeof buffer)));) MUST(write(to, buffer, len));
    close(from), close(to);
    IN_CHILD(SHOW(execl("copy", "copy", "report", NULL)));
}

CASE(failed_exec) {
    create("plain", "#!/bin/sh\n");
    create_program("garbage", "no program");
    create_program("orphan", "#!/missing/interpreter\n");
    int fd = open("/dev/null", O_RDONLY | O_CLOEXEC);
    SHOW(execl("missing", "name", NULL));
    SHOW(execl("plain", "name", NULL));
    SHOW(execl("plain/below", "name", NULL));
    SHOW(execl(".", "name", NULL));
    SHOW(execl("garbage", "name", NULL));
    SHOW(execl("orphan", "name", NULL));
    SHOW(execv(SELF, unmapped));
    SHOW(fcntl(fd, F_GETFD));
}

static void *replace_process(void *unused) {
    execl(SELF, "probe", "report", NULL);
    return NULL;
}

CASE(exec_ends_other_threads) {
    IN_CHILD(start_thread(pause_forever, NULL); replace_process(NULL));
    IN_CHILD(start_thread(replace_process, NULL); pause_forever(NULL));
}

CASE(wait) {
    int status;
    siginfo_t info = {.si_pid = 1};
    SHOW(wait(NULL));
    SHOW(waitpid(getpid(), NULL, WNOHANG));
    pid_t sleeper = FORK(pause()), quick = FORK(_exit(3));
    SHOW(waitpid(sleeper, &status, WNOHANG));
    SHOW(waitpid(sleeper, &status, 0x100));
    SHOW(waitid(P_PID, sleeper, &info, WEXITED | WNOHANG) ?: info.si_pid);
    SHOW(waitid(P_ALL, 0, &info, WNOHANG));
    SHOW(waitid(P_ALL, 0, &info, WEXITED | WNOWAIT));
    say("signal %d, code %d, status %d, of the child: %d",
            info.si_signo, info.si_code, info.si_status, info.si_pid == quick);
    SHOW(kill(quick, SIGTERM));
    SHOW(wait4(0, &status, 0, &(struct rusage){}) == quick);
    SHOW(status);
    SHOW(kill(quick, 0));
    start_interrupting(count_signal, 0);
    SHOW(wait(NULL));
    stop_interrupting();
    kill(sleeper, SIGTERM);
    SHOW(waitid(P_PGID, getpgrp(), &info, WEXITED));
    say("code %d, status %d", info.si_code, info.si_status);
}

CASE(ignoring_sigchld_leaves_no_zombies) {
    signal(SIGCHLD, SIG_IGN);
    FORK(_exit(1));
    SHOW(wait(NULL));
    handle(SIGCHLD, count_signal, SA_NOCLDWAIT | SA_RESTART);
    FORK(_exit(1));
    SHOW(wait(NULL));
}

CASE(groups_and_sessions) {
    pid_t leader = FORK(pause()), member = FORK(pause());
    SHOW(getpgid(leader) == getpgrp() && getsid(leader) == getsid(0));
    SHOW(setpgid(member, leader));
    SHOW(setpgid(leader, 0));
    SHOW(setpgid(member, leader));
    SHOW(setpgid(member, -1));
    SHOW(getpgid(member) == leader);
    SHOW(kill(-leader, SIGTERM));
    for (int i = 0, status; i < 2; i++) MUST(waitpid(-leader, &status, 0)), show_status(__LINE__, status);
    SHOW(kill(-leader, 0));
    SHOW(getpgid(leader));
    IN_CHILD(SHOW(setpgid(getppid(), 0)); SHOW(setpgid(0, 0)); SHOW(setsid()));
    IN_CHILD(SHOW(setsid() == getpid()); SHOW(getsid(0) == getpid() && getpgrp() == getpid()); SHOW(setpgid(0, 0));
             handle(SIGUSR1, count_signal, 0); SHOW(kill(0, SIGUSR1)); SHOW(handled[SIGUSR1]));
}

CASE(orphans) {
    int ready[2], ended[2];
    MUST(pipe(ready) | pipe(ended));
    block(SIGUSR1);
    pid_t child = FORK(pid_t parent = getpid();
                       FORK(prctl(PR_SET_PDEATHSIG, SIGUSR1); MUST(write(ready[1], "x", 1));
                            sigwaitinfo(only(SIGUSR1), NULL);
                            dprintf(ended[1], "has a new parent: %d", getppid() != parent));
                       MUST(read(ready[0], buffer, 1)));
    close(ended[1]);
    REAP(child);
    DATA(read(ended[0], buffer, 99));
    SHOW(wait(NULL));
}

CASE(subreaper) {
    int status;
    SHOW(prctl(PR_SET_CHILD_SUBREAPER, 1));
    IN_CHILD(FORK(_exit(9)));
    MUST(wait(&status));
    show_status(__LINE__, status);
}

CASE(stop_and_continue) {
    int status, input[2];
    siginfo_t info;
    MUST(pipe(input));
    block(SIGCHLD);
    pid_t child = FORK(_exit(read(input[0], buffer, 9)));
    SHOW(kill(child, SIGSTOP));
    SHOW(sigwaitinfo(only(SIGCHLD), &info));
    say("code %d, status %d", info.si_code, info.si_status);
    MUST(waitpid(child, &status, WUNTRACED));
    show_status(__LINE__, status);
    MUST(write(input[1], "x", 1));
    SHOW(waitpid(child, &status, WUNTRACED | WNOHANG));
    SHOW(unread(input[0]));
    SHOW(kill(child, SIGCONT));
    REAP(child);
    child = FORK(raise(SIGSTOP); pause());
    MUST(waitpid(child, &status, WUNTRACED));
    kill(child, SIGCONT);
    MUST(waitpid(child, &status, WCONTINUED));
    show_status(__LINE__, status);
    kill(child, SIGSTOP);
    MUST(waitpid(child, &status, WUNTRACED));
    kill(child, SIGTERM);
    SHOW(waitpid(child, &status, WNOHANG));
    kill(child, SIGKILL);
    REAP(child);
}
