# Two processes each wait for the record lock of the other. Linux fails one of them with EDEADLK.
# linux: EDEADLK
import errno
import fcntl
import os
import signal
import time


def cross(own, other, delay):
    signal.signal(signal.SIGALRM, lambda *_: (print('= still blocked after 4 s'), os._exit(0)))
    fcntl.lockf(file, fcntl.LOCK_EX, 1, own)
    time.sleep(delay)
    signal.alarm(4)
    try:
        fcntl.lockf(file, fcntl.LOCK_EX, 1, other)
    except OSError as error:
        print('=', 'EDEADLK' if error.errno == errno.EDEADLK else error)

file = os.open('locks', os.O_CREAT | os.O_RDWR)
if os.fork() == 0:
    cross(0, 1, 0.5)
    os._exit(0)
cross(1, 0, 1)
