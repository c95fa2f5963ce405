# After a crash, Squid finds its PID file. It has the same process number again, so it believes that another instance runs, and never starts.
# With FIX=1, the file is removed first.
services:
  proxy:
    image: ubuntu/squid
    init: true
    restart: always
    entrypoint: sh -c '${FIX:+rm -f /run/squid.pid;} exec squid -N -f /squid.conf'
    configs: [{ source: squid, target: /squid.conf }]
configs:
  squid:
    content: |
      http_port 3128
      shutdown_lifetime 1 second
      access_log none
      pinger_enable off
