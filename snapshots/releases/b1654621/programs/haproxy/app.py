"""A service without a state of its own. POST appends a number to a list in Redis, so it is not idempotent. GET returns the list."""

import json
import socket
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

# A new connection for each request would make a lost packet cost a second, after which a balancer gives up on this server.
idle: list[tuple[socket.socket, float]] = []
# The store may have restarted while a connection was idle. A POST that finds this out cannot be repeated.
MAX_IDLE_SECONDS = 2


def connection() -> socket.socket:
    """Returns a connection that has worked recently, or a new one."""
    while True:
        try:
            store, used = idle.pop()
        except IndexError:
            return socket.create_connection((sys.argv[1], 6379), timeout=1)
        if time.monotonic() - used < MAX_IDLE_SECONDS:
            return store
        store.close()


def command(line: str) -> list[int]:
    """Executes a command on an idle connection. After an error, none of them is trusted any more."""
    store = connection()
    try:
        result = execute(line, store)
    except (OSError, ValueError):
        store.close()
        idle.clear()
        raise
    idle.append((store, time.monotonic()))
    return result


def execute(line: str, store: socket.socket) -> list[int]:
    """Executes a command of Redis that returns a count or a list of numbers. A driver would double the time of each start."""
    with store.makefile("rb") as answer:
        store.sendall(f"{line}\r\n".encode())
        first = answer.readline()
        if not first.startswith((b":", b"*")):
            raise ValueError(first)
        lines = [answer.readline() for _ in range(2 * int(first[1:]) if first.startswith(b"*") else 0)]
        if not all(line.endswith(b"\n") for line in [first, *lines]):
            raise ValueError("the answer is incomplete")
        return [int(line) for line in lines[1::2]]


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    # An answer leaves in one piece.
    wbufsize = -1

    def do_GET(self) -> None:
        try:
            self.answer(200, None if self.path == "/health" else command("LRANGE set 0 -1"))
        except (OSError, ValueError) as error:
            self.answer(500, str(error))

    def do_POST(self) -> None:
        element = int(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            self.answer(200, command(f"RPUSH set {element}"))
        except (OSError, ValueError) as error:
            self.answer(500, str(error))

    def answer(self, status: int, value: object) -> None:
        body = json.dumps({"value": value, "node": socket.gethostname()}).encode()
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Server(ThreadingHTTPServer):
    request_queue_size = 128

    def handle_error(self, request: object, client_address: object) -> None:
        """Health checks end with a reset, which is no error."""
        if not isinstance(sys.exception(), ConnectionError):
            print(f"{client_address}: {sys.exception()!r}", file=sys.stderr)


Server(("", 8080), Handler).serve_forever()
