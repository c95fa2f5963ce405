# A server has a connected socket for each peer on its own port, as for DTLS. That socket gets the datagrams of its peer.
# linux: 10 of 10 datagrams reach the connected socket
import select
import socket


def udp(port):
    new = socket.socket(type=socket.SOCK_DGRAM)
    new.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    new.bind(('127.0.0.1', port))
    return new

general, right = udp(7000), 0
for port in range(7001, 7011):
    peer, own = udp(port), udp(7000)
    own.connect(peer.getsockname())
    peer.sendto(b'x', general.getsockname())
    right += bool(select.select([own], [], [], 0.2)[0])
print('=', right, 'of 10 datagrams reach the connected socket')
