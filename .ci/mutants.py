"""Changes the code of protocols at random places, and counts the changes that the general storms catch.

A mutant is `caught` if a seed fails. It is `unreached` if all pass, but none reaches a condition that is common without the change:
`run --all-conditions` is then undecided.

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
from pathlib import Path
from typing import TextIO

ROOT = Path(__file__).resolve().parent.parent
WORK = ROOT / "target/mutants"
TREE = WORK / "tree"

# The storms that test the code below each path in systems-under-test. A system stands for its `storm`. The first match counts.
SYSTEMS = {
    "backup/src/store": "object-store backup",
    "backup": "backup",
    "balancing/src/balancer": "balancing balancing/overload-storm",
    "commitment/src/three_phase_commit": "three-phase-commit",
    "commitment/src/replicated_commit": "replicated-commit",
    "commitment/src/two_phase_commit": "two-phase-commit",
    "commitment": "two-phase-commit three-phase-commit replicated-commit",
    "consensus": "raft raft-admin",
    "cross-region": "cross-region cross-region/storm-with-wipe",
    "deployment": "deployment",
    "detection": "detection detection/heartbeats-storm detection/phi-accrual-storm detection/probes-storm",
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
# The deployment embeds these, and uses features that their own storms do not.
PARTS = {"backup", "consensus", "cross-region", "detection", "dns"}

# The store is a program, and has a sample of its own. Its storm gets this many CPU seconds for each mutant.
STORE = "systems-under-test/store/"
STORE_STORM = "programs/storm"
STORE_SECONDS = 60

# Checks and what only they read, figures, declarations and texts are not protocol code.
OTHER_FILES = re.compile(
    r"monitor|judge|measurement|/(lib|system|parts?|settings|bugs|conditions|event|operation|no_effect|checks"
    r"|prediction|latency|client_recovery|promises|fails_back)\.rs$"
)
OTHER_FUNCTIONS = re.compile(r"::(fmt|awaits|metrics|role|digest|part_of|frequent_kind|trusts_itself)$")
# Neither are the lines that plant a bug or name a condition.
OTHER_LINES = re.compile(r"Bug::|sometimes\(")

COMMAND = ["--package=stormglass-scenarios", "--no-default-features"]

# If this many runs of the unchanged code reach a condition, chance does not explain that none does.
COMMON = 15

# A mutant may allocate or compute without end.
MEMORY = 8 << 30
HANG_SECONDS = 300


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


def cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def build(log: TextIO, *arguments: str) -> bool:
    """Builds in the copy. The crates of systems are built incrementally."""
    crates = {"stormglass-" + path.split("/")[0] for path in SYSTEMS}
    settings = [f"{crate}.{it}" for crate in sorted(crates) for it in ["incremental=true", "codegen-units=256"]]
    command = ["cargo", "build", "--release", *(f"--config=profile.release.package.{it}" for it in settings), *arguments]
    return subprocess.call(command, cwd=TREE, stdout=log, stderr=log) == 0


def limit_resources() -> None:
    resource.setrlimit(resource.RLIMIT_DATA, (MEMORY, MEMORY))
    resource.setrlimit(resource.RLIMIT_CPU, (HANG_SECONDS, HANG_SECONDS))


def passes(storm: str, seeds: range, log: TextIO, reached: Counter[str]) -> bool:
    """Runs these seeds, and adds the numbers of runs that reach each condition."""
    command = ["target/release/stormglass", "run", storm, "--no-shrink", "--format=json", f"--seeds={seeds.start}..{seeds.stop}"]
    # The processes of the store would each get a limit of their own, so its storm is bounded in real time.
    limits, timeout = (None, HANG_SECONDS) if storm == STORE_STORM else (limit_resources, None)
    run = subprocess.run(command, cwd=TREE, stdout=subprocess.PIPE, stderr=log, preexec_fn=limits, timeout=timeout, check=False)
    if run.returncode != 0:
        print(run.stdout.decode(), file=log, flush=True)
        return False
    reached.update(json.loads(run.stdout).get("reached", {}).get("conditions", {}))
    return True


def test_store(log: TextIO) -> str:
    """Runs seeds of the store until one fails or the time is spent."""
    if not build(log, *COMMAND) or not build(log, "--package=stormglass-store"):
        return "unviable"
    end, first = cpu_seconds() + STORE_SECONDS, 0
    try:
        while passes(STORE_STORM, range(first, first + 3), log, Counter()):
            first += 3
            if cpu_seconds() > end:
                return "missed"
    except subprocess.TimeoutExpired:
        return "late"
    return "caught" if cpu_seconds() <= end else "late"


def test(path: str, seeds: int, log: TextIO, reached: Counter[str]) -> str:
    """Builds the copy as it is, and runs the storms of a key of SYSTEMS, or of the store, until a seed fails."""
    if path == STORE:
        return test_store(log)
    if not build(log, *COMMAND, f"--features=stormglass-{path.split('/')[0]}"):
        return "unviable"
    storms = [it if "/" in it else f"{it}/storm" for it in SYSTEMS[path].split()]
    # A seed of the deployment costs about four times as much as others.
    first, seeds = 0, max(1, seeds // 4) if path == "deployment" else seeds
    while first < seeds:
        # A sweep runs all its seeds, and most mutants fail in one of the first.
        batch = range(first, min(first * 2 + 4, first + 500, seeds))
        if not all(passes(storm, batch, log, reached) for storm in storms):
            return "caught"
        first = batch.stop
    return "missed"


def try_mutant(name: str, diff: str, seeds: int, output: Path, baselines: dict[str, Counter[str]]) -> str:
    """The outcome of a mutant. The unchanged code must pass the same storms. `baselines` keeps what it has reached, by path."""
    file, own = name.split(":")[0], path_of(name) or STORE
    paths = [own, "deployment"] if own in PARTS else [own]
    output.with_suffix(".diff").write_text(diff)
    with output.open("w") as log:
        for path in paths:
            if path not in baselines and test(path, seeds, log, baselines.setdefault(path, Counter())) != "missed":
                sys.exit(f"error: the unchanged code does not pass: see {output}")
        original, reached = (TREE / file).read_bytes(), Counter[str]()
        subprocess.run(["patch", "--silent", file], input=diff, text=True, cwd=TREE, check=True)
        try:
            outcome = next((it for path in paths if (it := test(path, seeds, log, reached)) != "missed"), None)
        finally:
            (TREE / file).write_bytes(original)
        lost = {it for path in paths for it, runs in baselines[path].items() if runs >= COMMON and not reached[it]}
        if lost and not outcome:
            print("never reached:", *sorted(lost), sep="\n", file=log)
        return outcome or ("unreached" if lost else "missed")


def try_sample(rest: list[str], diffs: dict[str, str], options: argparse.Namespace) -> Counter[str]:
    """Tries mutants until enough of them have compiled."""
    counts: Counter[str] = Counter()
    baselines = {path: Counter[str]() for path in [*SYSTEMS, STORE] if options.no_baseline}
    folder = WORK / f"{'store' if options.store else 'sample'}-{options.sample}"
    folder.mkdir(exist_ok=True)
    while rest and (lacking := options.count - counts.total() + counts["unviable"]):
        batch, rest = rest[:lacking], rest[lacking:]
        # A crate is built again after each change of one that it uses, so Raft comes first and the deployment last.
        for name in sorted(batch, key=lambda it: (path_of(it) != "consensus", path_of(it) == "deployment", it)):
            outcome = try_mutant(name, diffs[name], options.seeds, folder / f"{counts.total()}.log", baselines)
            print(f"{outcome:10}{name}", flush=True)
            counts[outcome] += 1
    return counts


def main() -> None:
    parser = argparse.ArgumentParser(prog="just mutants", description=__doc__)
    parser.add_argument("--count", type=int, default=100, help="how many mutants must compile")
    parser.add_argument("--sample", type=int, default=1, help="the seed of the sample")
    kind = parser.add_mutually_exclusive_group()
    kind.add_argument("--seeds", type=int, default=1500, help="the seeds of each storm")
    kind.add_argument("--store", action="store_true", help=f"change the store, and run its storm for {STORE_SECONDS} CPU seconds")
    parser.add_argument("--only", type=re.compile, default="", help="a pattern for the names of mutants")
    parser.add_argument(
        "--no-baseline", action="store_true", help="trust that the correct systems pass these seeds, and ignore conditions"
    )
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
    counts = try_sample(rest, diffs, options)
    print(", ".join(f"{count} {outcome}" for outcome, count in sorted(counts.items())))


if __name__ == "__main__":
    main()
