# A correct stack: `web` pings its peer only after 0.6 seconds without a request.
x-stormglass: { interval: 100ms }
services:
  web:
    image: tiny-perl
    restart: always
    volumes: ["./http.pl:/app/Http.pm:ro"]
    command: [perl, -I/app, -MHttp, -e, 'sub arm { syscall 38, 0, my $$in = pack("q4", 0, 0, 0, 600000), 0 } $$SIG{ALRM} = sub { call "peer", "GET /ping"; arm }; serve { arm; 200, "{}" }']
    ports: ["8080:80"]
  peer:
    image: tiny-perl
    restart: always
    volumes: ["./http.pl:/app/Http.pm:ro"]
    command: [perl, -I/app, -MHttp, -e, 'serve { 200, "{}" }']
