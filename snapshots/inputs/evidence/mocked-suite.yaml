# The suite asks only whether `web` is up, and tests everything else against mocks. No request reaches `db`.
services:
  db: { image: "redis:7", command: redis-server --protected-mode no }
  web:
    image: python:3-slim
    init: true
    command: python3 -m http.server 80 -d /usr
  tests:
    image: python:3-slim
    profiles: [test]
    command: [python3, -c, 'import urllib.request; urllib.request.urlopen("http://web/", timeout=5).read()']
