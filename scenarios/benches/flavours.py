"""Measures how many seeds per CPU second the storm of each flavour of `init` runs.

Usage: flavours.py INIT FOLDER. The crates are generated in FOLDER as one workspace, so that they share a release build.
"""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

# A few seconds each.
SEEDS = {"state-machine": 5000, "async": 5000, "blocking": 5000, "tokio": 100, "program": 30}
CHECKOUT = Path(__file__).resolve().parents[2]


def build(init: str, folder: Path) -> None:
    profiles = ""
    for flavour in SEEDS:
        crate = folder / f"shop-{flavour}"
        shutil.rmtree(crate, ignore_errors=True)
        command = [init, str(crate), "--flavour", flavour, "--stormglass", str(CHECKOUT)]
        subprocess.run(command, check=True, capture_output=True)
        package, *rest = re.split(r"(?=\[profile)", (crate / "Cargo.toml").read_text())
        profiles = profiles or "".join(rest)
        (crate / "Cargo.toml").write_text(package.replace("[workspace]", ""))
    (folder / "Cargo.toml").write_text(f'[workspace]\nresolver = "3"\nmembers = ["shop-*"]\n{profiles}')
    variables = os.environ | {"RUSTFLAGS": "--cfg tokio_unstable", "CARGO_TARGET_DIR": str(folder / "target")}
    subprocess.run(["cargo", "build", "-q", "--release", "--bins", "--examples"], cwd=folder, env=variables, check=True)


def cpu_seconds(flavour: str, folder: Path) -> float:
    program = folder / "target/release" / ("examples/stormglass" if flavour == "program" else f"shop-{flavour}")
    command = [str(program), "run", "shop/storm", "--seeds", str(SEEDS[flavour]), "--jobs", "1", "--no-shrink"]
    before = sum(os.times()[2:4])
    subprocess.run(command, cwd=folder / f"shop-{flavour}", check=True, stdout=subprocess.DEVNULL)
    return sum(os.times()[2:4]) - before


def main() -> None:
    folder = Path(sys.argv[2]).resolve()
    build(sys.argv[1], folder)
    rates = {flavour: seeds / cpu_seconds(flavour, folder) for flavour, seeds in SEEDS.items()}
    for flavour, rate in rates.items():
        print(f"{flavour:14} {rate:7.1f} seeds per CPU second, {rate / rates['state-machine']:.3f} of the first")


if __name__ == "__main__":
    main()
