# shellcheck shell=bash disable=SC2154 # run.sh sets the variables.
# Affinity policies and archives, as an operator uses them.

# seed HOST VOLUME COMMAND
seed() {
  engine "$1" run --rm --network none -v "$2:/d" -w /d "$image" sh -c "$3"
  until_true 30 "h$1 has volume $2" prints "h$1=" copies_of "$2"
}

part_policies() {
  seed 1 notes 'echo one > f'
  seed 2 notes 'echo two > f'
  swarm service create --name strict --image "$image" --mount type=volume,src=notes,dst=/d \
    --publish mode=host,published=8099,target=80
  until_true 30 "require asks for a choice" prints 'unclaimed copies on h1, h2' swarm service explain strict
  swarm volume claim notes --node h2
  until_true 30 "and uses the chosen copy" prints two inside 2 strict 'cat /d/f'
  swarm node drain h2
  until_true 30 "require waits for a drained node" prints 'volume move notes' swarm service explain strict
  swarm node drain h2 --move-volumes --dry-run
  swarm node drain h2 --move-volumes
  is "the move avoids the other copy" "$(inside 0 strict 'cat /d/f')" two
  swarm node activate h2
  swarm volume rm notes --node h1
  swarm volume rm notes --node h2

  swarm service update strict --volume-affinity prefer --force --detach=false -q
  is "prefer waits for the old task's host port" "$(host_of strict)" 0
  is "the plan warns" "$(swarm node drain h0 --dry-run)" '*leaves volume notes behind on h0*'
  is "the docker CLI warns" "$(api 0 service update -d --no-resolve-image --constraint-add node.hostname==h1 strict 2>&1)" '*leaves volume notes behind on h0*'
  until_true 60 "the claim follows the task" prints 'h0=STALE h1=CLAIMED' copies_of notes
  swarm volume ls --local
  refuses "cannot run on h0" swarm volume claim notes --node h0
  until_true 60 "the update ends" prints '^completed' api 0 service inspect strict -f '{{.UpdateStatus.State}}'
  swarm service update strict --constraint-rm node.hostname==h1
  swarm volume claim notes --node h0
  is "the task returns to the old data" "$(inside 0 strict 'cat /d/f')" two

  on 2 mount -t tmpfs only /mnt
  on 2 mkdir /mnt/only
  serve bound --mount type=bind,src=/mnt/only,dst=/d --restart-delay 100ms
  is "a task finds the only node with its bind path" "$(host_of bound)" 2
  refuses "bind mount /mnt/only" swarm node drain h2 --move-volumes
  swarm volume release /mnt/only
}

part_archives() {
  local before task
  # shellcheck disable=SC2016 # Expanded in the container.
  seed 1 docs 'head -c 50000000 /dev/urandom > big; echo a > é; echo b > "$(printf "\\377\\n")"'
  serve writer --mount type=volume,src=docs,dst=/d
  before=$(fingerprint 1 docs) task=$(container 1 writer)
  swarm volume backup docs - --live --no-compress > "$lab/docs.tar"
  refuses "is not empty" swarm volume restore docs "$lab/docs.tar"
  refuses truncated swarm volume restore docs <(head -c 9000000 "$lab/docs.tar") --force
  refuses "outside the volume" swarm volume restore docs <(tar -cP "$lab/resolv0.conf") --force
  refuses "not gzip" swarm volume restore docs <(tar -cJ -C "$lab" resolv0.conf) --force
  refuses "FILE $lab/none/x" swarm volume backup docs "$lab/none/x"
  engine 1 run -d --name stranger --network none -v docs:/d "$image" > /dev/null
  refuses "standalone container stranger" swarm volume move docs --to h2
  engine 1 rm -f stranger > /dev/null
  is "none of that stopped the task or changed the data" "$(container 1 writer) $(fingerprint 1 docs)" "$task $before"

  refuses "No space left" swarm volume backup docs /dev/full
  until_true 60 "the task comes back" runs writer
  stalled_backup
  end "$lab/client.pid" KILL
  until_true 60 "also if the client is killed" runs writer
  stalled_backup
  end "$lab/agent0.pid" KILL
  until_true 90 "or its manager" prints . container 1 writer
  end "$lab/client.pid" KILL
  start_agent 0
  until_true 90 "three managers" three_managers

  stalled_backup
  engine 1 run --rm --network none -v docs:/d "$image" true
  timeout 60 cat "$lab/pipe" > /dev/null
  until_true 30 "a container that runs meanwhile fails the backup" grep 'mounted volume docs' "$lab/client.log"
  until_true 60 "the task comes back" runs writer

  inside 1 writer 'rm /d/big; touch /d/extra'
  swarm volume restore docs "$lab/docs.tar" --force
  is "a restore replaces the content" "$(fingerprint 1 docs)" "$before"
}

# Starts a backup into a pipe that nobody reads.
stalled_backup() {
  rm -f "$lab/pipe"
  mkfifo "$lab/pipe"
  "$swarmctl" --socket "$lab/node0/swarmd.sock" volume backup docs - 1<> "$lab/pipe" 2> "$lab/client.log" &
  echo $! > "$lab/client.pid"
  disown
  until_true 60 "a backup is running" tar_of 1
  is "its user is stopped" "$(container 1 writer)" ""
}
