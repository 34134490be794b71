services:
  web:
    image: nginx:1.27-alpine
    restart: unless-stopped
    ports: ["8080:80"]
    volumes: ["./index.html:/usr/share/nginx/html/index.html:ro"]
