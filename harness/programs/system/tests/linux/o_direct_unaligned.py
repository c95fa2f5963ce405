# O_DIRECT demands aligned lengths and offsets. (The real run needs ext4 or XFS.)
# linux: 100 bytes at offset 7: EINVAL
import errno
import os

file = os.open('direct', os.O_CREAT | os.O_RDWR | os.O_DIRECT)
try:
    print('= 100 bytes at offset 7: wrote', os.pwrite(file, b'x' * 100, 7))
except OSError as error:
    print('= 100 bytes at offset 7:', errno.errorcode[error.errno])
