"""The items that stand for simulated tests in the pytest outside. They set up no fixtures there."""

from __future__ import annotations

import os
import shlex
from typing import Any

import pytest

from . import _command
from ._results import Batch, Result


class Failure(Exception):
    """A result that is shown as text."""

    def __init__(self, result: Result) -> None:
        super().__init__(result.text)
        self.result = result


class Simulation:
    """Starts the command when the first test needs its result."""

    def __init__(self, parser: pytest.Parser) -> None:
        self.parser = parser
        self._batches: list[Batch] = []
        self._notes: list[str] = []
        self._found: dict[str, list[str]] = {}

    def result(self, test: SimulatedTest) -> Result:
        batch = next((batch for batch in self._batches if batch.has(test.nodeid)), None)
        if batch is None:
            try:
                batch = Batch(_command.command(test.config, self.parser), test.config.rootpath, self._with(test))
            except (_command.CannotRun, OSError) as error:
                return Result("undecided", str(error))
            self._batches.append(batch)
        result = batch.result(test.nodeid)
        for finding in result.findings:
            self._found.setdefault(finding, []).append(test.nodeid)
        return result

    def close(self) -> None:
        while self._batches:
            self._notes += self._batches.pop(0).close()

    def summary(self) -> list[str]:
        """The notes and findings of all runs, each once."""
        lines = list(dict.fromkeys(self._notes))
        for finding, (first, *others) in self._found.items():
            lines.append(f"{first}{f' and {len(others)} more' if others else ''}: {finding}")
        return lines

    def _with(self, test: SimulatedTest) -> list[str]:
        """This test, and the later ones that will need a result. A worker of xdist does not know which of them it gets."""
        items = [] if hasattr(test.config, "workerinput") or self._batches else test.session.items
        later = items[items.index(test) + 1 :] if test in items else []
        needed = [item.nodeid for item in later if isinstance(item, SimulatedTest) and not item.is_marked_to_skip()]
        return list(dict.fromkeys([test.nodeid, *needed]))


class SimulatedTest(pytest.Item):
    """It has the id, the marks and the place of its original."""

    def __init__(self, *, original: pytest.Item, simulation: Simulation, **others: Any) -> None:
        super().__init__(**others)
        self._original, self._simulation = original, simulation
        self.own_markers, self.keywords = original.own_markers, original.keywords
        self.user_properties = original.user_properties
        # Conditions of marks that are text can use the globals of the function.
        self.obj = getattr(original, "obj", None)

    def is_marked_to_skip(self) -> bool:
        """Whether pytest will certainly not run it. A wrong answer costs only time."""
        for mark in self.iter_markers():
            conditions = [mark.kwargs["condition"]] if "condition" in mark.kwargs else mark.args
            holds = not conditions or any(condition is True for condition in conditions)
            if (
                mark.name == "skip"
                or holds
                and (mark.name == "skipif" or mark.name == "xfail" and not mark.kwargs.get("run", True))
            ):
                return True
        return False

    def runtest(self) -> None:
        result = self._simulation.result(self)
        if result.seed is not None:
            self.user_properties.append(("stormglass_seed", result.seed))
        if result.outcome == "skipped":
            pytest.skip(result.text)
        if result.outcome == "xfailed":
            pytest.xfail(result.text)
        if result.outcome != "passed":
            raise Failure(result)

    def repr_failure(self, excinfo: pytest.ExceptionInfo[BaseException], style: Any = None) -> Any:
        if not isinstance(excinfo.value, Failure):
            return super().repr_failure(excinfo, style)
        return self.describe(excinfo.value.result)

    def describe(self, result: Result) -> str:
        """The page of a failure, with the command that repeats it in pytest."""
        if result.seed is None:
            return result.text
        config = self.config
        options = ["--stormglass", _command.scenario(config), "--stormglass-seeds", f"{result.seed}..{result.seed + 1}"]
        lines = [
            result.text,
            f" pytest   {shlex.join(['pytest', self.nodeid, *options, *_command.inner_options(config, self._simulation.parser)])}",
        ]
        if config.rootpath != config.invocation_params.dir:
            lines.append(f" folder   these commands and paths begin in {config.rootpath}")
        return "\n".join(lines)

    def reportinfo(self) -> tuple[os.PathLike[str] | str, int | None, str]:
        return self._original.reportinfo()
