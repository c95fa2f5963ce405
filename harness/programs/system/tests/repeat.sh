#!/usr/bin/env bash
# Runs two seeds of scenarios many times, and fails unless all repeats have one digest. The repeats alternate between one and two
# jobs, and between two folders with their own copies of the programs. Two run at once, so each is the load of the other. Root runs
# them as an ordinary user.
#
#   repeat.sh REPEATS FOLDER_OF_STORMGLASS FOLDER_OF_TOOLS [SCENARIO...]
set -euo pipefail

repeats=$1 built=$2 tools=$3
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
folders=("$scratch/a" "$scratch/another/longer folder")
for folder in "${folders[@]}"; do
  mkdir -p "$folder"/{built,work}
  cp "$built"/stormglass{,-store} "$folder/built"
  cp -a "$tools/servers/usr" "$folder/new"
  cp -a "$tools/etcd-3.4.16/." "$folder/old"
done
as_user=()
if ((EUID == 0)); then
  chown -R 65534:65534 "$scratch"
  as_user=(setpriv --reuid 65534 --regid 65534 --clear-groups)
fi
all_cores=$(taskset --cpu-list --pid $$ | sed 's/.* //')
node_folder=$(dirname "$(realpath "$(command -v node)")")

# Prints the digest of one repeat. The arguments are its number, the scenario and the version of the servers.
digest() {
  local folder=${folders[$1 % 2]} out="results-$1-${2#*/}-$3" cores=$all_cores
  if (($1 / 2 % 2)); then cores=${all_cores%%[,-]*}; fi
  cd "$folder/work"
  # A sweep has one job for each of its cores. It may find a failure, which is a result like any other.
  "${as_user[@]}" taskset --cpu-list "$cores" env PATH="$folder/$3/bin:$node_folder:/usr/bin:/bin" \
    ../built/stormglass fleet run "$2" --seeds 1..3 --task-seeds 2 --out "$out" >"$scratch/log-$1" 2>&1 || true
  grep -rhoP '"digest": *"\K[0-9a-f]+' "$out/results" || { cat "$scratch/log-$1" >&2 && exit 1; }
}

for case in storm:new python:new node:new redis-sentinel:new etcd-crashes:old etcd:new; do
  if (($# > 3)) && [[ " ${*:4} " != *" ${case%:*} "* ]]; then continue; fi
  has_run=1
  digests=$(for ((repeat = 0; repeat < repeats; repeat += 2)); do
    digest "$repeat" "programs/${case%:*}" "${case#*:}" &
    digest $((repeat + 1)) "programs/${case%:*}" "${case#*:}" &
    wait
  done | sort | uniq --count | xargs)
  echo "programs/${case%:*}: $digests"
  [[ $digests =~ ^$((repeats + repeats % 2))\ [0-9a-f]+$ ]]
done
: "${has_run:?none of these scenarios is repeated: ${*:4}}"
