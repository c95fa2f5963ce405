// The programs of tests that control the network, the disk or the limits. They run only in the simulation.
#include "sockets.h"
#include <cpuid.h>
#include <netdb.h>
#include <sys/auxv.h>
#include <sys/random.h>
#include <x86intrin.h>

#define PORT 7000
#define STREAM_LEN 300000

static int accept_one(void) {
    int listener = tcp();
    MUST(bind(listener, &(struct sockaddr_in){AF_INET, htons(PORT)}, sizeof(struct sockaddr_in)));
    MUST(listen(listener, 1));
    return MUST(accept(listener, NULL, NULL));
}

// Connects to the host `server`, or prints the error and exits.
static int dial(void) {
    struct addrinfo *found;
    MUST(getaddrinfo("server", NULL, &(struct addrinfo){.ai_family = AF_INET}, &found) ? -1 : 0);
    struct sockaddr_in address = *(struct sockaddr_in *)found->ai_addr;
    address.sin_port = htons(PORT);
    int fd = tcp();
    if (connect(fd, &address, sizeof address) < 0) say("connect: %s", error_name(errno)), exit(0);
    say("connected");
    return fd;
}

static void read_and_report(int fd) {
    long len = read(fd, buffer, sizeof buffer);
    say("read: %s", len < 0 ? error_name(errno) : len ? printable(buffer, len) : "the end");
}

HELPER(echo) {
    int fd = accept_one();
    for (long len; (len = read(fd, buffer, sizeof buffer)) > 0;) MUST(write(fd, buffer, len));
}

HELPER(never_read) {
    accept_one();
    pause();
}

// Sends a long stream to `echo`, and compares what returns.
HELPER(stream) {
    int fd = dial();
    static char bytes[STREAM_LEN];
    MUST(getrandom(bytes, sizeof bytes, 0));
    FORK(for (long at = 0; at < STREAM_LEN; at += 1500) MUST(write(fd, bytes + at, 1500)); shutdown(fd, SHUT_WR));
    long received = 0, wrong = 0;
    for (long len; (len = MUST(read(fd, buffer, sizeof buffer))); received += len)
        wrong += memcmp(buffer, bytes + received, len) != 0;
    say("%ld bytes, %ld wrong", received, wrong);
}

// Connects, sends a request after a second, and waits for the answer. An argument sets TCP_USER_TIMEOUT.
HELPER(request) {
    int fd = dial();
    if (arguments[2]) MUST(set_option(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, atoi(arguments[2])));
    sleep(1);
    MUST(write(fd, "hello", 5));
    read_and_report(fd);
}

HELPER(idle) { read_and_report(dial()); }

// Probes an idle connection after 10 seconds, three times with 2 seconds between them.
HELPER(keep_alive) {
    int fd = dial();
    MUST(set_option(fd, SOL_SOCKET, SO_KEEPALIVE, 1) | set_option(fd, IPPROTO_TCP, TCP_KEEPIDLE, 10));
    MUST(set_option(fd, IPPROTO_TCP, TCP_KEEPINTVL, 2) | set_option(fd, IPPROTO_TCP, TCP_KEEPCNT, 3));
    read_and_report(fd);
}

static void sync_path(const char *path) { MUST(fsync(MUST(open(path, O_RDONLY)))); }

// Writes files in several ways. The names of the last two are not synced.
HELPER(write_files) {
    MUST(mkdir("folder", 0755));
    MUST(fsync(file_with("folder/new", "synced")));
    MUST(rename("folder/new", "folder/synced"));
    int appended = file_with("appended", "synced"), mapped = file_with("mapped", "......");
    MUST(fdatasync(appended));
    MUST(pwrite(appended, " and more", 9, 6));
    char *bytes = (char *)MUST(mmap(NULL, PAGE, PROT_WRITE, MAP_SHARED, mapped, 0));
    char *elsewhere = (char *)MUST(mmap(NULL, PAGE, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
    bytes = (char *)MUST(mremap(bytes, PAGE, PAGE, MREMAP_MAYMOVE | MREMAP_FIXED, elsewhere));
    memcpy(bytes, "synced", 6);
    MUST(msync(bytes, PAGE, MS_SYNC));
    MUST(write(open("direct", O_WRONLY | O_CREAT | O_DSYNC, 0644), "synced", 6));
    MUST(pwritev2(file_with("flagged", ""), &(struct iovec){"synced", 6}, 1, 0, RWF_DSYNC));
    create("unsynced", "cached");
    sync_path("folder");
    sync_path(".");
    create("unnamed", "cached");
    create("/tmp/memory", "cached");
}

HELPER(sync_only_a_file) {
    create("unsynced", "cached");
    MUST(fsync(file_with("new", "synced")));
}

HELPER(read_files) {
    for (char **path = arguments + 2; *path; path++) {
        long len = content_of(*path);
        say("%s: %s", *path, len < 0 ? error_name(errno) : printable(buffer, len));
    }
}

// Tries to change the mounted folder `/real`, which contains `file` and `folder`.
HELPER(change_real_files) {
    int fd = MUST(open("/real/file", O_RDONLY)), folder = MUST(open("/real", O_RDONLY));
    MUST(symlink("/real/file", "link"));
    // Each call that succeeds changes a copy.
    int writable = MUST(open("link", O_RDWR));
    MUST(write(writable, "copy", 4));
    *(char *)MUST(mmap(NULL, PAGE, PROT_WRITE, MAP_SHARED, writable, 0)) = 'C';
    MUST(fsync(writable));
    say("%s", printable(buffer, content_of("/real/file")));
    MUST(open("/proc/self/fd/3", O_RDWR | O_TRUNC));
    MUST(openat(folder, "new", O_RDONLY | O_CREAT, 0644));
    MUST(truncate("/real/file", 1));
    MUST(fchmod(fd, 0777));
    MUST(futimens(fd, (struct timespec[]){{1, 0}, {1, 0}}));
    MUST(rmdir("/real/folder"));
    MUST(mkdir("/real/other", 0755));
    MUST(rename("/real/new", "/real/file"));
    MUST(unlink("/real/file"));
}

// Prints what differs between real runs.
HELPER(entropy) {
    unsigned a, b, c, d;
    uint64_t drawn[2];
    __cpuid(1, a, b, c, d);
    say("rdrand: %d", !!(c & bit_RDRND));
    say("cpuid %x %x %x %x", a, b, c, d);
    __cpuid_count(7, 0, a, b, c, d);
    say("rdseed: %d", !!(b & bit_RDSEED));
    say("counters %llu %llu", __rdtsc(), __rdtscp(&a));
    MUST(getrandom(drawn, 8, 0));
    MUST(read(open("/dev/urandom", O_RDONLY), drawn + 1, 8));
    say("random %lx %lx %lx", drawn[0], drawn[1], *(uint64_t *)getauxval(AT_RANDOM));
    say("addresses %p %p %p", (void *)&a, malloc(1), malloc(1 << 20));
    say("process %d, core %d, time %ld", getpid(), sched_getcpu(), nanoseconds(CLOCK_REALTIME));
}

static void *print_letter(void *letter) {
    for (int i = 0; i < 30; i++) MUST(write(1, letter, 1));
    return NULL;
}

HELPER(race) {
    pthread_t first = start_thread(print_letter, "a"), second = start_thread(print_letter, "b");
    join(first), join(second);
}

HELPER(count_forever) {
    for (register uint64_t count = 0;; count++) __asm__ volatile("" : "+r"(count));
}

HELPER(count_and_read_the_clock) {
    for (struct timespec now;; clock_gettime(CLOCK_MONOTONIC, &now))
        for (register uint64_t count = 0; count < 10000; count++) __asm__ volatile("" : "+r"(count));
}

HELPER(count_with_rare_calls) {
    for (;; getppid())
        for (register uint64_t count = 0; count < 10000000; count++) __asm__ volatile("" : "+r"(count));
}

HELPER(spin_forever) {
    for (;;) {}
}

HELPER(print_forever) {
    for (;;) say("more output");
}

HELPER(fork_many) {
    for (int i = 0; i < 100; i++) FORK(pause());
}

HELPER(allocate_much) {
    for (int i = 0; i < 256; i++) memset(malloc(1 << 20), 1, 1 << 20), usleep(10000);
}

HELPER(write_much) {
    int fd = file_with("file", "");
    for (int i = 0; i < 100; i++) MUST(write(fd, buffer, sizeof buffer));
}
