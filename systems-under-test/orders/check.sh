#!/bin/bash
# check.sh COMMAND ARGUMENTS...: `COMMAND run ARGUMENTS` must pass the correct version, and find each bug. Prints the CPU time of each run.
# ORDERS_VERSIONS selects some versions, such as `correct dual-write`.
set -eu
command=$(realpath "$1")
shift
cd "$(dirname "$0")"
TIMEFORMAT='%U s in programs, %S s in the kernel'
for version in ${ORDERS_VERSIONS:-correct dual-write no-idempotency-key no-timeout no-reconnect early-ack no-drain stale-cache}; do
  bug=${version#correct}
  echo "BUG=$bug run $*"
  status=0
  time report=$(BUG=$bug "$command" run "$@" --no-shrink 2>&1) || status=$?
  grep '^VIOLATED.*: ' <<<"$report" || true
  if [ "$status" != "$((${#bug} > 0))" ]; then
    echo "$report"
    exit 1
  fi
done
