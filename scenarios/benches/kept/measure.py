"""Keeps failures, edits their systems, and counts how many kept failures still fail. Then it fixes the bugs, and times the passes."""

import argparse
import json
import re
import shutil
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from statistics import median

from failures import Failure, OfScenario, Settings, SmallRaft, run

ROOT = Path(__file__).resolve().parents[3]
INPUTS = ROOT / "snapshots/inputs/kept"

SMALL_RAFT = ["early-ack", "local-read", "longest-log", "truncates", "forgets-vote", "old-vote"]
RAFT = [
    *["ack-before-fsync", "commit-prior-term", "lease-on-wall-clock", "no-dedupe", "read-local-leader"],
    *["stale-vote-response", "term-not-durable", "truncate-always", "vote-compare-index-only", "vote-not-durable"],
]
# A setting, its factor, and the milliseconds that are added.
Timer = tuple[str, float, float]
RAFT_TIMERS: list[Timer] = [
    *[("election-timeout-min", 1, 5), ("election-timeout-max", 1.1, 0)],
    *[("heartbeat-interval", 0.9, 0), ("client-attempt-timeout", 1.1, 0)],
]
# The alphabetically middle bug of each of these systems.
OTHERS = [
    *["active-replication", "balancing", "chain-replication", "detection", "dns"],
    *["failover", "lock", "quorum", "replication", "two-phase-commit"],
]
POSTGRES = 'program.primary.files."/etc/postgresql/scenario.conf"'
# The first four are clusters. Each has its fix, and its storm.
SERVERS: dict[str, tuple[Settings, str]] = {
    "consul/bug-stale-reads": ({"client.command": ["python3", "client.py", "{consul.ips}", "{index}", "consistent"]}, "storm"),
    "etcd/bug-lock-without-fencing": ({"client.env.FENCING": "on"}, "lock"),
    "postgres/bug-asynchronous-standby": ({POSTGRES: "synchronous_standby_names = '*'"}, "failover"),
    "zookeeper/bug-read-without-sync": (
        {"client.command": ["python3", "client.py", "{zookeeper.ips}", "{index}", "write"]},
        "storm",
    ),
    "etcd/known-lost-write": ({"program.etcd.packages": ["debian:etcd-server"]}, ""),
    "postgres/bug-fsync-off": ({POSTGRES: "fsync = on"}, "storm"),
}


def small_raft(folder: Path) -> str:
    """Builds the test of a crate that depends on the light crate, and returns its program."""
    crate = folder / "crate"
    crate.mkdir(parents=True, exist_ok=True)
    (crate / "Cargo.toml").write_text(f"""
        package = {{ name = "life", edition = "2024" }}
        test = [{{ name = "life", path = {json.dumps(str(INPUTS / "life/life.rs"))} }}]
        dependencies.stormglass = {{ package = "stormglass-sim", path = {json.dumps(str(ROOT / "harness/sim"))} }}
        profile.dev = {{ opt-level = 1, debug = false }}
        [workspace]
    """)
    return run(["cargo", "test", "--no-run", "--message-format=json"], crate).find(r'"executable":"(.*?)"')


def milliseconds(text: str) -> float:
    number, unit = re.findall(r"([\d.]+)(\w+)", text)[0]
    return float(number) * {"us": 0.001, "ms": 1, "s": 1000, "min": 60_000, "h": 3_600_000}[unit]


def planted(command: str, name: str, timers: Callable[[list[str]], list[list[Timer]]]) -> Failure:
    """`timers` chooses the edits from the names of all durations among the settings."""

    def edits(plan: Settings) -> list[Settings]:
        listed = map(json.loads, run([command, "list", "settings", plan["system"], "--json"], ROOT).text.splitlines())
        values = {
            it["name"]: it["default"] for it in listed if it["type"] == "Duration" and it["default"] and "." not in it["name"]
        }
        spans = {key: milliseconds(plan.get("params", {}).get(key, default)) for key, default in values.items()}
        chosen = timers([key for key, span in spans.items() if span])
        return [
            {f"params.{key}": f"{round((spans[key] * factor + more) * 1000)}us" for key, factor, more in edit} for edit in chosen
        ]

    return OfScenario(name, command, str(ROOT / f"scenarios/{name}.toml"), edits)


def other_timers(keys: list[str]) -> list[list[Timer]]:
    """All timers are slower, faster or a millisecond longer; or every second one changes a little."""
    edits = [(keys, 1.25, 0), (keys, 0.8, 0), (keys, 1.0, 1), (keys[::2], 1.03, 0), (keys[1::2], 0.97, 0)]
    return [[(key, factor, more) for key in changed] for changed, factor, more in edits]


def later_start(plan: Settings) -> list[Settings]:
    shell = ["sh", "-c", 'sleep 0.005; exec "$@"', "sh"]
    return [{f"program.{name}.command": shell + it["command"] for name, it in plan["params"]["program"].items()}]


def store(command: str, bug: str) -> Failure:
    """A small server in Python. Its edit sends each answer in two writes."""
    server, scenario = ((INPUTS / "store" / name).read_text() for name in ["server.py", "early.toml"])
    files = {"server.py": server, "pieces.py": server.replace("PIECES = 1", "PIECES = 2")}
    files["store.toml"] = 'expect = "violated"\n' + scenario.replace('"early"]', f'"{bug}"]')

    def started(file: str, argument: str) -> Settings:
        return {"program.store.command": ["/usr/bin/python3", "-IS", f"/project/{file}", argument]}

    return OfScenario(
        bug, command, "store.toml", lambda _: [started("pieces.py", bug)], started("server.py", "none"), files=files
    )


def server(command: str, name: str) -> Failure:
    (fix, storm), plan = SERVERS[name], ROOT / f"snapshots/servers/{name}.toml"
    scenario = str(ROOT / f"systems-under-test/servers/{name}.toml")
    return OfScenario(name, command, scenario, later_start, fix, plan, storm and f"{name.split('/')[0]}/{storm}")


def failures(group: str, command: str, test: Callable[[], str]) -> list[Failure]:
    if group == "small-raft":
        program, changes = test(), ["rename", "message", "event", "draw", "timeout"]
        return [SmallRaft(f"{bug}-{seed}", program, bug, seed, changes) for bug in SMALL_RAFT for seed in [0, 10_000]]
    if group == "partial":
        program = test()
        return [SmallRaft(f"{bug}-0", program, bug, 0, ["narrow"]) for bug in SMALL_RAFT if bug != "truncates"]
    if group == "others":
        bugs = {system: sorted(ROOT.glob(f"scenarios/{system}/bug-*.toml")) for system in OTHERS}
        return [planted(command, f"{system}/{files[len(files) // 2].stem}", other_timers) for system, files in bugs.items()]
    if group == "raft":
        return [planted(command, f"raft/bug-{bug}", lambda _: [[timer] for timer in RAFT_TIMERS]) for bug in RAFT]
    return [
        *(store(command, bug) for bug in ["early", "timer", "in-place", "unlocked"]),
        *(server(command, it) for it in SERVERS),
    ]


def measure(group: str, chosen: list[Failure], folder: Path) -> None:
    edited, fixed, costs = Counter[str](), Counter[str](), []
    for failure in chosen:
        own = folder / group / failure.name.replace("/", ".")
        own.mkdir(parents=True, exist_ok=True)
        shutil.rmtree(own / "snapshots", ignore_errors=True)
        kept = failure.keep(own)
        counts = kept.find(r"^ measured it (failed \d+ of \d+)") + kept.find(r"(, which miss.*)")
        results, passed = [output.result() for output in failure.edited(own)], failure.fixed(own)
        edited.update(results)
        fixed.update([passed.result()])
        costs.append(passed.seconds / failure.seed_seconds(own))
        print(f"{failure.name}: kept in {kept.seconds:.0f} CPU s, {counts}")
        print(f"    edited: {' '.join(results)}; fixed: {passed.result()}, for the CPU time of {costs[-1]:.1f} seeds", flush=True)
    print(f"{group}: edited {dict(edited)}; fixed {dict(fixed)}; a pass costs {median(costs):.1f} seeds at the median\n")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("command", type=Path, help="the program `stormglass`")
    parser.add_argument("folder", type=Path, help="for the files; minimized plans in it are used again")
    parser.add_argument("groups", nargs="+", choices=["small-raft", "raft", "programs", "others", "partial"])
    parser.add_argument("--only", default="", metavar="REGEX", help="of the names of failures")
    parser.add_argument("--test", help="the built test of the small Raft")
    it = parser.parse_args()
    for group in it.groups:
        every = failures(group, str(it.command.resolve()), lambda: it.test or small_raft(it.folder))
        measure(group, [failure for failure in every if re.search(it.only, failure.name)], it.folder.resolve())


if __name__ == "__main__":
    main()
