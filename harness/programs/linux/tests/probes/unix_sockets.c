// Unix sockets.
#include "sockets.h"
#include <stddef.h>

static int left, right;

static void open_pair(int type) {
    int ends[2];
    MUST(socketpair(AF_UNIX, type, 0, ends));
    left = ends[0], right = ends[1];
    handle(SIGPIPE, count_signal, 0);
}

static int local(int type) { return MUST(socket(AF_UNIX, type, 0)); }

// Calls `bind` or `connect`. A name that starts with `@` is abstract.
static int with_name(long call, int fd, const char *name) {
    struct sockaddr_un address = {AF_UNIX};
    strcpy(address.sun_path, name);
    if (name[0] == '@') address.sun_path[0] = 0;
    return syscall(call, fd, &address, offsetof(struct sockaddr_un, sun_path) + strlen(name));
}

// Calls `getsockname` or `getpeername`, and writes the name into `buffer`.
static long name_of(long call, int fd) {
    struct sockaddr_un address = {};
    socklen_t len = sizeof address;
    if (syscall(call, fd, &address, &len)) return -1;
    memcpy(buffer, address.sun_path, sizeof address.sun_path);
    return len - offsetof(struct sockaddr_un, sun_path);
}

CASE(stream_pair) {
    open_pair(SOCK_STREAM | SOCK_NONBLOCK);
    SHOW(option(left, SOL_SOCKET, SO_DOMAIN));
    SHOW(set_option(left, IPPROTO_TCP, TCP_NODELAY, 1));
    DATA(name_of(SYS_getpeername, left));
    EVENTS(right);
    SHOW(read(right, buffer, 9));
    SHOW(write(left, "abc", 3));
    SHOW(write(left, "def", 3));
    SHOW(unread(right));
    DATA(recv(right, buffer, 5, MSG_PEEK));
    DATA(read(right, buffer, 4));
    SHOW(shutdown(left, SHUT_WR));
    EVENTS(left);
    EVENTS(right);
    SHOW(write(left, "x", 1));
    DATA(read(right, buffer, 9));
    DATA(read(right, buffer, 9));
    SHOW(write(right, "back", 4));
    SHOW(shutdown(left, SHUT_RD));
    SHOW(write(right, "x", 1));
    DATA(read(left, buffer, 9));
    EVENTS(right);
    SHOW(handled[SIGPIPE]);
}

CASE(closing) {
    for (int has_unread = 0; has_unread < 2; has_unread++) {
        open_pair(SOCK_STREAM);
        if (has_unread) MUST(write(left, "unread", 6));
        MUST(write(right, "last", 4));
        close(right);
        EVENTS(left);
        SHOW(write(left, "x", 1));
        for (int i = 0; i < 3; i++) DATA(read(left, buffer, 9));
        EVENTS(left);
    }
}

CASE(a_full_stream) {
    open_pair(SOCK_STREAM | SOCK_NONBLOCK);
    int epoll = watch_edges(left);
    long sent = 0, len;
    TEXT(next_events(epoll, 0));
    while (sent < 1L << 28 && (len = write(left, buffer, 5000)) > 0) sent += len;
    CODE(errno);
    EVENTS(left);
    TEXT(next_events(epoll, 0));
    while ((len = read(right, buffer, sizeof buffer)) > 0) sent -= len;
    SHOW(sent);
    TEXT(next_events(epoll, 0));
}

static void exchange_messages(int type) {
    open_pair(type | SOCK_NONBLOCK);
    SHOW(write(left, "first", 5));
    SHOW(write(left, "", 0));
    SHOW(write(left, "third", 5));
    SHOW(write(left, "fourth", 6));
    SHOW(unread(right));
    DATA(read(right, buffer, 9));
    DATA(read(right, buffer, 9));
    DATA(recv(right, buffer, 2, MSG_PEEK | MSG_TRUNC));
    struct msghdr message = {.msg_iov = &(struct iovec){buffer, 2}, 1};
    DATA(recvmsg(right, &message, 0));
    SHOW(message.msg_flags);
    close(left);
    EVENTS(right);
    DATA(read(right, buffer, 9));
    DATA(read(right, buffer, 9));
    SHOW(write(right, "x", 1));
    SHOW(write(right, "x", 1));
    SHOW(handled[SIGPIPE]);
}

CASE(datagram_pair) { exchange_messages(SOCK_DGRAM); }
CASE(packet_pair) { exchange_messages(SOCK_SEQPACKET); }

CASE(paths) {
    int listener = local(SOCK_STREAM), client = local(SOCK_STREAM);
    struct stat status;
    EVENTS(client);
    SHOW(read(client, buffer, 1));
    SHOW(send(client, "x", 1, MSG_NOSIGNAL));
    DATA(name_of(SYS_getpeername, client));
    SHOW(listen(listener, 1));
    create("file", "");
    SHOW(with_name(SYS_connect, client, "socket"));
    SHOW(with_name(SYS_connect, client, "file"));
    SHOW(with_name(SYS_bind, listener, "file"));
    SHOW(with_name(SYS_bind, listener, "missing/socket"));
    SHOW(with_name(SYS_bind, listener, "socket"));
    SHOW(stat("socket", &status) ?: (long)status.st_mode);
    SHOW(open("socket", O_RDONLY));
    SHOW(with_name(SYS_connect, client, "socket"));
    SHOW(listen(listener, 4));
    EVENTS(listener);
    SHOW(with_name(SYS_connect, local(SOCK_DGRAM), "socket"));
    MUST(rename("socket", "moved"));
    SHOW(with_name(SYS_connect, client, "moved"));
    SHOW(with_name(SYS_connect, client, "moved"));
    SHOW(write(client, "early", 5));
    EVENTS(listener);
    int server = SHOW(accept(listener, NULL, NULL));
    DATA(read(server, buffer, 9));
    DATA(name_of(SYS_getsockname, server));
    DATA(name_of(SYS_getpeername, server));
    DATA(name_of(SYS_getpeername, client));
    int waiting = local(SOCK_STREAM);
    SHOW(with_name(SYS_connect, waiting, "moved"));
    close(listener);
    SHOW(read(waiting, buffer, 9));
    SHOW(with_name(SYS_connect, local(SOCK_STREAM), "moved"));
    SHOW(with_name(SYS_bind, local(SOCK_STREAM), "moved"));
    SHOW(unlink("moved"));
    SHOW(with_name(SYS_bind, local(SOCK_STREAM), "moved"));
}

CASE(backlog) {
    int listener = local(SOCK_STREAM);
    MUST(with_name(SYS_bind, listener, "socket") | listen(listener, 1));
    for (int i = 0; i < 3; i++) SHOW(with_name(SYS_connect, local(SOCK_STREAM | SOCK_NONBLOCK), "socket"));
    pid_t child = FORK(MUST(with_name(SYS_connect, local(SOCK_STREAM), "socket")));
    for (int i = 0; i < 3; i++) SHOW(accept(listener, NULL, NULL));
    REAP(child);
}

static void *accept_error(void *listener) {
    return (void *)error_name(accept(*(int *)listener, NULL, NULL) < 0 ? errno : 0);
}

CASE(shutdown_ends_an_accept) {
    int listener = local(SOCK_STREAM);
    MUST(with_name(SYS_bind, listener, "socket") | listen(listener, 1));
    pthread_t thread = start_thread(accept_error, &listener);
    sched_yield();
    SHOW(shutdown(listener, SHUT_RDWR));
    TEXT((char *)join(thread));
    EVENTS(listener);
    SHOW(with_name(SYS_connect, local(SOCK_STREAM), "socket"));
}

CASE(abstract_names) {
    char name[80];
    sprintf(name, "@stormglass-probe-%d-%ld", getpid(), nanoseconds(CLOCK_REALTIME));
    int listener = local(SOCK_SEQPACKET), client = local(SOCK_SEQPACKET);
    SHOW(with_name(SYS_connect, client, name));
    SHOW(with_name(SYS_bind, listener, name));
    SHOW(with_name(SYS_bind, local(SOCK_SEQPACKET), name));
    SHOW(name_of(SYS_getsockname, listener) == (long)strlen(name) && buffer[0] == 0);
    MUST(listen(listener, 1));
    SHOW(with_name(SYS_connect, client, name));
    SHOW(write(client, "hello", 5));
    DATA(read(accept(listener, NULL, NULL), buffer, 9));
    close(listener);
    int unnamed = local(SOCK_DGRAM);
    SHOW(with_name(SYS_bind, unnamed, ""));
    SHOW(name_of(SYS_getsockname, unnamed));
    SHOW(with_name(SYS_connect, local(SOCK_SEQPACKET), name));
}

CASE(named_datagrams) {
    int receiver = local(SOCK_DGRAM), sender = local(SOCK_DGRAM);
    struct sockaddr_un to = {AF_UNIX, "receiver"}, from = {};
    SHOW(write(sender, "x", 1));
    SHOW(sendto(sender, "x", 1, 0, &to, sizeof to));
    MUST(with_name(SYS_bind, receiver, "receiver"));
    for (int named = 0; named < 2; named++) {
        if (named) MUST(with_name(SYS_bind, sender, "sender"));
        socklen_t len = sizeof from;
        SHOW(sendto(sender, "hello", 5, 0, &to, sizeof to));
        DATA(recvfrom(receiver, buffer, 9, 0, &from, &len));
        say("from \"%s\", %d bytes", from.sun_path, len);
    }
    SHOW(with_name(SYS_connect, sender, "receiver"));
    SHOW(write(sender, "again", 5));
    DATA(read(receiver, buffer, 9));
    close(receiver);
    SHOW(sendto(sender, "x", 1, 0, &to, sizeof to));
}

static long send_descriptors(int fd, const char *text, int *fds, int count) {
    _Alignas(struct cmsghdr) char control[64] = {};
    struct msghdr message = {.msg_iov = &(struct iovec){(char *)text, strlen(text)}, 1, control,
            CMSG_SPACE(count * sizeof(int))};
    *CMSG_FIRSTHDR(&message) = (struct cmsghdr){CMSG_LEN(count * sizeof(int)), SOL_SOCKET, SCM_RIGHTS};
    memcpy(CMSG_DATA(CMSG_FIRSTHDR(&message)), fds, count * sizeof(int));
    return sendmsg(fd, &message, 0);
}

// Receives a message with space for this many descriptors, prints them, and returns the first.
static int receive_descriptors(int fd, int space, int flags) {
    _Alignas(struct cmsghdr) char control[64] = {};
    struct msghdr message = {.msg_iov = &(struct iovec){buffer, 99}, 1, control,
            space ? CMSG_LEN(space * sizeof(int)) : 0};
    DATA(recvmsg(fd, &message, flags));
    say("truncated: %d, %zu bytes of control", !!(message.msg_flags & MSG_CTRUNC), message.msg_controllen);
    struct cmsghdr *header = CMSG_FIRSTHDR(&message);
    if (!header) return -1;
    int *fds = (int *)CMSG_DATA(header);
    for (size_t i = 0; CMSG_LEN(i * sizeof(int)) < header->cmsg_len; i++)
        say("descriptor %d, flags %d", fds[i], fcntl(fds[i], F_GETFD));
    return fds[0];
}

CASE(passing_descriptors) {
    open_pair(SOCK_STREAM);
    pid_t child = FORK(int fd = file_with("file", "content"); lseek(fd, 3, SEEK_SET);
            send_descriptors(left, "a", &fd, 1));
    REAP(child);
    int fd = receive_descriptors(right, 4, MSG_CMSG_CLOEXEC);
    DATA(read(fd, buffer, 9));
    SHOW(send_descriptors(left, "x", (int[]){CLOSED_FD}, 1));
    // A read ends after the bytes that carry descriptors.
    MUST(write(left, "before ", 7));
    SHOW(send_descriptors(left, "with", (int[]){fd, fd, 0}, 3));
    MUST(write(left, " after", 6));
    receive_descriptors(right, 2, 0);
    receive_descriptors(right, 2, 0);
    SHOW(send_descriptors(left, "dropped", &fd, 1));
    receive_descriptors(right, 0, 0);
    SHOW(dup(0));
}

CASE(a_descriptor_in_flight_stays_open) {
    int ends[2];
    open_pair(SOCK_DGRAM);
    MUST(pipe(ends));
    SHOW(send_descriptors(left, "x", &ends[1], 1));
    close(ends[1]);
    EVENTS(ends[0]);
    close(right);
    AWAIT(ends[0], POLLHUP);
    EVENTS(ends[0]);
}

CASE(credentials) {
    int listener = local(SOCK_STREAM);
    struct ucred peer;
    MUST(with_name(SYS_bind, listener, "socket") | listen(listener, 1));
    pid_t child = FORK(int fd = local(SOCK_STREAM); MUST(with_name(SYS_connect, fd, "socket"));
                       SHOW(getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer})
                            ?: peer.pid == getppid()));
    REAP(child);
    SHOW(getsockopt(accept(listener, NULL, NULL), SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer}));
    SHOW(peer.pid == child && peer.uid == geteuid() && peer.gid == getegid());
}
