/* A service that can be sabotaged: two front servers pass requests on to one store. `scenarios/tests/suite/sabotage/model.rs` is its model.
 *
 *     service front|store|client INDEX SABOTAGE
 */
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { MOST = 1000, STORE = 3, ATTEMPTS = 4, WAIT_MS = 100, SABOTAGED_FROM_MS = 4000 };

/* A set has the key -1. The answer to a read has all values of its key. */
struct packet {
    struct sockaddr_in origin;
    int client, id, is_write, key, value, is_answer, is_refused, count, values[MOST];
} packet;

static int own, index_;
static const char *sabotage;

static int has(const char *name) { return !strcmp(sabotage, name); }

static long now_ms(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static struct sockaddr_in node(int number) {
    return (struct sockaddr_in){AF_INET, htons(7000), {number ? htonl(0x0a000000 + number) : 0}};
}

static void send_to(struct sockaddr_in to) {
    sendto(own, &packet, (char *)&packet.values[packet.count] - (char *)&packet, 0, (void *)&to, sizeof to);
}

static struct sockaddr_in receive(void) {
    struct sockaddr_in from;
    socklen_t length = sizeof from;
    while (recvfrom(own, &packet, sizeof packet, 0, (void *)&from, &length) < 0) {}
    return from;
}

static void start(void) {
    struct sockaddr_in any = node(0);
    if (bind(own, (void *)&any, sizeof any)) abort();
    puts("ready");
}

static void front(void) {
    int has_restarted = open("started", O_CREAT | O_EXCL, 0600) < 0, leads = 0;
    sync();
    if (has_restarted && has("loses-a-node")) pause();
    start();
    for (;;) {
        struct sockaddr_in from = receive();
        if (index_ == 1 && has("never-fails-over")) continue;
        if (!leads++) puts("leads");
        if (!packet.is_answer) packet.origin = from;
        send_to(packet.is_answer ? packet.origin : node(STORE));
    }
}

static void store(void) {
    static struct { int key, value, is_late; } log[MOST];
    long began = now_ms();
    start();
    for (int length = 0;;) {
        struct sockaddr_in from = receive();
        int is_late = now_ms() - began >= SABOTAGED_FROM_MS, is_new = packet.is_write;
        if (is_late && (has("dead") || (has("cuts-off-a-client") && packet.client == 1))) continue;
        for (int at = 0; at < length; at++) {
            is_new &= log[at].value != packet.value;
            int is_forgotten = has("forgets") && is_late && !log[at].is_late;
            if (!packet.is_write && log[at].key == packet.key && !is_forgotten) packet.values[packet.count++] = log[at].value;
        }
        packet.is_answer = 1;
        packet.is_refused = is_new && is_late && has("never-writes");
        if (is_new && !packet.is_refused) {
            if (length == MOST) abort();
            log[length].key = packet.key, log[length].value = packet.value, log[length++].is_late = is_late;
        }
        send_to(from);
    }
}

static int field(const char *line, const char *name) {
    int value = -1;
    if ((line = strstr(line, name))) sscanf(line + strlen(name), "\":%d", &value);
    return value;
}

static int is_answered(int id) {
    while (poll(&(struct pollfd){own, POLLIN}, 1, WAIT_MS) > 0) {
        receive();
        if (packet.id == id) return 1;
    }
    return 0;
}

static void client(void) {
    char line[200];
    for (int server = 1; fgets(line, sizeof line, stdin);) {
        int id = field(line, "id"), attempt = 0;
        for (; attempt < ATTEMPTS; attempt++, server = 3 - server) {
            packet = (struct packet){{0}, index_, id, !strstr(line, "read"), field(line, "key"), field(line, "value")};
            send_to(node(server));
            if (is_answered(id)) break;
        }
        printf("{\"id\":%d,\"type\":", id);
        if (attempt == ATTEMPTS) puts("\"info\",\"error\":\"timed out\"}");
        else if (packet.is_refused) puts("\"fail\",\"error\":\"refused\"}");
        else if (packet.is_write || (packet.key >= 0 && !packet.count)) puts("\"ok\",\"value\":null}");
        else if (packet.key >= 0) printf("\"ok\",\"value\":%d}\n", packet.values[packet.count - 1]);
        else {
            printf("\"ok\",\"value\":[");
            for (int at = 0; at < packet.count; at++) printf(at ? ",%d" : "%d", packet.values[at]);
            puts("]}");
        }
    }
}

int main(int count, char **words) {
    if (count != 4) return 2;
    setvbuf(stdout, NULL, _IOLBF, 0);
    own = socket(AF_INET, SOCK_DGRAM, 0), index_ = atoi(words[2]), sabotage = words[3];
    (!strcmp(words[1], "front") ? front : !strcmp(words[1], "store") ? store : client)();
}
