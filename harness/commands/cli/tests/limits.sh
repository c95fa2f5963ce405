#!/usr/bin/env bash
# Shows what a shared sweep costs: CPU time compared with `run`, and time and memory to merge 100,000 results. Fails if it is too much.
#
#   harness/commands/cli/tests/limits.sh target/release/stormglass
set -euo pipefail
stormglass=$(realpath "$1")
storm=$(realpath "$(dirname "$0")/../../../../scenarios/raft/storm.toml")
place=$(mktemp -d)
trap 'rm -rf "$place"' EXIT
cd "$place"

cat >short.toml <<END
name = "raft/short"
about = "Clients read what they wrote."
system = "raft"

[cluster]
nodes = 3

[workload.kv]

[phases]
warm-up = "1s"
chaos = "1s"
idle = "0s"
settle = "1s"
finish = "1s"
END

# Runs a command, and writes these figures of GNU time to a file.
measure() { command time --quiet --output="$1" --format="$2" "${@:3}" >"$1.output"; }
cpu() { awk '{ print int(100 * ($1 + $2)) }' "$1"; }

# Both run at the same time, so that other processes disturb them equally.
measure alone "%U %S" "$stormglass" run short.toml --seeds 100000 &
measure shared "%U %S" "$stormglass" fleet run short.toml --seeds 100000 --out sweep
wait $!
alone=$(cpu alone) shared=$(cpu shared)
echo "100000 seeds: run takes $((alone * 10)) ms of CPU time, fleet run $((shared * 10)) ms"
((shared * 100 <= alone * 103))

# The result of a storm has the full size: it contains the effects of all kinds of faults.
"$stormglass" fleet run "$storm" --seeds 20000000 --task-seeds 200 --out many --on command >/dev/null 2>&1
"$stormglass" fleet work many 0
python3 - <<END
import os, shutil
folder = "many/results/raft/storm"
# A file can have some 65,000 names.
for copy in range(4):
    shutil.copy(f"{folder}/0-200.json", f"copy{copy}")
for start in range(200, 20_000_000, 200):
    os.link(f"copy{start // 200 % 4}", f"{folder}/{start}-{start + 200}.json")
END
measure merge "%e %M" "$stormglass" fleet status many
read -r seconds kilobytes <merge
grep 'raft/storm  20000000' merge.output
echo "merging 100000 results takes $seconds s and $kilobytes KiB"
((${seconds%.*} < 10 && kilobytes < 200000))
