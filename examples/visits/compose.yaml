# Counts visits. Run it with "docker compose up -d" or "swarmctl compose up", and open port 8080.
x-database: &database
  PGHOST: db
  PGUSER: postgres
  PGPASSWORD: &password ${DB_PASSWORD:?choose a database password}

services:
  web:
    image: nginx:1.27-alpine
    restart: unless-stopped
    ports: ["8080:80"]
    volumes: ["./nginx.conf:/etc/nginx/nginx.conf:ro"]
    depends_on:
      app: {condition: service_healthy}

  app:
    image: node:26-alpine
    restart: unless-stopped
    command: node /srv/app/server.js
    environment: *database
    volumes: ["./app:/srv/app:ro"]
    deploy: {replicas: 2}
    healthcheck:
      test: wget -qO- http://127.0.0.1:3000/health
      interval: 3s
      start_period: 1m
    depends_on:
      migrate: {condition: service_completed_successfully}
      cache: {condition: service_started}

  migrate:
    image: postgres:15-alpine
    restart: "no"
    entrypoint: /migrations/run.sh
    environment: *database
    volumes: ["./migrations:/migrations:ro"]
    depends_on:
      db: {condition: service_healthy}

  db:
    image: postgres:15-alpine
    restart: unless-stopped
    environment:
      POSTGRES_PASSWORD: *password
      POSTGRES_HOST_AUTH_METHOD: password # The app's small client has no SCRAM.
    volumes: ["db:/var/lib/postgresql/data"]
    shm_size: 128m
    healthcheck:
      test: pg_isready -h 127.0.0.1 -U postgres
      interval: 3s
      start_period: 2m

  cache:
    image: redis:7-alpine
    restart: unless-stopped

volumes:
  db:
