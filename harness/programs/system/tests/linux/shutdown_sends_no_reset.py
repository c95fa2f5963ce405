# After shutdown(SHUT_RDWR) without close, new bytes from the peer reset the connection.
# linux: BrokenPipeError
import socket
import time

listener = socket.create_server(('127.0.0.1', 0))
client = socket.create_connection(listener.getsockname())
server, _ = listener.accept()
server.shutdown(socket.SHUT_RDWR)
try:
    for _ in range(5):
        time.sleep(0.1)
        client.send(b'request')
    print('= all writes succeed; the server then reads', len(server.recv(99)), 'bytes')
except OSError as error:
    print('=', type(error).__name__)
