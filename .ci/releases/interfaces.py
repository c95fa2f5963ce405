"""Compares the Rust interfaces of the published crates of both workspaces with those of a commit."""

import argparse
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import internal
import moved
import rustdoc
from release import ROOT, conclude
from rustdoc import Library
from signatures import Signatures


def compare(name: str, old: Library, new: Library | None) -> list[str]:
    if not new or new.manifest != old.manifest:
        return [f"the crate {name} is not in {old.manifest.parent}"]
    problems = [f"{name} lacks the feature {feature}" for feature in old.features if feature not in new.features]
    defaults = set(old.features.get("default", [])) - set(new.features.get("default", []))
    problems += [f"{name} lacks the default feature {feature}" for feature in sorted(defaults)]
    # No version number permits a break.
    command = ["cargo", "semver-checks", "--release-type=minor"]
    command += [f"--baseline-rustdoc={old.rustdoc}", f"--current-rustdoc={new.rustdoc}"]
    checked = subprocess.run(command, capture_output=True, text=True, check=False)
    if checked.returncode:
        problems.append(f"{name}:\n{checked.stdout}{checked.stderr}")
    signatures = Signatures(new.rustdoc).by_path()
    for path, before in Signatures(old.rustdoc).by_path().items():
        if path not in signatures:
            problems.append(f"{path} is missing")
        elif not before <= signatures[path]:
            problems.append(f"{path} has another type:\n  {sorted(before)}\n  {sorted(signatures[path])}")
    return problems


def breaks(names: list[str], old: dict[str, Library], new: dict[str, Library]) -> list[str]:
    internal.remove([library.rustdoc for library in old.values()])
    for name in set(names) & set(new):
        moved.include(new[name].rustdoc, [library.rustdoc for other, library in new.items() if other not in old])
    with ThreadPoolExecutor(2) as pool:
        results = pool.map(lambda name: compare(name, old[name], new.get(name)), names)
    return [problem for result in results for problem in result]


def main(work: Path) -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("commit")
    selection = parser.add_mutually_exclusive_group()
    selection.add_argument("-p", "--package", action="append", default=[], help="compare only this crate")
    selection.add_argument("--workspace", action="store_true", help="compare all crates (the default)")
    arguments = parser.parse_args()
    old, new = rustdoc.of_commit(arguments.commit, work / "old"), rustdoc.of_checkout(ROOT, work / "new")
    if unknown := set(arguments.package) - set(old):
        parser.error(f"{arguments.commit} has no published crate {min(unknown)}")
    names = sorted(set(arguments.package or old))
    conclude(breaks(names, old, new), f"{len(names)} crates keep the interfaces of {arguments.commit}")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        main(Path(temporary))
