#!/usr/bin/env bash
# Records the state directory that a release writes, and a dump of its objects, in tests/Testing/States. As root.
# Usage: tests/record-state.sh BIN_DIR FORMAT[-VERSION], where BIN_DIR has the release's swarmd and swarmctl.
set -euo pipefail
# shellcheck source=tests/lib.sh
. "$(dirname "$0")/lib.sh"
isolate "$@"
PATH=$(realpath "${1:?BIN_DIR}"):$PATH
target=$(dirname "$0")/Testing/States/format-${2:?FORMAT}
state=$work/state
export SWARM_SOCKET=$work/control.sock

hostname m1
swarmd -d "$state" --hostname m1 --executor process --listen-remote-api 127.0.0.1:4242 --listen-control-api "$SWARM_SOCKET" --stop-tasks-on-exit > "$work/m1.log" 2>&1 &
await 'the manager' prints 1 ' READY ' swarmctl node ls

# CA rotation reissues the node certificate, now for 18 years.
swarmctl cluster update default --certexpiry 157680h --rotate-ca
await 'a long-lived certificate' openssl x509 -checkend 500000000 -in "$state/certificates/swarm-node.crt"
await 'the end of the rotation' prints 0 rootRotation swarmctl cluster inspect default --output json
swarmctl node update m1 --label zone=a
echo hidden | swarmctl secret create password
echo colour=blue | swarmctl config create settings
swarmctl network create --name backend --driver overlay
swarmctl access create alice > /dev/null
sleeping=(--image none --command sleep --args 86398)
swarmctl service create --name web "${sleeping[@]}" --replicas 2 --secret password --config settings --label team=blue --update-monitor 1s
swarmctl service create --name worker "${sleeping[@]}" --mode global --env A=b

# Data key rotation writes a snapshot; the changes after it stay in the journal.
swarmctl cluster update default --rotate-data-key
await 'a snapshot' test -e "$state/raft/snapshots/current"
swarmctl service create --name large "${sleeping[@]}" --memory-reservation 9999g
swarmctl service create --name once --image none --command true --mode replicated-job --replicas 2
swarmctl service create --name lost --image none --command false --restart-delay 1s --restart-max-attempts 2
swarmctl service update web --env-add NEW=1 --detach=false

# Two releases of a project, a stored image, and a notification channel on a port that nothing can listen on.
mkdir /run/shop
cat > /run/shop/compose.yaml << 'YAML'
services:
  api:
    image: none
    entrypoint: sleep 86398
    network_mode: host
    restart: always
    environment: [RELEASE]
  nightly:
    image: none
    entrypoint: "true"
    network_mode: host
    deploy: {mode: replicated-job, labels: {swarmorleans.schedule: "0 3 * * *"}}
YAML
for release in 1 2; do
  RELEASE=$release env -C /run/shop swarmctl compose up --no-push-local --resolve-image never -m "release $release"
done
small_image | swarmctl image push --archive -
swarmctl notify add team http://127.0.0.1:0/hook
[ "${2%%-*}" -lt 6 ] || swarmctl compose -p shop env set COLOUR=blue
kill $!
wait $!

for kind in Cluster Config Extension Manager Network Node NodeSession Resource Secret Service ServiceProgress SiloMember SiloTable Task Volume \
  StoredImage Release ReleaseSpecs NotificationChannel StackVariables; do
  [ $kind != StackVariables ] || [ "${2%%-*}" -ge 6 ] || continue
  options=()
  [ $kind != Cluster ] || options=(--redact)
  swarmd raft-tool dump-object $kind -d "$state" "${options[@]}" | sed "s/^/$kind /"
done > "$target.txt"
tar -C "$state" --exclude ./lock -czf "$target.tar.gz" .
