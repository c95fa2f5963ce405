// UDP, and the list of interfaces.
#include "sockets.h"
#include <ifaddrs.h>
#include <net/if.h>

static int udp(void) { return MUST(socket(AF_INET, SOCK_DGRAM, 0)); }

static int bound(void) {
    int fd = udp();
    MUST(bind_to(fd, 0));
    return fd;
}

static long send_to(int fd, int receiver, const char *bytes, size_t len) {
    struct sockaddr_in address = loopback(port_of(receiver));
    return sendto(fd, bytes, len, 0, &address, sizeof address);
}

CASE(datagrams) {
    int sender = bound(), receiver = bound();
    struct sockaddr_in from;
    socklen_t len = sizeof from;
    EVENTS(receiver);
    SHOW(recv(receiver, buffer, 9, MSG_DONTWAIT));
    SHOW(send_to(sender, receiver, "first", 5));
    SHOW(send_to(sender, receiver, "", 0));
    SHOW(send_to(sender, receiver, "third", 5));
    AWAIT(receiver, POLLIN);
    EVENTS(receiver);
    SHOW(unread(receiver));
    DATA(recv(receiver, buffer, 9, MSG_PEEK));
    DATA(recvfrom(receiver, buffer, 9, MSG_WAITALL, &from, &len));
    SHOW(len == sizeof from && ntohs(from.sin_port) == port_of(sender));
    TEXT(inet_ntoa(from.sin_addr));
    DATA(read(receiver, buffer, 9));
    DATA(read(receiver, buffer, 9));
    SHOW(send_to(sender, receiver, buffer, 65508));
    SHOW(send_to(sender, receiver, buffer, 65507));
    SHOW(read(receiver, buffer, sizeof buffer));
    MUST(set_timeout(receiver, SO_RCVTIMEO, 2));
    SHOW(read(receiver, buffer, 9));
}

CASE(errors) {
    int fd = bound();
    SHOW(option(fd, SOL_SOCKET, SO_TYPE));
    SHOW(option(fd, SOL_SOCKET, SO_PROTOCOL));
    SHOW(set_option(fd, IPPROTO_TCP, TCP_NODELAY, 1));
    SHOW(write(fd, "x", 1));
    SHOW(send_to(fd, udp(), "x", 1));
    SHOW(listen(fd, 1));
    SHOW(accept(fd, NULL, NULL));
    SHOW(peer_port_of(fd));
    SHOW(bind_to(fd, 0));
    SHOW(bind_to(udp(), port_of(fd)));
    SHOW(shutdown(fd, SHUT_WR));
}

CASE(truncation) {
    int sender = bound(), receiver = bound();
    for (int i = 0; i < 3; i++) MUST(send_to(sender, receiver, "0123456789", 10));
    DATA(read(receiver, buffer, 4));
    DATA(recv(receiver, buffer, 4, MSG_TRUNC));
    struct msghdr message = {.msg_iov = &(struct iovec){buffer, 4}, 1};
    DATA(recvmsg(receiver, &message, 0));
    SHOW(message.msg_flags);
    EVENTS(receiver);
}

CASE(connected) {
    int fd = udp(), peer = bound(), stranger = bound();
    SHOW(connect_to(fd, port_of(peer)));
    TEXT(host_of(fd));
    SHOW(port_of(fd) > 0 && peer_port_of(fd) == port_of(peer));
    SHOW(write(fd, "ping", 4));
    DATA(read(peer, buffer, 9));
    SHOW(send_to(stranger, fd, "ignored", 7));
    SHOW(send_to(peer, fd, "pong", 4));
    DATA(read(fd, buffer, 9));
    SHOW(send_to(fd, stranger, "aside", 5));
    DATA(read(stranger, buffer, 9));
    SHOW(connect(peer, &(struct sockaddr){AF_UNSPEC}, sizeof(struct sockaddr)));
    SHOW(shutdown(fd, SHUT_RDWR));
    EVENTS(fd);
    SHOW(read(fd, buffer, 9));
    SHOW(send(fd, "x", 1, MSG_NOSIGNAL));
}

CASE(refused) {
    // A socket that is connected elsewhere reserves a port that refuses other senders.
    int closed = bound(), fd = udp(), unconnected = bound();
    MUST(connect_to(closed, port_of(closed)) | connect_to(fd, port_of(closed)));
    SHOW(send_to(unconnected, closed, "x", 1));
    for (int way = 0; way < 3; way++) {
        SHOW(write(fd, "x", 1));
        AWAIT(fd, POLLERR);
        EVENTS(fd);
        if (way == 0) SHOW(read(fd, buffer, 9));
        if (way == 1) SHOW(write(fd, "x", 1));
        if (way == 2) CODE(error_of(fd));
        EVENTS(fd);
    }
    EVENTS(unconnected);
}

CASE(several_messages) {
    int sender = udp(), receiver = bound();
    MUST(connect_to(sender, port_of(receiver)));
    struct iovec out[] = {{"one", 3}, {"three", 5}}, in[] = {{buffer, 9}, {buffer + 10, 4}, {buffer + 20, 9}};
    struct mmsghdr sent[2] = {}, received[3] = {};
    for (int i = 0; i < 2; i++) sent[i].msg_hdr = (struct msghdr){.msg_iov = out + i, 1};
    for (int i = 0; i < 3; i++) received[i].msg_hdr = (struct msghdr){.msg_iov = in + i, 1};
    SHOW(recvmmsg(receiver, received, 3, MSG_DONTWAIT, NULL));
    SHOW(sendmmsg(sender, sent, 2, 0));
    SHOW(sent[1].msg_len);
    SHOW(recvmmsg(receiver, received, 2, 0, NULL));
    for (int i = 0; i < 2; i++)
        say("%d bytes \"%s\", flags %d", received[i].msg_len, buffer + 10 * i, received[i].msg_hdr.msg_flags);
    SHOW(sendmmsg(sender, sent, 1, 0));
    SHOW(recvmmsg(receiver, received, 3, MSG_WAITFORONE, NULL));
}

CASE(interfaces) {
    struct ifaddrs *all;
    SHOW(getifaddrs(&all));
    for (struct ifaddrs *one = all; one; one = one->ifa_next) {
        struct sockaddr_in *address = (void *)one->ifa_addr, *mask = (void *)one->ifa_netmask;
        if (!address || address->sin_family != AF_INET || address->sin_addr.s_addr != htonl(INADDR_LOOPBACK)) continue;
        say("%s has the mask %s and the flags %x", one->ifa_name, inet_ntoa(mask->sin_addr), one->ifa_flags);
    }
}
