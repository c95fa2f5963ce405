"""The releases: each has a folder of frozen files in snapshots/releases, which is named after its commit."""

import os
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FROZEN = ROOT / "snapshots/releases"
# Only the programs of this release are promised to work. The folders of the others contain stored data.
LAST = FROZEN / "b1654621"
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith("CARGO_")}


def releases() -> list[Path]:
    return sorted(folder for folder in FROZEN.iterdir() if folder.is_dir())


def upgraded_copy(release: Path, folder: Path) -> Path:
    """Copies the release into a new folder, and applies its `upgrade.patch`, which has the upgrade steps of the changelog."""
    shutil.copytree(release, folder)
    patch = release / "upgrade.patch"
    if patch.exists():
        # Inside a repository, git would take the paths from its root, and skip all files.
        outside = ENVIRONMENT | {"GIT_DIR": os.devnull}
        changes = subprocess.check_output(["git", "apply", "--numstat", patch], cwd=folder, env=outside, text=True)
        for name in (line.split("\t")[-1] for line in changes.splitlines()):
            if not name.endswith((".rs", "Cargo.toml.in", "commands.json", "documented.txt", "results.json")):
                sys.exit(f"{patch} changes {name}, but stored data must open unchanged; add a migration instead")
        if subprocess.run(["git", "apply", patch], cwd=folder, env=outside, check=False).returncode != 0:
            sys.exit(f"{patch} does not apply; its paths must be relative to {release}")
    return folder


def run(program: Path, line: str, folder: Path = ROOT) -> subprocess.CompletedProcess[str]:
    command = [str(program), *shlex.split(line)]
    return subprocess.run(command, cwd=folder, env=ENVIRONMENT, input="", capture_output=True, text=True, check=False)


def conclude(problems: list[str], success: str) -> None:
    if problems:
        sys.exit("\n".join(f"BROKEN  {problem}" for problem in problems))
    print(success)
