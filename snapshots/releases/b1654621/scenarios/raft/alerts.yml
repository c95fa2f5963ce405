groups:
  - name: raft
    rules:
      - alert: NodeDown
        expr: up == 0
        for: 2s
