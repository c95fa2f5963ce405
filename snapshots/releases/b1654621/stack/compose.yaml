name: items
x-app: &app
  image: python:3-slim
  environment: { BUG: "${BUG:-}", ONCE: "${ONCE:-}", MISSING: "${MISSING:-}" }
services:
  front:
    <<: *app
    command: python3 -S /app/app.py front
    volumes: ["./:/app:ro"]
    ports: ["8080:80"]
    depends_on: [store]
  store:
    <<: *app
    command: python3 -S /app/app.py store
    volumes: ["./:/app:ro", "items:/data"]
  tests:
    <<: *app
    command: python3 -S /app/suite.py
    volumes: ["./:/app:ro"]
    profiles: [test]
volumes: { items: {} }
x-stormglass:
  outage: 4s
  patience: 10s
  requests:
    - GET /items
    - { request: POST /items, body: { name: "item {n}" }, then: "GET /items/{/id}" }
