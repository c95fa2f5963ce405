// A probe makes system calls and prints their results. It must print the same on Linux and in the simulation.
//
// `probe` lists its cases, and `probe CASE` runs one in an empty working directory. A case prints nothing that differs between users,
// file systems or kernels from 5.15 on: no times, process ids, ports, inode numbers or orders of listings. It waits for events with
// blocking calls, so that the load of the machine does not matter.
#pragma once
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

// Defines a case.
#define CASE(name) ENTRY(name, 1)
// Defines a part that is not listed, because a case or a test starts it.
#define HELPER(name) ENTRY(name, 0)

// Prints a call and its result or error, and returns the result.
#define SHOW(...) show(__LINE__, #__VA_ARGS__, (long)(__VA_ARGS__))
// Like SHOW, for results that vary: prints only whether the call succeeds.
#define TRY(...) show_success(__LINE__, #__VA_ARGS__, (long)(__VA_ARGS__))
// Like SHOW, for functions that return their error number.
#define CODE(...) say("%d: %s = %s", __LINE__, #__VA_ARGS__, error_name(__VA_ARGS__))
// Prints a string.
#define TEXT(...) say("%d: %s = \"%s\"", __LINE__, #__VA_ARGS__, (__VA_ARGS__))
// Like SHOW, for calls that read into `buffer`: also prints the bytes.
#define DATA(...) show_data(__LINE__, #__VA_ARGS__, (long)(__VA_ARGS__))
// Prepares a case: prints nothing, and ends the process if the call fails.
#define MUST(...) must(__LINE__, #__VA_ARGS__, (long)(__VA_ARGS__))
// Prints the events that a descriptor has now.
#define EVENTS(fd) say("%d: %s has%s", __LINE__, #fd, event_names(events_of(fd)))
// Waits until a descriptor has one of these events, an error or a hang-up.
#define AWAIT(fd, events) must(__LINE__, "waiting for " #events " on " #fd, await(fd, events))
// Waits for a child, and prints how it has ended.
#define REAP(child) reap(__LINE__, child)
// Runs statements in a child process, and returns its id.
#define FORK(...) ({ pid_t forked = MUST(fork()); if (forked == 0) { __VA_ARGS__; _exit(0); } forked; })
// Runs statements in a child process, and prints how it has ended.
#define IN_CHILD(...) REAP(FORK(__VA_ARGS__))

#define COUNT(array) (sizeof(array) / sizeof *(array))
#define MILLISECONDS(count) (&(struct timespec){(count) / 1000, (count) % 1000 * 1000000L})
// A timeout in milliseconds that ends only if something is wrong.
#define PATIENCE 60000
#define PAGE 4096
#define CLOSED_FD 99

static char buffer[1 << 17];
// The arguments of the process.
static char **arguments;
// An address that is not mapped. It is volatile so that the compiler does not warn about it.
__attribute__((unused)) static void *volatile unmapped = (void *)8;

// Prints one line with one call, so that the lines of several processes do not mix.
__attribute__((format(printf, 1, 2))) static inline void say(const char *format, ...) {
    char line[2048];
    int error = errno;
    va_list values;
    va_start(values, format);
    size_t len = vsnprintf(line, sizeof line - 1, format, values);
    va_end(values);
    if (len > sizeof line - 2) len = sizeof line - 2;
    line[len++] = '\n';
    while (write(1, line, len) < 0 && errno == EINTR) {}
    errno = error;
}

static inline const char *error_name(int error) {
    return error ? strerrorname_np(error) ?: "an unknown error" : "0";
}

static inline long show(int line, const char *call, long result) {
    if (result == -1) say("%d: %s = %s", line, call, error_name(errno));
    else say("%d: %s = %ld", line, call, result);
    return result;
}

static inline long show_success(int line, const char *call, long result) {
    say("%d: %s = %s", line, call, result == -1 ? error_name(errno) : "ok");
    return result;
}

static inline long must(int line, const char *call, long result) {
    if (result != -1) return result;
    say("%d: cannot continue: %s = %s", line, call, error_name(errno));
    _exit(100);
}

// The first bytes, with a dot for each that is not printable.
static inline const char *printable(const void *bytes, long len) {
    static char text[65];
    memset(text, 0, sizeof text);
    for (long i = 0; i < len && i < 64; i++) {
        char byte = ((const char *)bytes)[i];
        text[i] = byte >= ' ' && byte <= '~' ? byte : '.';
    }
    return text;
}

static inline long show_data(int line, const char *call, long result) {
    if (result <= 0) return show(line, call, result);
    say("%d: %s = %ld \"%s\"", line, call, result, printable(buffer, result));
    memset(buffer, 0, 64);
    return result;
}

static inline const char *event_names(int events) {
    static const struct { int bit; const char *name; } names[] = {
        {POLLIN, " IN"}, {POLLPRI, " PRI"}, {POLLOUT, " OUT"}, {POLLERR, " ERR"}, {POLLHUP, " HUP"},
        {POLLNVAL, " NVAL"}, {POLLRDHUP, " RDHUP"}, {POLLRDNORM, " RDNORM"}, {POLLWRNORM, " WRNORM"},
    };
    static char text[80];
    text[0] = 0;
    for (size_t i = 0; i < COUNT(names); i++)
        if (events & names[i].bit) strcat(text, names[i].name);
    return text[0] ? text : " nothing";
}

static inline int events_of(int fd) {
    struct pollfd entry = {fd, POLLIN | POLLPRI | POLLOUT | POLLRDHUP};
    MUST(poll(&entry, 1, 0));
    return entry.revents;
}

static inline int await(int fd, int events) {
    errno = ETIMEDOUT;
    return poll(&(struct pollfd){fd, events}, 1, PATIENCE) == 1 ? 0 : -1;
}

static inline void show_status(int line, int status) {
    if (WIFEXITED(status)) say("%d: the child exits with %d", line, WEXITSTATUS(status));
    else if (WIFSIGNALED(status)) say("%d: the child is killed by signal %d", line, WTERMSIG(status));
    else if (WIFSTOPPED(status)) say("%d: the child is stopped by signal %d", line, WSTOPSIG(status));
    else say("%d: the child continues", line);
}

static inline void reap(int line, pid_t child) {
    int status;
    MUST(waitpid(child, &status, 0));
    show_status(line, status);
}

// Creates a file with this content, and returns a descriptor for reading and writing at its start.
static inline int file_with(const char *path, const char *content) {
    int fd = MUST(open(path, O_RDWR | O_CREAT | O_TRUNC, 0644));
    MUST(pwrite(fd, content, strlen(content), 0));
    return fd;
}

static inline void create(const char *path, const char *content) {
    close(file_with(path, content));
}

// Reads a file into `buffer`.
static inline long content_of(const char *path) {
    int fd = open(path, O_RDONLY);
    if (fd < 0) return -1;
    long len = read(fd, buffer, sizeof buffer);
    close(fd);
    return len;
}

static inline long size_of(int fd) {
    struct stat status;
    return fstat(fd, &status) ?: status.st_size;
}

// The number of bytes that wait to be read.
static inline long unread(int fd) {
    int count;
    return ioctl(fd, FIONREAD, &count) ?: count;
}

static inline void set_nonblocking(int fd, int nonblocking) {
    MUST(fcntl(fd, F_SETFL, nonblocking ? O_NONBLOCK : 0));
}

static inline int64_t nanoseconds(clockid_t clock) {
    struct timespec now;
    MUST(clock_gettime(clock, &now));
    return now.tv_sec * 1000000000L + now.tv_nsec;
}

static inline sigset_t *only(int signal) {
    static sigset_t set;
    sigemptyset(&set);
    if (signal) sigaddset(&set, signal);
    return &set;
}

static inline void block(int signal) { pthread_sigmask(SIG_BLOCK, only(signal), NULL); }
static inline void unblock(int signal) { pthread_sigmask(SIG_UNBLOCK, only(signal), NULL); }

// How often `count_signal` has handled each signal.
static volatile sig_atomic_t handled[NSIG];
static inline void count_signal(int signal) { handled[signal]++; }

static inline void handle(int signal, void *handler, int flags) {
    MUST(sigaction(signal, &(struct sigaction){.sa_handler = handler, .sa_flags = flags}, NULL));
}

// Sends SIGALRM repeatedly, so that one arrives during the next blocking call, however late that begins.
static inline void start_interrupting(void *handler, int flags) {
    handle(SIGALRM, handler, flags);
    MUST(setitimer(ITIMER_REAL, &(struct itimerval){{0, 2000}, {0, 2000}}, NULL));
}

static inline void stop_interrupting(void) { MUST(setitimer(ITIMER_REAL, &(struct itimerval){}, NULL)); }

static inline pthread_t start_thread(void *(*body)(void *), void *argument) {
    pthread_t thread;
    errno = pthread_create(&thread, NULL, body, argument);
    MUST(errno ? -1 : 0);
    return thread;
}

static inline void *pause_forever(void *unused) {
    for (;;) pause();
    return NULL;
}

static inline long join(pthread_t thread) {
    void *result;
    errno = pthread_join(thread, &result);
    MUST(errno ? -1 : 0);
    return (long)result;
}

static struct { const char *name; void (*run)(void); int listed; } entries[64];
static int entry_count;

#define ENTRY(entry, is_listed)                                                      \
    static void case_##entry(void);                                                  \
    __attribute__((constructor)) static void register_##entry(void) {                \
        entries[entry_count++] = (typeof(*entries)){#entry, case_##entry, is_listed}; \
    }                                                                                \
    static void case_##entry(void)

// Removes what the process has inherited from the test.
static inline void reset_process(void) {
    syscall(SYS_close_range, 3, ~0U, 0);
    umask(022);
    setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
    sigprocmask(SIG_SETMASK, only(0), NULL);
    for (int number = 1; number < 32; number++) signal(number, SIG_DFL);
}

int main(int count, char **values) {
    arguments = values;
    for (int i = 0; i < entry_count; i++) {
        if (count == 1 && entries[i].listed) say("%s", entries[i].name);
        if (count == 1 || strcmp(values[1], entries[i].name)) continue;
        if (entries[i].listed) reset_process();
        entries[i].run();
        return 0;
    }
    return count == 1 ? 0 : 101;
}
