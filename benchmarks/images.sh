#!/usr/bin/env bash
# From the start of a push until a task runs on another host: the image store with three managers, beside Debian's docker-registry on one of them.
# Each round has a new layer of random bytes. As root; see tests/images/client.sh.
#   [STORE=containerd] [ONLY_OURS=1] benchmarks/images.sh [ROUNDS] [MEGABYTES]
# shellcheck source-path=SCRIPTDIR disable=SC2317 # timed calls the functions.
set -euo pipefail
export LAB=${LAB:-/tmp/swarm-image-benchmark}
. "$(dirname "$0")/../tests/images/client.sh"
rounds=${1:-3} size=${2:-500} registry=127.0.0.1:5000

run() { ctl service create --name bench --image "$1" --constraint node.hostname==h2 > /dev/null; until_true 600 runs runs_on_h2 > /dev/null; }
runs_on_h2() { [ -n "$(container 2 bench)" ]; }
peak() { awk '$1 == "VmHWM:" { print int($2 / 1024) }' "/proc/$(cat "$lab/agent$1.pid")/status"; }
median() { sort -n "$lab/$1" | awk '{ all[NR] = $1 } END { print all[int((NR + 1) / 2)] }'; }
store() { on "$user" /usr/bin/time -f %M -o "$lab/client-kib" "$programs/Cli/$build/swarmctl" image push "$1" > /dev/null 2>&1; run "$1"; }
peer() { engine "$user" push -q "$1" > /dev/null; run "$1"; }

timed() { # SIDE IMAGE MEBIBYTES
  local begin
  [[ $1 = store || -z ${ONLY_OURS:-} ]] || return 0
  make_random "$2" "$3"
  sync
  begin=$(date +%s%3N)
  "$1" "$2"
  echo $(($(date +%s%3N) - begin)) >> "$lab/$1.$3"
  ctl service rm bench > /dev/null
  until_true 60 stopped fails runs_on_h2 > /dev/null
}

use_client
printf 'version: 0.1\nstorage: {filesystem: {rootdirectory: %s}}\nhttp: {addr: ":5000"}\n' "$lab/registry" > "$lab/registry.yml"
detach 0 "$lab/registry.pid" "$lab/registry.log" docker-registry serve "$lab/registry.yml"
# Engines accept plain HTTP on loopback only, so the kernel forwards that port to the registry's host.
for host in 2 "$user"; do
  on "$host" sysctl -qw net.ipv4.conf.all.route_localnet=1
  on "$host" nft "table ip bench { chain out { type nat hook output priority -100; ip daddr 127.0.0.1 tcp dport 5000 dnat to $(address 0); }; chain post { type nat hook postrouting priority 100; ip daddr $(address 0) tcp dport 5000 masquerade; }; }"
done

mebibytes=$((size * 1000000 / 1048576))
timed peer $registry/warm:1 $((mebibytes / 10))
timed store warm:1 $((mebibytes / 10))
echo "peak memory in MiB after $((size / 10)) MB: swarmctl $(($(cat "$lab/client-kib") / 1024)), managers $(peak 0) $(peak 1) $(peak 2)"
for round in $(seq "$rounds"); do
  timed peer "$registry/bench:$round" $mebibytes
  timed store "bench:$round" $mebibytes
done
echo "peak memory in MiB after $size MB: swarmctl $(($(cat "$lab/client-kib") / 1024)), managers $(peak 0) $(peak 1) $(peak 2)"
echo "milliseconds: image store $(xargs < "$lab/store.$mebibytes")"
[ -z "${ONLY_OURS:-}" ] || exit 0
echo "milliseconds: registry $(xargs < "$lab/peer.$mebibytes")"
awk -v ours="$(median store.$mebibytes)" -v theirs="$(median peer.$mebibytes)" 'BEGIN { printf "ratio of the medians: %.2f\n", ours / theirs }'
