"""Runs a virtual day and ten days of a deployment with the given command, and prints their CPU time and peak memory.

The day is repeated while the ten days run, on the same core, so that both see the same speed of the machine.
"""

import os
import subprocess
import sys
from pathlib import Path
from statistics import mean

SCENARIO = Path(__file__).parents[2] / "snapshots/inputs/day.toml"


def start(program: str, days: int) -> subprocess.Popen[bytes]:
    command = [program, "replay", str(SCENARIO), "--seed", "0", "--set", f"phases.chaos={24 * days}h"]
    return subprocess.Popen(command, stdout=subprocess.DEVNULL)


def cost(child: subprocess.Popen[bytes]) -> tuple[float, float]:
    """Waits for a run, and returns its CPU seconds and megabytes."""
    _, status, usage = os.wait4(child.pid, 0)
    if status != 0:
        sys.exit(f"this run has failed: {child.args!r}")
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss * 1024 / 1e6


def main(program: str) -> None:
    os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])
    with start(program, 10) as long_run:
        seconds, megabytes = zip(*(cost(start(program, 1)) for _ in range(10)), strict=True)
        long_seconds, long_megabytes = cost(long_run)
    print(f" 1 d: {mean(seconds):.1f} CPU s, {max(megabytes):.0f} MB")
    print(f"10 d: {long_seconds:.1f} CPU s, {long_megabytes:.0f} MB")
    print(f"ten days take {long_seconds / mean(seconds):.1f} times the CPU time of one")


if __name__ == "__main__":
    main(sys.argv[1])
