"""Speaks enough of the protocols of Redis and Sentinel for the built-in client. The argument is the name of the primary."""
import socket
import sys
import threading

primary, values, lock = sys.argv[1], {}, threading.Lock()
is_primary = socket.gethostname() == primary


def bulk(text):
    return "$-1\r\n" if text is None else f"${len(text)}\r\n{text}\r\n"


def execute(command, *words):
    if command == "SENTINEL":
        return "*2\r\n" + bulk(primary) + bulk("6379") if words[1] == "main" else "*-1\r\n"
    if command == "ROLE":
        return "*1\r\n" + bulk("master" if is_primary else "slave")
    if command == "GET":
        return bulk(values.get(words[0]))
    if command == "EVAL" and values.get(words[2]) != words[3]:
        return ":0\r\n"
    if not is_primary:
        return "-READONLY You can't write against a read only replica.\r\n"
    values[words[0] if command == "SET" else words[2]] = words[-1]
    return "+OK\r\n" if command == "SET" else ":1\r\n"


def serve(connection):
    reader = connection.makefile("rb")
    while count := reader.readline()[1:]:
        words = [reader.read(int(reader.readline()[1:]) + 2)[:-2].decode() for _ in range(int(count))]
        with lock:
            connection.sendall(execute(*words).encode())


listener = socket.create_server(("", 6379))
while True:
    threading.Thread(target=serve, args=listener.accept()[:1]).start()
