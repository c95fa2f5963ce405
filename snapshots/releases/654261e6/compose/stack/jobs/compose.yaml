services:
  migrate:
    image: stormglass.invalid/shell:1
    command: [sh, -c, "sleep 3; echo schema 7 > /shared/schema; echo '> migrated'"]
    volumes: ["shared:/shared"]
volumes:
  shared:
