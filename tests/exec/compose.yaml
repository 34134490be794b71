name: shop
services:
  db:
    image: real
    pull_policy: never
    user: postgres
    command: [/bin/sh, /start.sh]
    stop_signal: SIGINT
    environment: {PATH: "/bin:/usr/lib/postgresql/15/bin", PGHOST: /tmp}
    secrets: [pw]
    volumes: ["data:/var/lib/postgresql", "../networks/real-stack/pg.sh:/start.sh:ro"]
    healthcheck: {test: [CMD, pg_isready], interval: 1s, start_period: 120s}
    deploy: {placement: {constraints: [node.hostname==h2]}}
volumes: {data: {}}
secrets: {pw: {environment: PGPASSWORD}}
