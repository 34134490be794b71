#!/usr/bin/env bash
# What a container observes under Docker Swarm, it observes here. Each case_ function in cases/ is one situation, on the test hosts of hosts.sh.
#   tests/networks/cases.sh [NAME...]    without a name, all of them
# KEEP=1 leaves the hosts for the next run, and "cases.sh down" removes them.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
. "$here/hosts.sh"
. "$here/cases/dns.sh"
. "$here/cases/ports.sh"
. "$here/cases/failures.sh"
. "$here/cases/machines.sh"
. "$here/real-stack/case.sh"

# place HOST NAME FLAGS...: a service on that host.
place() { serve "$2" --constraint "node.hostname==h$1" "${@:3}"; }

no_containers() { [ -z "$(for host in 0 1 2; do engine $host ps -aq; done)" ]; }

# Each case starts with no containers, and with the attachable networks front and back.
reset() {
  local name host
  for host in 0 1 2; do [ -e "$lab/agent$host.pid" ] || start_agent $host; done
  until_true 90 "the manager is the leader" api 0 service ls
  until_true 90 "three nodes are ready" ready 3
  for name in $(api 0 service ls -q); do api 0 service rm "$name"; done
  for host in 0 1 2; do engine $host ps -aq | xargs -r docker -H "unix://$lab/engine$host/socket" rm -f 2>&1 || true; done
  until_true 90 "no container is left" no_containers
  for name in front back; do
    api 0 network inspect $name 2>&1 || swarm network create --name $name --attachable
    for host in 0 1 2; do until_true 60 "h$host has $name" engine $host network inspect $name; done
  done
}

[ "${1:-}" != down ] || { lab_down; exit; }
mapfile -t all < <(compgen -A function case_ | cut -d_ -f2-)
use_lab
for each in "${@:-${all[@]}}"; do
  echo "== $each"
  reset | { grep FAILED || true; }
  "case_$each"
done
