# It is correct, unless another word takes the place of `correct`.
services:
  api:
    image: tiny-perl
    restart: always
    volumes: ["./http.pl:/app/http.pl:ro", "./bookings.pl:/app/bookings.pl:ro", "data:/data"]
    command: [perl, /app/bookings.pl, correct]
    ports: ["8080:80"]
  tests:
    image: tiny-perl
    profiles: [test]
    volumes: ["./http.pl:/app/Http.pm:ro"]
    command: [perl, -I/app, -MHttp, -e, '(call "api", "GET /bookings/0")[0] == 503 and die; $$id = int rand 1e9; call "api", "POST /cancellations/$$id"; exit !!(call "api", "GET /cancellations/$$id")[1]']
volumes:
  data:
x-stormglass:
  requests:
    - { request: POST /bookings, body: { guest: "guest {n}", note: window, price: 12 }, then: "GET /bookings/{/id}" }
    - GET /bookings
    - GET /rates
