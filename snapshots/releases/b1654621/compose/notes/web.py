import os, signal, socket, threading
from http.server import BaseHTTPRequestHandler, HTTPServer


def redis(command):
    with socket.create_connection(("db", 6379), timeout=1) as db:
        db.sendall(command.encode() + b"\r\n")
        if (answer := db.recv(999))[:1] not in (b"+", b":"):
            raise OSError(answer)
        return answer[1:].strip()


class Notes(BaseHTTPRequestHandler):
    def do_GET(self):
        try:
            self.answer(200, redis("LLEN notes"))
        except OSError:
            self.answer(503, b"")

    def do_POST(self):
        try:
            redis("RPUSH notes hello")
        except OSError:
            pass  # the bug: the note is accepted all the same
        self.answer(201, b"")

    def answer(self, status, body):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body)


server = HTTPServer(("", 80), Notes)
signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=server.shutdown).start())
server.serve_forever()
