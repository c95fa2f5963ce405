"""Runs `stormglass run`, and reads the result of each test as soon as it is there."""

from __future__ import annotations

import json
import subprocess
import tempfile
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Literal

from ._inside import EXPECTED, NOT_RUN, SKIPPED

# A test ends with a step, so the script exits with an error only if Python or pytest has failed.
EXITED = "the script exits"


@dataclass
class Result:
    """What all seeds of a test have shown. No mark can excuse an undecided test."""

    outcome: Literal["passed", "skipped", "xfailed", "failed", "undecided"]
    text: str = ""
    # The first seed that shows the outcome.
    seed: int | None = None
    # Its findings that leave the outcome alone.
    findings: list[str] = field(default_factory=list)


class Batch:
    """One process, which runs these tests in order from copies of one boot."""

    def __init__(self, command: list[str], folder: Path, tests: list[str]) -> None:
        self._waiting, self._results = list(tests), dict[str, Result]()
        self._errors = tempfile.TemporaryFile()  # noqa: SIM115 - `close` closes it.
        words = [*command, *(f"--script-test={test}" for test in tests)]
        self._process = subprocess.Popen(words, cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=self._errors)

    def has(self, test: str) -> bool:
        return test in self._results or test in self._waiting

    def result(self, test: str) -> Result:
        assert self._process.stdout
        while test not in self._results:
            if line := self._process.stdout.readline():
                # The name in the line may be masked like a secret, so the order says which test it is.
                self._results[self._waiting.pop(0)] = read(json.loads(line))
            else:
                status = self._process.wait()
                return Result("undecided", f"{NOT_RUN}stormglass exits with status {status}\n{self._printed()}")
        return self._results[test]

    def close(self) -> list[str]:
        """Ends the process, and returns its notes and advice."""
        if self._waiting:
            self._process.terminate()
        self._process.communicate()
        lines = self._printed().splitlines()
        self._errors.close()
        return [line for line in lines if line.startswith(("note: ", "advice: "))]

    def _printed(self) -> str:
        self._errors.seek(0)
        return self._errors.read().decode(errors="replace")


def read(line: dict[str, Any]) -> Result:
    """The result in one line of `run --format json`."""
    failures = line["failures"]
    wrong = [failure for failure in failures if not summary(failure).startswith((SKIPPED, EXPECTED))]
    if wrong:
        violations = [failure for failure in wrong if "violated" in failure["verdict"]]
        is_decided = violations and not any(summary(failure).startswith((NOT_RUN, EXITED)) for failure in violations)
        return Result("failed" if is_decided else "undecided", "\n\n".join(map(page, wrong)), wrong[0]["seed"])
    is_open = line["unknown"] or line["skipped"] or line["outcome"] not in ("ok", "violated")
    if is_open or len(failures) < len(line["kinds"]):
        return Result("undecided", why_undecided(line), line["first-unknown"])
    for failure in failures:
        if summary(failure).startswith(EXPECTED):
            return Result("xfailed", summary(failure).removeprefix(EXPECTED), failure["seed"])
    if known := [name for name, runs in line.get("known-failures", {}).items() if runs]:
        return Result("xfailed", f"known failure: {', '.join(known)}")
    if line["ok"] and failures:
        skips = f"{line['violated']} of {line['seeds']} seeds have skipped the test, which can hide a failure; let it return or fail there"
        return Result("undecided", f"{skips}: {summary(failures[0]).removeprefix(SKIPPED)}", failures[0]["seed"])
    if line["ok"] and line["outcome"] == "ok":
        return Result("passed", findings=[f"{it['class']}: {it['text']}" for it in line["findings"]])
    if failures:
        return Result("skipped", summary(failures[0]).removeprefix(SKIPPED))
    return Result("undecided", why_undecided(line))


def page(failure: dict[str, Any]) -> str:
    """The text of a failure. Summaries of pytest show only its first line."""
    violation = failure["verdict"].get("violated")
    if not violation:
        return str(failure["page"])
    headline = violation["summary"].partition("\n")[0]
    keep = failure["replay"].replace(" replay ", " keep ", 1)
    return f"seed {failure['seed']}: {headline}\n\n{failure['page']}\n keep     {keep}"


def summary(failure: dict[str, Any]) -> str:
    """The message of the step `fail`; empty for other checks."""
    return str(failure["verdict"].get("violated", {}).get("summary", "")) if failure["check"] == "script" else ""


def why_undecided(line: dict[str, Any]) -> str:
    counts = f"{line['ok']} seeds have passed, {line['violated']} have not, {line['unknown']} are undecided"
    reasons = [
        it["text"] + (f"\nto accept that, add this to the scenario:\n{it['known-entry']}" if it["known-entry"] else "")
        for it in line["findings"]
        if it["class"] == "undecided"
    ]
    kinds = [f"seed {kind['first'][0]}: {kind['check']}: {kind['shape']}" for kind in line["kinds"]]
    return "\n".join([f"the result is `{line['outcome']}`: {counts}, and {line['skipped']} have not run", *reasons, *kinds])
