"""One register for each key, in memory."""

from http.server import BaseHTTPRequestHandler, HTTPServer

values = {}


class Handler(BaseHTTPRequestHandler):
    def answer(self, status, body=b""):
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        self.answer(200, values.get(self.path, b""))

    def do_PUT(self):
        *expected, new = self.rfile.read(int(self.headers["Content-Length"])).split()
        if expected and values.get(self.path) != expected[0]:
            return self.answer(409)
        values[self.path] = new
        self.answer(200)


HTTPServer(("", 8080), Handler).serve_forever()
