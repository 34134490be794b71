# shellcheck shell=bash
# Helpers for test scripts that start swarms.

# Exit status of a check that cannot run on this machine.
SKIPPED=77

# Runs the calling script again in private network, mount and PID namespaces, and sets $work to a scratch directory.
# Every process that the script starts ends with it, and PIDs in stored state never name a process of this machine.
isolate() { # ARGUMENT...
  if [ $$ != 1 ]; then
    [ "$(id -u)" = 0 ] || { echo 'skipped: needs root'; exit $SKIPPED; }
    local status=0
    work=$(mktemp -d)
    chmod 755 "$work"
    work=$work unshare --net --pid --mount-proc --kill-child "$0" "$@" || status=$?
    rm -rf "$work"
    exit $status
  fi
  trap 'exit 130' INT TERM
  ip link set lo up
  mount -t tmpfs tmpfs /run
  mount -t tmpfs tmpfs /dev/shm
}

fail() { # MESSAGE
  tail -n 15 "$work"/*.log >&2 || true
  echo "FAILED: $1" >&2
  exit 1
}

await() { # DESCRIPTION COMMAND...
  local deadline=$((SECONDS + 180))
  until "${@:2}" > "$work/await.log" 2>&1; do
    [ $SECONDS -lt $deadline ] || fail "timed out waiting for $1"
    sleep 1
  done
}

# Succeeds if exactly COUNT lines of the command's output match.
prints() { # COUNT REGEX COMMAND...
  local output
  output=$("${@:3}") || return
  [ "$(grep -cE -- "$2" <<< "$output")" = "$1" ] || { echo "$output"; return 1; }
}
