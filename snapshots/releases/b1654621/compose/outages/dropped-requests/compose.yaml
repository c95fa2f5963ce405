# A deployment sends SIGTERM, which ends the server in the middle of its requests.
# With FIX=1, the server closes its port, and finishes them first.
services:
  api:
    image: python:3-slim
    init: true
    command: python3 /api.py
    environment: [FIX]
    volumes: ["./api.py:/api.py:ro"]
  customer:
    image: curlimages/curl
    init: true
    command: sh -c 'while :; do curl -s -m 5 -d pizza http://api/orders; sleep 0.2; done'
    depends_on: [api]
