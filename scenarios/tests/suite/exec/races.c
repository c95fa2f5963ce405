// Races, selected by the first argument. With a second one, the test is correct.
#include <assert.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static int is_correct, count, *published;
static _Atomic int is_done;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static void *finish(void *unused) {
    is_done = 1;
    return unused;
}

static void *add(void *unused) {
    for (int i = 0; i < 100; i++) {
        pthread_mutex_lock(&lock);
        int seen = count;
        if (!is_correct) pthread_mutex_unlock(&lock), pthread_mutex_lock(&lock);
        count = seen + 1;
        pthread_mutex_unlock(&lock);
    }
    return unused;
}

static void *publish(void *unused) {
    volatile int *value = calloc(1, sizeof *value);
    if (is_correct) *value = 7;
    __atomic_store_n(&published, (int *)value, __ATOMIC_SEQ_CST);
    if (!is_correct) *value = 7;
    return unused;
}

static void *call_often(void *unused) {
    for (int i = 0; i < 300; i++) getppid();
    return finish(unused);
}

int main(int words, char **word) {
    pthread_t thread;
    is_correct = words > 2;
    if (!strcmp(word[1], "sleeps")) {
        pthread_create(&thread, NULL, is_correct ? call_often : finish, NULL);
        usleep(is_correct ? 30000 : 2000);
        assert(is_done);
    } else if (!strcmp(word[1], "locks-twice")) {
        pthread_create(&thread, NULL, add, NULL);
        add(NULL), pthread_join(thread, NULL);
        assert(count == 200);
    } else if (!strcmp(word[1], "publishes-early")) {
        pthread_create(&thread, NULL, publish, NULL);
        while (!__atomic_load_n(&published, __ATOMIC_SEQ_CST)) sched_yield();
        assert(*published == 7);
    } else if (!strcmp(word[1], "forks")) {
        if (!fork()) return symlink("ready", "/tmp/ready");
        if (is_correct) wait(NULL);
        else usleep(5000);
        char target[8];
        assert(readlink("/tmp/ready", target, sizeof target) > 0);
    }
}
