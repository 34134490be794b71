#!/usr/bin/env bash
# Checks exec, run and cp with the swarmctl on PATH. The environment selects the swarm.
# Usage: session.sh SERVICE. Its task runs with GREETING=hello.
# shellcheck disable=SC2016 # The task's shell expands them.
set -eu
service=$1 work=$(mktemp -d)
remote=/tmp/task-${work##*/}
trap 'jobs -p | xargs -r kill -KILL 2> /dev/null || true; rm -rf "$work" "$remote"' EXIT
cd "$work"

# shellcheck disable=SC2053 # The expectation is a pattern.
is() { if [[ $2 == $3 ]]; then echo "  $1"; else echo "FAILED: $1: expected $3, got \"$2\""; exit 1; fi; }
shell() { swarmctl exec "$service" -- sh -c "$1"; }
await() {
  local deadline=$((SECONDS + 90))
  until "$@"; do
    [ $SECONDS -lt $deadline ] || { echo "FAILED: timed out waiting for: $*"; tail -c 2000 out; exit 1; }
    sleep 0.1
  done
}
shows() { grep -qs "$1" out; }
has_size() { echo 'stty size' >&3; shows "$1"; }
no_one_off() { swarmctl task ls --all --output json > out && ! shows "$service.run"; }

streams() { # exec or run
  local status=0
  swarmctl "$1" -i -e 'EXTRA={{a b}}' -w /dev "$service" -- sh -c 'cat; echo "$GREETING $EXTRA $PWD" >&2; exit 7' < data > out 2> err || status=$?
  is "$1: half-closed input, standard error and exit status" "$status $(cat err)" '7 hello {{a b}} /dev'
  cmp data out

  swarmctl "$1" "$service" -- sh -c 'trap "exit 9" TERM; echo waiting; sleep 90 > /dev/null 2>&1 & wait' > out &
  await shows waiting
  kill -TERM $!
  wait $! || status=$?
  is "$1: a signal reaches the command" $status 9
}

terminal() { # exec or run
  local status=0
  rm -f out
  SHELL=/bin/sh script -qec "tty > device; stty rows 30 cols 100; stty -g > before; swarmctl $1 -it -e PS1=prompt: $service sh; status=\$?; stty -g > after; exit \$status" /dev/null < keys > out &
  exec 3> keys
  await shows prompt:
  await has_size '30 100'
  stty -F "$(cat device)" rows 41 cols 121
  await has_size '41 121'
  echo "sh -c 'echo asleep\$((6 * 7)); exec sleep 200'" >&3
  await shows asleep42
  printf '\003' >&3
  await reports_interrupt
  echo 'exit 3' >&3
  wait $! || status=$?
  exec 3>&-
  is "$1: terminal size, resize, Ctrl-C, and the restored mode" "$status $(cat after)" "3 $(cat before)"
}
reports_interrupt() { echo 'echo awake$((6 * 7))' >&3; shows awake42; }

head -c 3000000 /dev/urandom > data
mkfifo keys
for verb in exec run; do streams $verb; terminal $verb; done
is "a command that leaves its input unread" "$(yes | swarmctl exec -i "$service" sh -c 'mkdir -p /tmp; head -n 1'; echo $?)" $'y\n0'

mkdir -p 'tree/a b'
install -m 750 data 'tree/a b/é'
ln -s /nowhere tree/link
swarmctl cp tree "$service:$remote"
swarmctl cp "$service:$remote" back
is "cp: a tree, there and back" "$(diff -r --no-dereference tree back 2>&1; stat -c %a 'back/a b/é')" 750
is "cp: a missing file" "$(swarmctl cp "$service:$remote/none" . 2>&1; echo $?)" 'Error: *o such file*255'

# Its input is blocked, so the agent cannot read the end of the stream.
swarmctl exec -i "$service" sh -c "trap 'echo > $remote/hangup; exit' HUP; echo blocked; sleep 200 & wait" < /dev/zero > out &
await shows blocked
disown; kill -KILL $!
swarmctl run "$service" sh -c 'trap exit HUP; echo abandoned; sleep 200 & wait' > out &
await shows abandoned
disown; kill -KILL $!
await no_one_off
await shell "test -e $remote/hangup"
echo "  a killed client leaves neither its command nor its one-off task"
