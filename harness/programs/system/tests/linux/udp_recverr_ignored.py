# With IP_RECVERR, a socket without a peer also learns that a port is closed.
# linux: SO_ERROR: 111
import socket
import time

closed = socket.socket(type=socket.SOCK_DGRAM)
closed.bind(('127.0.0.1', 0))
address = closed.getsockname()
closed.close()
udp = socket.socket(type=socket.SOCK_DGRAM)
udp.setsockopt(socket.IPPROTO_IP, 11, 1)  # IP_RECVERR
udp.sendto(b'x', address)
time.sleep(0.1)
print('= SO_ERROR:', udp.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR))
