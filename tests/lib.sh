# shellcheck shell=bash
# Helpers for test scripts that start swarms.

# Exit status of a check that cannot run on this machine.
SKIPPED=77

# Runs the calling script again in private network, UTS, mount and PID namespaces, and sets $work to a scratch directory.
# Every process that the script starts ends with it, and PIDs in stored state never name a process of this machine.
isolate() { # ARGUMENT...
  if [ $$ != 1 ]; then
    [ "$(id -u)" = 0 ] || { echo 'skipped: needs root'; exit $SKIPPED; }
    local status=0
    work=$(mktemp -d)
    chmod 755 "$work"
    work=$work unshare --net --uts --pid --mount-proc --kill-child "$0" "$@" || status=$?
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

# Prints an archive of the image notes:1, which has one file.
small_image() (
  mkdir "$work/image" && cd "$work/image" || exit
  echo recorded > note
  tar -b 1 -cf layer.tar note
  printf '{"architecture":"amd64","os":"linux","config":{},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
    "$(sha256sum layer.tar | cut -d ' ' -f 1)" > config.json
  echo '[{"Config":"config.json","RepoTags":["notes:1"],"Layers":["layer.tar"]}]' > manifest.json
  tar -c manifest.json config.json layer.tar
)
