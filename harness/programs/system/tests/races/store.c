// A store in memory with a thread for each connection. A write replaces the table of all keys by a changed copy.
// With the argument "racy", it releases the lock in between, so it can undo the write of another thread. No system call lies in that window.
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

struct table { long values[16]; };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct table table;
static int is_racy;

__attribute__((noinline)) static void put(int key, long value) {
    pthread_mutex_lock(&lock);
    struct table copy = table;
    if (is_racy) pthread_mutex_unlock(&lock);
    copy.values[key] = value + 1;
    if (is_racy) pthread_mutex_lock(&lock);
    table = copy;
    pthread_mutex_unlock(&lock);
}

static void *serve(void *connection) {
    char line[256], body[32], answer[128];
    FILE *input = fdopen((int)(long)connection, "r");
    long value = 0;
    for (int key = 0; fgets(line, sizeof line, input);) {
        if (sscanf(line, "PUT /%d/%ld", &key, &value) == 2) put(key % 16, value), value = 0;
        if (sscanf(line, "GET /%d", &key) == 1) {
            pthread_mutex_lock(&lock);
            value = table.values[key % 16];
            pthread_mutex_unlock(&lock);
        }
        if (line[0] != '\r') continue;
        int len = value ? sprintf(body, "%ld", value - 1) : 0;
        len = sprintf(answer, "HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%.*s", len, len, body);
        for (int sent = 0, now = 1; sent < len && now > 0; sent += now) now = send(fileno(input), answer + sent, len - sent, MSG_NOSIGNAL);
    }
    fclose(input);
    return 0;
}

int main(int count, char **arguments) {
    is_racy = count > 1 && arguments[1][0] == 'r';
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8000)};
    if (bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, 16)) return 1;
    for (;;) {
        pthread_t thread;
        long connection = accept(listener, 0, 0);
        if (connection >= 0 && !pthread_create(&thread, 0, serve, (void *)connection)) pthread_detach(thread);
    }
}
