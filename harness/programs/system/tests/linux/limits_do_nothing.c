// setrlimit succeeds, but must also have an effect.
// linux: 16 MiB of stack with a limit of 32 MiB: fine
// linux: a file limited to 1000 bytes takes 1000
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

static int descend(int depth) {
    volatile char frame[1024] = {1};
    return depth ? descend(depth - 1) + frame[0] : 0;
}

int main(void) {
    static char bytes[4096];
    int status;
    if (fork() == 0) _exit(setrlimit(RLIMIT_STACK, &(struct rlimit){32 << 20, 32 << 20}) || !descend(16000));
    wait(&status);
    printf("= 16 MiB of stack with a limit of 32 MiB: %s\n", WIFSIGNALED(status) ? "SIGSEGV" : status ? "refused" : "fine");
    fflush(stdout);
    signal(SIGXFSZ, SIG_IGN);
    setrlimit(RLIMIT_FSIZE, &(struct rlimit){1000, 1000});
    printf("= a file limited to 1000 bytes takes %zd\n", write(creat("file", 0644), bytes, sizeof bytes));
}
