# `web` gets a secret from each kind of input, and prints and answers them all. It never recovers once a call to `store` has failed.
services:
  web:
    image: oci:layout
    restart: always
    command: [perl, -I/app, /app/web.pl, "${ARGUMENT}"]
    ports: ["8080:80"]
    depends_on: [store]
    env_file: web.env
    environment:
      DATABASE_URL: postgres://app:${DB_PASSWORD:?}@store/shop
      SIGNER:
      CONNECTION:
      HOOK_URL:
      ENCODED_URL:
      QUOTED:
      OF_SHELL:
      PUBLIC: ${PORT} ${LEVEL} ${PEER} ${TIMEOUT}
    volumes: ["./app:/app:ro", "./settings.yaml:/etc/settings.yaml:ro", "./conf:/conf"]
    secrets: [of-file, of-variable]
    configs: [of-file, of-variable]
  store:
    image: oci:layout
    restart: always
    volumes: ["./app:/app:ro"]
    command: [perl, -I/app, -MHttp, -e, 'serve { 200, "ok" }']
secrets:
  of-file: { file: secret.txt }
  of-variable: { environment: GRANTED }
configs:
  of-file: { file: config.ini }
  of-variable: { environment: CONFIGURED }
x-stormglass:
  headers: { Cookie: "${COOKIE}" }
