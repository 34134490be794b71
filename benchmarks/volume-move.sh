#!/usr/bin/env bash
# Times "swarmctl volume move" between two workers beside "tar | nc" between the same hosts. As root; needs netcat-openbsd and what tests/networks/hosts.sh needs.
#   benchmarks/volume-move.sh [ROUNDS]    needs 10 GiB of disk space, and 3 more per round
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
export LAB=${LAB:-/tmp/swarm-move}
# shellcheck source=../tests/networks/hosts.sh
. "$(dirname "$0")/../tests/networks/hosts.sh"
rounds=${1:-5}
flags='--numeric-owner --xattrs --sparse'

now() { date +%s%3N; }
median() { printf '%s\n' "$@" | sort -n | sed -n "$((($# + 1) / 2))p"; }
memory() { local host; for host in 0 1 2; do awk '/VmHWM/ { printf " %d", $2 / 1024 }' "/proc/$(cat "$lab/agent$host.pid")/status"; done; }

# compare NAME ROUNDS COMMAND: the command fills the volume.
compare() {
  local source=$lab/engine1/data/volumes/$1/_data ours=() piped=() synced=() begin round copy
  engine 1 volume create "$1" > /dev/null
  (cd "$source" && sh -c "$3")
  for round in $(seq "$2"); do
    # Copies are kept until the end: ext4 allocates inodes slowly next to recently deleted ones.
    copy=$lab/engine2/$1-$round
    mkdir "$copy"
    sync
    on 2 sh -c "nc -dl 9000 | tar $flags -xC $copy" &
    until_true 10 "nc listens" prints :9000 on 2 ss -ltn > /dev/null
    begin=$(now)
    on 1 sh -c "tar $flags -cC $source . | nc -N $(address 2) 9000"
    wait $!
    piped+=($(($(now) - begin)))
    sync -f "$copy"
    synced+=($(($(now) - begin)))

    begin=$(now)
    swarm volume move "$1" --from h1 --to h2 > "$lab/move.log" 2>&1 || { cat "$lab/move.log"; return 1; }
    ours+=($(($(now) - begin)))
    mv "$lab/engine2/data/volumes/$1/_data" "$copy/moved"
    mkdir "$lab/engine2/data/volumes/$1/_data"
  done
  awk -v name="$1" -v ours="$(median "${ours[@]}")" -v piped="$(median "${piped[@]}")" -v synced="$(median "${synced[@]}")" -v memory="$(memory)" 'BEGIN {
    printf "%s: move %d ms; tar | nc %d ms (ratio %.2f), with sync %d ms (ratio %.2f); peak MiB of manager, source, target:%s\n", name, ours, piped, ours / piped, synced, ours / synced, memory }'
}

use_lab > /dev/null
echo "peak MiB before:$(memory)"
compare one-gib "$rounds" 'head -c 1G /dev/urandom > file'
compare three-gib 1 'head -c 3G /dev/urandom > file'
# shellcheck disable=SC2016 # Expanded by the inner shell.
compare small-files "$rounds" 'for d in $(seq 100); do mkdir $d; head -c 1000K /dev/urandom | split -a 3 -b 1K - $d/; done'
