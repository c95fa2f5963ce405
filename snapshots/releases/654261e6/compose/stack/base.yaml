services:
  base:
    image: stormglass.invalid/shell:1
    working_dir: /srv
    environment: { COLOUR: red, SHAPE: round }
    command:
      - sh
      - -c
      - |
        read site < /etc/site; read schema < /shared/schema
        echo "> web $$PWD $$COLOUR $$SHAPE, $$site, $$schema"
        exec sleep 999
