#!/bin/sh
# A power loss can leave a gap in the unsynced end of the log. Redis then refuses to start until that end is cut off.
# The repair takes a failed read for such a gap, so it works on a copy in memory.
folder=/data/appendonlydir
if [ -f $folder/appendonly.aof.manifest ]; then
  rm -rf /tmp/log
  cp -r $folder /tmp/log || exit
  echo y | redis-check-aof --fix /tmp/log/appendonly.aof.manifest
  for log in /tmp/log/*.incr.aof; do
    if [ -f "$log" ]; then truncate --reference="$log" "$folder/${log##*/}" || exit; fi
  done
fi
exec redis-server "$@"
