#!/usr/bin/env bash
# Starts a swarm of one node and drives it with clients of the Docker API as they are: Python's docker package, Ansible's modules, Prometheus and Traefik.
# Needs Debian's packages ansible, python3-docker, python3-jsondiff, python3-yaml, prometheus and docker.io. Tasks run as processes of this machine.
set -euo pipefail
cd "$(dirname "$0")/.."
swarmd=${SWARMD:-artifacts/bin/Node/release/swarmd}
directory=$(mktemp -d)
port=$((20000 + RANDOM % 10000))
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$directory"' EXIT
export DOCKER_HOST=unix://$directory/docker.sock ANSIBLE_LOCALHOST_WARNING=false ANSIBLE_NOCOLOR=1

"$swarmd" -d "$directory/node" --hostname node-1 --executor process --standby --listen-docker-api "$DOCKER_HOST" > "$directory/swarmd.log" 2>&1 &
until docker version > /dev/null 2>&1; do sleep 0.2; done

echo "== Python's docker package"
/usr/bin/python3 - "127.0.0.1:$port" <<'PYTHON'
import sys, docker
client = docker.from_env()
client.swarm.init(advertise_addr=sys.argv[1], listen_addr=sys.argv[1])
secret = client.secrets.create(name="password", data=b"hush")
config = client.configs.create(name="settings", data=b"a=1")
service = client.services.create("busybox", name="py", command=["sleep", "1000"], labels={"made": "here"}, mode={"replicated": {"Replicas": 1}})
assert [s.name for s in client.services.list(filters={"label": "made=here"})] == ["py"]
assert service.scale(2)
service.reload()
assert service.attrs["Spec"]["Mode"]["Replicated"]["Replicas"] == 2
assert client.nodes.list()[0].attrs["Spec"]["Role"] == "manager"
assert client.ping() and client.info()["Swarm"]["ControlAvailable"]
service.remove()
secret.remove()
print("works")
PYTHON

echo "== Ansible, twice"
cat > "$directory/stack.yml" <<'YAML'
version: "3.8"
services:
  app: {image: busybox, entrypoint: ["sleep"], command: ["1000"], networks: [host]}
networks:
  host: {external: true, name: host}
YAML
cat > "$directory/play.yml" <<YAML
- hosts: localhost
  connection: local
  gather_facts: false
  vars: {ansible_python_interpreter: /usr/bin/python3}
  tasks:
    - community.docker.docker_swarm: {state: present, docker_host: "$DOCKER_HOST", advertise_addr: "127.0.0.1:$port", task_history_retention_limit: 4}
    - community.docker.docker_swarm_service:
        docker_host: "$DOCKER_HOST"
        name: web
        image: busybox
        command: ["sleep", "1000"]
        replicas: 2
        env: {A: "1"}
        labels: {team: a}
        limits: {cpus: 0.5, memory: 64M}
        restart_config: {condition: on-failure, delay: 2s, max_attempts: 3}
        update_config: {parallelism: 2, delay: 1s, order: start-first}
    - community.docker.docker_stack: {state: present, name: shop, compose: ["$directory/stack.yml"], resolve_image: never}
YAML
ansible-playbook -i localhost, "$directory/play.yml" | tail -n 3
second=$(ansible-playbook -i localhost, "$directory/play.yml" | tail -n 3)
echo "$second"
grep -q 'changed=0 .*failed=0' <<< "$second" || { echo "the second run changed something"; exit 1; }

echo "== Prometheus, in its three roles"
{
  echo "scrape_configs:"
  for role in services tasks nodes; do
    echo "  - {job_name: $role, dockerswarm_sd_configs: [{host: '$DOCKER_HOST', role: $role, refresh_interval: 1s}]}"
  done
} > "$directory/prometheus.yml"
prometheus --config.file="$directory/prometheus.yml" --storage.tsdb.path="$directory/data" --web.listen-address="127.0.0.1:$((port + 1))" > "$directory/prometheus.log" 2>&1 &
# A task or service without addresses of its own is no target: with tasks as processes, only nodes are.
until metrics=$(curl -s "http://127.0.0.1:$((port + 1))/metrics" | grep '^prometheus_sd_discovered_targets{.*name="scrape"') \
  && [[ $metrics == *nodes* && $metrics == *tasks* && $metrics == *services* && $metrics =~ nodes[^\ ]*\ 1 ]]; do sleep 0.3; done
echo "$metrics"
if grep "level=error" "$directory/prometheus.log"; then exit 1; fi

echo "== Traefik, which conda-forge has"
command -v traefik > /dev/null || { echo "not installed"; exit 0; }
docker network create -d overlay front > /dev/null
docker service create -d --name shop --network front --constraint node.labels.none==there --label traefik.swarm.lbswarm=true \
  --label traefik.http.services.shop.loadbalancer.server.port=80 --label 'traefik.http.routers.shop.rule=Host(`shop`)' busybox > /dev/null 2>&1
# The allocator assigns the virtual IP after the service is stored.
for _ in $(seq 50); do
  [ "$(docker service inspect shop --format '{{len .Endpoint.VirtualIPs}}')" = 0 ] || break
  sleep 0.1
done
address=$(docker service inspect shop --format '{{(index .Endpoint.VirtualIPs 0).Addr}}')
traefik --global.checknewversion=false --global.sendanonymoususage=false --providers.swarm.endpoint="$DOCKER_HOST" --providers.swarm.network=front --api.insecure=true \
  --entrypoints.traefik.address="127.0.0.1:$((port + 2))" --entrypoints.web.address="127.0.0.1:$((port + 3))" > "$directory/traefik.log" 2>&1 &
until curl -s "http://127.0.0.1:$((port + 2))/api/http/services" | grep -o "http://${address%/*}:80" | head -n 1 | grep .; do sleep 0.3; done
