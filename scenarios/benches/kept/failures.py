"""Failures that are kept as a user would keep them, and then tested after an edit."""

import json
import os
import re
import resource
import shutil
import subprocess
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Protocol

import tomllib

Settings = dict[str, Any]


@dataclass
class Output:
    code: int
    text: str
    seconds: float

    def find(self, pattern: str) -> str:
        """The group of the last match."""
        matches: list[str] = re.findall(pattern, self.text, re.MULTILINE)
        if not matches:
            raise SystemExit(f"`{pattern}` is not in this output:\n{self.text}")
        return matches[-1]

    def result(self) -> str:
        """Only the page of a violation counts as a failure."""
        if "VIOLATED" in self.text and "The plan kept in" in self.text:
            return "fails"
        return "stale" if self.find(r"^(STALE| kept) ") == "STALE" else "passes"


def run(command: list[str], folder: Path, **variables: str) -> Output:
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    done = subprocess.run(command, cwd=folder, env=os.environ | variables, capture_output=True, text=True, check=False)
    return Output(done.returncode, done.stderr + done.stdout, sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before)


class Failure(Protocol):
    name: str

    def keep(self, folder: Path) -> Output: ...

    def edited(self, folder: Path) -> list[Output]:
        """Its tests after each harmless edit."""

    def fixed(self, folder: Path) -> Output: ...

    def seed_seconds(self, folder: Path) -> float:
        """The CPU time of one seed of its scenario with the fix."""


@dataclass
class SmallRaft:
    """The first failure of a bug in `snapshots/inputs/kept/life` from a seed on."""

    name: str
    test: str
    bug: str
    first_seed: int
    changes: list[str]

    def run(self, folder: Path, **variables: str) -> Output:
        return run([self.test], folder, **{"BUG": self.bug} | variables)

    def keep(self, folder: Path) -> Output:
        if not (folder / "found.toml").exists():
            found = self.run(folder, STORMGLASS_SEEDS=f"{self.first_seed}..100000")
            shutil.copy(folder / found.find(r"^ plan +(.*)"), folder / "found.toml")
        return self.run(folder, STORMGLASS_ARGS="keep found.toml")

    def edited(self, folder: Path) -> list[Output]:
        return [self.run(folder, CHANGE=change, STORMGLASS_ARGS="run --kept") for change in self.changes]

    def fixed(self, folder: Path) -> Output:
        return self.run(folder, BUG="", STORMGLASS_ARGS="run --kept")

    def seed_seconds(self, folder: Path) -> float:
        return self.run(folder.parent, BUG="", STORMGLASS_SEEDS="50").seconds / 50


@dataclass
class OfScenario:
    """The first failure of a scenario, or a minimized plan of it. Edits are values for `--set`, which the kept file follows."""

    name: str
    command: str
    scenario: str
    edits: Callable[[Settings], list[Settings]]
    # Without it, the fix is to remove the planted bug.
    fix: Settings = field(default_factory=dict)
    plan: Path | None = None
    # The scenario whose seeds are the measure of cost, if it is another one.
    storm: str | None = None
    files: dict[str, str] = field(default_factory=dict)

    def keep(self, folder: Path) -> Output:
        for name, text in self.files.items():
            (folder / name).write_text(text)
        if self.plan:
            shutil.copy(self.plan, folder / "found.toml")
        if not (folder / "found.toml").exists():
            found = run([self.command, "run", self.scenario, "--seeds=20000", "--no-shrink", "--jobs=1"], folder)
            seed = found.find(r"--seed (\d+)")
            run([self.command, "replay", self.scenario, "--seed", seed, "--shrink", "--save=found.toml"], folder)
        return run([self.command, "keep", "found.toml", "--from", self.scenario, "--name=kept", "--jobs=1"], folder)

    def test(self, folder: Path, values: Settings, is_fixed: bool) -> Output:
        text = (folder / "snapshots/regressions/kept.toml").read_text()
        origin = f"origin = {{ scenario = {json.dumps(self.scenario)}, set = {json.dumps(assignments(values))} }}"
        text = re.sub(r"(?m)^origin = .*", lambda _: origin, re.sub(r"(?m)^expect = .*", 'expect = "ok"', text))
        (folder / "edited.toml").write_text(re.sub(r"(?m)^bug = .*", "", text) if is_fixed else text)
        output = run([self.command, "run", "--kept", "edited.toml"], folder)
        if values and "it follows its scenario in" not in output.text:
            raise SystemExit(f"{self.name}: the edit {values} had no effect:\n{output.text}")
        return output

    def edited(self, folder: Path) -> list[Output]:
        edits = self.edits(tomllib.loads((folder / "found.toml").read_text()))
        for values in [] if self.fix else edits:
            if self.test(folder, values, True).result() == "fails":
                print(f"{self.name}: this edit is NOT harmless, because the correct version fails with it: {values}")
        return [self.test(folder, values, False) for values in edits]

    def fixed(self, folder: Path) -> Output:
        return self.test(folder, self.fix, True)

    def seed_seconds(self, folder: Path) -> float:
        seeds = 4 if self.fix else 50
        (folder / "fixed.toml").write_text(
            f'name = "fixed"\nabout = "It passes."\nextends = "{self.scenario}"\nexpect = "ok"\nwithout = {[] if self.fix else ["bug"]}\n'
        )
        named = [self.storm] if self.storm else ["fixed.toml", *(f"--set={value}" for value in assignments(self.fix))]
        output = run([self.command, "run", *named, f"--seeds=1..={seeds}", "--no-shrink", "--jobs=1"], folder)
        return output.seconds / int(output.find(r"scenario, (\d+) runs"))


def assignments(values: Settings) -> list[str]:
    return [f"{key}={json.dumps(value)}" for key, value in values.items()]
