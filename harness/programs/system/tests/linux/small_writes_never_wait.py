# Without TCP_NODELAY, "header, body, wait for the answer" meets Nagle and the delayed acknowledgement. TCP_CORK holds bytes for 200 ms.
# linux: a round takes over 20 ms: True
# linux: a corked byte arrives at once: False
import select
import socket
import time

listener = socket.create_server(('127.0.0.1', 0))
client = socket.create_connection(listener.getsockname())
server, _ = listener.accept()
began = time.monotonic()
for _ in range(30):
    client.send(b'h'), client.send(b'b')
    server.recv(2, socket.MSG_WAITALL), server.send(b'a'), client.recv(1)
print('= a round takes over 20 ms:', time.monotonic() - began > 0.6)
client.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 1)
client.send(b'x')
print('= a corked byte arrives at once:', bool(select.select([server], [], [], 0)[0]))
