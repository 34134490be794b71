#!/usr/bin/env bash
# Local volumes on three managers with real engines (see ../networks/hosts.sh). As root.
#   tests/local-volumes/run.sh [PART...]    policies, archives, faults or postgres; without a name, all of them
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
export LAB=${LAB:-/tmp/swarm-volumes}
here=$(cd "$(dirname "$0")/../networks" && pwd)
# shellcheck source=../networks/hosts.sh
. "$here/hosts.sh"
# shellcheck source=volumes.sh
. "$here/../local-volumes/volumes.sh"
# shellcheck source=../networks/real-stack/case.sh
. "$here/real-stack/case.sh"
# shellcheck source=policies.sh
. "$here/../local-volumes/policies.sh"
# shellcheck source=faults.sh
. "$here/../local-volumes/faults.sh"
# shellcheck source=postgres.sh
. "$here/../local-volumes/postgres.sh"

# Commands enter through the manager on this host.
entry=0
swarmctl=$programs/Cli/$build/swarmctl
swarm() { "$swarmctl" --socket "$lab/node$entry/swarmd.sock" "$@"; }
three_managers() { [ "$(swarm node ls | grep -c ' READY .* REACHABLE')" = 3 ]; }
is_empty() { [ -z "$(engine "$1" ps -aq)" ]; }

reset() {
  local host
  for host in 0 1 2; do [ -e "$lab/agent$host.pid" ] || start_agent $host; done
  until_true 90 "three nodes are ready" ready 3
  swarm node promote h1 h2 2>&1 || true
  until_true 90 "three managers" three_managers
  swarm node activate h0 h1 h2 2>&1 || true
  swarm service ls -q | xargs -r "$swarmctl" --socket "$lab/node0/swarmd.sock" service rm
  for host in 0 1 2; do
    until_true 90 "h$host has no containers" is_empty $host
    engine $host volume ls -q | xargs -r docker -H "unix://$lab/engine$host/socket" volume rm
  done
  until_true 30 "no volume is listed" fails prints '^[^/]' swarm volume ls --local -q
}

use_lab
[ $# -gt 0 ] || set -- policies archives faults postgres
for part; do
  echo "== $part"
  reset | { grep FAILED || true; }
  "part_$part"
done
