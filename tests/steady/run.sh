#!/usr/bin/env bash
# Three managers and a worker with default timeouts keep their leader and their nodes in bad conditions, and still fail over.
#   tests/steady/run.sh stalls|busy|distant [MINUTES]
# stalls: each manager is suspended for 0.7 s every 6 s. busy: 20 busy loops. distant: 150 ms round trips.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
programs=${BUILT:-$here/../../artifacts/bin} condition=$1 seconds=$((${2:-10} * 60)) work=$(mktemp -d) nodes=()
case $condition in stalls) port=24100 ;; busy) port=24200 ;; distant) port=24300 ;; *) echo "unknown condition: $condition" >&2; exit 2 ;; esac

finish() {
  { jobs -p | xargs -r kill -KILL; wait; } 2> /dev/null || true
  if [ "$1" = 0 ]; then rm -rf "$work"; else echo "FAILED; the logs are in $work"; fi
}
trap 'finish $?' EXIT

ctl() { "$programs/Cli/release/swarmctl" --socket "$work/n${entry:-0}/swarmd.sock" "$@"; }
token() { ctl cluster inspect default --output json | grep -o "\"$1\": *\"[^\"]*\"" | cut -d'"' -f4; }
count() { cat "$work"/n?.log | grep -cE "$1" || true; }
is_ready() { [ "$(count 'node is ready')" = "$1" ] && [ "$(count 'silo active')" -ge "$2" ]; }
within() { local end=$((SECONDS + $1)); until "${@:2}" > /dev/null 2>&1; do [ $SECONDS -lt $end ] || return 1; sleep 0.2; done; }

start() { # NUMBER [ROLE]
  local listen=$((port + $1)) join=()
  [ $# = 1 ] || join=(--join-addr "127.0.0.1:$port" --join-token "$(token "$2")")
  if [ "$condition" = distant ]; then
    listen=$((listen + 10))
    perl "$here/delay-proxy.pl" $((port + $1)) $listen 0.075 &
  fi
  "$programs/Node/release/swarmd" -d "$work/n$1" --hostname "n$1" --executor process --listen-remote-api "127.0.0.1:$listen" \
    --advertise-remote-api "127.0.0.1:$((port + $1))" "${join[@]}" > "$work/n$1.log" 2>&1 &
  nodes+=($!)
  within 120 is_ready $(($1 + 1)) $(($1 < 3 ? $1 + 1 : 3))
}

start 0; start 1 manager; start 2 manager; start 3 worker
ctl service create --name load --image none --command true --replicas 0 > /dev/null
end=$((SECONDS + seconds)) warm=$((SECONDS + 60)) writes=0 failures=0 down=0 before=
case $condition in
  busy) for _ in $(seq 20); do while [ $SECONDS -lt $end ]; do :; done & done ;;
  stalls) while [ $SECONDS -lt $end ]; do for n in 0 1 2; do kill -STOP "${nodes[n]}"; sleep 0.7; kill -CONT "${nodes[n]}"; sleep 1.3; done; done & ;;
esac

while [ $SECONDS -lt $end ]; do
  [ $SECONDS -lt $warm ] || before=${before:-$(count 'became the Raft leader')}
  entry=$((writes++ % 3))
  ctl service update load --label-add "write=$writes" > /dev/null || failures=$((failures + 1))
  [[ $(ctl node ls) != *DOWN* ]] || down=$((down + 1))
  sleep 2
done

elections=$(($(count 'became the Raft leader') - ${before:-1}))
echo "$condition: $elections elections after the first minute, $failures of $writes writes failed, a node was DOWN $down times," \
  "$(count 'session with manager .* ended') sessions ended, $(count 'silo was declared dead') silos restarted"

leader=$(ctl node ls | awk '/\*/ { print substr($2, 2) }')
kill -KILL "${nodes[leader]}"
entry=$(((leader + 1) % 3)) begin=$(date +%s%3N)
within 60 ctl service update load --label-add write=last 2> /dev/null
echo "a write is accepted $(($(date +%s%3N) - begin)) ms after the leader is killed"
within 60 ctl service rm load
is_removed() { [ -z "$(ctl service ls -q)" ]; }
within 60 is_removed
echo "$(count '  at [A-Z]') stack traces were logged"
[ $elections -le 1 ] && [ $down = 0 ] && [ "$(count '  at [A-Z]')" = 0 ]
