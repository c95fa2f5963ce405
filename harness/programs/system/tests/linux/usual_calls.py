# Calls and files that every user of Linux has.
# linux: pidfd_open works
# linux: copy_file_range works
# linux: connect(AF_UNSPEC) works
# linux: SCHED_BATCH works
# linux: openpty works
# linux: /proc/self/task works
# linux: boot_id works
import ctypes
import errno
import os
import socket


def attempt(name, action):
    try:
        action()
        print('=', name, 'works')
    except OSError as error:
        print('=', name, errno.errorcode[error.errno])

def dissolve():
    listener = socket.create_server(('127.0.0.1', 0))
    client = socket.create_connection(listener.getsockname())
    if ctypes.CDLL(None, use_errno=True).connect(client.fileno(), bytes(16), 16):
        raise OSError(ctypes.get_errno(), '')

one, other = (os.open(name, os.O_CREAT | os.O_RDWR) for name in 'ab')
attempt('pidfd_open', lambda: os.pidfd_open(os.getpid()))
attempt('copy_file_range', lambda: os.copy_file_range(one, other, 1))
attempt('connect(AF_UNSPEC)', dissolve)
attempt('SCHED_BATCH', lambda: os.sched_setscheduler(0, os.SCHED_BATCH, os.sched_param(0)))
attempt('openpty', os.openpty)
attempt('/proc/self/task', lambda: os.listdir('/proc/self/task'))
attempt('boot_id', lambda: os.open('/proc/sys/kernel/random/boot_id', os.O_RDONLY))
