version: "3.9"
x-small: &small {image: "any:1", stop_grace_period: 1s}
services:
  web:
    <<: *small
    hostname: "web-{{.Node.Hostname}}"
    environment: {PORTS: "80"}
    ports: [{target: 80, published: 8080, mode: host}]
    networks: [shop]
    secrets: [password]
    deploy: {mode: global, endpoint_mode: dnsrr}
  db:
    <<: *small
    entrypoint: [sleep, "1000000"]
    volumes: ["data:/data"]
    networks: [shop]
    deploy: {endpoint_mode: dnsrr, placement: {constraints: [node.role == manager]}}
  on-workers:
    <<: *small
    entrypoint: [sleep, "1000000"]
    networks: [shop]
    deploy: {mode: global, endpoint_mode: dnsrr, placement: {constraints: [node.role==worker]}}
  watcher:
    <<: *small
    entrypoint: [sleep, "1000000"]
    volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]
    networks: [shop]
    deploy: {mode: global, endpoint_mode: dnsrr, placement: {constraints: [node.role==manager]}}
networks: {shop: {external: true}}
volumes: {data: {}}
secrets: {password: {external: true}}
