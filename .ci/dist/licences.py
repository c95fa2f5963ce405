"""Prints the licences of the code of others that the command contains, as their terms ask of a binary distribution."""

import json
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TARGET = "x86_64-unknown-linux-gnu"


def cargo(*arguments: str) -> str:
    return subprocess.check_output(["cargo", *arguments, "--locked"], cwd=ROOT, text=True)


def main() -> None:
    tree = cargo("tree", "-p", "stormglass-scenarios", "--edges=normal,no-proc-macro", "--prefix=none", "--target", TARGET)
    linked = {tuple(line.split()[:2]) for line in tree.splitlines()}
    users = {(ROOT / "harness/commands/report/vendor/uplot/LICENSE").read_text("utf-8"): ["uPlot"]}
    for package in json.loads(cargo("metadata", "--format-version=1", "--filter-platform", TARGET))["packages"]:
        if not package["source"] or (package["name"], f"v{package['version']}") not in linked:
            continue
        files = sorted(Path(package["manifest_path"]).parent.rglob("*"))
        notices = [file for file in files if file.is_file() and file.name.upper().startswith(("LICEN", "COPYING", "NOTICE"))]
        texts = {file.read_text("utf-8"): None for file in notices}
        for text in texts or [f"{package['license']}, by {', '.join(package['authors']) or package['repository']}"]:
            users.setdefault(text, []).append(f"{package['name']} {package['version']}")
    for text, names in users.items():
        print(f"==== {', '.join(names)}\n\n{text.strip()}\n")


if __name__ == "__main__":
    main()
