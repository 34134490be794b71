# shellcheck shell=bash disable=SC2154 # hosts.sh sets the variables.
# Local volumes on the test hosts. The long runs are in tests/local-volumes.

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

case_local_volumes() {
  local before
  engine 1 run --rm --network none -v files:/d "$image" sh -c 'cd /d; seq 99999 > a; ln a b; ln -s /etc/passwd c; mkfifo d; truncate -s 64M e; chown 70:71 . a; chmod 2750 . a'
  before=$(fingerprint 1 files)
  until_true 30 "the agent reports an existing volume" prints h1=UNCLAIMED copies_of files
  serve keeper --mount type=volume,src=files,dst=/d --restart-condition none
  is "the task starts with the data" "$(host_of keeper)" 1

  swarm volume move files --to h2
  is "a move keeps everything" "$(host_of keeper) $(copies_of files) $(fingerprint 2 files)" "2 h1=STALE h2=CLAIMED $before"
  is "holes too" "$(du -k "$(data_of 2 files)/e" | cut -f1)" 0
  refuses "is not empty" swarm volume move files --to h1

  swarm volume backup files "$lab/files.tgz"
  head -c -4 "$lab/files.tgz" | refuses truncated swarm volume restore files - --force
  swarm volume restore files "$lab/files.tgz" --node h0
  is "so does a restore" "$(host_of keeper) $(fingerprint 0 files)" "0 $before"

  refuses "in use by keeper.1" swarm volume rm files --node h0
  swarm volume rm files --node h1
  swarm volume rm files --node h2
  is "stale copies are deleted" "$(copies_of files) $(engine 1 volume ls -qf name=files)" "h0=CLAIMED "
}
