"""Changes the code of protocols at random places, and counts the changes that the general storms catch.

It works on a copy of the tracked files in target/mutants, where it also leaves the diff and the log of each mutant.
"""

import argparse
import filecmp
import json
import random
import re
import resource
import shutil
import subprocess
import sys
from collections import Counter
from functools import partial
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
WORK = ROOT / "target/mutants"
TREE = WORK / "tree"

# The systems whose storms test the code below each path in systems-under-test. The first match counts.
SYSTEMS = {
    "backup/src/store": "object-store backup",
    "backup": "backup",
    "balancing/src/balancer": "balancing",
    "commitment/src/three_phase_commit": "three-phase-commit",
    "commitment/src/replicated_commit": "replicated-commit",
    "commitment/src/two_phase_commit": "two-phase-commit",
    "commitment": "two-phase-commit three-phase-commit replicated-commit",
    "consensus": "raft raft-admin",
    "cross-region": "cross-region",
    "deployment": "deployment",
    "detection": "detection",
    "dns": "dns",
    "failover": "failover",
    "lock": "lock",
    "paxos/src/paxos": "paxos",
    "paxos/src/multi_paxos": "multi-paxos multi-paxos-admin",
    "quorum": "quorum",
    "replication/src/active": "active-replication",
    "replication/src/chain": "chain-replication",
    "replication/src/passive": "replication",
    "replication": "replication active-replication chain-replication",
    "storage/src/checkpoint": "checkpoint",
    "storage/src/volume": "raft-on-volume",
}

# The store is a program, and has a sample of its own. Its storm gets this many CPU seconds for each mutant.
STORE = "systems-under-test/store/"
STORE_SECONDS = 60

# Checks and what only they read, figures, declarations and texts are not protocol code.
OTHER_FILES = re.compile(
    r"monitor|judge|measurement|/(lib|compat|system|parts?|settings|bugs|conditions|event|operation|no_effect|checks"
    r"|prediction|latency|client_recovery|promises|fails_back)\.rs$"
)
OTHER_FUNCTIONS = re.compile(r"::(fmt|awaits|metrics|role|digest|part_of|frequent_kind|trusts_itself)$")
# Neither are the lines that plant a bug or name a condition.
OTHER_LINES = re.compile(r"Bug::|sometimes\(")

# A mutant may allocate without end.
MEMORY = 8 << 30


def copy_tree() -> None:
    """Makes the copy equal to the tracked files. Equal files keep their times, so that cargo does not build them again."""
    listed = subprocess.check_output(["git", "ls-files", "-z"], cwd=ROOT, text=True)
    names = {name for name in listed.split("\0") if (ROOT / name).is_file()}
    for copy in TREE.glob("scenarios/**/*.toml"):
        if str(copy.relative_to(TREE)) not in names:
            copy.unlink()
    for name in names:
        copy = TREE / name
        if not copy.exists() or not filecmp.cmp(ROOT / name, copy, shallow=False):
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, copy)


def path_of(mutant: str) -> str:
    """The key of SYSTEMS for a mutant or a file; empty if there is none."""
    fits = (path for path in SYSTEMS if mutant.startswith(f"systems-under-test/{path}/"))
    return next(fits, "")


def protocol_mutants(of_store: bool) -> dict[str, str]:
    """The diffs of all mutants of protocol code, by name."""
    command = ["cargo", "mutants", "--list", "--json", "--workspace", "--file=systems-under-test/**"]
    diffs = {}
    for mutant in json.loads(subprocess.check_output(command, cwd=TREE)):
        file, function = mutant["file"], mutant["function"] or {}
        is_chosen = file.startswith(STORE) and not file.endswith("options.rs") if of_store else path_of(file)
        if not is_chosen or OTHER_FILES.search(file) or OTHER_FUNCTIONS.search(function.get("function_name", "")):
            continue
        line = (TREE / file).read_text().splitlines()[mutant["span"]["start"]["line"] - 1]
        if mutant["genre"] == "FnValue" or not OTHER_LINES.search(line):
            diffs[mutant["name"]] = mutant["diff"]
    return diffs


def try_mutants(mutants: list[str], path: str, seeds: int, output: Path, baseline: bool) -> dict[str, str]:
    """The outcomes of mutants in the storms of a key of SYSTEMS."""
    crates = {"stormglass-" + path.split("/")[0] for path in SYSTEMS}
    settings = [f"{crate}.{it}" for crate in sorted(crates) for it in ["incremental=true", "codegen-units=256"]]
    cargo = ["--package=stormglass-scenarios", "--test=storms", "--no-default-features"]
    cargo += [f"--features=stormglass-scenarios/stormglass-{path.split('/')[0]}"]
    cargo += [f"--config=profile.release.package.{setting}" for setting in settings]
    command = ["cargo", "mutants", "--in-place", "--workspace", "--profile=release", "--no-shuffle"]
    command += [f"--output={output}", f"--timeout={30 + seeds // 15}", f"--baseline={'run' if baseline else 'skip'}"]
    command += [f"--cargo-arg={argument}" for argument in cargo]
    command += [f"--file={mutant.split(':')[0]}" for mutant in mutants]
    command += [f"--re=^{re.escape(mutant)}$" for mutant in mutants]
    # A seed of the deployment costs about four times as much as others.
    command += ["--", "--", str(max(1, seeds // 4) if path == "deployment" else seeds)]
    command += [f"{system}/storm" for system in SYSTEMS[path].split()]
    output.mkdir(parents=True, exist_ok=True)
    done = subprocess.run(command, cwd=TREE, check=False, capture_output=True, text=True)
    # These codes mean that all mutants were caught, that some were missed, and that some hung.
    if done.returncode not in (0, 2, 3):
        sys.exit(f"{done.stdout}{done.stderr}error: the mutants of {path} could not be tried")
    outcomes = ["caught", "timeout", "missed", "unviable"]
    lists = {it: (output / f"mutants.out/{it}.txt").read_text().splitlines() for it in outcomes}
    return {name: it for it, names in lists.items() for name in names if name in mutants}


def cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def storm_of_store(log: Path) -> str:
    """Builds the store as it is in the copy, and runs seeds until one fails or the time is spent."""
    with log.open("w") as output:
        run = partial(subprocess.call, cwd=TREE, stdout=output, stderr=output)
        if run(["cargo", "build", "--release", "--package=stormglass-store", f"--target-dir={WORK / 'store'}"]):
            return "unviable"
        command = [str(WORK / "store/release/stormglass"), "run", "programs/storm", "--no-shrink", "--jobs=1"]
        end, first, code = cpu_seconds() + STORE_SECONDS, 0, 0
        while not code:
            code = run([*command, f"--seeds={first}..{first + 3}"])
            first += 3
            if cpu_seconds() > end:
                return "late" if code else "missed"
    return {1: "caught", 3: "undecided"}.get(code, "refused")


def try_store(mutants: dict[str, str], count: int, output: Path, baseline: bool) -> Counter[str]:
    """Tries mutants of the store until `count` of them have compiled."""
    subprocess.check_call(["cargo", "build", "--release", "--no-default-features", "--package=stormglass-scenarios"], cwd=ROOT)
    for folder in [output, WORK / "store/release"]:
        folder.mkdir(parents=True, exist_ok=True)
    # The command finds a program in its own folder.
    shutil.copy(ROOT / "target/release/stormglass", WORK / "store/release")
    if baseline and storm_of_store(output / "baseline.log") != "missed":
        sys.exit(f"error: the unchanged store does not pass: see {output / 'baseline.log'}")
    counts: Counter[str] = Counter()
    for number, (name, diff) in enumerate(mutants.items()):
        if counts.total() - counts["unviable"] == count:
            break
        file = name.split(":")[0]
        (output / f"{number}.diff").write_text(diff)
        subprocess.run(["patch", "--silent", file], input=diff, text=True, cwd=TREE, check=True)
        outcome = storm_of_store(output / f"{number}.log")
        shutil.copy(ROOT / file, TREE / file)
        print(f"{outcome:10}{name}", flush=True)
        counts[outcome] += 1
    return counts


def try_protocols(rest: list[str], options: argparse.Namespace) -> Counter[str]:
    """Tries mutants of the systems in Rust until enough of them have compiled."""
    resource.setrlimit(resource.RLIMIT_DATA, (MEMORY, MEMORY))
    counts: Counter[str] = Counter()
    passed = set(SYSTEMS) if options.no_baseline else set()
    while rest and (lacking := options.count - counts.total() + counts["unviable"]):
        batch, rest = rest[:lacking], rest[lacking:]
        # A crate is built again after each change of one that it uses, so Raft comes first and the deployment last.
        for path in sorted({path_of(name) for name in batch}, key=lambda path: (path != "consensus", path == "deployment", path)):
            output = WORK / f"sample-{options.sample}/{counts.total()}"
            mutants = [name for name in batch if path_of(name) == path]
            outcomes = try_mutants(mutants, path, options.seeds, output, path not in passed)
            # Only the deployment trims the streams of the store and takes images of them.
            if path == "cross-region" and (missed := [name for name in outcomes if outcomes[name] == "missed"]):
                outcomes |= try_mutants(missed, "deployment", options.seeds, output / "deployment", path not in passed)
            for name, outcome in outcomes.items():
                print(f"{outcome:10}{name}", flush=True)
                counts[outcome] += 1
            passed.add(path)
    return counts


def main() -> None:
    parser = argparse.ArgumentParser(prog="just mutants", description=__doc__)
    parser.add_argument("--count", type=int, default=100, help="how many mutants must compile")
    parser.add_argument("--sample", type=int, default=1, help="the seed of the sample")
    kind = parser.add_mutually_exclusive_group()
    kind.add_argument("--seeds", type=int, default=1500, help="the seeds of each storm")
    kind.add_argument("--store", action="store_true", help=f"change the store, and run its storm for {STORE_SECONDS} CPU seconds")
    parser.add_argument("--only", type=re.compile, default="", help="a pattern for the names of mutants")
    parser.add_argument("--no-baseline", action="store_true", help="trust that the correct systems pass these seeds")
    options = parser.parse_args()
    if min(options.count, options.seeds) < 1:
        parser.error("--count and --seeds must be at least 1")
    copy_tree()
    diffs = protocol_mutants(options.store)
    rest = [name for name in sorted(diffs) if options.only.search(name)]
    if not rest:
        parser.error("--only matches no mutant")
    print(f"a sample of {len(rest)} mutants", flush=True)
    random.Random(options.sample).shuffle(rest)
    if options.store:
        output = WORK / f"store-{options.sample}"
        counts = try_store({name: diffs[name] for name in rest}, options.count, output, not options.no_baseline)
    else:
        counts = try_protocols(rest, options)
    print(", ".join(f"{count} {outcome}" for outcome, count in sorted(counts.items())))


if __name__ == "__main__":
    main()
