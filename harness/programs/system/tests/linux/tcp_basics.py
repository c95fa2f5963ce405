# A control: resets, the queue of a listener, and TCP_USER_TIMEOUT at a closed window.
# linux: close with unread bytes: [b'last', 'ConnectionResetError', b''] BrokenPipeError
# linux: linger 0: ['ConnectionResetError', 'BrokenPipeError']
# linux: peer has closed: [1, 'BrokenPipeError', 'BrokenPipeError']
# linux: closed window: TimeoutError
# linux: a backlog of 2 admits 3
import select
import socket
import struct
import time


def outcome(action):
    try:
        return action()
    except OSError as error:
        return type(error).__name__

listener = socket.create_server(('127.0.0.1', 0), backlog=2)
pair = lambda: (socket.create_connection(listener.getsockname()), listener.accept()[0])
a, b = pair()
a.send(b'unread'), b.send(b'last'), time.sleep(0.1), b.close(), time.sleep(0.1)
print('= close with unread bytes:', [outcome(lambda: a.recv(9)) for _ in 'abc'], outcome(lambda: a.send(b'x')))
a, b = pair()
b.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0)), b.close(), time.sleep(0.1)
print('= linger 0:', [outcome(lambda: a.send(b'x')) for _ in 'ab'])
a, b = pair()
b.close()
print('= peer has closed:', [(time.sleep(0.1), outcome(lambda: a.send(b'x')))[1] for _ in 'abc'])
a, b = pair()
a.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 1000)
print('= closed window:', outcome(lambda: a.sendall(b'x' * (32 << 20))))
clients = [socket.socket() for _ in range(6)]
for client in clients:
    client.setblocking(False), client.connect_ex(listener.getsockname()), time.sleep(0.05)
print('= a backlog of 2 admits', len(select.select([], clients, [], 0)[1]))
