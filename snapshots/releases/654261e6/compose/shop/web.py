import socket
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

cache: dict[str, bytes] = {}


def redis(command: str) -> bytes:
    with socket.create_connection(("db", 6379), timeout=0.3) as db, db.makefile("rb") as answers:
        db.sendall(command.encode() + b"\r\n")
        first = answers.readline()
        if first[:1] not in (b"+", b"$"):
            raise OSError(first)
        return answers.readline().strip() if first[1:2].isdigit() else b""


class Shop(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        try:
            cache[self.path] = redis(f"GET {self.path}")
        except OSError:
            pass  # an old answer is better than none
        self.answer(200 if self.path in cache else 503, cache.get(self.path, b""))

    def do_PUT(self) -> None:
        value = self.rfile.read(int(self.headers["Content-Length"])).decode()
        try:
            self.answer(200, redis(f"SET {self.path} {value}"))
        except OSError:
            self.answer(503, b"")

    def answer(self, status: int, body: bytes) -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer(("", 80), Shop).serve_forever()
