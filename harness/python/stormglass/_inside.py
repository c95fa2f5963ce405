"""The script: runs one test with pytest inside the simulation.

A test that passes exits with 0. Any other test ends the run with the step `fail`, whose text says how it has ended.
"""

from __future__ import annotations

import os
import sys
import time
from collections.abc import Generator
from pathlib import Path
from typing import Any

import pytest

from ._script import Script
from ._steps import Steps, place

SKIPPED = "the test is skipped: "
EXPECTED = "the test fails as expected: "
NOT_RUN = "the test has not run: "
SCRIPT = pytest.StashKey[Script]()
# An argument of a command has at most 128 KiB.
MOST_CHARACTERS = 8_000


class OneTest:
    """The plugin that selects the test, and reports its result."""

    def __init__(self, node_id: str, steps: Steps) -> None:
        self._node_id, self._steps = node_id, steps
        self.file = Path(node_id.partition("::")[0]).absolute()
        self._passed: set[str] = set()

    @property
    def has_passed(self) -> bool:
        return self._passed >= {"call", "teardown"}

    def pytest_configure(self, config: pytest.Config) -> None:
        config.stash[SCRIPT] = Script(self._steps)

    @pytest.hookimpl(tryfirst=True)
    def pytest_ignore_collect(self, collection_path: Path) -> bool:
        """Each look at another file takes virtual time, so a new file would change the run."""
        return not self.file.is_relative_to(collection_path)

    def pytest_collectreport(self, report: pytest.CollectReport) -> None:
        if not report.passed:
            self._steps.fail(f"{NOT_RUN}it cannot be collected inside the simulation\n{shortened(report.longreprtext)}", None)

    @pytest.hookimpl(trylast=True)
    def pytest_collection_modifyitems(self, items: list[pytest.Item]) -> None:
        items[:] = [item for item in items if item.nodeid == self._node_id][:1]
        if not items:
            advice = "its id must not depend on variables, paths, the time or random numbers"
            self._steps.fail(f"{NOT_RUN}pytest does not find `{self._node_id}` inside the simulation; {advice}", None)
        # The pytest outside has judged these marks, with the variables of the user.
        for node in items[0].listchain():
            node.own_markers[:] = [mark for mark in node.own_markers if mark.name not in ("skip", "skipif")]
        # The test begins at the same moment, even if Python has needed more calls to start, such as without cached byte code.
        time.sleep(1 - time.monotonic() % 1)

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_runtest_makereport(self, call: pytest.CallInfo[None]) -> Generator[None, Any, pytest.TestReport]:
        report: pytest.TestReport = yield
        # Whether a pass is unexpected depends on the other seeds, so the pytest outside decides that.
        if report.passed or call.excinfo is None and str(report.longrepr).startswith("[XPASS(strict)]"):
            self._steps.catch_up()
            self._passed.add(report.when)
        else:
            self._end(report, call.excinfo)
        return report

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        """A subtest can fail without its test."""
        if report.failed and not str(report.longrepr).startswith("[XPASS(strict)]"):
            self._end(report, None)

    def _end(self, report: pytest.TestReport, error: pytest.ExceptionInfo[BaseException] | None) -> None:
        """Ends the run at once, so that its story ends with the failure."""
        if report.skipped and hasattr(report, "wasxfail"):
            self._steps.fail(EXPECTED + shortened(report.wasxfail), None)
        if report.skipped and isinstance(report.longrepr, tuple):
            self._steps.fail(SKIPPED + shortened(report.longrepr[2].removeprefix("Skipped: ")), None)
        headline = error.exconly().splitlines()[0][:200] if error else "the test fails"
        during = "" if report.when == "call" else f"in {report.when}: "
        output = [f"{title}:\n{shortened(text.rstrip())}" for title, text in report.sections[-4:]]
        self._steps.fail("\n".join([during + headline, shortened(report.longreprtext), *output]), self._place(error))

    def _place(self, error: pytest.ExceptionInfo[BaseException] | None) -> str | None:
        """The innermost line of the traceback that is the user's own."""
        lines = [(str(entry.path), entry.lineno + 1) for entry in error.traceback] if error else []
        own = [line for line in lines if line[0].startswith("/project/") and "/site-packages/" not in line[0]]
        return place(*own[-1]) if own else None


def shortened(text: str) -> str:
    half = MOST_CHARACTERS // 2
    return text if len(text) <= MOST_CHARACTERS else f"{text[:half]}\n…\n{text[-half:]}"


def has_passed(node_id: str, steps: Steps) -> bool:
    plugin = OneTest(node_id, steps)
    # The pytest outside has applied `addopts`, and passes on what matters here.
    usual = ["--rootdir=.", "--override-ini=addopts=", "--tb=short", "--color=no", "--quiet"]
    # The real cache changes with each session, and would change the run.
    usual.append("--override-ini=cache_dir=/tmp/pytest-cache")
    # Warnings stay inside, so this one must not be a mere warning.
    usual += ["-W", "error::pytest.PytestUnhandledThreadExceptionWarning"]
    status = pytest.main([*usual, str(plugin.file), *sys.argv[1:]], plugins=[plugin])
    return plugin.has_passed and status in (pytest.ExitCode.OK, pytest.ExitCode.TESTS_FAILED)


def main() -> None:
    node_id, steps = os.environ["STORMGLASS_TEST"], Steps()
    # The test has a process of its own, so that no exit of it can look like a pass.
    reader, writer = os.pipe()
    if (child := os.fork()) == 0:
        own = os.getpid()
        if has_passed(node_id, steps) and os.getpid() == own:
            os.write(writer, b"!")
        sys.stdout.flush()
        os._exit(0)
    _, status = os.waitpid(child, 0)
    os.set_blocking(reader, False)
    with open(reader, "rb", buffering=0) as pipe:
        if not pipe.read(1):
            sys.exit(f"{NOT_RUN}pytest has ended before its result, with status {os.waitstatus_to_exitcode(status)}")
