"""The releases: each has a folder of frozen files in snapshots/releases, which is named after its commit."""

import os
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FROZEN = ROOT / "snapshots/releases"
WORK = ROOT / "target/releases"
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith("CARGO_")}


def releases() -> list[Path]:
    return sorted(folder for folder in FROZEN.iterdir() if folder.is_dir())


def commit_of(revision: str) -> str:
    command = ["git", "rev-parse", "--verify", "--quiet", f"{revision}^{{commit}}"]
    commit = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, text=True, check=False).stdout.strip()
    if not commit:
        sys.exit(f"this clone has no commit {revision}; a shallow clone needs `git fetch --unshallow`")
    return commit


def checkout(revision: str) -> Path:
    """Unpacks a commit under target, once."""
    commit = commit_of(revision)
    folder = WORK / commit[:12]
    if not folder.exists():
        WORK.mkdir(parents=True, exist_ok=True)
        unpacked = Path(tempfile.mkdtemp(dir=WORK))
        archive = subprocess.check_output(["git", "archive", commit], cwd=ROOT)
        subprocess.run(["tar", "-x"], input=archive, cwd=unpacked, check=True)
        unpacked.rename(folder)
    return folder


def run(program: Path, line: str, folder: Path = ROOT) -> subprocess.CompletedProcess[str]:
    command = [str(program), *shlex.split(line)]
    return subprocess.run(command, cwd=folder, env=ENVIRONMENT, input="", capture_output=True, text=True, check=False)


def conclude(problems: list[str], success: str) -> None:
    if problems:
        sys.exit("\n".join(f"BROKEN  {problem}" for problem in problems))
    print(success)
