#!/usr/bin/env bash
# Kills swarmd at each step of a first start or of a manager's join, and checks that the same command then succeeds. As root.
# A step is the appearance of a file in the state directory, with an optional delay in seconds: FILE[+DELAY].
# Usage: tests/startup.sh init|join [BIN_DIR], where BIN_DIR has swarmd and swarmctl; by default the Release build. STEPS overrides the steps.
set -euo pipefail
# shellcheck source=tests/lib.sh
. "$(dirname "$0")/lib.sh"
[[ ${1:-} =~ ^(init|join)$ ]] || { echo "usage: $0 init|join [BIN_DIR]" >&2; exit 2; }
isolate "$@"
root=$(realpath "$(dirname "$0")/..")
PATH=${2:-$root/artifacts/bin/Node/release:$root/artifacts/bin/Cli/release}:$PATH
export SWARM_SOCKET=$work/m1/swarmd.sock
steps='certificates certificates/swarm-node.key raft raft/address raft/address+0.3 raft/members raft/members+0.1 raft/members+0.5 worker'

start() { # NUMBER FLAG...
  swarmd -d "$work/m$1" --hostname "m$1" --executor process --listen-remote-api "127.0.0.1:424$1" "${@:2}" >> "$work/m$1.log" 2>&1 &
  pids[$1]=$!
}
crash() { kill -KILL "${pids[$1]}"; wait "${pids[$1]}" 2> /dev/null || true; }
managers() { await "$1 managers after a kill at $step" prints "$1" ' READY .* REACHABLE' swarmctl node ls; }
interrupt() { # NUMBER FLAG...
  local deadline=$((SECONDS + 120))
  start "$@"
  until [ -e "$work/m$1/${step%+*}" ]; do
    [ $SECONDS -lt $deadline ] || fail "$step never appeared"
    sleep 0.003
  done
  [[ $step != *+* ]] || sleep "${step#*+}"
  crash "$1"
  # The worst case of this step: the file is created, but not written yet.
  [ "$step" != raft/members ] || : > "$work/m$1/$step"
  restart "$@"
}
restart() { # NUMBER FLAG...
  : > "$work/m$1.log"
  start "$@"
  await "m$1 after a kill at $step" grep -q ' is ready at ' "$work/m$1.log"
  managers "$1"
}

for step in ${STEPS:-$steps}; do
  pids=()
  if [ "$1" = init ]; then
    interrupt 1
  else
    start 1
    managers 1
    join=(--join-addr 127.0.0.1:4241 --join-token "$(swarmctl cluster inspect default | sed -n 's/ *Manager: //p')")
    interrupt 2 "${join[@]}"
    cp "$work/m2/raft/members" "$work/members"
    interrupt 3 "${join[@]}"

    # Too brief to hit with a kill: the leader has added m3, whose own member list still lacks it.
    crash 3
    cp "$work/members" "$work/m3/raft/members"
    restart 3
  fi
  await 'a write' swarmctl cluster update default --taskhistory 3
  for n in "${!pids[@]}"; do crash "$n"; done
  rm -r "$work"/m[123]*
  echo "ok: $1, killed at $step"
done
