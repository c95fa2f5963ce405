# With SO_LINGER, close waits for a peer that does not acknowledge. That has frozen leaders in partitions.
# linux: close blocked: True
import socket
import struct
import time

listener = socket.create_server(('127.0.0.1', 0))
client = socket.create_connection(listener.getsockname())
silent, _ = listener.accept()
client.setblocking(False)
try:
    while True:
        client.send(b'x' * 65536)
except BlockingIOError:
    client.setblocking(True)
client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 2))
began = time.monotonic()
client.close()
print('= close blocked:', time.monotonic() - began > 1.5)
