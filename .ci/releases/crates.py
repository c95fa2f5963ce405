"""Tests that the examples and generated crates of the last release compile, and that their tests and plans keep their results.

    crates.py             builds the crates with this checkout, and compares the results
    crates.py --record    writes results.json; the checkout must be the release

All crates form one workspace, so Stormglass is built once. Each test program runs, and each plan in a crate's folder `plans` is
replayed. older-plans.json names the plans of older releases that a crate can replay too.
"""

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from release import ENVIRONMENT, FROZEN, LAST, ROOT, conclude, upgraded_copy

WORKSPACE = ROOT / "target/releases/crates"
TARGET = ROOT / "target/releases/target"
MANIFEST = """\
[workspace]
resolver = "3"
members = {members}

[profile.dev]
opt-level = 0
debug = false
incremental = false
codegen-units = 1
build-override = {{ debug-assertions = false, overflow-checks = false }}
"""


@dataclass
class Crate:
    """The programs that Cargo has built for a crate."""

    command: Path | None = None
    tests: dict[str, Path] = field(default_factory=dict)


def write_workspace() -> None:
    shutil.rmtree(WORKSPACE, ignore_errors=True)
    with tempfile.TemporaryDirectory() as temporary:
        # The copies get new times, because Cargo must compile a file again when the patch no longer changes it.
        shutil.copytree(upgraded_copy(LAST, Path(temporary, "copy")) / "crates", WORKSPACE, copy_function=shutil.copy)
    templates = sorted(WORKSPACE.glob("*/Cargo.toml.in"))
    for template in templates:
        text = template.read_text("utf-8").replace("{{checkout}}", os.path.relpath(ROOT, template.parent))
        # A generated crate is a workspace of its own, and its manifest ends with its profiles.
        template.with_suffix("").write_text(text.replace("[workspace]\n", "").partition("[profile.")[0], "utf-8")
    members = json.dumps([template.parent.name for template in templates])
    (WORKSPACE / "Cargo.toml").write_text(MANIFEST.format(members=members), "utf-8")
    for flags in WORKSPACE.glob("*/.cargo"):
        shutil.copytree(flags, WORKSPACE / ".cargo")
    # Only this lock file has turmoil and axum.
    shutil.copy(ROOT / "harness/engines/Cargo.lock", WORKSPACE)


def build() -> dict[str, Crate]:
    command = ["cargo", "build", "--quiet", "--workspace", "--bins", "--examples", "--test=*", f"--target-dir={TARGET}"]
    command.append("--message-format=json-render-diagnostics")
    done = subprocess.run(command, cwd=WORKSPACE, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode != 0:
        sys.exit(f"BROKEN  the crates of {LAST.name} do not compile; snapshots/README.md says how to record a deliberate break")
    crates: dict[str, Crate] = {}
    for message in map(json.loads, done.stdout.splitlines()):
        if message.get("executable"):
            crate, target = crates.setdefault(Path(message["manifest_path"]).parent.name, Crate()), message["target"]
            if target["kind"] == ["test"]:
                crate.tests[target["name"]] = Path(message["executable"])
            # If the crate's own program is under test, its command is an example.
            elif target["kind"] == ["example"] or crate.command is None:
                crate.command = Path(message["executable"])
    return crates


def execute(name: str, command: list[str | Path], **variables: str) -> subprocess.CompletedProcess[str]:
    """Runs a program of a crate as Cargo would."""
    folder = WORKSPACE / name
    environment = ENVIRONMENT | {"CARGO_MANIFEST_DIR": str(folder), "CARGO_PKG_NAME": name} | variables
    return subprocess.run(
        command, cwd=folder, env=environment, input="", stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False
    )


def test_results(name: str, crate: Crate) -> Iterator[tuple[str, str]]:
    for target, program in crate.tests.items():
        if target == "scenarios":
            # Without optimisation, seeds are slow. The plans of a generated crate show its planted bug sooner than a search.
            done = execute(name, [program, "--format=pretty", "--skip=shop/bug"], STORMGLASS_SEEDS="2")
        else:
            done = execute(name, [program, "--format=pretty"])
        if done.returncode != 0:
            print(done.stdout, file=sys.stderr)
        yield f"{name}/tests/{target}", f"exit code {done.returncode}"
        for test, result in re.findall(r"^test (\S+) .*?\.\.\. (\w+)$", done.stdout, re.MULTILINE):
            yield f"{name}/tests/{target}: {test}", result


def plan_result(name: str, crate: Crate, plan: Path) -> str:
    """The check that the plan violates, or the exit code."""
    if crate.command:
        done = execute(name, [crate.command, "replay", plan])
    else:
        # The scenario of a plain test is named after its program and its function.
        target, test = re.findall(r'^scenario = "(\w+)/(\w+)"', plan.read_text("utf-8"), re.MULTILINE)[0]
        done = execute(name, [crate.tests[target], test, "--nocapture"], STORMGLASS_ARGS=shlex.join(["replay", str(plan)]))
    check = re.search(r"^VIOLATED .* seed \d+ +(\S+)", done.stdout, re.MULTILINE)
    return f"violates {check[1]}" if check else f"exit code {done.returncode}"


def results() -> dict[str, str]:
    write_workspace()
    older = json.loads((WORKSPACE / "older-plans.json").read_text("utf-8"))
    found: dict[str, str] = {}
    for name, crate in build().items():
        found.update(test_results(name, crate))
        for folder in [f"{LAST.name}/crates/{name}/plans", *older.get(name, [])]:
            for plan in (FROZEN / folder).rglob("*.toml"):
                found[f"{name}: {plan.relative_to(FROZEN)}"] = plan_result(name, crate, plan)
    return dict(sorted(found.items()))


def check() -> Iterator[str]:
    now = results()
    frozen = json.loads((WORKSPACE / "results.json").read_text("utf-8"))
    for name, result in frozen.items():
        if now.get(name) != result:
            yield f"{name} gave `{result}`, and now gives `{now.get(name, 'no result')}`"


if __name__ == "__main__":
    match sys.argv[1:]:
        case []:
            conclude(list(check()), f"the crates of {LAST.name} compile, and their tests and plans keep their results")
        case ["--record"]:
            recorded = results()
            with (LAST / "crates/results.json").open("x", encoding="utf-8") as file:
                print(json.dumps(recorded, indent=1), file=file)
        case _:
            sys.exit(__doc__)
