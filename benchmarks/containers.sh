#!/usr/bin/env bash
# Real containers on three hosts: SwarmOrleans, then Docker's swarm mode on the same engines, both through the docker CLI. As root; see tests/networks/hosts.sh.
#   [SWARMD=artifacts/packages/linux-x64/swarmd] [ONLY_OURS=1] benchmarks/containers.sh [ROUNDS]
# A ratio compares the rounds with the same number.
# shellcheck source-path=SCRIPTDIR disable=SC2317 # timed calls the functions.
set -euo pipefail
export LAB=${LAB:-/tmp/swarm-containers}
# shellcheck source=../tests/networks/hosts.sh
. "$(dirname "$0")/../tests/networks/hosts.sh"
rounds=${1:-5} settle_seconds=10 idle_seconds=20
declare -A results

record() { results[$side.$1]+="$2 "; }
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

# Runs a command, then waits for that many events of containers. Polling would take CPU time from the side under test.
# until_events COUNT EVENT COMMAND...
until_events() {
  local host readers=() filter="{\"type\":[\"container\"],\"event\":[\"$2\"]}" since
  since=$(date +%s.%N)
  mkfifo "$lab/events"
  exec 3<> "$lab/events"
  rm "$lab/events"
  for host in 0 1 2; do
    curl -gsN --unix-socket "$lab/engine$host/socket" "http://docker/v1.41/events?since=$since&filters=$filter" >&3 &
    readers+=($!)
  done
  "${@:3}"
  timeout 300 head -n "$1" <&3 > /dev/null || { echo "FAILED, not within 300 s: $1 $2 events" >&2; return 1; }
  kill "${readers[@]}"
  wait "${readers[@]}" || true
  exec 3>&-
}

# Polls for the last moments, until the orchestrator's reports agree.
confirm() {
  local deadline=$((SECONDS + 300))
  until "$@"; do
    [ $SECONDS -lt $deadline ] || { echo "FAILED, not within 300 s: $*" >&2; return 1; }
    sleep 0.1
  done
}

create() {
  until_events "$1" start client service create -d --no-resolve-image --name web --network bench \
    --container-label version=1 --replicas "$1" "$image"
  confirm running "$1" 1 0 1 2
}
update() {
  until_events 10 start client service update -d --no-resolve-image --container-label-add version=2 web
  confirm running 10 2 0 1 2
}
grow() { until_events 10 start client service scale -d web=20; confirm running 20 2 0 1 2; }
# drain CONTAINERS-ON-H2
drain() { until_events "$1" start client node update --availability drain h2; confirm running 20 2 0 1; }
# remove CONTAINERS
remove() { until_events "$1" destroy client service rm web; confirm removed; }
timed() { local begin; begin=$(date +%s%3N); "${@:2}"; record "$1" $(($(date +%s%3N) - begin)); }

# Every process of the hosts outside containers: dockerd, containerd, shims, swarmd and its network daemon.
of_processes() { local host pid; for host in "${@:2}"; do for pid in $(ip netns pids "$machines-$host"); do cat "/proc/$pid/$1" 2> /dev/null || true; done; done; }
ticks() { of_processes stat 0 1 2 | sed 's/.*) //' | awk '{ sum += $12 + $13 + $14 + $15 } END { print sum }'; }
pss() { of_processes smaps_rollup "$1" | awk '$1 == "Pss:" { sum += $2 } END { print int(sum / 1024) }'; }
idle() {
  local before
  sleep $settle_seconds
  before=$(ticks)
  sleep $idle_seconds
  record idle-cpu-ms-per-s "$(echo $(($(ticks) - before)) "$(getconf CLK_TCK)" $idle_seconds | awk '{ print $1 * 1000 / $2 / $3 }')"
  record manager-host-mib "$(pss 0)"
  record worker-host-mib "$(pss 1)"
}

measure() { # SIDE SOCKET
  local round
  side=$1 socket=$2
  client network create -d overlay bench
  for round in $(seq "$rounds"); do
    echo "$side: round $round of $rounds" >&2
    timed start-50-ms create 50
    timed remove-50-ms remove 50
    create 10
    timed update-10-ms update
    grow
    idle
    timed drain-ms drain "$(containers all=0 2)"
    remove "$(containers all=1 0 1 2)"
    client node update --availability active h2
  done
  client network rm bench
}

# Prints the medians of both sides, and the median and range of their ratio: compare SIDE TITLE
compare() {
  local row
  printf '%-18s %12s %12s %6s  %s\n' "$(engine 0 version --format '{{.Server.Version}}')" SwarmOrleans "$2" ratio range
  for row in start-50-ms update-10-ms drain-ms remove-50-ms idle-cpu-ms-per-s manager-host-mib worker-host-mib; do
    paste <(xargs -n 1 <<< "${results[ours.$row]}") <(xargs -n 1 <<< "${results[$1.$row]}") | awk -v row="$row" '
      function insert(list, value,    i) {
        for (i = NR; i > 1 && list[i - 1] > value; i--) list[i] = list[i - 1]
        list[i] = value
      }
      function median(list) { return (list[int((NR + 1) / 2)] + list[int(NR / 2) + 1]) / 2 }
      { insert(ours, $1); insert(theirs, $2); insert(ratios, $1 / $2) }
      END {
        printf "%-18s %12.0f %12.0f %6.2f  %.2f to %.2f\n",
          row, median(ours), median(theirs), median(ratios), ratios[1], ratios[NR]
      }'
  done
}

use_lab > /dev/null
measure ours "$lab/swarm0.socket"

if [ -n "${ONLY_OURS:-}" ]; then
  for row in "${!results[@]}"; do echo "${row#ours.} ${results[$row]}"; done
  exit
fi

for host in 0 1 2; do
  end "$lab/agent$host.pid"
  end "$lab/engine$host/pid"
  stop_host "$host"
  { start_host "$host"; start_engine "$host"; } > /dev/null
done
engine 0 swarm init --advertise-addr "$(address 0)" --default-addr-pool 10.201.0.0/16 > /dev/null
for host in 1 2; do engine "$host" swarm join --token "$(engine 0 swarm join-token -q worker)" "$(address 0):2377" > /dev/null; done
measure stock "$lab/engine0/socket"

compare stock 'swarm mode'
