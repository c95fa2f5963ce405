// A program that counts, or that crashes, loops or locks itself as its argument says.
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

pthread_mutex_t one = PTHREAD_MUTEX_INITIALIZER, other = PTHREAD_MUTEX_INITIALIZER;
int total;
volatile long rounds;

int add(int number) {
    int old = total;
    total = old + number;
    return total;
}

void *count(void *unused) {
    for (int number = 0;; number++) {
        usleep(100000);
        add(number);
    }
}

void *lock_backwards(void *unused) {
    pthread_mutex_lock(&other);
    sleep(1);
    pthread_mutex_lock(&one);
    return NULL;
}

void write_to(int *pointer) { *pointer = 1; }

void loop_for_ever(void) {
    for (;;) rounds++;
}

int main(int unused, char **arguments) {
    pthread_t thread;
    puts("up");
    fflush(stdout);
    sleep(1);
    if (!strcmp(arguments[1], "crash")) write_to(NULL);
    if (!strcmp(arguments[1], "abort")) abort();
    if (!strcmp(arguments[1], "loop")) loop_for_ever();
    if (!strcmp(arguments[1], "lock")) {
        pthread_mutex_lock(&one);
        pthread_create(&thread, NULL, lock_backwards, NULL);
        sleep(1);
        pthread_mutex_lock(&other);
    }
    pthread_create(&thread, NULL, count, NULL);
    pthread_join(thread, NULL);
}
