# shellcheck shell=bash disable=SC2154 # hosts.sh sets the variables.
# Helpers for local volumes on the test hosts.

host_of() { local host; for host in 0 1 2; do [ -z "$(container $host "$1")" ] || echo $host; done; }
data_of() { echo "$lab/engine$1/data/volumes/$2/_data"; }
copies_of() { swarm volume ls --local 2> /dev/null | awk -v name="$1" '$1 == name { print $2 "=" $3 }' | xargs; }

# fingerprint HOST VOLUME: names, content, owners, modes, times, links and extended attributes.
fingerprint() { on "$1" tar -C "$(data_of "$@")" -c --sort=name --numeric-owner --xattrs --xattrs-include='*' --pax-option='exthdr.name=x,exthdr.mtime=0,delete=atime,delete=ctime' . | cksum; }

# refuses PATTERN COMMAND...
refuses() {
  local output
  if output=$("${@:2}" 2>&1); then echo "FAILED: ${*:2} succeeded: $output"; return 1; fi
  is "refused: $1" "$output" "*$1*"
}
