# shellcheck shell=sh
# Precedes each preset's script, which runs in the task with "sh -e". The arguments are the action, and then the
# task's mounts, outermost first: +PATH for the one that the dump stands for, and -PATH for any other.
#   describe  prints the versions and the data directories, as lines with tabs
#   dump      prints the dump
#   check     needs no server, and exits with 3 if the image cannot load a dump of dump_version and dump_extensions
#   ready     checks too, and waits for the server
#   load      reads the dump, and then runs the SQL in own_accounts, which only the copy of another database has
action=$1
shift
export LC_ALL=C

fail() {
  printf '%s\n' "$*" >&2
  exit 1
}

refuse() {
  printf '%s\n' "$*" >&2
  exit 3
}

# The first two numbers of a version as one, which can be compared.
rank_of() {
  numbers=${1%%[!0-9.]*}
  major=${numbers%%.*}
  minor=${numbers#"$major"}
  minor=${minor#.}
  minor=${minor%%.*}
  minor=${minor#0}
  echo $((${major:-0} * 1000 + ${minor:-0}))
}

require_programs() {
  for program; do
    command -v "$program" > /dev/null || fail "the image has no $program; use the mode command with your own commands"
  done
}

# value_of VALUE FILE: a check does not log in, and may have no secrets.
value_of() {
  if [ -n "$1" ]; then
    printf '%s' "$1"
  elif [ -n "$2" ] && [ "$action" != check ]; then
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
    describe | dump) limit=120 ;;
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

# locate PATH MOUNT...: sets holder to the mount that has the path, and below to the rest of the path.
locate() {
  data=$(resolve "$1")
  shift
  holder=
  for mount; do
    root=$(resolve "${mount#?}")
    case $data/ in "$root"/*) holder=$mount below=${data#"$root"} ;; esac
  done
}

print_directory() {
  locate "$@"
  [ -z "$holder" ] || printf 'directory\t%s\t%s\n' "${holder#?}" "${below#/}"
}

# A restore of the dumped mount would not set aside a data directory in another, which a load overwrites for good.
require_dumped_mount() {
  locate "$@"
  case $holder in
    -*) fail "the server has its data in the mount at ${holder#?}; name that path in the label swarmorleans.backup" ;;
  esac
}
