# The project of recover-data.sh.
services:
  app:
    image: shop-app:1
    restart: always
    init: true
    command: [sleep, 1d]
    volumes: ["./app.db:/app/app.db", "notes:/notes", "./uploads:/uploads"]
  postgres:
    image: postgres:15
    restart: always
    environment: {POSTGRES_PASSWORD: secret}
    volumes: ["postgres:/var/lib/postgresql/data"]
  mariadb:
    image: mariadb:10.11
    restart: always
    environment: {MARIADB_ROOT_PASSWORD: secret}
    volumes: ["mariadb:/var/lib/mysql"]
  redis:
    image: redis:7
    restart: always
    volumes: ["redis:/data"]
  valkey:
    image: valkey/valkey:9
    restart: always
    command: [valkey-server, --requirepass, secret]
    volumes: ["valkey:/data"]
volumes:
  mariadb:
  notes:
  postgres:
  redis:
  valkey:
