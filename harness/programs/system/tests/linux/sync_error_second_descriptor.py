# Two descriptors have written to one file, and its write-back fails once. Each of them must hear of it.
#| fault = [{ at = "2s", inject = { fail-sync-once = { target = "n1" } } }]
# linux: first descriptor: error
# linux: second descriptor: error
import os
import time


def result(descriptor):
    try:
        os.fsync(descriptor)
        return 'success'
    except OSError:
        return 'error'

first, second = (os.open('log', os.O_CREAT | os.O_RDWR) for _ in 'ab')
os.sync()
time.sleep(3)
os.pwrite(first, b'a' * 4096, 0)
os.pwrite(second, b'b' * 4096, 4096)
print('= first descriptor:', result(first))
print('= second descriptor:', result(second))
