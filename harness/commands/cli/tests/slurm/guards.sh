#!/usr/bin/env bash
# Tests the guards of `cluster.sh`. The daemons, the resolver and the list of sockets are mocks, so no Slurm runs.
set -euo pipefail
cd "$(dirname "$0")/../../../../.."
# shellcheck source=harness/commands/cli/tests/slurm/cluster.sh
source harness/commands/cli/tests/slurm/cluster.sh

export MOCKS=$cluster
mock() {
  { echo '#!/usr/bin/env bash' && cat; } >"$MOCKS/$1"
  chmod +x "$MOCKS/$1"
}
mock getent <<'END'
for address in $ADDRESSES; do echo "$address STREAM"; done
[[ $ADDRESSES ]]
END
# As Slurm does, the daemon starts a job that has another parent, session and environment.
mock slurmd <<'END'
(setsid env -i sleep 1000 & echo $! >>"$MOCKS/started")
echo $$ | tee -a "$MOCKS/started" >"${SLURM_CONF%/*}/${3:-controller}.pid"
exec sleep 1000
END
cp "$MOCKS/slurmd" "$MOCKS/slurmctld"
mock ss <<'END'
echo 'tcp LISTEN 0 1 0.0.0.0:22 *:* users:(("other",pid=0,fd=3))'
for port in $(grep -o 'Port=[0-9,]*' "$SLURM_CONF" | tr -c 0-9 ' '); do
  for socket in ${SOCKETS//PORT/$port}; do
    echo "tcp LISTEN 0 1 $socket *:* users:((\"slurm\",pid=$(tail -n 1 "$MOCKS/started"),fd=3))"
  done
done
END

# check ADDRESSES SOCKETS PROCESSES OUTPUT: a cluster starts so many processes, prints this, and leaves no process behind.
check() {
  local output
  : >"$MOCKS/started"
  output=$(ADDRESSES=$1 SOCKETS=$2 PATH=$MOCKS:$PATH bash -euo pipefail -c \
    'source harness/commands/cli/tests/slurm/cluster.sh; start_cluster; echo running' 2>&1) || true
  [[ $output == *"$4"* ]] || fail "with '$1' and '$2', expected '$4', and found '$output'"
  (($(wc -l <"$MOCKS/started") == $3)) || fail "with '$1' and '$2', expected $3 processes"
  while read -r process; do
    [[ ! -e /proc/$process ]] || fail "process $process was left behind"
  done <"$MOCKS/started"
}

if [[ ${1-} != --inside ]]; then
  # The checks run below a process that adopts orphans, as a desktop does, and beside one that looks like a job.
  mock desktop <<'END'
SLURMD_NODENAME=w1 sleep 1000 &
harness/commands/cli/tests/slurm/guards.sh --inside && kill -0 $! $PPID
echo $? >"$MOCKS/status"
END
  start_host desktop "$MOCKS/desktop"
  wait_for "the checks end" test -s "$MOCKS/status"
  (($(<"$MOCKS/status") == 0)) || fail "a guard has failed: $(<"$cluster/desktop.log")"
  echo "the cluster starts only on loopback, and ends only its own processes"
  exit
fi

check "192.0.2.7" "127.0.0.1:PORT" 0 "Slurm is not started"
check "127.0.0.1 192.0.2.7" "127.0.0.1:PORT" 0 "Slurm is not started"
check "" "127.0.0.1:PORT" 0 "resolves to nothing"
check "127.0.0.1" "0.0.0.0:PORT" 2 "controller listens outside loopback"
check "127.0.0.1" "127.0.0.1:PORT [::]:9" 2 "controller listens outside loopback"
check "127.0.1.1" "127.0.1.1:PORT" 6 "running"
