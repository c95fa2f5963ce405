// Programs with state that a plain `fork` would not copy. They sleep between their steps, and a test copies them during each sleep.
#include "probe.h"
#include <sys/shm.h>

#define BOTH (PROT_READ | PROT_WRITE)

static char *map(int access, int flags, int fd) {
    return (char *)MUST(mmap(NULL, 2 * PAGE, access, flags | (fd < 0 ? MAP_ANONYMOUS : 0), fd, 0));
}

static int file_of_zeros(const char *name) {
    int fd = MUST(open(name, O_RDWR | O_CREAT, 0600));
    MUST(ftruncate(fd, 2 * PAGE));
    return fd;
}

static void nap(void) { usleep(2000); }

// Two processes count in shared memory. A copy that still shared it with the original would count too far.
static void count_together(volatile char *memory) {
    for (int round = 0; round < 3; round++) {
        IN_CHILD(nap(), memory[0]++, nap());
        say("%d %d", memory[0], ++memory[PAGE]);
    }
}

CASE(anonymous_memory) { count_together(map(BOTH, MAP_SHARED, -1)); }

CASE(a_segment) {
    int id = MUST(shmget(IPC_PRIVATE, 2 * PAGE, 0600));
    char *memory = (char *)MUST(shmat(id, NULL, 0));
    MUST(shmctl(id, IPC_RMID, NULL));
    count_together(memory);
}

CASE(a_deleted_file) {
    int fd = file_of_zeros("file");
    char *memory = map(BOTH, MAP_SHARED, fd);
    MUST(close(fd)), MUST(unlink("file"));
    count_together(memory);
}

CASE(a_file_that_is_also_written) {
    int fd = file_of_zeros("file");
    char *shared = map(BOTH, MAP_SHARED, fd), *own = map(BOTH, MAP_PRIVATE, fd);
    char *readable = map(PROT_READ, MAP_SHARED, MUST(open("file", O_RDONLY)));
    own[PAGE] = 77;
    MUST(mprotect(own, 2 * PAGE, PROT_READ));
    for (char round = 1; round < 4; round++) {
        nap();
        say("%d %d %d", own[0], own[PAGE], readable[PAGE]);
        MUST(pwrite(fd, &round, 1, 0));
        shared[PAGE] += 10;
        nap();
        SHOW(mprotect(readable, PAGE, BOTH));
        SHOW(msync(shared, 2 * PAGE, MS_SYNC));
        DATA(pread(fd, buffer, 1, PAGE));
    }
}

CASE(advice_about_fork) {
    char *wiped = map(BOTH, MAP_PRIVATE, -1), *absent = map(BOTH, MAP_SHARED, -1);
    SHOW(madvise(wiped, PAGE, MADV_WIPEONFORK));
    SHOW(madvise(absent, PAGE, MADV_DONTFORK));
    SHOW(madvise(absent, PAGE, MADV_WIPEONFORK));
    wiped[0] = wiped[PAGE] = absent[0] = 7;
    for (int round = 0; round < 2; round++) {
        nap();
        say("%d %d", wiped[0], absent[0]);
        IN_CHILD(nap(), say("%d %d", wiped[0], wiped[PAGE]), SHOW(msync(absent, PAGE, MS_ASYNC)));
    }
}

CASE(a_child_of_vfork) {
    static volatile int count;
    pid_t child = vfork();
    if (child == 0) nap(), count++, nap(), count++, _exit(0);
    REAP(child);
    say("%d", count);
}

// The sum is in a vector register while the thread sleeps.
static void *add_in_a_register(void *step) {
    static __thread double sum;
    double *own = &sum, increment = (long)step;
    for (int round = 0; round < 3; round++) {
        long result = SYS_nanosleep;
        __asm__ volatile("movsd %1, %%xmm7; syscall; addsd %2, %%xmm7; movsd %%xmm7, %1"
                         : "+a"(result), "+m"(*own)
                         : "m"(increment), "D"(MILLISECONDS(2)), "S"(0)
                         : "rcx", "r11", "xmm7", "memory");
    }
    return (void *)(long)sum;
}

static void *add_in_two_threads(void *unused) {
    pthread_t threads[2];
    void *sums[2];
    for (long index = 0; index < 2; index++) pthread_create(&threads[index], NULL, add_in_a_register, (void *)(index + 5));
    for (int index = 0; index < 2; index++) pthread_join(threads[index], &sums[index]);
    say("%ld %ld", (long)sums[0], (long)sums[1]);
    return unused;
}

CASE(threads_after_the_first_has_ended) {
    pthread_t thread;
    pthread_create(&thread, NULL, add_in_two_threads, NULL);
    pthread_exit(NULL);
}

// Linux merges the new mappings with the first one only in the original.
CASE(the_list_of_mappings) {
    for (int round = 0; round < 3; round++) map(BOTH, MAP_PRIVATE, -1)[0] = 1, nap();
    TRY(read(MUST(open("/proc/self/maps", O_RDONLY)), buffer, sizeof buffer));
}

HELPER(share_much) {
    for (int index = 0; index < 200; index++) MUST(munmap(map(BOTH, MAP_SHARED, -1), 2 * PAGE));
    say("few"), sleep(1);
    for (int index = 0; index < 200; index++) map(BOTH, MAP_SHARED, -1)[0] = 1;
    say("many"), sleep(1);
}
