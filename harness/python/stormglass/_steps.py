"""Calls `stormglass-script`, which takes each step of a script."""

from __future__ import annotations

import inspect
import os
import shutil
from subprocess import DEVNULL, TimeoutExpired, run
from typing import NoReturn

PACKAGE = os.path.dirname(__file__)
PROJECT = "/project/"


class Steps:
    """The command, which exists only on the host of the script."""

    def __init__(self) -> None:
        # A test may change its PATH and its other variables.
        self._program = shutil.which("stormglass-script") or "stormglass-script"
        self._environment = dict(os.environ)
        self._postponed: list[list[str]] = []

    def take(self, *words: str, timeout: float | None = None) -> str:
        """Takes a step at the line of the user, and returns its output. A step that fails never returns."""
        self.catch_up()
        return self._run(["--at", caller(), *words], timeout)

    def postpone(self, *words: str) -> None:
        """Takes a step just before the next one."""
        self._postponed.append(["--at", caller(), *words])

    def catch_up(self) -> None:
        while self._postponed:
            self._run(self._postponed.pop(0))

    def give_up(self, text: str) -> NoReturn:
        """Ends the run, because a wait in Python has taken too long."""
        self.take("give-up", printable(text))
        raise AssertionError(text)

    def fail(self, text: str, place: str | None) -> NoReturn:
        """Ends the run with this message."""
        self._run([*(["--at", place] if place else []), "fail", printable(text)])
        raise AssertionError(text)

    def _run(self, words: list[str], timeout: float | None = None) -> str:
        try:
            done = run(
                [self._program, *words], stdin=DEVNULL, capture_output=True, env=self._environment, timeout=timeout, check=False
            )
        except TimeoutExpired:
            raise TimeoutError(f"`{' '.join(words[2:])}` has waited {timeout}s") from None
        if done.returncode != 0:
            raise RuntimeError(f"stormglass-script exits with status {done.returncode}: {done.stderr.decode(errors='replace')}")
        return done.stdout.decode(errors="replace")


def caller() -> str:
    """The innermost line of the stack that is outside of this package."""
    frame = inspect.currentframe()
    while frame and (os.path.dirname(frame.f_code.co_filename) == PACKAGE or frame.f_globals.get("__name__") == "contextlib"):
        frame = frame.f_back
    return place(frame.f_code.co_filename, frame.f_lineno) if frame else "pytest:0"


def place(file: str, line: int) -> str:
    return f"{file.removeprefix(PROJECT)}:{line}"


def printable(text: str) -> str:
    """The text without what an argument of a command cannot contain."""
    return text.replace("\0", "\\0").encode(errors="backslashreplace").decode()
