services:
  web:
    build: .
    restart: unless-stopped
    volumes: ["data:/data", "/etc/localtime:/etc/localtime:ro"]
    deploy:
      labels: {swarmorleans.route: "${APP_HOST:?}:80"}
volumes:
  data:
