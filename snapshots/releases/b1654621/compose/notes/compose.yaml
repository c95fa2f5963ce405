name: notes
services:
  web:
    image: python:3-slim
    command: python3 /app/web.py
    init: true
    volumes: ["./:/app:ro"]
    ports: ["8080:80"]
    depends_on:
      db: { condition: service_healthy }
  db:
    image: redis:7
    command: redis-server --protected-mode no
    healthcheck: { test: redis-cli ping, interval: 2s }
  tests:
    image: python:3-slim
    command: python3 /app/test.py
    volumes: ["./:/app:ro"]
    profiles: [test]
