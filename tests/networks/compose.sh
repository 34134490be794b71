#!/usr/bin/env bash
# Runs examples/visits with Docker Compose on one test host and with swarmctl on three.
#   tests/networks/compose.sh [docker|cluster]...
# Needs docker-compose 2 or later, and what hosts.sh and real-stack/image.sh need.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
. "$here/hosts.sh"
. "$here/real-stack/stand-ins.sh"
[[ $(docker-compose version --short) != 1.* ]] || { echo "needs docker-compose 2 or later"; exit 77; }
export DB_PASSWORD=example

# Each host has its own /run, so no other host sees a project there. use_project HOST NAME
use_project() {
  client=$1 project=/run/$2
  files=/proc/$(cat "$lab/host$1.pid")/root$project
  mkdir -p "$files"
}

compose() { on "$client" timeout 400 "$programs/Cli/$build/swarmctl" --socket "$lab/node0/swarmd.sock" compose --project-directory "$project" "$@" 2>&1; }
visit() { on "$user" curl -sS -m 20 "http://$(address "$1"):8080/"; }
volumes() { local host; for host in 0 1 2; do engine $host volume ls -q --filter "name=$1_"; done; }

part_docker() {
  local docker=(env -u DOCKER_API_VERSION docker-compose -H "unix://$lab/engine0/socket" -f "$here/../../examples/visits/compose.yaml" --progress quiet)
  import_images
  "${docker[@]}" up -d
  until_true 60 "Docker Compose serves the example" prints '^visits=1 today=1' visit 0
  "${docker[@]}" down -v
}

part_cluster() {
  local host before
  import_images
  use_project "$user" visits
  cp -r "$here/../../examples/visits/." "$files"
  compose up
  for host in 0 1 2; do is "h$host serves the example" "$(visit $host)" "visits=$((host + 1)) today=*"; done
  is "six tasks, none failed" "$(swarm stack ps visits --format '{{.CurrentState}}' | cut -d' ' -f1 | sort | uniq -c | xargs)" "1 Complete 5 Running"
  is "they are on three nodes" "$(swarm stack ps visits --format '{{.Node}}' | sort -u | xargs)" "h0 h1 h2"
  is "logs" "$(compose logs migrate)" "*CREATE TABLE*"
  is "a second up" "$(compose up)" "*Nothing has changed.*"

  before=$(compose ps -q app)
  echo 'select from missing;' > "$files/migrations/002.sql"
  sed -i 's/visits=/v2 visits=/' "$files/app/server.js"
  for _ in 1 2; do is "a failed migration prints its log" "$(compose up || echo "status $?")" '*"missing" does not exist*status 255'; done
  is "the old version keeps running" "$(compose ps -q app) $(visit 1)" "$before visits=4 *"
  echo 'select 1;' > "$files/migrations/002.sql"
  compose up -q
  is "the corrected migration lets the app update" "$(visit 2)" "v2 visits=5 *"

  compose down
  compose up -q
  is "the rows survive down" "$(visit 0)" "v2 visits=6 *"
  compose down -v
  is "down -v deletes the volume" "$(volumes visits)" ""
}

[ $# -gt 0 ] || set -- docker cluster
use_lab
for each; do
  echo "== $each"
  "part_$each"
done
