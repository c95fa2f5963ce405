"""A client program for the store in http_server.py. With the argument `hang`, it never answers a write."""
import json
import socket
import sys

print("starts", file=sys.stderr, flush=True)
connection = socket.create_connection(("n1", 80))
for line in sys.stdin:
    op = json.loads(line)
    expected, value = op["value"] if op["f"] == "cas" else (None, op["value"])
    body = "" if op["f"] == "read" else str(value)
    target = f"/{op['key']}" + ("" if expected is None else f"?was={expected}")
    connection.sendall(f"{'PUT' if body else 'GET'} {target} HTTP/1.1\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
    answer = connection.recv(1000).decode().split("\r\n")
    is_ok = " 200 " in answer[0]
    if op["f"] == "read":
        op["value"] = answer[4] if is_ok else None
    if op["f"] != "write" or sys.argv[1:] != ["hang"]:
        print(json.dumps(op | {"type": "ok", "swapped": is_ok}), flush=True)
