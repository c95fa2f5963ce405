# A file has three times. Setting the other two moves the time of the last change to now.
# linux: access 100 modification 200 change is recent True
import os
import time

open('file', 'w').close()
os.utime('file', (100, 200))
status = os.stat('file')
print('= access', int(status.st_atime), 'modification', int(status.st_mtime), 'change is recent', time.time() - status.st_ctime < 60)
