# It keeps a text for each path, and answers with a default where it has none. With `memory` in the place of `correct`, a restart loses them.
services:
  api:
    image: tiny-perl
    restart: always
    volumes: ["./http.pl:/app/http.pl:ro", "./settings.pl:/app/settings.pl:ro", "data:/data"]
    command: [perl, /app/settings.pl, correct]
    ports: ["8080:80"]
volumes:
  data:
x-stormglass:
  requests:
    - { request: "PUT /path", body: { theme: "theme-{n}" }, then: "GET /path" }
