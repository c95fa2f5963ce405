x-app: &app
  environment: { BUG: "" }
services:
  front: *app
  store: *app
