# The recipes of Stormglass. `just` alone lists them.

# `.ci/tools` links programs here.
export PATH := justfile_directory() / "target/tools/bin" + (if os_family() == "windows" { ";" } else { ":" }) + env("PATH")

services := "-p stormglass-services -p stormglass-engines --features stormglass-services/etcd,stormglass-services/s3,stormglass-engines/services"

# The real servers that have scenarios, and where tests keep their packages.
servers := "etcd zookeeper consul redis-sentinel postgres nats haproxy nginx keepalived dns/failover stack"
packages := env("STORMGLASS_PACKAGES", justfile_directory() / "target/tools/packages")

# The Python scripts of the gate.
scripts := ".ci/releases .ci/steps .ci/mutants.py .ci/dist .ci/light.py .ci/hosts.py .ci/test_times.py"

# Lists the recipes, beginning with the everyday ones.
[private]
default:
    @just --list --unsorted

# Tests every shipped system, or runs the named scenarios: `just run raft/storm --seeds 1000`.
[group('everyday')]
run *arguments:
    cargo run --release -- run {{arguments}}

# Runs one seed again and shows what happened: `just replay raft/storm 117`.
[group('everyday')]
replay scenario seed *arguments:
    cargo run --release -- replay {{scenario}} --seed {{seed}} {{arguments}}

# Runs Cargo with the incremental profile, which rebuilds quickly after a change: `just edit run -- run raft/storm`, `just edit test -p stormglass-kernel`.
[group('everyday')]
[positional-arguments]
edit command="build" *arguments:
    shift; cargo {{quote(command)}} --profile edit "$@"

# Passes all tests, as CI does.
[group('everyday')]
test *arguments:
    cargo test --workspace {{arguments}}

# Checks formatting, lints and documentation as CI does.
[group('everyday')]
lint:
    .ci/tools python
    shellcheck -x .ci/run .ci/nightly .ci/tools .ci/unpack-debs .ci/install-test .ci/try-compose .ci/cache .ci/dist/build .ci/dist/test harness/commands/cli/tests/slurm.sh harness/commands/cli/tests/slurm/*.sh systems-under-test/servers/*/*.sh systems-under-test/orders/*.sh harness/programs/system/tests/repeat.sh harness/engines/mini-redis/run
    ruff format --no-cache --check {{scripts}}
    ruff check --config .ci/ruff.toml --no-cache {{scripts}} harness/python harness/commands/cli/tests/slurm harness/programs systems-under-test/servers systems-under-test/shop systems-under-test/outages systems-under-test/orders snapshots/inputs/networks snapshots/inputs/stack scenarios/tests scenarios/benches
    mypy --strict --cache-dir target/mypy {{scripts}}
    ruff format --config .ci/ruff.toml --no-cache --check harness/python
    mypy --strict --cache-dir target/mypy --python-version 3.10 harness/python
    mypy --strict --cache-dir target/mypy --python-version 3.11 harness/programs/system/benches scenarios/benches
    for file in systems-under-test/servers/*/*.py systems-under-test/shop/*.py systems-under-test/outages/*/*.py systems-under-test/orders/layout.py; do mypy --strict --cache-dir target/mypy --python-version 3.11 --ignore-missing-imports $file || exit; done
    cargo fmt --all --check
    rustfmt --check --edition 2024 harness/simulation/plan/src/fault/*.rs harness/hosts/src/hosts/unsupported.rs harness/hosts/outside/tests/*.rs harness/hosts/outside/tests/*/*.rs
    cargo clippy --workspace --all-targets --features stormglass-pairs/pairs,stormglass-book/templates -- -D warnings
    cargo clippy -p stormglass-sim -- -D warnings
    cargo clippy -p stormglass-programs --no-default-features -- -D warnings
    RUSTDOCFLAGS="-D warnings" cargo doc --workspace --no-deps

# Runs the ignored tests whose names begin with `long_`. They take many runs, such as all seeds of the shipped scenarios.
[group('everyday')]
long-test:
    cargo test -q --workspace --tests -- --ignored ::long_

# Tests the other engines: madsim, turmoil and real sockets. `just engines-test -p stormglass-madsim` tests one of them. STORMGLASS_REPEATED_SEEDS=200 tests determinism on more seeds.
[group('everyday')]
[working-directory: 'harness/engines']
engines-test *arguments: engines-lint
    cargo test --workspace {{arguments}}

# Runs everything that the gate leaves out, with these seeds of each storm, or only the named steps: `just nightly 5000..6000 installed`. `just nightly --list` shows their last results.
[group('everyday')]
nightly seeds="1000" *steps:
    .ci/nightly {{seeds}} {{steps}}

# Writes the generated pages of docs/reference, and the rules that pages copy from the source.
[group('everyday')]
reference:
    STORMGLASS_WRITE_REFERENCE=1 cargo test -p stormglass-linux -p stormglass-scenarios --test suite reference::

# Builds the book in target/book; `just book serve` shows it.
[group('everyday')]
book command="build":
    .ci/tools python
    cargo build
    PYTHONDONTWRITEBYTECODE=1 mkdocs {{command}}

# Runs many seeds of one scenario: `just sweep raft/storm 20000`.
[group('run')]
sweep scenario="raft/storm" seeds="20000":
    cargo run --profile sweep -- run {{scenario}} --seeds {{seeds}}

# Searches for every planted bug, and prints how many seeds it takes to find it: `just bugs raft`.
[group('run')]
bugs *arguments:
    cargo run --release -- bugs {{arguments}}

# Finds every planted bug once, minimizes the failure, and prints how small it becomes: `just shrink-table raft`.
[group('run')]
shrink-table *arguments:
    cargo run --release -- bugs --shrink {{arguments}}

# Unpacks the programs of all real servers, or of the named ones, without starting a service: `just servers etcd`.
[group('run')]
servers scenarios=servers:
    cargo run -q -- unpack {{scenarios}}

# Runs the storm of every state machine on every protocol, and prints the table: `just pairs 20000`.
[group('run')]
pairs seeds="100": (pair "table" seeds)

# Runs the command with these storms: `just pair replay raft/ledger --seed 7`.
[group('run')]
pair *arguments:
    @STORMGLASS_COMMAND="just pair" cargo run -q -p stormglass-pairs --features pairs -- {{arguments}}

# Runs the tests, and lists those that need the most CPU time. target/test-times.tsv gets the time of every test.
[group('test')]
[positional-arguments]
test-times *arguments:
    python3 -B .ci/test_times.py "$@"

# Tests the scripts of the gate and of the nightly run.
[group('test')]
ci-test:
    python3 -B -m unittest discover .ci/steps

# Tests the plugin for pytest, and follows its guide. `just dist-test` also runs the long tests.
[group('test')]
pytest-test *arguments:
    .ci/tools python
    cargo build -q
    PATH="$(realpath "${CARGO_TARGET_DIR:-target}")/debug:$PATH" PYTHONPYCACHEPREFIX="$PWD/target/pycache" target/tools/python/bin/python -m pytest -p no:cacheprovider harness/python/tests -k 'not test_long_' {{arguments}}

# Runs the tests that need promtool.
[group('test')]
alerts-test:
    .ci/tools promtool
    cargo test --workspace --test suite -- --ignored alerts::

# Runs some scenarios of each real server, and the longer tests of programs and images. Unpacks the servers into the cache, and starts no service.
[group('test')]
servers-test *options:
    STORMGLASS_PACKAGES={{quote(packages)}} .ci/tools packages servers npm gdb tshark registry
    STORMGLASS_PACKAGES={{quote(packages)}} STORMGLASS_TOOLS="$PWD/target/tools" cargo test --workspace --test suite -- --ignored servers:: images:: boots:: maelstrom:: weak:: thin_workloads:: docs::the_guide_to_ kept_failures::quick_ --skip images::outages:: --skip no_sabotaged_stack_passes_in_any_mode {{options}}

# Builds the images of an ordinary stack, and finds its seven bugs: `just orders driven.toml`. Needs Debian 12.
[group('test')]
orders *arguments='compose.yaml --test tests': orders-images
    cargo run -q -- unpack oci:target/orders/oci
    systems-under-test/orders/check.sh "${CARGO_TARGET_DIR:-target}/debug/stormglass" {{arguments}}

# Several steps of the nightly run may ask for these images at once.
[private]
orders-images:
    mkdir -p target/orders
    flock target/orders/lock sh -c 'test -f target/orders/oci/oci-layout || systems-under-test/orders/images.sh target/orders'

# Compares how Stormglass and Compose read generated projects, and gives random texts to the readers of variables and commands.
[group('test')]
compose-test projects="0..1000" texts="0..200000":
    .ci/tools docker-compose
    STORMGLASS_COMPOSE_SEEDS={{projects}} STORMGLASS_FUZZ_SEEDS={{texts}} cargo test -q --workspace --test projects -- --include-ignored

# Finds the outages among the examples with their real servers, and tests their remedies, other supervisors, and process 1 on real Linux.
[group('test')]
outages-test:
    .ci/tools outages
    STORMGLASS_TOOLS="$PWD/target/tools" cargo test -q --workspace --test suite -- --ignored images::outages::

# Finds and minimizes a lost update in C, Rust and Go, and runs 500 seeds of each correct version. Also tests `exec` on flaky tests and busy waits, and under nextest.
[group('test')]
races-test tests="races:: exec::":
    .ci/tools go cargo-nextest
    cargo test -q --workspace --test suite -- --ignored {{tests}}

# Replays the kept failures of the real servers, which their pages describe. Each must still violate its check.
[group('test')]
server-plans $STORMGLASS_PACKAGES=packages:
    .ci/tools packages
    cargo test -q --workspace --test suite -- --ignored kept_failures::

# Copies each real server this often during one run, and the probes of the model at as many seeds. The copies must end like the originals.
[group('test')]
copies-test count="100" $STORMGLASS_PACKAGES=packages: (server-copies count STORMGLASS_PACKAGES) (probe-copies count)

[private]
server-copies count="100" $STORMGLASS_PACKAGES=packages:
    .ci/tools packages
    STORMGLASS_COPIES={{count}} cargo test -q --workspace --test suite -- --ignored copies_of_every_server

[private]
probe-copies count="100":
    PROBE_SEEDS={{count}} cargo test -q --workspace --test suite probes_can_be_copied

# Runs all scenarios of the real servers, or the named ones: `just servers-all etcd`.
[group('test')]
servers-all scenarios=servers $STORMGLASS_PACKAGES=packages:
    .ci/tools packages
    cargo run -q -- unpack {{scenarios}}
    cargo run -q -- run {{scenarios}}

# Runs further servers without faults, twice each, and tests of CPython under `exec`.
[group('test')]
known-programs $STORMGLASS_PACKAGES=packages: (known-servers STORMGLASS_PACKAGES) (cpython-test STORMGLASS_PACKAGES)

[private]
known-servers $STORMGLASS_PACKAGES=packages:
    .ci/tools packages
    cargo run -q -- unpack harness/programs/system/tests/known/*.toml
    cargo run -q -- run harness/programs/system/tests/known/*.toml --no-shrink --seeds 32..33

[private]
cpython-test $STORMGLASS_PACKAGES=packages:
    .ci/tools packages
    cargo run -q -- unpack debian:libpython3.11-testsuite
    cargo run -q -- exec --package debian:libpython3.11-testsuite -- python3.11 -m test test_os test_posix test_signal test_subprocess test_mmap test_asyncio

# Runs the shipped scenarios of programs this often, under load and from different folders. Each must have one digest.
[group('test')]
programs-repeat repeats="50" *scenarios:
    .ci/tools servers npm
    cargo build -p stormglass-scenarios -p stormglass-store
    harness/programs/system/tests/repeat.sh {{repeats}} target/debug target/tools {{scenarios}}

# Tests generated HTML pages in a browser: synthetic ones of up to 100,000 events, a drill of three hours, and a failure. CHROMIUM sets its path.
[group('test')]
page-test *arguments:
    .ci/tools packages chromium npm promtool
    STORMGLASS_PACKAGES={{quote(packages)}} cargo run -q -- unpack etcd/known-lost-write redis-sentinel/bug-default-limits
    STORMGLASS_PACKAGES={{quote(packages)}} cargo run -q -- replay snapshots/servers/etcd/known-lost-write.toml --shrink --format html --output target/pages/etcd.html || test $? = 1
    STORMGLASS_PACKAGES={{quote(packages)}} cargo run -q -- replay snapshots/servers/redis-sentinel/bug-default-limits.toml --format html --output target/pages/redis.html || test $? = 1
    # With --workspace, the example uses the libraries that the command has built.
    cargo build -q --workspace --example pages
    "${CARGO_TARGET_DIR:-target}/debug/examples/pages" target/pages
    cargo run -q -- replay deployment/burn-rate --seed 1 --format html --output target/pages/drill.html
    cargo run -q -- replay raft/bug-read-local-leader --seed 135 --shrink --format html --output target/pages/minimized.html || test $? = 1
    cd harness/commands/report/browser && PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD=1 npm ci --silent --no-audit --no-fund && CHROMIUM="$(command -v "${CHROMIUM:-chromium}")" PAGES="$PWD/../../../../target/pages" npx playwright test {{arguments}}

# Runs a sweep on a real Slurm cluster of two nodes on this machine, one of which dies. Unpacks Slurm under target.
[group('test')]
fleet-slurm:
    cargo build
    harness/commands/cli/tests/slurm.sh target/debug/stormglass

# Generates, builds and tests the crates of `init`, and follows the tutorial: `just flavours async tutorial`.
[group('test')]
flavours *parts:
    .ci/tools cargo-nextest
    .ci/flavours {{parts}}

# Checks the schema with tombi: it must accept every shipped scenario, and reject each of a folder of invalid ones.
[group('test')]
schema-check:
    .ci/tools python
    tombi lint --offline --quiet --error-on-warnings scenarios/*/*.toml systems-under-test/servers/*/*.toml harness/engines/scenarios/*/*.toml systems-under-test/published/openraft/scenarios/*/*.toml
    for wrong in harness/simulation/files/tests/wrong_scenarios/*.toml; do if tombi lint --offline --quiet $wrong >/dev/null 2>&1; then echo "$wrong is accepted"; exit 1; fi; done

# Checks the figures and verdicts of random drills. Two processes share the seeds.
[group('test')]
drills count="2000" first="0":
    cargo test -q --workspace --test suite --no-run
    printf '%s\n' {{first}}..$(({{first}} + {{count}} / 2)) $(({{first}} + {{count}} / 2))..$(({{first}} + {{count}})) | xargs -P2 -I SEEDS env STORMGLASS_DRILLS=SEEDS cargo test -q --workspace --test suite -- --ignored generated_drills_keep

# Sabotages a model and a program under all pairs of the options that affect judging. Each pair has a seed of its own, from `first` on. A part is `model`, or one of `program_1` to `program_4`.
[group('test')]
sabotage first="0" part="":
    STORMGLASS_SABOTAGE_SEED={{first}} cargo test -q --workspace --test suite -- --ignored sabotage::all_pairs_of_the_{{part}}

# Checks every judge against a brute-force oracle on this many small random histories per model, and the specialized algorithms against the general search on a twentieth as many larger ones.
[group('test')]
check-oracles cases="200000":
    STORMGLASS_CHECK_CASES={{cases}} cargo test -p stormglass-check --test suite

# Compares the verdicts of `check` with a folder of published histories and their known verdicts. The folder is not part of this project.
[group('test')]
check-corpora folder:
    test -d {{folder}}
    STORMGLASS_CORPORA={{folder}} cargo test -p stormglass-cli --test suite corpora:: -- --ignored

# Fuzzes each parser of histories for this many seconds (needs a nightly compiler and cargo-fuzz).
[group('test')]
fuzz seconds="60":
    cd harness/foundation/formats && for target in edn json etcd-log; do mkdir -p fuzz/corpus/$target && cargo +nightly fuzz run $target fuzz/corpus/$target fuzz/seeds/$target -- -max_total_time={{seconds}} || exit 1; done

# Fuzzes the parsers on any compiler, without coverage: this many mutations of each seed file.
[group('test')]
fuzz-stable cases="100000":
    STORMGLASS_FUZZ_CASES={{cases}} cargo test -p stormglass-formats --test suite seeds::

# Reviews changed snapshots one by one (needs cargo-insta).
[group('test')]
snap:
    cargo insta test --workspace --review

# Runs the command with all engines: `just engines run raft/storm --engine madsim`.
[group('engines')]
[working-directory: 'harness/engines']
engines *arguments:
    STORMGLASS_COMMAND="just engines" cargo run -q --release -p stormglass-engines -- {{arguments}}

# Tests only their adapters, which need no build of the shipped systems.
[group('engines')]
[working-directory: 'harness/engines']
adapters-test *arguments: engines-lint
    cargo test -p stormglass-engine-driver -p stormglass-madsim -p stormglass-turmoil -p stormglass-tokio {{arguments}}

# Checks formatting and lints in the workspace of the engines.
[group('engines')]
[working-directory: 'harness/engines']
engines-lint:
    cargo fmt --all --check
    cargo clippy --workspace --all-targets -- -D warnings

# Runs every kind of fault and every bug of Raft on all engines, and compares the verdicts. Each bug gets this many runs in real time. Fails if a difference has no known reason.
[group('engines')]
[working-directory: 'harness/engines']
conformance tries="24":
    cargo run -q --release -p stormglass-conformance -- {{tries}}

# Searches for every bug of Raft on the kernel, madsim and turmoil, and prints how many seeds it takes to find it.
[group('engines')]
[working-directory: 'harness/engines']
conformance-bugs limit="2000":
    cargo run -q --release -p stormglass-conformance -- bugs {{limit}}

# Runs every shipped scenario on madsim and turmoil, with a number of seeds for correct systems and a limit for planted bugs: `just conformance-shipped 20 200 lock/`.
[group('engines')]
[working-directory: 'harness/engines']
conformance-shipped seeds="20" limit="200" some="":
    cargo run -q --release -p stormglass-conformance -- shipped {{seeds}} {{limit}} {{some}}

# Runs the shipped storms on real sockets for this many seconds, many in parallel. Fails if a check is violated.
[group('engines')]
[working-directory: 'harness/engines']
soak seconds="30":
    cargo run -q -p stormglass-conformance -- soak {{seconds}}

# Tests that madsim's adapter, built without its compiler flag, reports the missing flag.
[group('engines')]
[working-directory: 'harness/engines']
engines-without-flags:
    RUSTFLAGS="" cargo test --target-dir target/without-flags -p stormglass-madsim --lib

# Checks the applications for madsim's simulated etcd and S3 without running them.
[group('engines')]
[working-directory: 'harness/engines']
services-lint:
    cargo clippy {{services}} --all-targets -- -D warnings

# Tests these applications. Building the simulators takes minutes.
[group('engines')]
[working-directory: 'harness/engines']
services-test *arguments: services-lint
    cargo test {{services}} {{arguments}}

# Runs the command with all engines and simulated services: `just engines-services run etcd-lock/storm`.
[group('engines')]
[working-directory: 'harness/engines']
engines-services *arguments:
    STORMGLASS_COMMAND="just engines-services" cargo run -q --release -p stormglass-engines --features services -- {{arguments}}

# Runs the command with the published crates under test: `just published run raftbare`.
[group('published crates')]
[working-directory: 'systems-under-test/published']
published *arguments:
    @./fetch
    @STORMGLASS_COMMAND="just published" cargo run -q --target-dir "${CARGO_TARGET_DIR:-../../target}" -- {{arguments}}

# Lints their wrappers, and runs their tests, scenarios and kept plans.
[group('published crates')]
[working-directory: 'systems-under-test/published']
published-test: (published "run" "--all")
    rustfmt --check --edition 2024 src/main.rs */src/lib.rs */src/*/*.rs
    cargo clippy --target-dir "${CARGO_TARGET_DIR:-../../target}" --workspace --all-targets -- -D warnings
    cargo test --target-dir "${CARGO_TARGET_DIR:-../../target}" --workspace

# Finds each of their bugs, minimizes it, tests the fixed version, and prints the table: `just published-table foca`.
[group('published crates')]
published-table *crates: (published "table" crates)

# The same for openraft, which runs on turmoil.
[group('published crates')]
openraft-table:
    @systems-under-test/published/openraft/table

# Runs mini-redis on turmoil with only its imports changed: `just mini-redis replay mini-redis/crashes --seed 1`.
[group('published crates')]
mini-redis *arguments="run --all":
    @STORMGLASS_COMMAND="just mini-redis" harness/engines/mini-redis/run {{arguments}}

# Compares the kernel with a bare event loop, in one run on the same state machines; with instruction counts. `just bench engines` compares it with madsim and turmoil.
[group('measure')]
bench *arguments:
    {{ if arguments =~ '^engines' { "cd harness/engines && cargo run -q --profile benchmark -p stormglass-engine-bench -- " + arguments } else { "cargo bench --profile " + (if arguments =~ "--quick" { "dev" } else { "sweep" }) + " -p stormglass-kernel --bench kernel -- " + arguments } }}

# Builds the crates of all flavours of `init`, and compares their seeds per second.
[group('measure')]
bench-flavours:
    cargo build -p stormglass-init
    python3 -B scenarios/benches/flavours.py target/debug/stormglass-init target/bench-flavours

# Compares closures on tokio with turmoil: CPU seconds for each seed, in Cargo's default profile and optimized, and the cold build.
[group('measure')]
bench-hosts *parts:
    python3 -B .ci/hosts.py bench {{parts}}

# Runs a virtual day and ten days of a deployment, and compares their CPU time and memory.
[group('measure')]
bench-days:
    cargo build --release
    python3 scenarios/benches/days.py target/release/stormglass

# Counts the kept failures that survive harmless edits, and times their passes. The groups are small-raft, raft, programs, others and partial.
[group('measure')]
bench-kept +groups:
    .ci/tools packages
    cargo build
    STORMGLASS_PACKAGES={{quote(packages)}} python3 -B scenarios/benches/kept/measure.py target/debug/stormglass target/bench-kept {{groups}}

# Runs etcd, and Redis with Sentinel, in the simulation and for real on loopback, and compares time and memory.
[group('measure')]
bench-programs:
    .ci/tools servers
    cargo build --release --no-default-features
    bash -c 'source target/tools/servers/env && python3 harness/programs/system/benches/real_time.py target/release/stormglass'

# Compares sweeps, minimizing and blame of real servers with those of an older command, and measures the memory of copies: `just bench-copies OLDER sweeps`.
[group('measure')]
bench-copies older *parts:
    cargo build --release --no-default-features
    python3 -B harness/programs/system/benches/copies.py target/release/stormglass {{quote(older)}} {{parts}}

# Compares how soon reported bugs are found, and what sweeps cost, with an older command: `just bench-search OLDER bugs`. All parts take hours.
[group('measure')]
bench-search older *parts:
    cargo build --release --no-default-features
    STORMGLASS_PACKAGES={{quote(packages)}} python3 -B harness/programs/system/benches/search.py target/release/stormglass {{quote(older)}} {{parts}}

# Kills the leader of etcd and of Redis 20 times in the simulation and for real on loopback, and compares the outages.
[group('measure')]
bench-failover:
    .ci/tools servers
    cargo build --release --no-default-features
    bash -c 'source target/tools/servers/env && python3 -B harness/programs/system/benches/failover_time.py target/release/stormglass'

# Finds and minimizes publicly reported bugs of real servers, and prints seeds, CPU seconds and sizes. `just server-bugs '*/bug-*'` takes the mistakes.
[group('measure')]
server-bugs pattern="*/known-*":
    cargo build --release --no-default-features
    python3 -B harness/programs/system/benches/server_bugs.py target/release/stormglass {{quote(pattern)}}

# Changes protocol code at random places, with the general storms as the only test: `just mutants --count 10 --only consensus`.
[group('measure')]
[positional-arguments]
mutants *arguments:
    .ci/tools cargo-mutants
    python3 -B .ci/mutants.py "$@"

# Times the checkers on generated histories.
[group('measure')]
bench-check *arguments:
    cargo bench --profile sweep -p stormglass-check -- {{arguments}}

# Measures how long `check` takes for the etcd logs and texts of that folder.
[group('measure')]
bench-corpora folder:
    test -d {{folder}}
    STORMGLASS_CORPORA={{folder}} cargo bench --profile sweep -p stormglass-cli --bench corpora

# Measures how many CPU seconds builds take, from a fresh clone: about a quarter of an hour on two cores.
[group('measure')]
build-times *folder:
    .ci/build-times {{folder}}

# Minimizes a failing run of a million events, blames it, and prints the largest amount of memory (needs GNU time).
[group('measure')]
million *arguments:
    cargo build --release
    -command time -f 'peak %M KiB, %e s' target/release/stormglass --folder harness/simulation/explore/benches/million blame raft/million --seed 0 {{arguments}}

# Runs 1,000 servers and 50 balancers for ten virtual seconds at 10,000 requests per second. Fails if a virtual second takes more than ten CPU seconds.
[group('measure')]
thousand-servers profile="release":
    #!/usr/bin/env bash
    set -euo pipefail
    cargo build --profile {{profile}}
    TIMEFORMAT='%U %S'
    exec 3>&1
    { time target/{{replace(profile, "dev", "debug")}}/stormglass --folder systems-under-test/balancing/scale replay balancing/thousand-servers --seed 0 >&3 2>&3; } 2>&1 |
        awk '{ cost = ($1 + $2) / 10; printf "\n%.2f CPU seconds per virtual second\n", cost; exit (cost > 10) }'

# Measures what sharing a sweep costs, and how long merging 100,000 results takes (needs GNU time).
[group('measure')]
fleet-limits:
    cargo build --release
    harness/commands/cli/tests/limits.sh target/release/stormglass

# Counts the lines of code of each protocol and state machine.
[group('measure')]
sizes:
    @.ci/sizes

# Updates the JSON Schema of scenario files.
[group('documents')]
schema:
    cargo run --release -- schema --output scenarios/scenario.schema.json

# Writes the table of `bugs --storm` to scenarios/BUGS.md.
[group('documents')]
bugs-docs profile="release":
    (echo '# Planted bugs: seeds to first detection'; echo; echo 'Written by `just bugs-docs {{profile}}`. Each bug is searched for once, in the general storm of its system alone, for at most 20 CPU seconds. Every violation counts. `stormglass bugs` also finds the others, with their own scenarios. The bugs of `regions` are left out, because it has no storm.'; echo; echo '```text'; cargo run -q --profile {{profile}} -- bugs --storm --searches 1 --cpu 20 --limit 1000000 --jobs 1; echo '```') > scenarios/BUGS.md

# Writes the table of `conformance` to harness/engines/CONFORMANCE.md.
[group('documents')]
[working-directory: 'harness/engines']
conformance-docs profile="release":
    cargo build -q --profile {{profile}} -p stormglass-conformance
    (cat conformance/about.md; echo; echo '```text'; target/{{replace(profile, "dev", "debug")}}/stormglass-conformance; echo '```') > CONFORMANCE.md.new
    mv CONFORMANCE.md.new CONFORMANCE.md

# Tests the examples, generated crates, command lines and JSON fields of the last release, and the hunts and plans of all releases.
[group('release')]
releases-test: released-commands released-crates

[private]
released-commands:
    cargo build
    python3 -B .ci/releases/commands.py target/debug/stormglass

[private]
released-crates:
    python3 -B .ci/releases/crates.py

# Links a program that replaces a function of the C library itself: with each kind of link-time optimisation, and with GNU ld.
[group('release')]
linking-test $CARGO_TARGET_DIR="target/linking":
    for flags in -Clto=off -Clto=thin -Clto=fat -Clink-arg=-fuse-ld=bfd; do \
        RUSTFLAGS=-Cembed-bitcode cargo rustc -q -p stormglass-threads --example own_getrandom -- $flags && \
        "$CARGO_TARGET_DIR/debug/examples/own_getrandom" || exit; done

# Installs the last commit from a git URL and from the packaged crates, and uses it in an empty folder: `just install-test git`.
[group('release')]
install-test *sources: orders-images
    .ci/install-test {{sources}}

# Builds the command as a wheel and as an archive in target/dist. With the URL of the repository, `stormglass init` needs no option there.
[group('release')]
dist url="":
    .ci/tools dist
    .ci/dist/build {{quote(url)}}

# Installs these two in an empty folder without Rust, and runs the tour, a storm of etcd, a Compose file, and the tests of the plugin for pytest.
[group('release')]
dist-test: orders-images
    .ci/tools dist
    .ci/dist/test

# Uses the light crate of the last commit outside the checkout. `--newest` takes the newest dependencies, and compares the cold build with turmoil's.
[group('release')]
light-test *arguments:
    python3 -B .ci/light.py {{arguments}}

# Tests closures on tokio outside the checkout, with the newest axum, tonic, chitchat and tokio-postgres, under Cargo and nextest.
[group('release')]
hosts-test $STORMGLASS_PACKAGES=packages:
    .ci/tools packages cargo-nextest
    python3 -B .ci/hosts.py test

# Packages every crate and builds it from its package, without uploading. `--no-verify` leaves out the builds.
[group('release')]
publish-check *arguments:
    CARGO_PROFILE_DEV_OPT_LEVEL=0 cargo publish --dry-run --workspace {{arguments}}

# The same for the engines. The patches stand for the crates that must be published before them.
[group('release')]
[working-directory: 'harness/engines']
engines-publish-check *arguments:
    CARGO_PROFILE_DEV_OPT_LEVEL=0 cargo publish --dry-run --workspace {{arguments}} \
        $(for name in core plan threads kernel; do echo "--config patch.crates-io.stormglass-$name.path='../$name'"; done)
