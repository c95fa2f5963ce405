"""Tests that the command lines and JSON fields of the last release still work, and that the command opens the files of all releases.

    commands.py PROGRAM             tests this build of `stormglass`
    commands.py PROGRAM --record    writes commands.json from commands.txt; PROGRAM must be the release

The lines of commands.json run in order, in a copy of the release's folder. Those of documented.txt are only parsed.
"""

import hashlib
import json
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

import hunts
import image
from release import ENVIRONMENT, LAST, ROOT, conclude, releases, run, upgraded_copy

# The keys of these objects are names of faults, checks, conditions and figures, which depend on what the seeds draw.
TABLES = {".effects", ".more-effects", ".checks", ".checks.*", ".reached.conditions", ".reached.points"}
TABLES |= {".figures", ".measures", ".distributions", ".known-failures", ".facts"}
# For the same reason, the entries of these may appear in the output of another command line.
DRAWN = (".effects.", ".more-effects.", ".judged-nothing[]", ".never-reached[]", ".claims[]", ".figures.")


def options(program: Path, command: str = "") -> Iterator[str]:
    """Each command, alone and with each option and listed value. `?` stands for a value that is not listed."""
    yield command
    text = re.sub(r"\n {8,}", " ", run(program, f"{command} -h").stdout.partition("\nExamples:")[0])
    for short, long, value, rest in re.findall(r"^ +(?:(-\w), )?(--[\w-]+)? ?(<\S+>)?(.*)$", text, re.MULTILINE):
        listed = re.search(r"\[possible\s+values:\s+(.*?)\]", rest)
        values = re.split(r",\s+", listed[1]) if listed else ["?" if value and long else ""]
        for flag in {short or long, long}:
            yield from (" ".join(f"{command} {flag} {one}".split()) for one in values)
    lists = "".join(re.findall(r"^Commands.*:\n((?:.+\n)+)", text, re.MULTILINE))
    for name in re.findall(r"^  (\S+)", lists, re.MULTILINE):
        if name != "help":
            yield from options(program, f"{command} {name}".strip())


def accepts(program: Path, line: str) -> bool:
    """The parser reads from left to right, so it reaches `--help` only if it knows the words before it."""
    done = run(program, f"{line.partition(' -- ')[0].replace(' ?', '=?')} --help")
    return done.returncode == 0 or "invalid value '?'" in done.stderr


def fields(value: Any, path: str = "") -> Iterator[str]:
    """The path and the type of each value."""
    if isinstance(value, dict):
        for key, item in value.items():
            yield from fields(item, f"{path}.*" if path in TABLES else f"{path}.{key}")
    elif isinstance(value, list):
        for item in value:
            yield from fields(item, f"{path}[]")
    elif value is not None:
        yield f"{path}: {'number' if type(value) in (int, float) else type(value).__name__}"
    yield path


def results(program: Path, folder: Path, lines: Iterable[str]) -> dict[str, list[str]]:
    """For each command line, its exit code and the fields of its JSON. A line can begin with `cd FOLDER &&`."""
    found = {}
    for line in lines:
        place, _, arguments = line.rpartition(" && ")
        done = run(program, arguments, folder / place.removeprefix("cd "))
        facts: set[str] = set()
        rest = done.stdout if re.search(r"--json|--format (json|perfetto)", line) else ""
        while rest := rest.lstrip():
            value, end = json.JSONDecoder().raw_decode(rest)
            facts.update(fields(value))
            rest = rest[end:]
        found[line] = [f"exit code {done.returncode}", *sorted(facts - {""})]
    return found


def record(program: Path, folder: Path) -> None:
    lines = results(program, folder, (folder / "commands.txt").read_text("utf-8").splitlines())
    for facts in lines.values():
        implied = {fact[: step.start()] for fact in facts for step in re.finditer(r"[.\[:]", fact)}
        facts[:] = [fact for fact in facts if fact not in implied]
    with (LAST / "commands.json").open("x", encoding="utf-8") as file:
        print(json.dumps({"options": sorted(set(options(program))), "lines": lines}, indent=1), file=file)


def edited_plans(release: Path) -> Iterator[str]:
    """The plans of real servers stay in snapshots/servers, where the manual names them. A release has their checksums."""
    for sums in release.glob("servers.sha256"):
        for digest, name in map(str.split, sums.read_text("utf-8").splitlines()):
            plan = ROOT / "snapshots" / name
            if not plan.is_file() or hashlib.sha256(plan.read_text("utf-8").encode()).hexdigest() != digest:
                yield f"snapshots/{name} was edited or removed"


def refused(program: Path, folder: Path) -> Iterator[str]:
    """The options and the documented command lines that are no longer accepted."""
    lines = [f"stormglass {line}" for line in json.loads((folder / "commands.json").read_text("utf-8"))["options"]]
    for line in lines + (folder / "documented.txt").read_text("utf-8").splitlines():
        command, _, arguments = line.partition(" ")
        if command == "just":
            is_accepted = run(Path(command), f"--dry-run {arguments}").returncode == 0
        else:
            is_accepted = accepts(program, arguments)
        if not is_accepted:
            yield f"`{line}` is refused"


def check(program: Path, folder: Path) -> Iterator[str]:
    yield from edited_plans(folder)
    yield from hunts.check(program, folder)
    if folder.name == LAST.name:
        yield from refused(program, folder)
    frozen = json.loads((folder / "commands.json").read_text("utf-8"))["lines"]
    now = results(program, folder, frozen)
    drawn = [fact for facts in now.values() for fact in facts if fact.startswith(DRAWN)]
    for line, facts in frozen.items():
        if missing := [fact for fact in facts if fact not in now[line] + drawn]:
            yield f"`{line}` has {now[line][0]}, and lacks {missing}"


def unpack_image(program: Path, work: Path) -> None:
    """Gives all later commands a cache of their own, which has the image of the frozen stack."""
    ENVIRONMENT["STORMGLASS_PACKAGES"] = str(work / "cache")
    image.write_layout(work / "image")
    subprocess.run([program, "unpack", "oci:image"], cwd=work, env=ENVIRONMENT, stdout=subprocess.DEVNULL, check=True)


def main() -> None:
    if len(sys.argv) < 2 or sys.argv[2:] not in ([], ["--record"]):
        sys.exit(__doc__)
    program = Path(sys.argv[1]).resolve()
    with tempfile.TemporaryDirectory() as temporary:
        work = Path(temporary)
        unpack_image(program, work)
        if sys.argv[2:]:
            record(program, upgraded_copy(LAST, work / LAST.name))
            return
        copies = [upgraded_copy(release, work / release.name) for release in releases()]
        problems = [f"{copy.name}: {problem}" for copy in copies for problem in check(program, copy)]
        conclude(problems, f"the command lines of {LAST.name} work, and the command opens the files of {len(copies)} releases")


if __name__ == "__main__":
    main()
