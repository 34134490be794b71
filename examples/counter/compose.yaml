services:
  web:
    build: .
    restart: unless-stopped
    environment:
      PGHOST: db
      PGPASSWORD: ${DB_PASSWORD:?choose a database password}
    depends_on:
      db: {condition: service_healthy}
    deploy:
      replicas: 2
      labels:
        swarmorleans.route: ${DOMAIN:?choose a host name}:3000

  db:
    image: postgres:15-alpine
    restart: unless-stopped
    environment:
      POSTGRES_PASSWORD: ${DB_PASSWORD}
      POSTGRES_HOST_AUTH_METHOD: password # The app's small client has no SCRAM.
    volumes: ["db:/var/lib/postgresql/data"]
    healthcheck:
      test: pg_isready -h 127.0.0.1 -U postgres
      interval: 3s
      start_period: 2m
    deploy:
      labels:
        swarmorleans.backup: postgres

volumes:
  db:
