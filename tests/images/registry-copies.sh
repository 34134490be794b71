#!/usr/bin/env bash
# Deploys with --store-images, stops the registry, and then fails over, rolls back and recovers. As root.
# The engine of h2 has the containerd image store, and the others have the classic one.
# shellcheck source-path=SCRIPTDIR disable=SC2317 # until_true calls the functions.
set -euo pipefail
export LAB=${LAB:-/tmp/swarm-copies}
# shellcheck source=../networks/hosts.sh
. "$(dirname "$0")/../networks/hosts.sh"
unset SWARM_SOCKET http_proxy https_proxy no_proxy HTTP_PROXY HTTPS_PROXY NO_PROXY
export SWARM_CONFIG=$lab/config
registry=$(address "$user"):5000
app=$registry/app:latest
insecure=--insecure-registry=$registry

compose() { DOCKER_HOST=unix://$lab/engine$user/socket swarm compose -p shop -f "$lab/compose.yaml" "$@" 2>&1; }
has_version() { [ "$(inside "$1" "$2" 'env | grep ^VERSION=')" = "VERSION=$3" ]; }
make_app() { engine "$1" import -c 'CMD ["/bin/serve"]' -c "ENV VERSION=$2" "$lab/image.tar" "$app" > /dev/null; }
publish() { make_app 1 "$1"; engine 1 push "$app" > /dev/null; }

trap 'leave_lab $?' EXIT
create_hosts
make_image
for host in 0 1 "$user"; do start_engine "$host" "$insecure" --feature=containerd-snapshotter=false; done
start_engine 2 "$insecure" --feature=containerd-snapshotter=true
echo "{version: 0.1, storage: {inmemory: {}}, http: {addr: '$registry'}}" > "$lab/registry.yml"
OTEL_TRACES_EXPORTER=none detach "$user" "$lab/registry.pid" "$lab/registry.log" \
  docker-registry serve "$lab/registry.yml"
start_agent 0 "$insecure"
until_true 120 "the manager is ready" ready 1
token=$(swarm cluster inspect default --output json | grep -o '"worker": *"[^"]*"' | cut -d'"' -f4)
for host in 1 2; do start_agent "$host" --join-addr "$(address 0):4242" --join-token "$token"; done
until_true 120 "three nodes are ready" ready 3
for node in h0 h2; do swarm node pause "$node" > /dev/null; done

cat > "$lab/compose.yaml" <<PROJECT
services:
  a:
    image: $app
    restart: always
    deploy: {update_config: {monitor: 1s}, placement: {constraints: [node.hostname!=h2]}}
  b:
    image: $app
    restart: always
    deploy: {update_config: {monitor: 1s}, placement: {constraints: [node.hostname!=h0]}}
PROJECT
echo "services: {web: {image: '$app'}}" > "$lab/stack.yaml"

make_app "$user" stale
publish 1
is "an older local build is passed over" "$(compose up)" "*Using the registry's image*not newer*"
until_true 10 "the registry's image runs" has_version 1 shop_a 1
is "the flag replaces no task" "$(compose up --store-images)" "*Nothing has changed.*"
make_app "$user" newer
is "a newer local build is taken" "$(compose up)" "*Using the local image*is newer*"
publish 1
is "and gives way to the registry's next one, on any machine" "$(user=0 compose up --store-images)" "*Using the registry's*"
publish 2
compose up --store-images
is "nor does omitting it" "$(compose up)" "*Nothing has changed.*"
# No repository can have this stack's name, and its tag is not pinned.
swarm stack deploy --store-images -c "$lab/stack.yaml" Blog
swarm image prune --all

end "$lab/registry.pid" KILL
for node in h0 h2; do swarm node activate "$node" > /dev/null; done
stop_host 1
until_true 180 "failover to the classic store" has_version 0 shop_a 2
until_true 60 "failover to the containerd store" has_version 2 shop_b 2
is "up needs no registry either" "$(compose up --store-images)" "*Using the registry's image*Nothing has changed.*"

swarm stack deploy --detach -c "$lab/stack.yaml" other
compose rollback
until_true 10 "rollback with the classic store" has_version 0 shop_a 1
until_true 10 "rollback with the containerd store" has_version 2 shop_b 1
until_true 120 "another stack gets no copy, and its remedy names the flag" prints 'adding --store-images' swarm status
swarm stack rm other

echo a-long-password-for-the-test > "$lab/password"
mkdir "$lab/target"
swarm backup enable "$lab/target" --password-file "$lab/password"
for host in 0 2; do stop_host "$host"; done
# This engine still has its stale build under the tag.
on "$user" "$programs/Node/$build/swarmd" recover "$lab/target" --password-file "$lab/password" --node-wait 0s \
  --state-dir "$lab/node$user" --advertise-remote-api "$(address "$user"):4242"
# Its Unix sockets must ignore this.
http_proxy=http://$registry start_agent "$user"
until_true 180 "the recovered project runs" has_version "$user" shop_a 1
until_true 60 "the recovered stack runs" has_version "$user" Blog_web 2
