"""n1 echoes on two ports. n2 uses them, and prints what its calls return whenever that changes."""

import ctypes
import errno
import os
import select
import signal
import socket
import sys
import threading
import time

PORTS = (7001, 7002)
SERVER = "10.0.0.1"
shown = {}


def show(what, result):
    if shown.get(what) != result:
        shown[what] = result
        print(what, result, flush=True)


def attempt(what, call):
    try:
        call()
        show(what, "ok")
    except TimeoutError:
        show(what, "timeout")
    except OSError as error:
        show(what, errno.errorcode[error.errno])


def echo(connection):
    try:
        while data := connection.recv(4096):
            connection.sendall(data)
    except OSError:
        pass


def listen(port):
    server = socket.create_server(("", port))
    while True:
        threading.Thread(target=echo, args=(server.accept()[0],)).start()


def serve():
    for port in PORTS:
        threading.Thread(target=listen, args=(port,)).start()
    datagrams = socket.socket(type=socket.SOCK_DGRAM)
    datagrams.bind(("", PORTS[0]))
    while True:
        datagrams.sendto(*datagrams.recvfrom(100))


def ask(connection):
    connection.send(b"x")
    connection.recv(1)


def connect():
    """Opens connections, uses an old one, and sends datagrams."""
    old = socket.create_connection((SERVER, PORTS[0]), 0.1)
    datagrams = socket.socket(type=socket.SOCK_DGRAM)
    datagrams.settimeout(0.1)
    datagrams.connect((SERVER, PORTS[0]))
    while True:
        for port in PORTS:
            attempt(port, lambda port=port: socket.create_connection((SERVER, port), 0.1).close())
        if shown.get("old", "ok") == "ok":
            attempt("old", lambda: ask(old))
        attempt("udp", lambda: ask(datagrams))
        time.sleep(0.1)


def stream():
    """Sends bytes and reads their echo. As nginx does, it waits for a new edge after every short transfer."""
    connection = socket.create_connection((SERVER, PORTS[0]))
    connection.setblocking(False)
    edges = select.epoll()
    edges.register(connection, select.EPOLLIN | select.EPOLLOUT | select.EPOLLET)
    while True:
        wanted = os.urandom(100)
        unsent, echoed, reads = wanted, b"", 0
        while unsent := unsent[connection.send(unsent) :]:
            show("write", "short")
            edges.poll()
        time.sleep(0.1)
        while (echoed := echoed + connection.recv(4096)) != wanted:
            assert wanted.startswith(echoed) and reads < 100
            reads += 1
            show("read", "short")
            edges.poll()
        show("echo", int(time.monotonic() - started))


def write():
    """Writes with calls that block, and without the loops of Python."""
    connection = socket.create_connection((SERVER, PORTS[0]))
    connection.setblocking(True)
    with open(__file__, "rb") as file:
        while True:
            if connection.send(bytes(100)) < 100:
                show("send", "short")
            if os.sendfile(connection.fileno(), file.fileno(), 0, 100) < 100:
                show("sendfile", "short")
            time.sleep(0.1)


def wait():
    """Waits without retrying, first without a handler for a signal, then with one."""
    libc = ctypes.CDLL(None, use_errno=True)
    edges, events = select.epoll(), ctypes.create_string_buffer(12)
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    for name in ("poll", "poll with a handler"):
        for _ in range(40):
            if libc.epoll_wait(edges.fileno(), events, 1, 15) < 0:
                show("epoll_wait", errno.errorcode[ctypes.get_errno()])
            if libc.poll(None, 0, 15) < 0:
                show(name, errno.errorcode[ctypes.get_errno()])
        signal.signal(signal.SIGTERM, print)
        time.sleep(0.3)
    time.sleep(99)


started = time.monotonic()
if sys.argv[1] == "n1":
    serve()
time.sleep(0.5)
{"connect": connect, "stream": stream, "write": write, "wait": wait}[sys.argv[2]]()
