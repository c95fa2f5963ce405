"""Tests that users' crates of each release still compile, and that their plans keep their meaning.

    crates.py            builds the crates with this checkout, and compares the results
    crates.py RELEASE    builds them with that release, and records results.json

A plan's result is its verdict, and a hash of the lines `saw ...` in which the nodes of the crate `probe` print every input.
A crate with a folder `tests` has no program. Its results are those of its tests, which also run its kept plans.
"""

import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

from release import FROZEN, ROOT, WORK, checkout, conclude, releases

TARGET = WORK / "target"


def copy(crate: Path, stormglass: Path) -> Path:
    """Returns a copy of the crate that depends on this checkout."""
    folder = WORK / "crates" / crate.parts[-3] / crate.name
    shutil.rmtree(folder, ignore_errors=True)
    shutil.copytree(crate, folder, copy_function=shutil.copy)
    manifest = (crate / "Cargo.toml.in").read_text("utf-8")
    (folder / "Cargo.toml").write_text(manifest.replace("{{checkout}}", os.path.relpath(stormglass, folder)), "utf-8")
    shutil.copy(stormglass / "Cargo.lock", folder)
    return folder


def plan_results(folder: Path, frozen: dict[str, str]) -> dict[str, str]:
    subprocess.run(["cargo", "build", "--quiet", f"--target-dir={TARGET}"], cwd=folder, check=True)
    program, plans = TARGET / "debug" / folder.name, sorted(folder.glob("plans/*"))
    return {plan.stem: result(program, plan, frozen.get(f"{folder.name}/{plan.stem}", "")) for plan in plans}


def test_results(folder: Path) -> dict[str, str]:
    command = ["cargo", "test", "--quiet", f"--target-dir={TARGET}"]
    subprocess.run([*command, "--no-run"], cwd=folder, check=True)
    done = subprocess.run([*command, "--", "--format=pretty"], cwd=folder, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode != 0:
        print(done.stdout, file=sys.stderr)
    return dict(sorted(re.findall(r"^test (\S+) .*?\.\.\. (\w+)$", done.stdout, re.MULTILINE)))


def result(program: Path, plan: Path, frozen: str) -> str:
    done = subprocess.run([program, "replay", plan], capture_output=True, text=True, check=False)
    check = re.search(r"^VIOLATED .* seed \d+ +(\S+)", done.stdout, re.MULTILINE)
    verdict = f"exit code {done.returncode}" + (f", {check[1]}" if check else "")
    # `replay` runs a plan several times.
    inputs = list(dict.fromkeys(line for line in done.stderr.splitlines() if line.startswith("saw ")))
    # After a failure, it also runs gentler plans to find out what the failure needs. Their inputs come last.
    if check and (recorded := re.search(r"(\d+) inputs", frozen)):
        del inputs[int(recorded[1]) :]
    digest = hashlib.sha256("\n".join(inputs).encode()).hexdigest()[:16]
    return f"{verdict}, {len(inputs)} inputs {digest}" if inputs else verdict


def results(release: Path, stormglass: Path, frozen: dict[str, str]) -> dict[str, str]:
    found: dict[str, str] = {}
    for crate in sorted((release / "crates").glob("*/")):
        if crate.is_dir():
            folder = copy(crate, stormglass)
            own = test_results(folder) if (crate / "tests").is_dir() else plan_results(folder, frozen)
            found |= {f"{crate.name}/{name}": text for name, text in own.items()}
    return found


def check(release: Path) -> Iterator[str]:
    frozen = json.loads((release / "crates/results.json").read_text("utf-8"))
    for correction in json.loads((release.parent / "corrected.json").read_text("utf-8")):
        if frozen.get(correction["name"]) == correction["was"]:
            frozen[correction["name"]] = correction["is"]
    now = results(release, ROOT, frozen)
    for name in frozen | now:
        if frozen.get(name) != now.get(name):
            yield f"{release.name}: {name} gave `{frozen.get(name)}`, and now gives `{now.get(name)}`"


if __name__ == "__main__":
    match sys.argv[1:]:
        case []:
            problems = [problem for one in releases() for problem in check(one)]
            conclude(problems, f"the crates of {len(releases())} releases compile, and their plans and tests keep their results")
        case [name]:
            recorded = results(FROZEN / name, checkout(name), {})
            with (FROZEN / name / "crates/results.json").open("x", encoding="utf-8") as file:
                print(json.dumps(recorded, indent=1), file=file)
        case _:
            sys.exit(__doc__)
