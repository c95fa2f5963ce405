# A front that remembers what its store has answered. With `errors` in the place of `correct`, it remembers a failed read as a 404.
services:
  store:
    image: tiny-perl
    restart: always
    volumes: ["./http.pl:/app/http.pl:ro", "./settings.pl:/app/settings.pl:ro", "data:/data"]
    command: [perl, /app/settings.pl, durable]
  front:
    image: tiny-perl
    restart: always
    volumes: ["./http.pl:/app/Http.pm:ro"]
    command:
      - perl
      - -I/app
      - -MHttp
      - -e
      - |
        serve {
          return @{$$seen{$$_[0]}} if $$seen{$$_[0]};
          my @answer = call "store", @_;
          $$seen{$$_[0]} = $$answer[0] == 200 ? [@answer] : "correct" eq "errors" && [404] if $$_[0] =~ /^GET/;
          @answer
        }
    ports: ["8080:80"]
volumes:
  data:
x-stormglass:
  requests:
    - { request: "PUT /a/{n}", body: { theme: "theme-{n}" }, then: "GET /a/{n}" }
