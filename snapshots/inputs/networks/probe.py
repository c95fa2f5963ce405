"""Answers on port 80, and runs the code in the variable STEPS. Each step prints a line that begins with `>`."""

# These modules are built in, so a start costs little.
import _socket as socket
import _thread
import errno
import posix
import time


def say(*words):
    print(">", *words, flush=True)


def now():
    return time.time() - 1_600_000_000


def at(second):
    time.sleep(max(0, second - now()))


def timed(work):
    """The result or the error, and the rounded seconds that it has taken."""
    start = now()
    try:
        result = work()
    except socket.gaierror as error:
        result = {socket.EAI_AGAIN: "EAI_AGAIN", socket.EAI_NONAME: "EAI_NONAME"}[error.errno]
    except OSError as error:
        result = errno.errorcode.get(error.errno, "timeout")
    seconds = round(now() - start)
    return f"{result} after {seconds}s" if seconds else result


def look(*names):
    for name in names:
        say(name, timed(lambda name=name: " ".join(sorted(socket.gethostbyname_ex(name.encode())[2]))))


def connect(host, timeout=None, **options):
    connection = socket.socket()
    connection.settimeout(timeout)
    connection.connect((host.encode(), 80))
    set_options(connection, options)
    return connection


def set_options(connection, options):
    for name, value in options.items():
        level = socket.SOL_SOCKET if name.startswith("SO_") else socket.IPPROTO_TCP
        connection.setsockopt(level, getattr(socket, name), value)


def ask(connection):
    connection.sendall(b"?")
    return connection.recv(100).decode()


def dial(*hosts, timeout=None):
    for host in hosts:
        say(host, timed(lambda host=host: ask(connect(host, timeout))))


def answer(descriptor, peer):
    connection = socket.socket(fileno=descriptor)
    timed(lambda: [connection.sendall(f"sees {peer[0]}".encode()) for _ in iter(lambda: connection.recv(1), b"")])


def accept(listener):
    while True:
        _thread.start_new_thread(answer, listener._accept())


exec(posix.environ.get(b"FIRST", ""))  # noqa: S102
# It listens only on the address of its own name, and without SO_REUSEADDR.
listener = socket.socket()
listener.bind((socket.gethostname().encode(), 80))
set_options(listener, eval(posix.environ.get(b"OPTIONS", "{}")))
listener.listen()
_thread.start_new_thread(accept, (listener,))
exec(posix.environ.get(b"STEPS", ""))  # noqa: S102
if not posix.environ.get(b"ENDS"):
    time.sleep(99_999)
