#!/usr/bin/env bash
# Real containers on three hosts: SwarmOrleans, then Docker's swarm mode on the same engines, both through the docker CLI. As root; see tests/networks/hosts.sh.
#   [SWARMD=artifacts/packages/linux-x64/swarmd] benchmarks/containers.sh [ROUNDS]
# shellcheck source-path=SCRIPTDIR disable=SC2317 # timed calls the functions.
set -euo pipefail
export LAB=${LAB:-/tmp/swarm-containers}
# shellcheck source=../tests/networks/hosts.sh
. "$(dirname "$0")/../tests/networks/hosts.sh"
rounds=${1:-3} idle_seconds=30

record() { echo "$2" >> "$lab/$side.$1"; }
median() { sort -n "$lab/$1" | awk '{ all[NR] = $1 } END { print all[int((NR + 1) / 2)] }'; }
get() { curl -gsf --unix-socket "$1" "http://docker/v1.41/$2"; }
count() { { grep -o "$1" || true; } | wc -l; }
client() { docker -H "unix://$socket" "$@" > /dev/null; }

# The engines count the containers, whatever the orchestrator reports: containers QUERY HOST...
containers() { local host; for host in "${@:2}"; do get "$lab/engine$host/socket" "containers/json?$1"; done | count '"Names"'; }
# running COUNT VERSION HOST...
running() {
  [ "$(get "$socket" tasks | count '"State":"running"')" = "$1" ] && [ "$(containers "filters={\"label\":[\"version=$2\"]}" "${@:3}")" = "$1" ]
}
removed() { [ "$(containers all=1 0 1 2)" = 0 ]; }
wait_for() { until_true 300 "$*" "$@" >&2; }

create() {
  client service create -d --no-resolve-image --name web --network bench --container-label version=1 --replicas "$1" "$image"
  wait_for running "$1" 1 0 1 2
}
update() { client service update -d --no-resolve-image --container-label-add version=2 web; wait_for running 20 2 0 1 2; }
drain() { client node update --availability drain h2; wait_for running 20 2 0 1; }
remove() { client service rm web; wait_for removed; }
timed() { local begin; begin=$(date +%s%3N); "${@:2}"; record "$1" $(($(date +%s%3N) - begin)); }

# Every process of the hosts outside containers: dockerd, containerd, shims, swarmd and its network daemon.
of_processes() { local host pid; for host in "${@:2}"; do for pid in $(ip netns pids "$machines-$host"); do cat "/proc/$pid/$1" 2> /dev/null || true; done; done; }
ticks() { of_processes stat 0 1 2 | sed 's/.*) //' | awk '{ sum += $12 + $13 + $14 + $15 } END { print sum }'; }
pss() { of_processes smaps_rollup "$1" | awk '$1 == "Pss:" { sum += $2 } END { print int(sum / 1024) }'; }
idle() {
  local before
  sleep $idle_seconds
  before=$(ticks)
  sleep $idle_seconds
  record idle-cpu-ms-per-s $((($(ticks) - before) * 1000 / $(getconf CLK_TCK) / idle_seconds))
  record manager-host-mib "$(pss 0)"
  record worker-host-mib "$(pss 1)"
}

measure() { # SIDE SOCKET
  local round
  side=$1 socket=$2
  client network create -d overlay bench
  for round in $(seq "$rounds"); do
    timed start-50-ms create 50
    timed remove-50-ms remove
    create 20
    [ "$round" != "$rounds" ] || idle
    timed update-20-ms update
    timed drain-ms drain
    remove
    client node update --availability active h2
  done
  client network rm bench
}

use_lab > /dev/null
measure ours "$lab/swarm0.socket"

for host in 0 1 2; do
  end "$lab/agent$host.pid"
  end "$lab/engine$host/pid"
  stop_host "$host"
  { start_host "$host"; start_engine "$host"; } > /dev/null
done
engine 0 swarm init --advertise-addr "$(address 0)" --default-addr-pool 10.201.0.0/16 > /dev/null
for host in 1 2; do engine "$host" swarm join --token "$(engine 0 swarm join-token -q worker)" "$(address 0):2377" > /dev/null; done
measure stock "$lab/engine0/socket"

printf '%-18s %12s %12s %6s\n' "$(engine 0 version --format '{{.Server.Version}}')" SwarmOrleans 'swarm mode' ratio
for row in start-50-ms update-20-ms drain-ms remove-50-ms idle-cpu-ms-per-s manager-host-mib worker-host-mib; do
  echo "$row $(median "ours.$row") $(median "stock.$row")" | awk '{ printf "%-18s %12d %12d %6.2f\n", $1, $2, $3, $2 / $3 }'
done
