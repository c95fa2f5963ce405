# TFD_TIMER_CANCEL_ON_SET is how a program learns that the wall clock has jumped.
#| fault = [{ at = "2s", inject = { clock-jump = { target = "n1", by = "-3s" } } }]
# linux: ECANCELED
import ctypes
import errno
import os
import time

libc = ctypes.CDLL(None)
timer = libc.timerfd_create(time.CLOCK_REALTIME, 0)
ABSOLUTE, CANCEL_ON_SET = 1, 2
assert libc.timerfd_settime(timer, ABSOLUTE | CANCEL_ON_SET, (ctypes.c_long * 4)(0, 0, int(time.time()) + 30, 0), None) == 0
try:
    os.read(timer, 8)
    print('= it expired as if nothing had happened')
except OSError as error:
    print('=', errno.errorcode[error.errno])
