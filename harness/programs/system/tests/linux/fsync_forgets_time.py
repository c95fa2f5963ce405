# fsync makes the time of a file durable. The power fails a minute after it.
#| fault = [{ at = "120s", lasts = "1s", inject = { crash = { target = "n1", unsynced = "everything" } } }]
# linux: the time went back by 0 s
import os
import pathlib
import time

if os.path.exists('log'):
    written = float(pathlib.Path('log').read_text())
    print(f"= the time went back by {round(written - os.stat('log').st_mtime)} s")
else:
    log = os.open('log', os.O_CREAT | os.O_RDWR)
    os.fsync(os.open('.', os.O_RDONLY))
    time.sleep(60)
    os.write(log, b'%f' % time.time())
    os.fsync(log)
