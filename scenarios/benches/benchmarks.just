# The benchmarks behind the figures of the manual. They run in the root of the project.

# Builds the crates of all flavours of `init`, and compares their seeds per second.
[private]
bench-flavours:
    cargo build -p stormglass-init
    python3 -B scenarios/benches/flavours.py target/debug/stormglass-init target/bench-flavours

# Compares closures on tokio with turmoil: CPU seconds for each seed, in Cargo's default profile and optimized, and the cold build.
[private]
bench-hosts *parts:
    python3 -B .ci/hosts.py bench {{parts}}

# Runs a virtual day and ten days of a deployment, and compares their CPU time and memory.
[private]
bench-days:
    cargo build --release
    python3 scenarios/benches/days.py target/release/stormglass

# Counts the kept failures that survive harmless edits, and times their passes. The groups are small-raft, raft, programs, others and partial.
[private]
bench-kept +groups:
    .ci/tools packages
    cargo build
    STORMGLASS_PACKAGES={{quote(packages)}} python3 -B scenarios/benches/kept/measure.py target/debug/stormglass target/bench-kept {{groups}}

# Runs etcd, and Redis with Sentinel, in the simulation and for real on loopback, and compares time and memory.
[private]
bench-programs:
    .ci/tools servers
    cargo build --release --no-default-features
    bash -c 'source target/tools/servers/env && python3 harness/programs/system/benches/real_time.py target/release/stormglass'

# Compares sweeps, minimizing and blame of real servers with those of an older command, and measures the memory of copies: `just bench-copies OLDER sweeps`.
[private]
bench-copies older *parts:
    cargo build --release --no-default-features
    python3 -B harness/programs/system/benches/copies.py target/release/stormglass {{quote(older)}} {{parts}}

# Compares the waits for a stack with an older command, and the digests of both kinds of system calls: `just bench-waiting OLDER replay`.
[private]
bench-waiting older *parts: orders-images
    cargo build --release --no-default-features
    STORMGLASS_PACKAGES={{quote(packages)}} python3 -B harness/programs/system/benches/waiting.py target/release/stormglass {{quote(older)}} {{parts}}

# Compares how soon reported bugs are found, and what sweeps cost, with an older command: `just bench-search OLDER bugs`. All parts take hours.
[private]
bench-search older *parts:
    cargo build --release --no-default-features
    STORMGLASS_PACKAGES={{quote(packages)}} python3 -B harness/programs/system/benches/search.py target/release/stormglass {{quote(older)}} {{parts}}

# Kills the leader of etcd and of Redis 20 times in the simulation and for real on loopback, and compares the outages.
[private]
bench-failover:
    .ci/tools servers
    cargo build --release --no-default-features
    bash -c 'source target/tools/servers/env && python3 -B harness/programs/system/benches/failover_time.py target/release/stormglass'

# Finds and minimizes publicly reported bugs of real servers, and prints seeds, CPU seconds and sizes. `just server-bugs '*/bug-*'` takes the mistakes.
[private]
server-bugs pattern="*/known-*":
    cargo build --release --no-default-features
    python3 -B harness/programs/system/benches/server_bugs.py target/release/stormglass {{quote(pattern)}}

# Changes protocol code at random places, with the general storms as the only test: `just mutants --count 10 --only consensus`.
[private]
[positional-arguments]
mutants *arguments:
    .ci/tools cargo-mutants
    python3 -B .ci/mutants.py "$@"

# Times the checkers on generated histories.
[private]
bench-check *arguments:
    cargo bench --profile sweep -p stormglass-check -- {{arguments}}

# Measures how long `check` takes for the etcd logs and texts of that folder.
[private]
bench-corpora folder:
    test -d {{folder}}
    STORMGLASS_CORPORA={{folder}} cargo bench --profile sweep -p stormglass-cli --bench corpora

# Measures how many CPU seconds builds take, from a fresh clone: about a quarter of an hour on two cores.
[private]
build-times *folder:
    .ci/build-times {{folder}}

# Minimizes a failing run of a million events, blames it, and prints the largest amount of memory (needs GNU time).
[private]
million *arguments:
    cargo build --release
    -command time -f 'peak %M KiB, %e s' target/release/stormglass --folder harness/simulation/explore/benches/million blame raft/million --seed 0 {{arguments}}

# Runs 1,000 servers and 50 balancers for ten virtual seconds at 10,000 requests per second. Fails if a virtual second takes more than ten CPU seconds.
[private]
thousand-servers profile="release":
    #!/usr/bin/env bash
    set -euo pipefail
    cargo build --profile {{profile}}
    TIMEFORMAT='%U %S'
    exec 3>&1
    { time target/{{replace(profile, "dev", "debug")}}/stormglass --folder systems-under-test/balancing/scale replay balancing/thousand-servers --seed 0 >&3 2>&3; } 2>&1 |
        awk '{ cost = ($1 + $2) / 10; printf "\n%.2f CPU seconds per virtual second\n", cost; exit (cost > 10) }'

# Measures what sharing a sweep costs, and how long merging 100,000 results takes (needs GNU time).
[private]
fleet-limits:
    cargo build --release
    harness/commands/cli/tests/limits.sh target/release/stormglass

# Counts the lines of code of each protocol and state machine.
[private]
sizes:
    @.ci/sizes
