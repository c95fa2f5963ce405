services:
  front:
    environment: { BUG: swallows }
  store:
    environment: { BUG: "" }
