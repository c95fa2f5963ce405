services:
  db:
    command: redis-server --protected-mode no --appendonly yes --appendfsync always
