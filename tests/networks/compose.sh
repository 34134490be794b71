#!/usr/bin/env bash
# Runs examples/visits with Docker Compose on one test host and with swarmctl on three, and checks bind mounts on and off the nodes.
#   tests/networks/compose.sh [docker|cluster|bound|shipped|names]...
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

# Two jobs: the first appends to a file in a directory of user 1234, the second prints it.
write_jobs() {
  install -d -o 1234 -m 700 "$files/data"
  echo seed | install -o 1234 /dev/stdin "$files/data/lines"
  printf '#!/bin/sh\necho run >> /data/lines && touch /data/new\n' | install -m 755 /dev/stdin "$files/run.sh"
  cat > "$files/compose.yaml" <<PROJECT
services:
  writer: {image: "$image", user: "1234", command: /run.sh, volumes: ["./data:/data", "./run.sh:/run.sh", "./missing:/missing"]}
  reader:
    image: "$image"
    command: sh -c 'xargs < /data/lines'
    volumes: ["./data:/data:ro"]
    depends_on: {writer: {condition: service_completed_successfully}}
PROJECT
}

part_bound() {
  use_project 2 bound
  write_jobs
  is "the worker with the directory is found" "$(compose up)" "*./data at /data in bound_writer: bound on node h2*"
  is "the job wrote there" "$(xargs < "$files/data/lines") $(ls -d "$files/missing")" "seed run */missing"
  compose down
  use_project "$user" bound
  write_jobs
  is "a copy does not replace it" "$(compose up)" "*it is bound from /run/bound on node h2*"
  compose down -v
  is "nor without the record" "$(compose up)" "*node h2 has other data in /run/bound/data*"
}

part_shipped() {
  local host
  use_project "$user" shipped
  write_jobs
  for host in 0 1 2; do on $host mount -o remount,noexec /run; done # As systemd mounts it.
  compose up -q
  is "both jobs see the seeded volume" "$(compose logs reader)" "* seed run"
  compose down
  echo other > "$files/data/lines"
  compose up -q
  is "it is seeded once" "$(compose logs reader)" "* seed run run"
  compose down -v
  is "down -v keeps the volumes of directories" "$(volumes shipped)" "*shipped_data-*"
  for host in 0 1 2; do
    until_true 30 "h$host has no tmpfs of a task left" fails on $host grep -q ' /run/swarmorleans-[0-9a-f]*/' /proc/self/mounts
    on $host mount -o remount,exec /run
  done
}

part_names() {
  use_project "$user" names
  echo "{services: {job: {image: '$image', command: touch /d/f, volumes: ['d:/d']}}, volumes: {d: {name: \"\${VOLUME:-names_d}\"}}}" > "$files/compose.yaml"
  compose up -q
  compose down
  VOLUME=other_d compose -p other up -q
  compose -p other down -v
  is "down -v with -p deletes that project's volumes, not those of the file" "$(volumes other)/$(volumes names)" /names_d
  compose down -v
}

[ $# -gt 0 ] || set -- docker cluster bound shipped names
use_lab
for each; do
  echo "== $each"
  "part_$each"
done
