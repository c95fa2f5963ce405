"""Compares the Rust interfaces of the published crates of both workspaces with those of a commit.

Each workspace is documented once. Left to itself, cargo-semver-checks would build the dependencies of each crate again.
"""

import argparse
import json
import os
import subprocess
from dataclasses import dataclass
from pathlib import Path

import moved
from release import ROOT, checkout, conclude
from signatures import Signatures


@dataclass
class Library:
    rustdoc: Path
    features: dict[str, list[str]]
    # Users depend on crates by path.
    manifest: Path


def document(root: Path, workspace: str) -> dict[str, Library]:
    """Writes rustdoc's JSON for the published libraries of a workspace."""
    folder = root / workspace
    metadata = subprocess.check_output(["cargo", "metadata", "--no-deps", "--format-version=1"], cwd=folder)
    output = folder / "target/interfaces"
    libraries = {
        package["name"]: Library(
            output / f"{target['name']}.json", package["features"], Path(package["manifest_path"]).relative_to(root)
        )
        for package in json.loads(metadata)["packages"]
        for target in package["targets"]
        if package["publish"] != [] and "lib" in target["kind"]
    }
    if libraries:
        command = ["cargo", "doc", "--quiet", "--locked", "--no-deps", "--lib", "--all-features", "--target-dir=target"]
        environment = os.environ | {"RUSTDOC": str(Path(__file__).with_name("rustdoc-json"))}
        # Cargo would take existing pages for up-to-date JSON.
        subprocess.run(["cargo", "clean", "--quiet", "--doc", "--target-dir=target"], cwd=folder, check=True)
        subprocess.run(command + [f"--package={name}" for name in libraries], cwd=folder, env=environment, check=True)
        output.mkdir(exist_ok=True)
        for library in libraries.values():
            (folder / "target/doc" / library.rustdoc.name).replace(library.rustdoc)
    return libraries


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


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("commit")
    selection = parser.add_mutually_exclusive_group()
    selection.add_argument("-p", "--package", action="append", default=[], help="compare only this crate")
    selection.add_argument("--workspace", action="store_true", help="compare all crates (the default)")
    arguments = parser.parse_args()
    old, new = (document(root, ".") | document(root, "harness/engines") for root in (checkout(arguments.commit), ROOT))
    if unknown := set(arguments.package) - set(old):
        parser.error(f"{arguments.commit} has no published crate {min(unknown)}")
    names = arguments.package or list(old)
    for name in set(names) & set(new):
        moved.include(new[name].rustdoc, [library.rustdoc for other, library in new.items() if other not in old])
    problems = [problem for name in names for problem in compare(name, old[name], new.get(name))]
    conclude(problems, f"{len(names)} crates keep the interfaces of {arguments.commit}")


if __name__ == "__main__":
    main()
