"""Runs the steps of the gate or of the nightly run. A step that fails does not stop the others."""

import os
import signal
import subprocess
import sys
import threading
import time
from collections import deque
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from datetime import datetime, timezone
from pathlib import Path

from records import Record, Records

ROOT = Path(__file__).resolve().parents[2]


@dataclass(frozen=True)
class Step:
    # GROUP/PART also runs under the name GROUP.
    name: str
    # Bash runs it in the root of the clone, and stops at its first error.
    script: str
    # The arguments that select its seeds.
    arguments: str = ""


def cache() -> Path:
    return Path(subprocess.check_output([ROOT / ".ci/cache"], text=True).rstrip("\n"))


def commit() -> str:
    def git(*arguments: str) -> str:
        return subprocess.run(["git", *arguments], cwd=ROOT, capture_output=True, text=True, check=False).stdout.strip()

    return (git("rev-parse", "--short=8", "HEAD") or "unknown") + ("+changes" if git("status", "--porcelain") else "")


def select(steps: list[Step], names: list[str]) -> list[Step]:
    """The named steps in their usual order, or all if none is named."""

    def is_named(step: Step, name: str) -> bool:
        return name in (step.name, step.name.split("/")[0])

    for name in names:
        if not any(is_named(step, name) for step in steps):
            print(f"error: there is no step `{name}`; the steps are", *(step.name for step in steps), file=sys.stderr)
            sys.exit(2)
    return [step for step in steps if not names or any(is_named(step, name) for name in names)]


class Runner:
    def __init__(self, logs: Path, records: Records, budget: int | None = None) -> None:
        self.logs, self.records, self.budget = logs, records, budget
        self.began = time.monotonic()
        self.results: list[Record] = []
        self.interrupted = threading.Event()
        path = f"{ROOT / 'target/tools/bin'}{os.pathsep}{os.environ['PATH']}"
        # With STORMGLASS_PROMTOOL, a missing promtool is an error.
        self.environment = os.environ | {"PATH": path, "STORMGLASS_PROMTOOL": "promtool"}

    def run(self, shown: Iterator[Step], *others: Iterator[Step]) -> None:
        """Works on all queues at once. The output of the first is printed, and that of the others is only logged."""
        self.logs.mkdir(parents=True, exist_ok=True)
        # Ctrl-C also reaches the running steps.
        usual = signal.signal(signal.SIGINT, lambda *_: self.interrupted.set())
        with ThreadPoolExecutor(1 + len(others)) as pool:
            list(pool.map(lambda queue: self.work(queue, queue is shown), [shown, *others]))
        if self.interrupted.is_set():
            sys.exit(130)
        signal.signal(signal.SIGINT, usual)

    def work(self, queue: Iterator[Step], is_shown: bool) -> None:
        for step in queue:
            if self.interrupted.is_set():
                return
            print(f"== {step.name} (after {time.monotonic() - self.began:.0f} s) {step.arguments}\n", end="", flush=True)
            record = self.execute(step, is_shown)
            if not self.interrupted.is_set():
                self.results.append(record)
                self.records.add(record)
                print(f"{record}\n", end="", flush=True)

    def execute(self, step: Step, is_shown: bool) -> Record:
        tested, began, date = commit(), time.monotonic(), f"{datetime.now(timezone.utc):%Y-%m-%dT%H:%MZ}"
        command = ["bash", "-euo", "pipefail", "-c", step.script]
        # The output goes to a file, because a process that a step leaves behind would keep a pipe open.
        with self.log(step.name).open("wb") as log, self.log(step.name).open("rb") as written:
            process = subprocess.Popen(command, cwd=ROOT, env=self.environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
            ended = 0
            while not ended:
                time.sleep(0.1)
                ended, status, usage = os.wait4(process.pid, os.WNOHANG)
                if is_shown:
                    sys.stdout.buffer.write(written.read())
                    sys.stdout.flush()
        process.returncode = os.waitstatus_to_exitcode(status)
        return Record(
            step=step.name,
            arguments=step.arguments,
            commit=tested,
            date=date,
            passed=process.returncode == 0,
            seconds=round(time.monotonic() - began),
            cpu_seconds=round(usage.ru_utime + usage.ru_stime),
            budget=self.budget,
            unchecked=sorted({line.strip() for line in self.lines(step.name) if line.startswith("NOT CHECKED: ")}),
        )

    def log(self, name: str) -> Path:
        return self.logs / f"{name.replace('/', '.')}.log"

    def lines(self, name: str) -> Iterator[str]:
        with self.log(name).open(encoding="utf-8", errors="replace") as log:
            yield from log

    def conclude(self, command: str, total: int) -> None:
        """Prints all results, and exits with 1 if a step has failed."""
        failed = [record.step for record in self.results if not record.passed]
        for name in failed:
            print(f"\n== the end of {os.path.relpath(self.log(name))}\n{''.join(deque(self.lines(name), 60))}", end="")
        print("", *self.results, sep="\n")
        cost = f"{time.monotonic() - self.began:.0f} s and {sum(record.cpu_seconds for record in self.results)} CPU s"
        if failed:
            print(f"\nFAILED after {cost}. `{command} {' '.join(failed)}` repeats the steps that failed.")
            sys.exit(1)
        print(f"\n{len(self.results)} of the {total} steps ran, and passed after {cost}.")
