#!/usr/bin/env bash
# Shows what a shared sweep costs: CPU time compared with `run`, and time and memory to merge 100,000 results. Fails if it is too much.
#
#   harness/fleet/tests/limits.sh target/release/stormglass
set -euo pipefail
stormglass=$(realpath "$1")
place=$(mktemp -d)
trap 'rm -rf "$place"' EXIT
cd "$place"

cat >short.toml <<END
name = "failover/short"
about = "Clients read what they wrote."
system = "failover"

[cluster]
nodes = 8

[workload.kv]

[phases]
warm-up = "1s"
chaos = "1s"
idle = "0s"
settle = "1s"
finish = "1s"
END

# Prints so many figures of GNU time about a command.
measure() { command time --quiet --output=time --format="$1" "${@:2}" >output && cat time; }
cpu() { measure "%U %S" "$@" | awk '{ print int(100 * ($1 + $2)) }'; }

# Other processes disturb the measurement, but never make a command faster: so the fastest of three counts.
fastest() { sort -n | head -n 1; }
alone=$(for _ in 1 2 3; do cpu "$stormglass" run short.toml --seeds 100000; done | fastest)
shared=$(for try in 1 2 3; do cpu "$stormglass" fleet run short.toml --seeds 100000 --out "sweep$try"; done 2>/dev/null | fastest)
echo "100000 seeds: run takes $((alone * 10)) ms of CPU time, fleet run $((shared * 10)) ms"
((shared * 100 <= alone * 103))

"$stormglass" fleet run short.toml --seeds 1000000 --task-seeds 10 --out many --on command >/dev/null 2>&1
"$stormglass" fleet work many 0
python3 - <<END
import os, shutil
folder = "many/results/failover/short"
# A file can have some 65,000 names.
for copy in range(4):
    shutil.copy(f"{folder}/0-10.json", f"copy{copy}")
for start in range(10, 1_000_000, 10):
    os.link(f"copy{start // 10 % 4}", f"{folder}/{start}-{start + 10}.json")
END
read -r seconds kilobytes < <(measure "%e %M" "$stormglass" fleet status many)
grep 'failover/short  1000000' output
echo "merging 100000 results takes $seconds s and $kilobytes KiB"
((${seconds%.*} < 10 && kilobytes < 200000))
