# shellcheck shell=sh
# Precedes each preset's script, which runs in the task with "sh -e". The arguments are ready, dump or load, and then
# the task's mounts, outermost first: +PATH for the one that the dump stands for, and -PATH for any other.
action=$1
shift
export LC_ALL=C

fail() {
  printf '%s\n' "$*" >&2
  exit 1
}

require_programs() {
  for program; do
    command -v "$program" > /dev/null || fail "the image has no $program; use the mode command with your own commands"
  done
}

# value_of VALUE FILE
value_of() {
  if [ -n "$1" ]; then
    printf '%s' "$1"
  elif [ -n "$2" ]; then
    cat < "$2"
  fi
}

# The entry point runs the server that initializes a volume as its child, and replaces itself with the real one.
is_main_process() {
  read -r name < /proc/1/comm
  case $name in
    docker-init | tini | dumb-init)
      read -r child _ < /proc/1/task/1/children
      read -r name < "/proc/$child/comm"
      ;;
  esac
  [ "$name" = "$1" ]
}

await_server() {
  case $action in
    dump) limit=120 ;;
    *) limit=900 ;;
  esac
  waited=0
  until is_ready > /dev/null 2>&1; do
    [ $waited -lt $limit ] || fail "the server accepts no connections after ${limit}s"
    waited=$((waited + 1))
    sleep 1
  done
}

resolve() { readlink -f "$1" 2> /dev/null || printf '%s' "${1%/}"; }

# A restore sets aside only the mount that the dump stands for. A load would overwrite the data in any other for good.
require_dumped_mount() {
  data=$(resolve "$1")
  shift
  holder=
  for mount; do
    case $data/ in "$(resolve "${mount#?}")"/*) holder=$mount ;; esac
  done
  case $holder in
    -*) fail "the server has its data in the mount at ${holder#?}; name that path in the label swarmorleans.backup" ;;
  esac
}
