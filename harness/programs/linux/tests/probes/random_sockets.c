// Random sequences of small calls that never block, on the two ends of a pipe or of a connection.
#include "sequence.h"
#include "sockets.h"

enum { PIPE, UNIX_STREAM, UNIX_PACKETS, UNIX_DATAGRAMS, TCP };

static int kind;
// A closed end is -1.
static int ends[2];
// Each end has an epoll descriptor that watches it.
static int watchers[2];
// The number of messages that each end has sent. Linux limits the length of their queue.
static int sent[2];

static void open_ends(void) {
    int types[] = {[UNIX_STREAM] = SOCK_STREAM, [UNIX_PACKETS] = SOCK_SEQPACKET, [UNIX_DATAGRAMS] = SOCK_DGRAM};
    kind = ONE_OF(PIPE, UNIX_STREAM, UNIX_PACKETS, UNIX_DATAGRAMS, TCP, TCP);
    say("a pair of kind %d", kind);
    if (kind == PIPE) MUST(pipe(ends));
    else if (kind == TCP) connect_pair(ends, ends + 1);
    else MUST(socketpair(AF_UNIX, types[kind], 0, ends));
    for (int end = 0; end < 2; end++) {
        set_nonblocking(ends[end], 1);
        if (kind == TCP) MUST(set_option(ends[end], IPPROTO_TCP, TCP_NODELAY, 1));
        watchers[end] = MUST(epoll_create1(0));
        MUST(epoll_ctl(watchers[end], EPOLL_CTL_ADD, ends[end],
                &(struct epoll_event){EPOLLIN | EPOLLOUT | EPOLLRDHUP}));
        sent[end] = 0;
    }
}

// Even on loopback, a TCP segment may arrive after its call has returned. So each call waits for its effect on the peer.
static void write_some(int end) {
    int peer = ends[!end];
    // Kernels differ in whether an empty packet counts as unread when its receiver closes.
    long len = below(30) + (kind == UNIX_PACKETS), before = peer < 0 ? 0 : unread(peer);
    if (sent[end]++ >= 8) return;
    long written = STEP(write(ends[end], letters(len), len), "write(%d, %ld)", end, len);
    // They also differ in the error of further writes after a datagram socket has lost its peer.
    if (written < 0 && errno == ECONNREFUSED) sent[end] = 8;
    if (written <= 0 || kind != TCP) return;
    if (peer < 0) AWAIT(ends[end], POLLHUP);
    else await_bytes(peer, before + len);
}

static void shut_down(int end) {
    // Nothing shows when the end of the stream reaches a TCP socket that has shut down reading.
    int how = kind == TCP ? SHUT_WR : below(3);
    if (STEP(shutdown(ends[end], how), "shutdown(%d, %d)", end, how) < 0) return;
    if (kind == TCP && ends[!end] >= 0) AWAIT(ends[!end], POLLRDHUP);
}

static int tcp_state(int fd) {
    struct tcp_info info;
    MUST(getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &(socklen_t){sizeof info}));
    return info.tcpi_state;
}

// Waits until the end of a stream has been acknowledged, if its peer has ended too.
static void await_last_acknowledgement(int fd) {
    for (int i = 0; i < PATIENCE && (tcp_state(fd) == TCP_LAST_ACK || tcp_state(fd) == TCP_CLOSING); i++)
        poll(NULL, 0, 1);
}

static void close_end(int end) {
    int resets = kind == TCP && unread(ends[end]) > 0;
    STEP(close(ends[end]), "close(%d)", end);
    ends[end] = -1;
    if (kind == TCP && ends[!end] >= 0) AWAIT(ends[!end], resets ? POLLHUP : POLLRDHUP);
}

static void use_an_end(int end) {
    int fd = ends[end], flags = ONE_OF(0, MSG_PEEK, MSG_WAITALL);
    long len = 1 + below(30);
    switch (below(16)) {
    case 0 ... 4: write_some(end); break;
    case 5 ... 7: show_bytes(STEP(read(fd, buffer, len), "read(%d, %ld)", end, len)); break;
    case 8: case 9: show_bytes(STEP(recv(fd, buffer, len, flags), "recv(%d, %ld, %d)", end, len, flags)); break;
    case 10: STEP(unread(fd), "unread(%d)", end); break;
    case 11: say("poll(%d) =%s", end, event_names(events_of(fd))); break;
    case 12: say("epoll(%d) =%s", end, next_events(watchers[end], 0)); break;
    case 13: STEP(error_of(fd), "error_of(%d)", end); break;
    case 14: shut_down(end); break;
    case 15: close_end(end); break;
    }
    if (kind == TCP && ends[end] >= 0) await_last_acknowledgement(fd);
}

HELPER(sequence) {
    seed_from_arguments();
    handle(SIGPIPE, count_signal, 0);
    for (int pair = 0; pair < 8; pair++) {
        open_ends();
        for (int i = 0; i < 30; i++) {
            int end = below(2);
            if (ends[end] >= 0) use_an_end(end);
        }
        SHOW(handled[SIGPIPE]);
        for (int end = 0; end < 2; end++) close(ends[end]), close(watchers[end]);
    }
}
