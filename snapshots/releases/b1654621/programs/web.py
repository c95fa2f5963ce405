import socket

server, visitors = socket.create_server(("", 80)), 0
print("listening", flush=True)
while True:
    visitors += 1
    with server.accept()[0] as visitor:
        visitor.sendall(b"%d" % visitors)
