# A reader that takes one recv for one message is wrong: on Ethernet, 8,000 bytes are six segments.
# nodes: 2
#| fault = [{ at = "1s", lasts = "190s", inject = { bandwidth = { bytes-per-second = 1000000, queue-bytes = 65536 } } }]
# linux: some of 300 messages came in pieces: True
import socket
import time

if socket.gethostname() == 'n1':
    time.sleep(1)
    client = socket.create_connection(('n2', 7000))
    for _ in range(300):
        client.sendall(b'x' * 8000), client.recv(1)
else:
    server, pieces = socket.create_server(('', 7000)).accept()[0], 0
    for _ in range(300):
        left = 8000 - len(server.recv(8000))
        pieces += left > 0
        left and server.recv(left, socket.MSG_WAITALL)
        server.send(b'.')
    print('= some of 300 messages came in pieces:', pieces > 0)
