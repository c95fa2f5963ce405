// What the probes of sockets share. They use only the loopback address, with ports that the kernel chooses.
#pragma once
#include "probe.h"
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/un.h>

static inline struct sockaddr_in loopback(int port) {
    return (struct sockaddr_in){AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}};
}

static inline int bind_to(int fd, int port) {
    struct sockaddr_in address = loopback(port);
    return bind(fd, &address, sizeof address);
}

static inline int connect_to(int fd, int port) {
    struct sockaddr_in address = loopback(port);
    return connect(fd, &address, sizeof address);
}

static inline int port_of(int fd) {
    struct sockaddr_in address;
    return getsockname(fd, &address, &(socklen_t){sizeof address}) ?: ntohs(address.sin_port);
}

static inline int peer_port_of(int fd) {
    struct sockaddr_in address;
    return getpeername(fd, &address, &(socklen_t){sizeof address}) ?: ntohs(address.sin_port);
}

static inline const char *host_of(int fd) {
    struct sockaddr_in address;
    MUST(getsockname(fd, &address, &(socklen_t){sizeof address}));
    return inet_ntoa(address.sin_addr);
}

static inline int option(int fd, int level, int name) {
    int value;
    return getsockopt(fd, level, name, &value, &(socklen_t){sizeof value}) ?: value;
}

static inline int set_option(int fd, int level, int name, int value) {
    return setsockopt(fd, level, name, &value, sizeof value);
}

static inline int set_timeout(int fd, int name, int milliseconds) {
    struct timeval timeout = {milliseconds / 1000, milliseconds % 1000 * 1000};
    return setsockopt(fd, SOL_SOCKET, name, &timeout, sizeof timeout);
}

// Returns and clears the error of a socket.
static inline int error_of(int fd) { return option(fd, SOL_SOCKET, SO_ERROR); }

static inline int tcp(void) { return MUST(socket(AF_INET, SOCK_STREAM, 0)); }

static inline int listening(void) {
    int fd = tcp();
    MUST(bind_to(fd, 0));
    MUST(listen(fd, 16));
    return fd;
}

// Connects two TCP sockets.
static inline void connect_pair(int *client, int *server) {
    int listener = listening();
    *client = tcp();
    MUST(connect_to(*client, port_of(listener)));
    *server = MUST(accept(listener, NULL, NULL));
    close(listener);
}

// Waits until this many bytes have arrived.
static inline void await_bytes(int fd, long count) {
    int64_t deadline = nanoseconds(CLOCK_MONOTONIC) + PATIENCE * 1000000L;
    while (MUST(unread(fd)) < count) {
        errno = ETIMEDOUT;
        MUST(nanoseconds(CLOCK_MONOTONIC) < deadline ? poll(NULL, 0, 1) : -1);
    }
}

// The events that epoll reports for its only descriptor.
static inline const char *next_events(int epoll, int timeout) {
    struct epoll_event event = {};
    MUST(epoll_wait(epoll, &event, 1, timeout));
    return event_names(event.events);
}

static inline int watch_edges(int fd) {
    int epoll = MUST(epoll_create1(0));
    MUST(epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &(struct epoll_event){EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET}));
    return epoll;
}
