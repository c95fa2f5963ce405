"""Follows the first guide with the light crate of the last commit, in a crate outside the checkout."""

import argparse
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
MOST_CRATES = 60

TURMOIL_PING = """
use turmoil::net::UdpSocket;

#[test]
fn ping() -> turmoil::Result {
    let mut sim = turmoil::Builder::new().build();
    sim.host("server", || async {
        let (socket, mut bytes) = (UdpSocket::bind("0.0.0.0:1").await?, [0; 8]);
        loop {
            let (_, from) = socket.recv_from(&mut bytes).await?;
            socket.send_to(&(u64::from_le_bytes(bytes) + 1).to_le_bytes(), from).await?;
        }
    });
    sim.client("client", async {
        let (socket, mut bytes) = (UdpSocket::bind("0.0.0.0:1").await?, [0; 8]);
        for round in 0..100u64 {
            socket.send_to(&round.to_le_bytes(), "server:1").await?;
            socket.recv_from(&mut bytes).await?;
            assert_eq!(u64::from_le_bytes(bytes), round + 1);
        }
        Ok(())
    });
    sim.run()
}
"""


def run(line: str, crate: Path, fails: bool = False) -> str:
    done = subprocess.run(line, shell=True, cwd=crate, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if bool(done.returncode) != fails:
        sys.exit(f"{done.stdout}\n`{line}` exits with {done.returncode}")
    return done.stdout


def find(pattern: str, text: str) -> str:
    """The last match."""
    matches: list[str] = re.findall(pattern, text, re.MULTILINE | re.DOTALL)
    return matches[-1] if matches else sys.exit(f"{text}\nlacks `{pattern}`")


def build(crate: Path, add: str, test: str, newest: bool) -> tuple[int, float]:
    """Makes a crate with one test, and runs it. Returns the number of dependencies and the CPU seconds of the build."""
    run(f"cargo new --lib --vcs none {crate.name}", crate.parent)
    (crate / "tests").mkdir()
    (crate / "tests/ping.rs").write_text(test, "utf-8")
    if not newest:
        shutil.copy(ROOT / "Cargo.lock", crate)
    run(f"{add} && cargo fetch", crate)
    before = sum(os.times()[2:4])
    crates = run("cargo test --no-run --color never", crate).count("Compiling") - 1
    seconds = sum(os.times()[2:4]) - before
    find("test ping ... ok", run("cargo test", crate))
    print(f"{add}: {crates} crates, {seconds:.1f} CPU seconds", flush=True)
    return crates, seconds


def follow_failure(crate: Path) -> None:
    """The failing test of the guide prints what the guide shows, and each printed command works."""
    guide = (ROOT / "docs/guides/first-test.md").read_text("utf-8")
    test = crate / "tests/tickets.rs"
    test.write_text(find(r"^```rust,no_run,test_harness\n(.*?)^```", guide), "utf-8")
    output = run("cargo test --test tickets", crate, fails=True)
    find(re.escape(find(r"^```text\n(VIOLATED.*?)\n```", guide)), output)
    line = {word: find(rf"^ {word} +([^\n]+)", output) for word in ("replay", "repeat", "trace", "keep", "page")}
    find("<html.*came after", (crate / line["page"]).read_text("utf-8"))
    for word, expected in [("replay", "came after"), ("repeat", "shrunk"), ("trace", "n1 ← c0  receives 0")]:
        find(expected, run(line[word], crate, fails=True))
    run(line["keep"], crate)
    find("It must pass now", run("cargo test --test tickets", crate, fails=True))
    test.write_text(find(r"^```rust,test_harness\n(#\[test\]\nfn grow.*?)^```", guide), "utf-8")
    run("cargo test --test tickets", crate)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--newest", action="store_true", help="take the newest dependencies, and build turmoil's ping too")
    newest = parser.parse_args().newest
    guide = (ROOT / "docs/guides/first-test.md").read_text("utf-8")
    commit = run("git rev-parse HEAD", ROOT).strip()
    add = find(r"^\$ (cargo add [^\n]+)", guide).replace("URL", f"{ROOT.as_uri()} --rev {commit}")
    os.environ.pop("CARGO_TARGET_DIR", None)
    with tempfile.TemporaryDirectory() as folder:
        ping = find(r"^```rust,test_harness\n(#\[test\]\nfn ping.*?)^```", guide)
        crates, seconds = build(Path(folder, "shop"), add, ping, newest)
        if crates > MOST_CRATES:
            sys.exit(f"the first test may need at most {MOST_CRATES} crates")
        if newest:
            _, of_turmoil = build(Path(folder, "other"), "cargo add --dev turmoil", TURMOIL_PING, newest)
            print(f"The build takes {seconds / of_turmoil:.2f} times as long as that of turmoil.")
        follow_failure(Path(folder, "shop"))


if __name__ == "__main__":
    main()
