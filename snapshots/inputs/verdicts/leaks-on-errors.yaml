# Each failed call leaks one of 128 slots of a pool, which is more than one outage takes at the usual pace.
services:
  web:
    image: tiny-perl
    restart: always
    volumes: ["./http.pl:/app/Http.pm:ro"]
    command: [perl, -I/app, -MHttp, -e, 'serve { $$leaked < 128 && (call "store", "GET /")[0] == 200 ? (200, "ok") : (++$$leaked && 503, "busy") }']
    ports: ["8080:80"]
    depends_on: [store]
  store:
    image: tiny-perl
    restart: always
    volumes: ["./http.pl:/app/Http.pm:ro"]
    command: [perl, -I/app, -MHttp, -e, 'serve { 200, "ok" }']
