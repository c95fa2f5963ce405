# It stores links, and shows them in several ways. With `memory` in the place of `correct`, a restart loses them.
services:
  api:
    image: tiny-perl
    restart: always
    volumes: ["./http.pl:/app/http.pl:ro", "./links.pl:/app/links.pl:ro", "data:/data"]
    command: [perl, /app/links.pl, correct]
    ports: ["8080:80"]
volumes:
  data:
x-stormglass:
  requests:
    - { request: "POST /write/{n}", body: "url=/to-{n}", then: "GET /read" }
