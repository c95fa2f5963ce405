// Threads and futexes.
#include "probe.h"
#include <linux/futex.h>
#include <semaphore.h>

static long futex(void *word, int operation, int value, const void *timeout, void *other, int third) {
    return syscall(SYS_futex, word, operation, value, timeout, other, third);
}

static void *shared_page(void) {
    return (void *)MUST(mmap(NULL, PAGE, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0));
}

static __thread int own = 5;

static void *change_the_process(void *unused) {
    own++;
    MUST(mkdir("folder", 0755) | chdir("folder"));
    return (void *)(long)(gettid() != getpid() ? file_with("file", "content") : -1);
}

CASE(one_thread_names_another) {
    pthread_t thread = start_thread(pause_forever, NULL);
    CODE(pthread_setname_np(thread, "worker"));
    CODE(pthread_getname_np(thread, buffer, 16));
    TEXT(buffer);
    SHOW(write(MUST(open("/proc/self/comm", O_WRONLY | O_TRUNC)), "longer-than-fifteen", 19));
    DATA(content_of("/proc/self/comm"));
}

CASE(threads_share_descriptors_and_folders) {
    DATA(read(join(start_thread(change_the_process, NULL)), buffer, 9));
    SHOW(access("file", F_OK));
    SHOW(own);
}

static void *exit_with_3(void *unused) { exit(3); }
static void *crash(void *unused) { return *(void *volatile *)unmapped; }

static void *outlive(void *first) {
    join(*(pthread_t *)first);
    say("the first thread has ended");
    return NULL;
}

CASE(endings) {
    static pthread_t first;
    IN_CHILD(start_thread(exit_with_3, NULL); pause());
    IN_CHILD(start_thread(crash, NULL); pause());
    IN_CHILD(start_thread(pause_forever, NULL); exit(4));
    IN_CHILD(first = pthread_self(); start_thread(outlive, &first); syscall(SYS_exit, 0));
    pthread_t thread = start_thread(pause_forever, NULL);
    CODE(pthread_cancel(thread));
    SHOW(join(thread) == (long)PTHREAD_CANCELED);
}

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static pthread_barrier_t barrier;
static long turn;

static void *take_turns(void *index) {
    pthread_barrier_wait(&barrier);
    for (int i = 0; i < 25; i++) {
        pthread_mutex_lock(&mutex);
        while (turn % 4 != (long)index) pthread_cond_wait(&changed, &mutex);
        turn++;
        pthread_cond_broadcast(&changed);
        pthread_mutex_unlock(&mutex);
    }
    return NULL;
}

CASE(mutexes_and_conditions) {
    pthread_t threads[4];
    pthread_barrier_init(&barrier, NULL, 4);
    for (long i = 0; i < 4; i++) threads[i] = start_thread(take_turns, (void *)i);
    for (long i = 0; i < 4; i++) join(threads[i]);
    SHOW(turn);
}

CASE(futex_errors_and_timeouts) {
    int words[2] = {1};
    SHOW(futex(words, FUTEX_WAIT, 0, NULL, NULL, 0));
    SHOW(futex((char *)words + 1, FUTEX_WAIT, 0, NULL, NULL, 0));
    SHOW(futex(unmapped, FUTEX_WAIT, 0, NULL, NULL, 0));
    SHOW(futex(words, 99, 0, NULL, NULL, 0));
    SHOW(futex(words, FUTEX_WAIT, 1, &(struct timespec){0, -1}, NULL, 0));
    SHOW(futex(words, FUTEX_WAIT_BITSET, 1, NULL, NULL, 0));
    SHOW(futex(words, FUTEX_WAKE_PRIVATE, 1, NULL, NULL, 0));
    SHOW(futex(words, FUTEX_WAIT_PRIVATE, 1, MILLISECONDS(0), NULL, 0));
    int64_t start = nanoseconds(CLOCK_MONOTONIC);
    SHOW(futex(words, FUTEX_WAIT_PRIVATE, 1, MILLISECONDS(2), NULL, 0));
    SHOW(nanoseconds(CLOCK_MONOTONIC) - start >= 2000000);
    for (clockid_t clock = CLOCK_REALTIME; clock <= CLOCK_MONOTONIC; clock++) {
        int64_t end = nanoseconds(clock) + 2000000;
        int operation = FUTEX_WAIT_BITSET_PRIVATE | (clock == CLOCK_REALTIME ? FUTEX_CLOCK_REALTIME : 0);
        SHOW(futex(words, operation, 1, &(struct timespec){end / 1000000000, end % 1000000000}, NULL, -1));
        SHOW(nanoseconds(clock) >= end);
    }
    SHOW(futex(words, FUTEX_WAKE_OP_PRIVATE, 1, (void *)1, words + 1, FUTEX_OP(FUTEX_OP_ADD, 5, FUTEX_OP_CMP_EQ, 0)));
    SHOW(words[1]);
    start_interrupting(count_signal, 0);
    SHOW(futex(words, FUTEX_WAIT, 1, NULL, NULL, 0));
    start_interrupting(count_signal, SA_RESTART);
    SHOW(futex(words, FUTEX_WAIT, 1, MILLISECONDS(PATIENCE), NULL, 0));
}

static int first_word, second_word;

static void *wait_for_bits(void *bits) {
    return (void *)futex(&first_word, FUTEX_WAIT_BITSET_PRIVATE, 0, NULL, NULL, (long)bits);
}

CASE(requeue_and_bitsets) {
    pthread_t threads[4];
    for (long i = 0; i < 4; i++) threads[i] = start_thread(wait_for_bits, (void *)(1L << i));
    SHOW(futex(&first_word, FUTEX_CMP_REQUEUE_PRIVATE, 0, (void *)9, &second_word, 1));
    for (int moved = 0; moved < 4; sched_yield())
        moved += MUST(futex(&first_word, FUTEX_CMP_REQUEUE_PRIVATE, 0, (void *)9, &second_word, 0));
    SHOW(futex(&first_word, FUTEX_WAKE_PRIVATE, 9, NULL, NULL, 0));
    SHOW(futex(&second_word, FUTEX_WAKE_BITSET_PRIVATE, 9, NULL, NULL, 16));
    SHOW(futex(&second_word, FUTEX_WAKE_BITSET_PRIVATE, 9, NULL, NULL, 4));
    SHOW(join(threads[2]));
    SHOW(futex(&second_word, FUTEX_WAKE_PRIVATE, 2, NULL, NULL, 0));
    SHOW(futex(&second_word, FUTEX_WAKE_PRIVATE, INT_MAX, NULL, NULL, 0));
    SHOW(join(threads[0]) + join(threads[1]) + join(threads[3]));
}

CASE(across_processes) {
    sem_t *semaphores = shared_page();
    sem_init(semaphores, 1, 0), sem_init(semaphores + 1, 1, 0);
    pid_t child = FORK(for (int i = 0; i < 10; i++) sem_wait(semaphores), sem_post(semaphores + 1));
    for (int i = 0; i < 10; i++) sem_post(semaphores), sem_wait(semaphores + 1);
    REAP(child);
    // The two processes map the word at different addresses.
    int fd = file_with("file", "");
    MUST(ftruncate(fd, 2 * PAGE));
    char *whole = (char *)MUST(mmap(NULL, 2 * PAGE, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0));
    child = FORK(_exit(futex(mmap(NULL, PAGE, PROT_READ | PROT_WRITE, MAP_SHARED, fd, PAGE), FUTEX_WAIT, 0, NULL,
            NULL, 0)));
    while (MUST(futex(whole + PAGE, FUTEX_WAKE, 1, NULL, NULL, 0)) == 0) poll(NULL, 0, 1);
    REAP(child);
    // Equal addresses of private memory are different futexes.
    child = FORK(SHOW(futex(&first_word, FUTEX_WAIT, 0, MILLISECONDS(4), NULL, 0)));
    while (MUST(waitpid(child, NULL, WNOHANG)) == 0) futex(&first_word, FUTEX_WAKE, 1, NULL, NULL, 0), poll(NULL, 0, 1);
}

static void *lock_and_end(void *lock) { return (void *)(long)pthread_mutex_lock(lock); }

CASE(robust_mutexes) {
    pthread_mutex_t *lock = shared_page();
    pthread_mutexattr_t attributes;
    pthread_mutexattr_init(&attributes);
    pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST);
    pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED);
    CODE(pthread_mutex_init(lock, &attributes));
    join(start_thread(lock_and_end, lock));
    CODE(pthread_mutex_lock(lock));
    CODE(pthread_mutex_consistent(lock) ?: pthread_mutex_unlock(lock));
    int locked[2];
    MUST(pipe(locked));
    pid_t child = FORK(pthread_mutex_lock(lock); MUST(write(locked[1], "x", 1)); poll(NULL, 0, 2); raise(SIGKILL));
    MUST(read(locked[0], buffer, 1));
    CODE(pthread_mutex_lock(lock));
    REAP(child);
}

static volatile int flag;

static void *set_the_flag(void *unused) {
    poll(NULL, 0, 1);
    flag = 1;
    return NULL;
}

CASE(spin_loops_end) {
    for (int way = 0; way < 3; way++) {
        flag = 0;
        pthread_t thread = start_thread(set_the_flag, NULL);
        if (way == 0) while (!flag) {}
        if (way == 1) while (!flag) __builtin_ia32_pause();
        if (way == 2) while (!flag) sched_yield();
        SHOW(join(thread));
    }
}
