# The write-back of a file fails during someone's sync(). The writer's own fsync must still report it.
#| fault = [{ at = "2s", inject = { fail-sync-once = { target = "n1" } } }]
# linux: fsync after sync(): error
import os
import time

log = os.open('log', os.O_CREAT | os.O_RDWR)
os.sync()
time.sleep(3)
os.write(log, b'a' * 4096)
os.sync()
try:
    os.fsync(log)
    print('= fsync after sync(): success')
except OSError:
    print('= fsync after sync(): error')
