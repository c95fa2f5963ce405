import os
import queue
import socket
from socketserver import BaseRequestHandler, ThreadingTCPServer

TIMEOUT = float(os.environ["TIMEOUT"] or 0) or None
pool: queue.Queue[socket.socket | None] = queue.Queue()
pool.put(None)
pool.put(None)


def ask(question: bytes) -> bytes:
    connection, answer = pool.get(), b""
    try:
        connection = connection or socket.create_connection(("cache", 11211), TIMEOUT)
        connection.sendall(question)
        answer = connection.recv(100)
    except OSError as error:
        print("the cache has not answered:", error, flush=True)
    pool.put(connection if answer else None)
    return answer


class App(BaseRequestHandler):
    def handle(self) -> None:
        self.request.sendall(ask(b"version\r\n") or ask(b"version\r\n"))


ThreadingTCPServer(("", 80), App).serve_forever()
