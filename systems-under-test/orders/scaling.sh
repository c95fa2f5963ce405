#!/bin/bash
# scaling.sh COMMAND: prints the CPU time of each experiment for one Redis server and for ten, and their ratio. Needs the images of the stack.
set -eu
command=$(realpath "$1")
cd "$(mktemp -d)"
trap 'rm -r "$PWD"' EXIT
TIMEFORMAT='%U %S'
printf 'name = "scaling"\nabout = "It has no storms."\nextends = "compose.yaml"\n[stack]\n' >scaling.toml
for count in 1 10; do
  echo 'services:' >compose.yaml
  for number in $(seq "$count"); do
    echo "  redis$number: { image: orders-redis, healthcheck: { test: redis-cli ping, interval: 5s } }" >>compose.yaml
  done
  echo "$count $({ time "$command" run scaling.toml --jobs 1 >/dev/null 2>&1; } 2>&1)"
done | awk '{ each[NR] = ($2 + $3) / (1 + 5 * $1); print $1 " services: " each[NR] " s" } END { print "ratio: " each[2] / each[1] }'
