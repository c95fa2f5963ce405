"""Runs the tests of the workspace, and records the CPU time of each one, with the processes that it starts. Needs Linux.

The tests of a program run one after another in one process, so they share their set-up as they do under `cargo test`.
"""

import argparse
import json
import os
import re
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

RESULT = re.compile(r"test (.+?) +\.\.\. ")
SETTING = re.compile(r'^(\w+) = "(.*)"$', re.MULTILINE)
END = re.compile(r"(^|\.\.\. )(ok|FAILED)$")


@dataclass
class Program:
    name: str
    command: list[str]
    folder: Path
    seconds: dict[str, float] = field(default_factory=dict)
    passed: bool = False


def build(cargo: list[str]) -> list[Program]:
    """Compiles the test programs, and returns them. Those of `scenarios` take longest, and come first."""
    command = [*cargo, "--no-run", "--message-format=json-render-diagnostics"]
    output = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout
    programs = []
    for message in map(json.loads, output.splitlines()):
        if message.get("executable") and message["profile"]["test"]:
            folder = Path(message["manifest_path"]).parent
            name = f"{folder.relative_to(Path.cwd())}:{message['target']['name']}"
            programs.append(Program(name, [message["executable"], "--test-threads=1"], folder))
    return sorted(programs, key=lambda program: (not program.name.startswith("scenarios"), program.name))


def cpu_seconds(pid: int) -> float:
    """The time of a process, and of the children that it has waited for."""
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


def environment(folder: Path) -> dict[str, str]:
    """The variables that Cargo gives to the tests of the package in this folder, as far as they read them."""
    name = dict(reversed(SETTING.findall((folder / "Cargo.toml").read_text()))).get("name", "")
    package = {"CARGO": shutil.which("cargo") or "cargo", "CARGO_MANIFEST_DIR": str(folder), "CARGO_PKG_NAME": name}
    return {**dict(SETTING.findall(Path(".cargo/config.toml").read_text())), **os.environ, **package}


def measure(program: Program) -> Program:
    lines, test, counted = [], None, 0.0
    with subprocess.Popen(
        program.command,
        cwd=program.folder,
        env=environment(program.folder),
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        errors="replace",
    ) as process:
        for line in process.stdout or []:
            lines.append(line)
            if result := RESULT.match(line):
                test = result[1]
            if test and END.search(line):
                now = cpu_seconds(process.pid)
                program.seconds[test], test, counted = now - counted, None, now
        os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
        program.seconds["(outside of tests)"] = cpu_seconds(process.pid) - counted
    program.passed = process.returncode == 0
    if not program.passed:
        print(f"{program.name} failed:\n{''.join(lines)}", file=sys.stderr)
    return program


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", nargs="*", help="run only the programs with one of these in their name")
    parser.add_argument("--profile", default="dev")
    arguments = parser.parse_args()
    cargo = ["cargo", "test", "--workspace", "--profile", arguments.profile]
    programs = [*build(cargo), Program("documentation", [*cargo, "--doc", "--quiet"], Path.cwd())]
    programs = [program for program in programs if any(part in program.name for part in arguments.programs or [""])]
    if not programs:
        parser.error("no test program has such a name")
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        programs = list(pool.map(measure, programs))
    rows = sorted(((time, each.name, test) for each in programs for test, time in each.seconds.items()), reverse=True)
    lines = [f"{time:.2f}\t{program}\t{test}\n" for time, program, test in rows]
    Path("target").mkdir(exist_ok=True)
    Path("target/test-times.tsv").write_text("".join(lines))
    print(f"{''.join(lines[:30])}{sum(row[0] for row in rows):.0f} CPU seconds in all; see target/test-times.tsv")
    return 0 if all(program.passed for program in programs) else 1


if __name__ == "__main__":
    sys.exit(main())
