"""Keeps the compiled crates of registries in the cache, and gives them to a clone that has built nothing yet.

No crate of this repository is kept. Cargo still checks each fingerprint, so it compiles again whatever does not fit.
"""

import hashlib
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

# The folders into which the gate builds, each with the workspace whose lock file it follows.
BUILDS = {
    "target/debug": ".",
    "target/releases/target/debug": "harness/engines",
    "harness/engines/target/debug": "harness/engines",
}


def entries(root: Path, cache: Path) -> Iterator[tuple[Path, Path, set[str]]]:
    """Each folder of builds, with its entry in the cache and the names of its crates from registries."""
    compiler = subprocess.check_output(["rustc", "--version", "--verbose"], cwd=root)
    # Build scripts are linked with the C library, and some compile C.
    compiler += subprocess.check_output(["cc", "--version"])
    for build, workspace in BUILDS.items():
        lock, manifest = ((root / workspace / name).read_text("utf-8") for name in ("Cargo.lock", "Cargo.toml"))
        crates = re.findall(r'name = "(.*)"\nversion = "(.*)"\nsource = "registry', lock)
        key = hashlib.sha256(repr([build, compiler, crates, manifest]).encode()).hexdigest()[:12]
        yield root / build, cache / f"dependencies-{key}", {name for name, _ in crates}


def restore(root: Path, cache: Path) -> None:
    for build, entry, _ in entries(root, cache):
        copy(entry, list(entry.glob("*/*")), build)


def save(root: Path, cache: Path) -> None:
    for build, entry, crates in entries(root, cache):
        copy(build, [path for path in build.glob("build/*") if path.name in crates], entry)


def copy(source: Path, paths: list[Path], destination: Path) -> None:
    """Creates the destination complete or not at all, unless it exists. Files keep their times, which Cargo compares."""
    if destination.exists() or not paths:
        return
    try:
        destination.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=destination.parent) as temporary:
            for path in paths:
                shutil.copytree(path, Path(temporary, "new", path.relative_to(source)), symlinks=True)
            Path(temporary, "new").rename(destination)
    except OSError as error:
        print(f"note: compiled dependencies were not copied to {destination}: {error}")
