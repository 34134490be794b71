#!/usr/bin/env bash
# A deployer works from the clients' host of hosts.sh with swarmctl and docker, and the audit log of two managers shows it.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
. "$(dirname "$0")/hosts.sh"

ci() { on $user env -u SWARM_SOCKET SWARM_CONFIG="$lab/contexts" "$programs/Cli/$build/swarmctl" "$@"; }
remote() { ci --context ci "$@"; }
compose() { remote compose -f "$lab/shop/compose.yaml" "$@"; }
remote_docker() { on $user env DOCKER_CERT_PATH="$lab/ci" docker --tlsverify -H "tcp://$(address 0):2376" "$@"; }
shows() { is "$1" "$("${@:3}" 2>&1)" "*$2*"; }
restart_manager() {
  end "$lab/agent0.pid" KILL
  start_agent 0 --listen-docker-api "tcp://$(address 0):2376"
  until_true 90 "the Docker API answers the deployer" remote_docker service ls
}

use_lab
swarm login create ci --stack shop --stack blog --directory "$lab/ci" > /dev/null
restart_manager
swarm node promote h1 > /dev/null
ci context create ci "$(address 1):4242" --login "$lab/ci" > /dev/null
until_true 90 "the second manager answers the deployer" remote service ls
serve bank --command sh --args -c --args 'while echo tick; do sleep 1; done' --stop-grace-period 1s

swarm grant add shop --logs bank > /dev/null
: > "$lab/followed"
remote service logs -f bank > "$lab/followed" 2>&1 &
until_true 60 "a granted log is followed" grep -q tick "$lab/followed"
swarm grant rm shop --logs bank > /dev/null
until_true 30 "until the grant is removed" grep -q 'permission denied' "$lab/followed"

mkdir -p "$lab/shop/site"
echo shipped > "$lab/shop/site/index.html"
echo hunter2 > "$lab/shop/key"
cat > "$lab/shop/stack.yaml" <<FILE
version: "3.8"
services:
  web:
    image: $image
    command: [sh, -c, "echo started; exec serve"]
    ports: ["8080:80"]
    secrets: [key]
    volumes: ["data:/data"]
secrets: { key: { file: ./key } }
volumes: { data: {} }
FILE
sed 's|"data:/data"|&, "./site:/site:ro"|' "$lab/shop/stack.yaml" > "$lab/shop/compose.yaml"

shows "a port needs a grant" "port 8080 is not granted" compose up
swarm grant add shop --port 8080 > /dev/null
compose up
until_true 60 "the port answers" answers 2 8080
shows "compose ps" web compose ps
shows "compose logs" started compose logs
shows "exec reads shipped files" shipped remote exec shop_web -- cat /site/index.html
shows "run has the secret" hunter2 remote run shop_web -- cat /run/secrets/key
shows "exec in another service is denied" "permission denied" remote exec bank -- true
shows "compose down deletes the volume" shop_data compose down -v
is "no volume is left" "$(swarm volume ls --local -q)" ""

swarm grant add blog --port 8080 > /dev/null
remote_docker stack deploy -c "$lab/shop/stack.yaml" blog
until_true 60 "docker's stack answers" answers 2 8080
remote_docker stack deploy -c "$lab/shop/stack.yaml" --prune blog
remote stack deploy -c "$lab/shop/stack.yaml" blog
is "docker lists only the deployer's services" "$(remote_docker service ls --format '{{.Name}}')" blog_web
shows "docker stack ps" blog_web.1 remote_docker stack ps blog
shows "docker service logs" started remote_docker service logs blog_web
shows "docker gets no bind mount" "cannot use bind mounts" remote_docker stack deploy -c "$lab/shop/compose.yaml" blog
remote_docker stack rm blog

restart_manager
until_true 60 "the audit log has the other manager's records" prints 'grpc +Exec +task shop_web.* started +cat' swarm audit --user ci
shows "and those from before the restart" "docker-api*UpdateService*denied" swarm audit --denied
is "but no secret" "$(swarm audit | grep -c hunter2)" 0
