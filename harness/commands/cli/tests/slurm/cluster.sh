# shellcheck shell=bash
# A Slurm cluster on this machine: a controller and the nodes w1 and w2. It has no authentication, so it runs only on loopback.
# Scripts source this file in the root of the repository. The cluster ends when they do.

cluster=$(mktemp -d)
tools=$PWD/target/tools/slurm
# For each host, the id of its `host.py` and its port.
declare -A hosts ports
trap 'for host in "${!hosts[@]}"; do kill_host "$host"; done; rm -rf "$cluster"' EXIT

fail() {
  echo "error: $*" >&2
  exit 1
}

# wait_for DESCRIPTION COMMAND...: repeats the command until it succeeds. The deadline only ends a test that hangs.
wait_for() {
  local deadline=$((SECONDS + 600))
  until "${@:2}"; do
    if ((SECONDS > deadline)); then
      find "$cluster" -name '*.log' -exec tail -v -n 20 {} + >&2
      fail "this did not happen: $1"
    fi
    sleep 0.2
  done
}

# start_host NAME COMMAND...
start_host() {
  python3 harness/commands/cli/tests/slurm/host.py "${@:2}" >>"$cluster/$1.log" 2>&1 &
  hosts[$1]=$!
}

# Ends everything that runs on a host, as if its power failed.
kill_host() {
  # After Ctrl-C, the host ends by itself.
  if grep -qx "${hosts[$1]}" <<<"$(jobs -pr)"; then kill "${hosts[$1]}" 2>/dev/null || true; fi
  wait "${hosts[$1]}" || true
  unset "hosts[$1]"
}

# Slurm binds to the IPv4 address of the host name, whatever `NodeAddr` says. Prints that address if it is on loopback.
loopback_address() {
  local addresses
  addresses=$(getent ahostsv4 "$(uname -n)" | cut -d ' ' -f 1 | uniq) || true
  if grep -qv '^127\.' <<<"$addresses"; then
    fail "Slurm is not started: it has no authentication, and the host name resolves to ${addresses:-nothing}." \
      "Give $(uname -n) only an address such as 127.0.1.1 in /etc/hosts"
  fi
  echo "${addresses%%$'\n'*}"
}

# Whether the daemon of a host listens on its port. Ends the script if any of its sockets is not on loopback.
listens() {
  local daemon sockets
  [[ -s $cluster/$1.pid ]] || return 1
  daemon=$(<"$cluster/$1.pid")
  [[ -e /proc/$daemon ]] || fail "$1 has ended: $(<"$cluster/$1.log")"
  sockets=$(ss --no-header --listening --numeric --tcp --udp --processes) || fail "the sockets cannot be listed"
  sockets=$(awk -v owner="pid=$daemon," -v port=":${ports[$1]}\$" 'index($0, owner) || $5 ~ port { print $5 }' <<<"$sockets")
  if [[ $sockets ]] && grep -qvE '^(127\.|\[::1\]:)' <<<"$sockets"; then
    fail "Slurm is stopped: $1 listens outside loopback, on ${sockets//$'\n'/ }"
  fi
  grep -q ":${ports[$1]}\$" <<<"$sockets"
}

start_daemon() {
  loopback_address >/dev/null
  rm -f "$cluster/$1.pid"
  case $1 in
    controller) start_host "$1" slurmctld -D ;;
    *) start_host "$1" slurmd -D -N "$1" -d "$tools/bin/slurmstepd" ;;
  esac
  wait_for "$1 listens" listens "$1"
}

unpack_slurm() {
  .ci/unpack-debs "$tools" slurmctld slurmd slurm-client slurm-wlm-basic-plugins iproute2
  # shellcheck source=/dev/null
  source "$tools/env"
  plugins=$(echo "$tools"/usr/lib/*/slurm-wlm)
  export LD_LIBRARY_PATH=$plugins:$LD_LIBRARY_PATH PATH=$tools/bin:$PATH
  # Debian adds a suffix to these names. Installing the package would add these links.
  mkdir -p "$tools/bin"
  for daemon in slurmctld slurmd slurmstepd; do
    ln -sfr "$tools/usr/sbin/$daemon"* "$tools/bin/$daemon"
  done
}

start_cluster() {
  local address
  address=$(loopback_address)
  # Variables of the user could lead the commands to a real cluster.
  unset "${!SLURM_@}" "${!SBATCH_@}" "${!SQUEUE_@}" "${!SCANCEL_@}" "${!SCONTROL_@}"
  export SLURM_CONF=$cluster/slurm.conf
  read -r 'ports[controller]' 'ports[w1]' 'ports[w2]' < <(python3 -c '
import socket
free = [socket.create_server(("127.0.0.1", 0)) for _ in range(3)]
print(*(each.getsockname()[1] for each in free))')
  # A node counts as dead after seconds instead of minutes, and returns if it was only slow.
  cat >"$SLURM_CONF" <<END
ClusterName=loopback
SlurmctldHost=${HOSTNAME%%.*}($address)
SlurmctldPort=${ports[controller]}
CommunicationParameters=NoCtldInAddrAny,NoInAddrAny
AuthType=auth/none
CredType=cred/none
AuthInfo=cred_expire=5
SlurmUser=$(id -un)
SlurmdUser=$(id -un)
PluginDir=${plugins-}
MailProg=/bin/true
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
MpiDefault=none
MaxJobCount=500
MaxArraySize=200
MinJobAge=3600
SlurmdTimeout=10
ReturnToService=2
SlurmdParameters=config_overrides
SchedulerParameters=sched_interval=1,batch_sched_delay=0,bf_interval=1
StateSaveLocation=$cluster/state
SlurmdSpoolDir=$cluster/%n
SlurmctldPidFile=$cluster/controller.pid
SlurmdPidFile=$cluster/%n.pid
SlurmctldLogFile=/dev/null
SlurmdLogFile=$cluster/%n-jobs.log
NodeName=w1,w2 NodeHostname=${HOSTNAME%%.*} NodeAddr=$address Port=${ports[w1]},${ports[w2]} CPUs=$(nproc)
PartitionName=all Nodes=w1,w2 Default=YES DefaultTime=1 MaxTime=120
PartitionName=closed Nodes=w1,w2 Hidden=YES State=DOWN
END
  mkdir "$cluster/state"
  for host in controller w1 w2; do start_daemon $host; done
}
