# shellcheck shell=bash disable=SC2154,SC2034 # run.sh sets and reads the variables.
# Moves during which something is killed, or the target's disk fills up.

tar_of() { pgrep -P "$(cat "$lab/agent$1.pid")" -f '^tar .*--directory|/tar .*--directory'; }
leader() { swarm node ls | awk '/REACHABLE \*/ { print substr($2, 2) }'; }
is_idle() { local list; list=$(swarm volume ls --local) && [[ $list != *" to h"[012]": "* ]]; }

# Starts a move from $from to $to, and suspends the source's tar in the middle of it.
suspended_move() {
  local deadline=$((SECONDS + 60))
  "$swarmctl" --socket "$lab/node$entry/swarmd.sock" volume move big --to "h$to" > "$lab/client.log" 2>&1 &
  echo $! > "$lab/client.pid"
  disown
  until tar_of "$to" > /dev/null; do [ $SECONDS -lt $deadline ] || { cat "$lab/client.log"; return 1; }; sleep 0.01; done
  suspended=$(tar_of "$from")
  kill -STOP "$suspended"
}

resume() { kill -CONT "$suspended" 2> /dev/null || true; }

# settles_on HOST: there is one claimed copy, it is complete, and the task uses it.
settles_on() {
  local host
  until_true 180 "the move ends" is_idle
  until_true 90 "three managers" three_managers
  is "h$1 has the only claimed copy, complete" "$(copies_of big | grep -o 'h.=CLAIMED') $(host_of holder) $(fingerprint "$1" big)" "h$1=CLAIMED $1 $expected"
  for host in 0 1 2; do
    until_true 60 "h$host has no staging volume" fails prints staging engine $host volume ls > /dev/null
    [ $host = "$1" ] || [[ $(copies_of big) != *h$host* ]] || swarm volume rm big --node h$host > /dev/null
  done
  tail -n 1 "$lab/client.log"
  from=$1 to=$((($1 + 1) % 3)) entry=$((($1 + 2) % 3))
}

part_faults() {
  local from=1 to=2 entry=0 expected suspended victim volumes
  seed 1 big 'head -c 400000000 /dev/urandom > f; mkdir many; cd many; seq 2000 | xargs touch'
  expected=$(fingerprint 1 big)
  serve holder --mount type=volume,src=big,dst=/d

  for victim in source target leader; do
    echo "-- the $victim is killed"
    suspended_move
    case $victim in source) victim=$from ;; target) victim=$to ;; *) victim=$(leader) ;; esac
    end "$lab/agent$victim.pid" KILL
    resume
    entry=$(((victim + 1) % 3))
    until_true 90 "h$victim is down" prints "h$victim .* DOWN" swarm node ls
    start_agent "$victim"
    settles_on $to
  done

  echo "-- the client is killed"
  suspended_move
  end "$lab/client.pid" KILL
  resume
  settles_on $to

  echo "-- the target stays away"
  suspended_move
  end "$lab/agent$to.pid" KILL
  resume
  until_true 180 "the move is rolled back" grep 'was rolled back' "$lab/client.log"
  start_agent $to
  settles_on $from

  echo "-- the target's disk fills up"
  volumes=$lab/engine$to/data/volumes victim=$to
  on $to mount -t tmpfs -o size=450m small "$volumes"
  suspended_move
  on $to fallocate -l 100M "$volumes/filler"
  resume
  until_true 60 "the client is told" grep 'the disk is full' "$lab/client.log"
  settles_on $from
  refuses "not enough space" swarm volume move big --to "h$victim"
  on "$victim" umount "$volumes"
}
