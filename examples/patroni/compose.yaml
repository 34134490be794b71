# PostgreSQL on three machines, of which any one may die. Clients connect to db:5432.
# docs/reference/volumes/replicated-database.md has the commands for the first start.
x-common: &common
  build: .
  init: true
  restart: always

x-check: &check
  interval: 5s
  retries: 12
  start_period: 1h # A new member is healthy once it has copied the database.

x-members: &members
  replicas: 3
  placement: {max_replicas_per_node: 1}

services:
  # HAProxy passes each connection to the primary.
  db:
    <<: *common
    command: haproxy -f /etc/haproxy.cfg
    configs: [{source: haproxy, target: /etc/haproxy.cfg}]
    environment:
      PGHOST: 127.0.0.1
      PGPASSWORD: &password ${DB_PASSWORD:?choose a database password}
    networks: [default, members]
    healthcheck: {<<: *check, test: [CMD, pg_isready]}
    deploy:
      replicas: 2
      labels:
        swarmorleans.keep-unhealthy: "true"

  # Patroni runs PostgreSQL, and promotes the synchronous standby when the primary is gone.
  postgres:
    <<: *common
    command: start-patroni
    hostname: postgres{{.Task.Slot}}
    configs: [{source: patroni, target: /etc/patroni.yml}]
    environment:
      PATRONICTL_CONFIG_FILE: /etc/patroni.yml
      PATRONI_SUPERUSER_PASSWORD: *password
      PATRONI_REPLICATION_PASSWORD: *password
    networks: [members]
    volumes: ["postgres:/data"]
    shm_size: 128m
    stop_grace_period: 1m
    healthcheck:
      <<: *check
      # The primary, or a standby that receives its WAL and has caught up.
      test: >-
        curl -fs 127.0.0.1:8008/primary || { curl -fsS '127.0.0.1:8008/replica?lag=16MB' &&
        PGPASSWORD=$$PATRONI_SUPERUSER_PASSWORD psql -h 127.0.0.1 -Atc 'select status from pg_stat_wal_receiver' |
        grep -x streaming; }
    deploy:
      <<: *members
      labels:
        swarmorleans.keep-unhealthy: "true"
        swarmorleans.min-ready: "2"
        swarmorleans.restore-step: |
          No restored member becomes the primary unasked. To continue from postgres1, run:
            swarmctl compose stop postgres
            swarmctl compose down -v etcd
            swarmctl compose up -d
            swarmctl compose exec etcd bootstrap
            swarmctl compose exec --index 1 postgres bootstrap
            swarmctl compose exec postgres patronictl list # Repeat until all three are running.
            swarmctl compose exec postgres patronictl reinit db postgres2 postgres3 --force
            swarmctl compose up
          Backups can fail while the members wait, so finish with "swarmctl backup run".

  # etcd records which member is the primary, and which standby has every commit.
  etcd:
    <<: *common
    command: start-etcd
    hostname: etcd{{.Task.Slot}}
    networks: [members]
    volumes: ["etcd:/data"]
    healthcheck: {<<: *check, test: [CMD, etcdctl, endpoint, health]}
    deploy:
      <<: *members
      labels:
        swarmorleans.keep-unhealthy: "true"
        swarmorleans.min-ready: "2"
        swarmorleans.backup: "off" # An old record could make an old copy the primary.

networks:
  members: {internal: true} # etcd and Patroni's API have no passwords.

configs:
  haproxy: {file: ./haproxy.cfg}
  patroni: {file: ./patroni.yml}

# Each member has its own.
volumes:
  etcd: {name: "${COMPOSE_PROJECT_NAME}_etcd{{.Task.Slot}}"}
  postgres: {name: "${COMPOSE_PROJECT_NAME}_postgres{{.Task.Slot}}"}
