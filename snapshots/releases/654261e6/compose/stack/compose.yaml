# Each container prints what it was given, after `>`. The image has only `sh`, `sleep` and `stat`.
name: stack
include: [jobs/compose.yaml]

x-common: &common
  image: stormglass.invalid/shell:${STACK_TAG:?}
  restart: unless-stopped

services:
  db:
    <<: *common
    hostname: database
    user: "70:71"
    entrypoint: [sh, /conf/db.sh]
    command: --mode 'two words'
    env_file: [db.env, { path: missing.env, required: false }]
    environment: { SIZE: "${STACK_SIZE:-small}", LEVEL: base }
    volumes: ["./conf:/conf:ro"]
    tmpfs: /scratch
    secrets: [greeting]
    healthcheck: { test: [CMD-SHELL, test -f /scratch/ready], interval: 1s, timeout: 1s, retries: 5, start_period: 2s }
    networks: { default: { aliases: [store] } }
    ports: ["5432:5432"]
  web:
    extends: { file: base.yaml, service: base }
    environment: [COLOUR=blue]
    deploy: { replicas: 2 }
    configs: [{ source: site, target: /etc/site }]
    volumes: [{ type: volume, source: shared, target: /shared }]
    depends_on:
      db: { condition: service_healthy }
      migrate: { condition: service_completed_successfully }
  debug:
    <<: *common
    profiles: [debug]
    command: sh -c 'echo "> debug"; exec sleep 999'

secrets:
  greeting: { file: conf/greeting }
configs:
  site: { content: "version ${STACK_TAG}\n" }
