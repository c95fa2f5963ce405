"""Describes the published libraries of both workspaces in rustdoc's JSON. The cache keeps the description of a commit.

Each workspace is documented once. Left to itself, cargo-semver-checks would build the dependencies of each crate again.
"""

import hashlib
import json
import os
import shutil
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path

from release import ROOT, checkout, commit_of

WORKSPACES = (".", "harness/engines")
COMMAND = ["cargo", "doc", "--quiet", "--locked", "--no-deps", "--lib", "--all-features", "--target-dir=target"]
RUSTDOC = Path(__file__).with_name("rustdoc-json")
INDEX = "all-libraries.json"


@dataclass
class Library:
    rustdoc: Path
    features: dict[str, list[str]]
    # Users depend on crates by path.
    manifest: Path


def of_checkout(root: Path, output: Path) -> dict[str, Library]:
    """Writes the description to a new folder."""
    output.mkdir()
    index: dict[str, object] = {}
    for folder in (root / workspace for workspace in WORKSPACES):
        metadata = subprocess.check_output(["cargo", "metadata", "--no-deps", "--format-version=1"], cwd=folder)
        libraries = {
            package["name"]: [f"{target['name']}.json", package["features"], os.path.relpath(package["manifest_path"], root)]
            for package in json.loads(metadata)["packages"]
            for target in package["targets"]
            if package["publish"] != [] and "lib" in target["kind"]
        }
        if libraries:
            # Cargo would take existing pages for up-to-date JSON.
            subprocess.run(["cargo", "clean", "--quiet", "--doc", "--target-dir=target"], cwd=folder, check=True)
            command = COMMAND + [f"--package={name}" for name in libraries]
            subprocess.run(command, cwd=folder, env=os.environ | {"RUSTDOC": str(RUSTDOC)}, check=True)
        for file, _, _ in libraries.values():
            shutil.move(folder / "target/doc" / file, output)
        index |= libraries
    (output / INDEX).write_text(json.dumps(index), "utf-8")
    return read(output)


def of_commit(revision: str, output: Path) -> dict[str, Library]:
    """Copies the description from the cache to a new folder. An entry appears in the cache complete, or not at all."""
    commit = commit_of(revision)
    compiler = subprocess.check_output(["rustdoc", "--version", "--verbose"], cwd=ROOT)
    inputs = [commit, compiler, WORKSPACES, COMMAND, RUSTDOC.read_bytes(), os.getenv("RUSTFLAGS"), os.getenv("RUSTDOCFLAGS")]
    cache = Path(subprocess.check_output([ROOT / ".ci/cache"], text=True).rstrip("\n"))
    entry = cache / f"rustdoc-{commit[:8]}-{hashlib.sha256(repr(inputs).encode()).hexdigest()[:12]}"
    if not entry.exists():
        with tempfile.TemporaryDirectory(dir=cache) as temporary:
            of_checkout(checkout(commit), Path(temporary, "new"))
            try:
                Path(temporary, "new").rename(entry)
            except OSError:
                # Another clone may have been faster.
                if not entry.exists():
                    raise
    shutil.copytree(entry, output)
    return read(output)


def read(folder: Path) -> dict[str, Library]:
    index = json.loads((folder / INDEX).read_text("utf-8"))
    return {name: Library(folder / file, features, Path(manifest)) for name, (file, features, manifest) in index.items()}
