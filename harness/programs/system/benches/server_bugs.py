"""Finds and minimizes the failure of each scenario that expects one, and prints what that takes.

Usage: server_bugs.py STORMGLASS PATTERN... If a scenario `known-NAME` has a `fixed-NAME`, all seeds of that one must pass.
The minimized plans stay in target/server-bugs.
"""

import fnmatch
import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import tomllib
from real_time import children_cpu

SERVERS = Path(__file__).parents[4] / "systems-under-test/servers"
PLANS = Path(__file__).parents[4] / "target/server-bugs"


def execute(stormglass: str, *arguments: str, status: int = 0) -> tuple[str, float]:
    """The output of a command, and its CPU seconds."""
    before = children_cpu()
    run = subprocess.run([stormglass, "--folder", SERVERS, *arguments], capture_output=True, text=True, check=False)
    if run.returncode != status:
        sys.exit(f"`{' '.join(arguments)}` exits with {run.returncode}:\n{run.stdout}{run.stderr}")
    return run.stdout, children_cpu() - before


def sweep(stormglass: str, name: str) -> tuple[dict[str, Any], float]:
    execute(stormglass, "unpack", name)
    output, cpu = execute(stormglass, "run", name, "--no-shrink", "--jobs", "1", "--format", "json")
    return json.loads(output), cpu


def row(stormglass: str, name: str) -> list[str]:
    report, searching = sweep(stormglass, name)
    found = report["found"]
    file = PLANS / f"{name}.toml"
    file.parent.mkdir(parents=True, exist_ok=True)
    file.unlink(missing_ok=True)
    _, minimizing = execute(stormglass, "replay", name, f"--seed={found['seed']}", "--shrink", f"--save={file}", status=1)
    plan = tomllib.loads(file.read_text())
    size = [str(len(plan[part])) for part in ("operations", "faults")]
    later = name.replace("/known-", "/fixed-")
    fixed = f"{sweep(stormglass, later)[0]['ok']} seeds" if later != name and (SERVERS / f"{later}.toml").exists() else ""
    return [name, found["check"], str(report["seeds"]), f"{searching:.0f}", f"{minimizing:.0f}", *size, fixed]


def main(stormglass: str, *patterns: str) -> None:
    print("| scenario | check | seeds | CPU s to find | CPU s to minimize | operations | faults | the fixed version passes |")
    print("|---|---|--:|--:|--:|--:|--:|--:|")
    names = sorted(f"{file.parent.name}/{file.stem}" for file in SERVERS.glob("*/*.toml"))
    for pattern in patterns:
        for name in fnmatch.filter(names, pattern):
            print(f"| {' | '.join(row(stormglass, name))} |", flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
