services:
  db:
    environment: { LEVEL: overridden }
