"""A store with a log, which it compacts after so many writes. Its mistake is not to sync the new log."""
import os, _thread, _socket as socket
THRESHOLD, SYNCS = 8, False
FLAGS = os.O_RDWR | os.O_CREAT | os.O_APPEND
lock, folder, log = _thread.allocate_lock(), os.open(".", os.O_RDONLY), os.open("log", FLAGS)
values, length, records = {}, 0, 0

for line in open("log", "rb"):
    words = line.split()
    if len(words) != 2 or not line.endswith(b"\n") or not b"".join(words).isdigit():
        break
    values[words[0]], length, records = words[1], length + len(line), records + 1
os.ftruncate(log, length); os.fsync(log); os.fsync(folder)

def put(key, value):
    global log, records
    os.write(log, b"%s %s\n" % (key, value)); os.fsync(log)
    values[key], records = value, records + 1
    if records >= len(values) + THRESHOLD:
        os.close(log)
        log, records = os.open("new", FLAGS | os.O_TRUNC), len(values)
        os.write(log, b"".join(b"%s %s\n" % it for it in values.items()))
        if SYNCS:
            os.fsync(log)
        os.rename("new", "log"); os.fsync(folder)

def serve(peer):
    try:
        while text := peer.recv(4096):
            key, *value = text.split()[1][1:].split(b"/")
            with lock:
                if value:
                    put(key, *value)
                body = values.get(key, b"")
            peer.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))
    except OSError:
        pass
    peer.close()

door = socket.socket()
door.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
door.bind(("", 8000)); door.listen(64)
print("ready", flush=True)
while True:
    _thread.start_new_thread(serve, (socket.socket(fileno=door._accept()[0]),))
