version: "3.9"
services:
  traefik:
    image: real
    command: [traefik, --providers.swarm.exposedbydefault=false, --providers.swarm.network=shop_front, --providers.swarm.refreshseconds=3, "--entrypoints.web.address=:80", --global.checknewversion=false, --global.sendanonymoususage=false]
    ports: [{target: 80, published: 80, mode: host}]
    volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]
    networks: [front]
    deploy: {endpoint_mode: dnsrr, placement: {constraints: [node.role==manager]}}
  app:
    image: real
    command: [node, /app/app.js]
    environment: {V: "${V:-1}"}
    secrets: [pw]
    networks: [front, back]
    deploy:
      replicas: 2
      endpoint_mode: dnsrr
      labels: [traefik.enable=true, "traefik.http.routers.app.rule=PathPrefix(`/`)", traefik.http.services.app.loadbalancer.server.port=3000]
  db:
    image: real
    user: postgres
    command: [/app/pg.sh]
    stop_signal: SIGINT
    secrets: [pw]
    volumes: ["data:/var/lib/postgresql"]
    networks: [back]
    deploy: {endpoint_mode: dnsrr, placement: {constraints: [node.role==worker]}}
  redis:
    image: real
    command: [redis-server, --protected-mode, "no"]
    networks: [back]
    deploy: {endpoint_mode: dnsrr, placement: {constraints: [node.labels.disk==fast]}}
networks: {front: {}, back: {internal: true}}
volumes: {data: {}}
secrets: {pw: {external: true}}
