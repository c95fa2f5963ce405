# msync and a write with O_DSYNC cover only their own range. Here both "forget" a change 8 MiB away.
#| fault = [{ at = "2s", lasts = "1s", inject = { crash = { target = "n1", unsynced = "everything" } } }]
# linux: msync: the other page is lost
# linux: O_DSYNC: the other page is lost
import mmap
import os

FAR = 8 << 20
if os.path.exists('msync'):
    for name in 'msync', 'O_DSYNC':
        kept = os.pread(os.open(name, os.O_RDONLY), 1, FAR) == b'x'
        print(f'= {name}: the other page is', 'durable' if kept else 'lost')
else:
    mapped, plain = (os.open(name, os.O_CREAT | os.O_RDWR) for name in ('msync', 'O_DSYNC'))
    for file in mapped, plain:
        os.pwrite(file, b'.', 0), os.pwrite(file, b'.', FAR), os.fsync(file)
    os.fsync(os.open('.', os.O_RDONLY))
    pages = mmap.mmap(mapped, FAR + 1)
    pages[0] = pages[FAR] = ord('x')
    pages.flush(0, 4096)
    os.pwrite(plain, b'x', FAR)
    os.pwrite(os.open('O_DSYNC', os.O_WRONLY | os.O_DSYNC), b'x', 0)
