#!/usr/bin/env bash
# Upgrades three managers and a worker by hand, from the last release to this tree. After each step services are made
# and scaled through every manager, and no task is started again. As root, on Linux; takes some minutes.
# Usage: tests/upgrade.sh [COMMIT]; by default the last release. OLD and NEW name programs swarmd that are built.
set -euo pipefail
cd "$(dirname "$0")/.."
[ "${UPGRADE_NETWORK:-}" ] || UPGRADE_NETWORK=1 exec unshare --net sh -c 'ip link set lo up; exec "$@"' sh "$0" "$@"

work=$(mktemp -d)
declare -A ids
cleanup() {
  local task
  for name in "${!ids[@]}"; do kill -KILL "${ids[$name]}" 2> /dev/null || true; done
  for task in $(tasks); do kill -KILL "$task" 2> /dev/null || true; done
  wait 2> /dev/null || true
  rm -rf "$work"
}
trap cleanup EXIT
fail() { echo "upgrade: $1" >&2; tail -n 20 "$work"/*.log >&2 || true; exit 1; }
say() { echo "== $1"; }
await() { for _ in $(seq 900); do if "${@:2}"; then return; fi; sleep 0.2; done; fail "not within three minutes: $1"; }

if [ -z "${OLD:-}" ]; then
  OLD=$(tests/build-release.sh "${1:-81d2715}" programs)/Node/release/swarmd
fi
if [ -z "${NEW:-}" ]; then
  for project in Node Cli; do dotnet build -c Release $project -v q > /dev/null; done
  NEW=$PWD/artifacts/bin/Node/release/swarmd
fi
control=${SWARMCTL:-$PWD/artifacts/bin/Cli/release/swarmctl}

swarmctl() { "$control" --socket "$work/$contact/swarmd.sock" "$@"; }
start() { # PROGRAM NAME PORT [OPTION...]
  "$1" -d "$work/$2" --hostname "$2" --executor process --listen-remote-api "127.0.0.1:$3" --election-timeout 3000 "${@:4}" >> "$work/$2.log" 2>&1 &
  ids[$2]=$!
}
upgrade() { # NAME PORT
  kill -TERM "${ids[$1]}"
  wait "${ids[$1]}" || true
  start "$NEW" "$@"
}
ready() { [ "$(swarmctl node ls 2> /dev/null | grep -c ' READY ')" = 4 ] && [ "$(swarmctl cluster status 2> /dev/null | grep -c ' REACHABLE')" = 3 ]; }
tasks() { pgrep --ns $$ --nslist net -xf 'sleep 86397' | sort -n || true; }
has() { [ "$(tasks | wc -l)" = "$1" ] && [ "$(swarmctl service ps "$2" 2> /dev/null | grep -c 'RUNNING *RUNNING')" = "$3" ]; }

# Through each manager in turn: both versions have to serve it, and find the tasks that there were.
use() { # STEP
  local before after
  before=$(tasks)
  for contact in m1 m2 m3; do
    swarmctl service create --name "$1-$contact" --image none --command sleep --args 86397 > /dev/null || fail "service create on $contact"
    await "a task made through $contact" has $(($(wc -l <<< "$before") + 1)) "$1-$contact" 1
    swarmctl service update "$1-$contact" --replicas 2 > /dev/null || fail "service update on $contact"
    await "a task more through $contact" has $(($(wc -l <<< "$before") + 2)) "$1-$contact" 2
    swarmctl service remove "$1-$contact" > /dev/null || fail "service remove on $contact"
    await "the end of both" has "$(wc -l <<< "$before")" web 6
  done
  after=$(tasks)
  [ "$before" = "$after" ] || fail "tasks were started again: $before, now $after"
  swarmctl cluster status | sed '/^$/d; s/^/   /'
}

say "from $("$OLD" --version) to $("$NEW" --version)"
contact=m1
start "$OLD" m1 4251
one() { swarmctl node ls 2> /dev/null | grep -q ' READY '; }
await 'the first manager' one
token() { swarmctl cluster inspect default | sed -n "s/.*$1: *\(SWMTKN[^ ]*\).*/\1/p"; }
join=(--join-addr 127.0.0.1:4251 --join-token)
start "$OLD" m2 4252 "${join[@]}" "$(token Manager)"
start "$OLD" m3 4253 "${join[@]}" "$(token Manager)"
start "$OLD" w1 4254 "${join[@]}" "$(token Worker)"
await 'four nodes' ready
swarmctl service create --name web --image none --replicas 6 --command sleep --args 86397 > /dev/null
await 'six tasks' has 6 web 6

leader=$(swarmctl cluster status | sed -n 's/.* \(m[123]\) .*REACHABLE \*.*/\1/p')
for name in $(printf '%s\n' m1 m2 m3 | grep -v "$leader") "$leader"; do
  say "manager $name$([ "$name" = "$leader" ] && echo ', the leader')"
  upgrade "$name" "425${name#m}"
  contact=$name
  await "all nodes after the upgrade of $name" ready
  use "after-$name"
done
say 'the worker'
upgrade w1 4254
await 'all nodes' ready
use after-w1
whole() { ! swarmctl cluster status | grep -q IMPAIRED; }
await 'managers that lack nothing' whole
echo 'upgraded, and no task was started again'
