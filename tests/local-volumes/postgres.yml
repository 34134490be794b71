services:
  db:
    image: real
    user: postgres
    command: [/app/pg.sh]
    stop_signal: SIGINT
    environment: {V: "${V}"}
    secrets: [pw]
    ports: ["5432:5432"]
    volumes: ["data:/var/lib/postgresql"]
    healthcheck: {test: [CMD, /usr/lib/postgresql/15/bin/pg_isready, -h, localhost], interval: 1s, start_period: 120s}
    deploy: {update_config: {monitor: 1s}}
volumes: {data: {}}
secrets: {pw: {file: "${PASSWORD_FILE}"}}
