# When a NAT has forgotten the idle connections of the pool, each request waits for a quarter of an hour.
# With FIX=1, the connections have a timeout, so the pool replaces them.
services:
  cache:
    image: memcached:1
  app:
    image: python:3-slim
    init: true
    command: python3 /app.py
    environment: ["TIMEOUT=${FIX:+2}"]
    volumes: ["./app.py:/app.py:ro"]
    depends_on: [cache]
    healthcheck: { test: [CMD, bash, -c, "read answer </dev/tcp/127.0.0.1/80"], interval: 3s, timeout: 3s }
