"""A key-value store in memory. The first argument is the address of the only node that serves, the second the style of the answers."""
import binascii
import json
import socket
import sys
import threading

leader, style = sys.argv[1:]
values, lock = {}, threading.Lock()


def execute(method, path, body):
    if socket.gethostbyname(socket.gethostname()) != leader:
        return (503, "not the leader", "") if style == "refuse" else (307, "", f"Location: http://{leader}:80{path}\r\n")
    if style == "json":
        request = {name: binascii.a2b_base64(text).decode() for name, text in json.loads(body).items()}
        old = values.get(request["key"])
        if path == "/range":
            return 200, json.dumps({"kvs": [{"value": binascii.b2a_base64(old.encode(), newline=False).decode()}]} if old else {}), ""
        if request.get("expect", old) != old:
            return 200, "{}", ""
        values[request["key"]] = request["value"]
        return 200, '{"succeeded":true}', ""
    key, _, expected = path.partition("?was=")
    if method == "GET":
        return (200, "garbage" if style == "garbage" else values[key], "") if key in values else (404, "", "")
    if expected and values.get(key) != expected:
        return 409, "", ""
    values[key] = body
    return (500, "oops", "") if style == "error" else (200, "", "")


def serve(connection):
    print("accepted", flush=True)
    reader = connection.makefile("rb")
    while request := reader.readline().decode().split():
        headers = dict(line.decode().lower().split(":", 1) for line in iter(reader.readline, b"\r\n"))
        with lock:
            status, body, more = execute(*request[:2], reader.read(int(headers.get("content-length", 0))).decode())
        if style == "silent" and request[0] == "PUT":
            continue
        chunk = f"{len(body):x}\r\n{body}\r\n" if body else ""
        connection.sendall(f"HTTP/1.1 {status} \r\n{more}Transfer-Encoding: chunked\r\n\r\n{chunk}0\r\n\r\n".encode())


if style == "late":
    threading.Event().wait(2)
listener = socket.create_server(("", 80))
while True:
    threading.Thread(target=serve, args=listener.accept()[:1]).start()
