"""Tests that a build continues the hunts of a release, and neither loses a cause nor lists one twice.

Each folder in `hunts` has `scenario.toml`, and what `stormglass hunt scenario.toml --output found` has written. Every seed of these
scenarios fails, and the release has found all their causes. So the result does not depend on how many seeds fit into the time.
"""

import json
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path

from release import run

LINE = "hunt scenario.toml --for 100ms --jobs 1 --output found"


def state(hunt: Path) -> tuple[int, list[int], int]:
    """The number of runs, the first seed of each cause, and the number of failures of all causes."""
    record = json.loads((hunt / "found/hunt.json").read_text("utf-8"))
    causes = record["causes"]
    return record["next-seed"], sorted(cause["first"]["seed"] for cause in causes), sum(cause["seeds"] for cause in causes)


def continued(program: Path, hunt: Path) -> Iterator[str]:
    _, released_causes, _ = state(hunt)
    plans, enough = sorted(hunt.glob("found/*.toml")), max(released_causes) + 3
    # Another build begins again with the first seed, and must recognise each cause. Each call runs at least one seed.
    for _ in range(enough):
        done = run(program, LINE, hunt)
        if done.returncode != 1:
            yield f"exits with {done.returncode}:\n{done.stderr}{done.stdout}"
            return
        runs, causes, failures = state(hunt)
        if causes != released_causes:
            yield f"had causes with the first seeds {released_causes}, and now has {causes}:\n{done.stderr}"
            return
        if runs >= enough:
            break
    if runs < enough or failures != runs:
        yield f"counts {failures} failures in {runs} runs; it needs {enough} runs, which all fail"
    for plan in plans:
        if run(program, f"replay found/{plan.name}", hunt).returncode != 1:
            yield f"has lost the failure of {plan.name}"


def check(program: Path, release: Path) -> Iterator[str]:
    for hunt in sorted(release.glob("hunts/*")):
        with tempfile.TemporaryDirectory() as temporary:
            copy = Path(shutil.copytree(hunt, Path(temporary, "copy")))
            yield from (f"the hunt `{hunt.name}` {problem}" for problem in continued(program, copy))
