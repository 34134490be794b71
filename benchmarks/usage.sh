#!/usr/bin/env bash
# CPU usage of a worker's whole swarmd while it samples idle containers, on the test hosts of tests/networks/hosts.sh. As root.
#   benchmarks/usage.sh [TASKS]    SWARMD names another build to compare with
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
. "$(dirname "$0")/../tests/networks/hosts.sh"
tasks=${1:-100} seconds=60
ticks() { awk '{ print $14 + $15 }' "/proc/$(cat "$lab/agent1.pid")/stat"; }

use_lab
swarm service create --name idle --image "$image" --replicas "$tasks" --constraint node.hostname==h1 --stop-grace-period 1s --command sleep --args 9999 > /dev/null
until_true 600 "$tasks tasks run" runs idle
for round in 1 2 3; do
  before=$(ticks)
  sleep $seconds
  awk -v ticks=$(($(ticks) - before)) "BEGIN { printf \"minute $round: %.2f%% of a core\\n\", ticks / $seconds }"
done
swarm stats idle || true
swarm service rm idle > /dev/null
