# Redis syncs every write, but into the container and not into its volume, so a deployment loses the data.
# With FIX=1, its folder is the volume.
services:
  db:
    image: redis:7
    command: redis-server --protected-mode no --appendonly yes --appendfsync always --dir /${FIX:+data}
    volumes: ["data:/data"]
    healthcheck: { test: redis-cli ping, interval: 2s }
  order:
    image: redis:7
    command: redis-cli -h db set order pizza
    depends_on: { db: { condition: service_healthy } }
  audit:
    image: redis:7
    init: true
    command: sh -c 'while sleep 1; do stormglass-assert always "the order exists" test "$$(redis-cli -h db exists order)" != 0; done'
    depends_on: { order: { condition: service_completed_successfully } }
volumes: { data: }
