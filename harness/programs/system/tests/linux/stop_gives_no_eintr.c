// After SIGSTOP and SIGCONT, epoll_wait fails with EINTR although the program has no handler.
// linux: EINTR
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <unistd.h>

int main(void) {
    pid_t parent = getpid();
    if (fork() == 0) {
        usleep(500000), kill(parent, SIGSTOP);
        usleep(300000), kill(parent, SIGCONT);
        return 0;
    }
    struct epoll_event event;
    int result = epoll_wait(epoll_create1(0), &event, 1, 3000);
    puts(result < 0 && errno == EINTR ? "= EINTR" : "= it waits on");
}
