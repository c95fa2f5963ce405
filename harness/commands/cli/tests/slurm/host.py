"""Runs a command as if on a machine of its own. SIGTERM is a power failure: the command and all that it started are killed.

Slurm detaches its jobs from their daemon. This process adopts them, so it only ever has to kill its own children. The id of a
child cannot pass to another process until its parent has waited for it.
"""

import ctypes
import os
import signal
import sys
from pathlib import Path

PR_SET_PDEATHSIG = 1
PR_SET_CHILD_SUBREAPER = 36
SIGNALS = {signal.SIGCHLD, signal.SIGHUP, signal.SIGINT, signal.SIGTERM}


def main() -> None:
    signal.pthread_sigmask(signal.SIG_BLOCK, SIGNALS)
    prctl(PR_SET_CHILD_SUBREAPER, 1)
    # Nothing stays behind even if the test is killed.
    prctl(PR_SET_PDEATHSIG, signal.SIGTERM)
    os.posix_spawnp(sys.argv[1], sys.argv[1:], os.environ, setsigmask=())
    while signal.sigwait(SIGNALS) == signal.SIGCHLD:
        for child in children():
            os.waitpid(child, os.WNOHANG)
    while generation := children():
        for child in generation:
            os.kill(child, signal.SIGKILL)
        for child in generation:
            os.waitpid(child, 0)


def prctl(option: int, value: int) -> None:
    if ctypes.CDLL(None, use_errno=True).prctl(option, ctypes.c_ulong(value)) != 0:
        raise OSError(ctypes.get_errno(), "prctl failed")


def children() -> list[int]:
    found = []
    for process in filter(str.isdigit, os.listdir("/proc")):
        try:
            status = Path("/proc", process, "status").read_bytes()
        except OSError:
            # The process has ended.
            continue
        if b"\nPPid:\t%d\n" % os.getpid() in status:
            found.append(int(process))
    return found


main()
