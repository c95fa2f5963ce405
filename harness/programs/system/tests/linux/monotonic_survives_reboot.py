# The monotonic clock counts from the boot. A deadline on it that was saved before a power loss means nothing afterwards.
#| fault = [{ at = "150s", lasts = "1s", inject = { crash = { target = "n1" } } }]
# linux: the clock began again: True
import os
import pathlib
import time

if os.path.exists('stamp'):
    print('= the clock began again:', time.monotonic() < float(pathlib.Path('stamp').read_text()))
else:
    time.sleep(140)
    with open('stamp', 'w') as stamp:
        stamp.write(str(time.monotonic()))
    os.sync()
