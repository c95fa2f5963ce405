# Servers look at the free space to stop writing in time.
#| fault = [{ at = "1s", lasts = "5s", inject = { full-disk = { target = "n1" } } }]
# linux: ENOSPC with 0 GiB free
import errno
import os
import time

log = os.open('log', os.O_CREAT | os.O_WRONLY)
time.sleep(2)
try:
    while True:
        os.write(log, b'x' * 65536)
except OSError as error:
    space = os.statvfs('.')
    print('=', errno.errorcode[error.errno], 'with', space.f_bavail * space.f_frsize >> 30, 'GiB free')
