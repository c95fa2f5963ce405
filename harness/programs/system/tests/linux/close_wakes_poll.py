# Closing a socket does not wake a thread that polls it. A shutdown that relies on this hangs on Linux.
# linux: poll waited for its timeout: True
import select
import socket
import threading
import time

one, other = socket.socketpair()
threading.Timer(0.2, one.close).start()
watch = select.poll()
watch.register(one, select.POLLIN)
began = time.monotonic()
watch.poll(2000)
print('= poll waited for its timeout:', time.monotonic() - began > 1.8)
