name: orders
include: [compose.yaml]
services:
  driver:
    image: orders-python
    command: sh -c 'until curl -fs nginx/stock/tea; do sleep 1; done; stormglass-assert set-up; exec sleep infinity'
    volumes: ["./commands/own:/opt/antithesis/test/v1/main:ro", "./tests:/tests:ro"]
    depends_on: [nginx, worker, payments]
