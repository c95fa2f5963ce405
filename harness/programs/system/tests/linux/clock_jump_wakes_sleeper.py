# A control. A wait until a time of the wall clock ends at once when that clock jumps past it. sem_timedwait, like pthread_cond_timedwait, is such a wait.
#| fault = [{ at = "2s", inject = { clock-jump = { target = "n1", by = "+60s" } } }]
# linux: woke after 2 s
import ctypes
import time

libc, semaphore = ctypes.CDLL(None), ctypes.create_string_buffer(32)
libc.sem_init(semaphore, 0, 0)
began = time.monotonic()
libc.sem_timedwait(semaphore, (ctypes.c_long * 2)(int(time.time()) + 30, 0))
print(f'= woke after {round(time.monotonic() - began)} s')
