// Loops without a system call whose state never repeats. The argument selects one. Each prints the state in which it has ended.
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static _Atomic int stop, is_held;
static volatile unsigned state = 1, odd;

static void mix(void) { state = state * 1103515245 + 12345; }

static void *draws(void *unused) {
    while (!stop) mix();
    return unused;
}

static void *draws_after_work(void *unused) {
    for (int i = 0; i < 3000000; i++) mix();
    return draws(unused);
}

static void *multiplies(void *unused) {
    double number = 0.3;
    while (!stop) number = 3.9 * number * (1 - number);
    state = number * 1e9;
    return unused;
}

static void *holds_a_lock(void *unused) {
    while (!stop) is_held = 1, mix(), mix(), mix(), mix(), is_held = 0;
    return unused;
}

// Its branches depend on its state, so nothing proves that it waits.
static void *branches(void *unused) {
    while (!stop) {
        mix();
        if (state & 1 << 20) odd++;
    }
    return unused;
}

static void *works_in_batches(void *unused) {
    while (!stop)
        for (int i = 0; i < 100; i++) mix();
    return unused;
}

// It ends by itself, after several looks at it.
static void *works(void *unused) {
    for (int i = 0; i < 40000000 && !stop; i++) mix();
    return unused;
}

static void on_alarm(int signal) { stop = signal; }

int main(int count, char **arguments) {
    static const struct {
        const char *name;
        void *(*run)(void *);
    } loops[] = {{"draws", draws}, {"draws-after-work", draws_after_work}, {"multiplies", multiplies},
                 {"holds-a-lock", holds_a_lock}, {"branches", branches}, {"works-in-batches", works_in_batches}, {"works", works}};
    int index = 0;
    while (strcmp(loops[index].name, arguments[1])) index++;
    const char *end = count > 2 ? arguments[2] : "thread";
    setbuf(stdout, NULL);
    puts("start");
    for (int round = strcmp(end, "often") ? 1 : 100; round > 0; round--) {
        stop = 0;
        if (!strcmp(end, "signal")) {
            signal(SIGALRM, on_alarm), ualarm(20000, 0), loops[index].run(NULL);
            continue;
        }
        pthread_t thread;
        pthread_create(&thread, NULL, loops[index].run, NULL);
        do usleep(1000);
        while (is_held);
        stop = strcmp(end, "never") != 0;
        pthread_join(thread, NULL);
    }
    printf("done %u\n", state);
    if (!strcmp(end, "serve")) pause();
}
