"""A front server and a store. The variable BUG switches on one mistake."""

import json
import os
import signal
import sys
import threading
import time
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

BUG = os.environ.get("BUG", "")
ITEMS = Path("/data/items")
LOCK = threading.Lock()
failures = []


def store(method, path, key):
    if method == "POST":
        time.sleep(0.1)
    with LOCK:
        keys = ITEMS.read_text().split() if ITEMS.exists() else []
        if method == "GET":
            name = path.removeprefix("/items/")
            return (200, {"count": len(keys)}) if path == "/items" else (200 if name in keys else 404, {})
        if key not in keys or BUG == "no-key":
            key = str(len(keys)) if BUG in ("no-key", "counts") else key
            with ITEMS.open("a") as file:
                print(key, file=file, flush=True)
                if BUG not in ("no-sync", "counts"):
                    os.fsync(file.fileno())
        return 201, {"id": key}


def front(method, path, key):
    for _ in range(0 if failures and BUG == "no-reconnect" else 2):
        connection = HTTPConnection("store", timeout=None if BUG == "no-timeout" else 0.5)
        try:
            connection.request(method, path, headers={"Key": key})
            answer = connection.getresponse()
            if answer.status < 500:
                return answer.status, json.load(answer)
        except (OSError, HTTPException, ValueError) as error:
            print("the store is away:", error, flush=True)
        finally:
            connection.close()
    if BUG == "swallows" and method == "POST":
        return 201, {"id": key}
    failures.append(path)
    return {"polite": (200, {"error": "later"}), "busy": (429, {})}.get(BUG, (503, {}))


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        serve = front if sys.argv[1] == "front" else store
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status, body = serve(self.command, self.path, self.headers.get("Key", os.urandom(4).hex()))
        text = json.dumps(body).encode()
        self.wfile.write(b"HTTP/1.0 %d -\r\nContent-Length: %d\r\n\r\n%s" % (status, len(text), text))

    do_POST = do_GET


server = ThreadingHTTPServer(("", 80), Handler)
server.daemon_threads = BUG == "no-drain"
if sys.argv[1] == "store":
    ITEMS.touch()
    os.sync()
signal.signal(signal.SIGTERM, lambda *_: os._exit(0) if BUG == "no-drain" else threading.Thread(target=server.shutdown).start())
server.serve_forever()
server.server_close()
