# A correct stack, unless BUG is `hides`: the API then answers a failed read as if the store were empty.
name: reads
x-perl: &perl { image: "perl:5-slim", environment: [BUG], volumes: ["./web.pl:/web.pl:ro", "./reads.pl:/reads.pl:ro"] }
x-stormglass: { test: tests }
services:
  store: { <<: *perl, command: perl /reads.pl store }
  api: { <<: *perl, command: perl /reads.pl api }
  tests: { <<: *perl, command: perl /reads.pl test, profiles: [test] }
