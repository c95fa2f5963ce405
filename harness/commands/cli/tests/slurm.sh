#!/usr/bin/env bash
# Runs sweeps on a real Slurm cluster that allows 500 jobs: a controller and two nodes on this machine, on loopback.
# It needs no root: Debian's packages are unpacked into target/tools/slurm.
#
#   harness/commands/cli/tests/slurm.sh target/debug/stormglass
set -euo pipefail
stormglass=$(realpath "$1")
cd "$(dirname "$0")/../../../.."
harness/commands/cli/tests/slurm/guards.sh
# shellcheck source=harness/commands/cli/tests/slurm/cluster.sh
source harness/commands/cli/tests/slurm/cluster.sh
unpack_slurm
start_cluster

step() { printf -- '-- %s (after %d s)\n' "$*" "$SECONDS"; }
queue() { squeue --all --array --noheader "$@"; }
is_idle() {
  local listed
  listed=$(queue) && [[ ! $listed ]]
}
# prints TEXT COMMAND...
prints() {
  local output
  output=$("${@:2}" 2>&1) || true
  [[ $output == *"$1"* ]] || fail "expected '$1', and found '$output'"
}

step "the billion seeds of the guide are submitted, to a hidden partition that starts no jobs"
billion() { SBATCH_PARTITION=closed "$stormglass" fleet run raft/storm --seeds 0..1000000000 --out "$cluster/night" --on slurm "$@"; }
prints "use --workers 200 or fewer" billion --workers 600
billion
SQUEUE_STATES=running SQUEUE_PARTITION=all billion
prints "has 100 workers" billion --workers 50
(($(queue | wc -l) == 100)) || fail "expected 100 jobs: $(queue)"
scancel "$(queue --format=%F | sort -u)_7"
SQUEUE_STATES=all billion --workers 100
(($(queue | wc -l) == 100)) || fail "the cancelled worker was not submitted again: $(queue)"
queue --format=%F | sort -u | xargs scancel
wait_for "the jobs are cancelled" is_idle

# A storm with a planted bug that it does not expect, so that there are failures to report.
sed 's|^name = .*|name = "failover/broken"|; s|^system = .*|&\nbug = "epoch-volatile"|' scenarios/failover/storm.toml >"$cluster/broken.toml"
sweep() { "$stormglass" fleet run "$cluster/broken.toml" --task-seeds 25 --out "$folder" "$@"; }

step "a backslash in the name of the folder stays text"
folder=$cluster/'back\slash-%j'
sweep --seeds 1 --on slurm
wait_for "the job ends" is_idle
prints "task 0: " cat "$folder/logs/workers.log"

step "two workers share eight tasks"
folder="$cluster/loss-5%uniform 'a' \"b\" \$(HOME)"
SBATCH_PARTITION=closed sweep --seeds 200 --workers 2 --on slurm
job=$(queue --format=%F | sort -u)
# A worker reads the manifest, and so does the process of each task. While that is a pipe, they only advance when this script feeds
# it. So the faults below hit the middle of a worker's tasks, however fast the machine is.
mv "$folder/manifest.json" "$cluster/manifest.json"
mkfifo "$folder/manifest.json"
# feed NAME COMMAND...: the next reader gets the output of the command, and later readers get a new pipe.
feed() {
  # shellcheck disable=SC2016
  start_host "$1" bash -c 'exec >"$0" && mkfifo "$0.new" && mv "$0.new" "$0" && touch "$1" && exec "${@:2}"' \
    "$folder/manifest.json" "$cluster/$1.reads" "${@:2}"
  wait_for "$1 reads the manifest" test -e "$cluster/$1.reads"
}
was_requeued() { [[ $(scontrol show job "$1") == *Restarts=[1-9]* ]]; }
# Lets a worker finish its first task, and holds it in the second.
advance() {
  scontrol update "JobId=${job}_$1" Partition=all
  feed "worker-$1" cat "$cluster/manifest.json"
  feed "task-$1" cat "$cluster/manifest.json"
  feed "task-$(($1 + 2))" sleep infinity
  prints "task $(($1 + 2)): " cat "$folder/logs/${job}_$1.log"
}
advance 0
node=$(queue --jobs="${job}_0" --format=%N)
[[ $(queue --jobs="${job}_0" --format=%l) != 1:00 ]] || fail "the job has the default time of the partition"
advance 1
mv "$cluster/manifest.json" "$folder/manifest.json"

step "the time of one worker ends, and it returns to the queue"
scancel --batch --signal=USR1 "${job}_1"
wait_for "worker 1 is requeued" was_requeued "${job}_1"

step "the node of the other dies, and the controller restarts; the command is not typed again"
kill_host "$node"
scontrol shutdown slurmctld
wait_for "the controller has saved its state" test ! -e "$cluster/controller.pid"
kill_host controller
start_daemon controller
"$stormglass" run "$cluster/broken.toml" --seeds 200 >"$cluster/whole" || (($? == 1))
wait_for "Slurm requeues worker 0" was_requeued "${job}_0"
is_finished() { [[ $("$stormglass" fleet status "$folder") != *"seeds left"* ]]; }
wait_for "all tasks are finished" is_finished
"$stormglass" fleet status "$folder"

"$stormglass" fleet report "$folder" >"$cluster/merged" || (($? == 1))
diff "$cluster/whole" "$cluster/merged"
grep -m 1 VIOLATED "$cluster/merged"
step "the merged report equals that of one run"
