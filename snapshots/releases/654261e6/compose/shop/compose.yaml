services:
  web:
    image: python:3-slim
    command: python3 /app/web.py
    volumes: ["./web.py:/app/web.py:ro"]
    deploy: { replicas: 2 }
    depends_on:
      db: { condition: service_healthy }
  db:
    image: redis:7
    command: redis-server --appendonly yes --appendfsync always --protected-mode no
    healthcheck: { test: redis-cli ping, interval: 2s }
