# shellcheck shell=bash disable=SC2154 # run.sh sets the variables.
# Live takeovers and handbacks.

checksums() { find "$(swarm_directory 0)/certificates" -type f -exec md5sum {} + | sort; ls "$lab/node0" 2>&1 || true; }

# take_over MANAGERS
take_over() {
  local host before
  before=$(checksums)
  migrate 0 check
  said 'service app_watcher: mounts docker.sock'
  is "check names one service, and changes nothing" "$(grep -c '  - service ' "$lab/migrate.log") $([ "$(checksums)" = "$before" ] && echo same)" '1 same'
  identity engine 0 > "$lab/identity"
  inspected engine 0 > "$lab/services"
  remember
  migrate 0 from-docker
  echo "  the control API was unavailable for at most $(seconds_between Freezing 'Waiting for the nodes') s"
  for ((host = 1; host < $1; host++)); do
    said "swarmd migrate join --join-addr $(address 0):2377 --join-token $(join_token manager)"
    cp "$lab/migrate.log" "$lab/takeover.log"
    add_swarmd "$host" manager
    cp "$lab/takeover.log" "$lab/migrate.log"
  done
  taken_over "$1"
}

taken_over() {
  local host
  until_true 60 "swarmd has $1 managers" managers "$1" api 0
  for ((host = 0; host < $1; host++)); do until_true 120 "docker.sock has the swarm's API on h$host" watches "$host"; done
  until_true 60 "the services run" settled api 0
  kept "after the takeover" app_watcher
  is "the service with docker.sock has restarted once on each manager" "$(api 0 service ps -q app_watcher | wc -l)" $((2 * $1))
  diff "$lab/identity" <(identity api 0)
  # When Docker's leader changes, the new one writes some services again.
  diff <(jq -S "${founder:+map(del(.UpdatedAt, .Version)) |} ." "$lab/services") <(inspected api 0 | jq -S "${founder:+map(del(.UpdatedAt, .Version)) |} .")
  echo "  ids, tokens, root CA and service specs are unchanged"
  has_given_up api 0
  [ ! -s "$lab/key" ] || is "autolock has the same key" "$(api 0 swarm unlock-key -q)" "$(cat "$lab/key")"
}

redeploy() {
  remember
  deploy api 0
  swarm stack deploy --detach --resolve-image never -c "$here/stack.yml" app > /dev/null
  sleep 5
  kept "after redeploying the stack with docker and swarmctl"
  api 0 node update --label-add checked=yes h0 > /dev/null
}

add_service() {
  echo added-later | api 0 secret create later - > /dev/null
  api 0 network create -d overlay later > /dev/null
  create api 0 later --secret later --secret password --network later --network shop --endpoint-mode dnsrr --update-monitor 1s --label swarmorleans.rebalance=true any:1
  until_true 120 "a new service runs" settled api 0
}

later_tasks() { local host; for host in "${hosts[@]}"; do engine "$host" ps -q -f name=later | xargs -r -I{} docker -H "unix://$lab/engine$host/socket" exec {} sh -c "$1"; done | xargs; }
is_updated() { [ "$(engine 0 service inspect -f '{{.UpdateStatus.State}}' later)" = completed ]; }

# handed_back MANAGERS [HOST]
handed_back() {
  local host
  until_true 60 "Docker has $1 managers" managers "$1" engine 0
  for ((host = 0; host < $1; host++)); do until_true 120 "docker.sock has the swarm's API on h$host" watches "$host"; done
  until_true 60 "the services run" settled engine 0
  kept "after the handback" app_watcher
  has_given_up engine 0
  is "no redirect is left" "$(on 0 nft list tables | grep -c handback || true)" 0
  is "no secret is on a disk unencrypted" "$(grep -rlE 'added-late[r]|swordfis[h]' "$lab"/node? "$lab"/engine?/data/swarm/{raft,certificates} 2> /dev/null; find "$lab"/engine?/data/swarm/raft -name '*-v3' 2> /dev/null)" ''
  [ ! -s "$lab/key" ] || is "autolock is on" "$(engine 0 info -f '{{.Swarm.Cluster.Spec.EncryptionConfig.AutoLockManagers}}')" true
}

use_under_docker() {
  engine 0 service scale --detach later=2 > /dev/null
  engine 0 service update --detach --no-resolve-image --env-add ROUND=2 later > /dev/null
  until_true 120 "Docker has scaled and updated the new service" is_updated
  until_true 60 "the services run" settled engine 0
  # shellcheck disable=SC2016 # The container's shell expands it.
  is "its tasks have both secrets" "$(later_tasks 'echo $ROUND; cat /run/secrets/*')" '2 added-later swordfish 2 added-later swordfish'
}

# there_and_back NODES MANAGERS [FLAGS OF INIT...]
there_and_back() {
  form "$@"
  fill
  start_traffic
  take_over "$2"
  redeploy
  add_service
  remember
  migrate 0 to-docker
  said 'Docker lacks rebalance, which is dropped from later'
  handed_back "$2"
  stop_traffic
  use_under_docker
}

part_single() { there_and_back 1 1; }
part_three() { there_and_back 3 3; }
# On a follower that has joined, with a renewed certificate, which makes its manager offer no ALPN.
part_follower() { founder=1 rotates=yes there_and_back 3 2; }
part_locked() {
  there_and_back 3 1 --autolock
  is "Docker has the same unlock key" "$(engine 0 swarm unlock-key -q)" "$(cat "$lab/key")"
}

recorded() { jq -r .Step "$lab/node$1/migration.json" 2> /dev/null || true; }

# kill_at HOST COMMAND TEXT [FLAGS...]: runs the command, and kills it as soon as its journal has the text.
kill_at() {
  arguments "$1" "$2"
  # shellcheck disable=SC2016 # Perl expands these.
  perl -e 'my ($file, $text, @line) = @ARGV; my $pid = fork or exec @line;
    until (waitpid($pid, 1)) { if (open(my $f, $file)) { if (<$f> =~ /$text/) { kill 9, $pid; waitpid($pid, 0); exit } } select(undef, undef, undef, 0.001) } exit 1' \
    "$lab/node$1/migration.json" "$3" "${line[@]}" "${@:4}" > "$lab/killed.log" 2>&1 < /dev/null || { cat "$lab/killed.log"; echo "FAILED: the command ended before $3"; return 1; }
}

# kill_after HOST COMMAND STEP
kill_after() {
  kill_at "$1" "$2" "\"$3\""
  is "killed after step $3" "$(recorded "$1")" "$3"
}

part_crash() {
  local step
  form 3 3 --autolock
  fill
  start_traffic
  identity engine 0 > "$lab/identity"
  inspected engine 0 > "$lab/services"
  remember
  for step in Saved ConstraintsReplaced ManagersDemoted TrialPassed Unlocked CertificateReplaced Frozen; do kill_after 0 from-docker $step; done
  refused 'the point of no return has passed' 0 from-docker --undo
  prints 'a migration is unfinished' on 0 "$swarmd" -d "$lab/node0"
  for step in Imported Released; do kill_after 0 from-docker $step; done
  # Longer than the engine waits for its worker's certificate.
  sleep 40
  rm "$lab"/node0/*.copy
  kill_after 0 from-docker Started
  migrate 0 from-docker
  add_swarmd 1 manager
  add_swarmd 2 manager
  taken_over 3
  add_service
  remember
  for step in Planned OthersDemoted Stopped HandedBack ManagersPromoted Locked; do kill_after 0 to-docker $step; done
  migrate 0 to-docker
  handed_back 3
  stop_traffic
  use_under_docker
}

has_tried_to_rejoin() { prints 'failed to rejoin' tail -n "+$(($1 + 1))" "$lab/engine0/log" || engine 0 node ls; }

# Killed when the engine has just been promoted, with the redirect of its join address in place.
part_rejoin() {
  local pid lines
  founder=1 form 2 2
  create engine 0 web --mode global any:1
  until_true 120 "the services run" settled engine 0
  remember
  migrate 0 from-docker > /dev/null
  lines=$(wc -l < "$lab/engine0/log")
  arguments 0 to-docker
  "${line[@]}" > /dev/null < /dev/null &
  pid=$!
  until prints swarm-manager openssl x509 -noout -subject -in "$(swarm_directory 0)/certificates/swarm-node.crt"; do kill -0 $pid; done
  kill -KILL $pid
  prints swarm_handback on 0 nft list tables
  until_true 60 "the engine has tried to start its manager" has_tried_to_rejoin "$lines"
  migrate 0 to-docker
  until_true 60 "Docker has 2 managers" managers 2 engine 0
  is "no redirect is left" "$(on 0 nft list tables | grep -c handback || true)" 0
  until_true 60 "the services run" settled engine 0
  kept "after a resumed handback"
}

swarm_unlock() { swarm cluster unlock < "$lab/key"; }

# The handover's port is taken after every reversible step is done.
part_undo() {
  form 3 3 --autolock
  fill
  start_traffic
  inspected engine 0 | jq -S 'map(.Spec)' > "$lab/services"
  remember
  kill_after 0 from-docker Unlocked
  detach 0 "$lab/squatter.pid" /dev/null busybox httpd -f -h "$lab/image/www" -p "$(jq -r .PeerAddress "$lab/node0/migration.json")"
  refused 'Docker manages the swarm as before' 0 from-docker
  end "$lab/squatter.pid"
  said "$(engine 0 swarm unlock-key -q | sed 's/+/[+]/g')"
  engine 0 swarm unlock-key -q > "$lab/key"
  managers 3 engine 0
  diff "$lab/services" <(inspected engine 0 | jq -S 'map(.Spec)')
  is "no label is left" "$(engine 0 node inspect -f '{{.Spec.Labels}}' h0 h1 h2 | xargs)" 'map\[\] map\[\] map\[disk:fast\]'
  prints swarm-manager openssl x509 -noout -subject -in "$(swarm_directory 0)/certificates/swarm-node.crt"
  kept "after a failure and its undo"
  kill_after 0 from-docker ManagersDemoted
  migrate 0 from-docker --undo
  managers 3 engine 0
  diff "$lab/services" <(inspected engine 0 | jq -S 'map(.Spec)')
  kept "after --undo"

  migrate 0 from-docker --save-to "$lab/node0/saved" > /dev/null
  "$swarmd" migrate unpack --passphrase-file "$lab/passphrase" "$lab/node0/saved" "$lab/backup"
  migrate 0 check --from-backup "$lab/backup" > /dev/null
  said ': 3 nodes, 7 services'
  swarm service create --name private --image any:1 --replicas 0 --publish 127.0.0.1:9000:80 > /dev/null
  refused 'would publish the ports of private on all addresses' 0 to-docker > /dev/null
  swarm service rm private > /dev/null
  until_true 60 "without that service, nothing blocks a handback" migrate 0 to-docker --dry-run
  kill_after 0 to-docker Stopped
  migrate 0 to-docker --undo
  on 0 sh -c "$(start_command 0)"
  until_true 60 "swarmd is unlocked" swarm_unlock
  until_true 60 "it manages the swarm again" settled api 0
  kept "after a handback was undone" app_watcher
  stop_traffic
}

restart_engine() { end "$lab/engine0/pid"; start_engine 0; }
stale() { engine 0 service inspect -f "$1" stale; }

part_faults() {
  form 3 3
  create engine 0 stale --replicas 2 --constraint node.role==manager --update-delay 20s any:1
  until_true 120 "the services run" settled engine 0
  # New registry credentials alone replace no task.
  curl -fsS --unix-socket "$lab/engine0/socket" http://localhost/v1.41/services/stale | jq .Spec | curl -fsS --unix-socket "$lab/engine0/socket" -H 'Content-Type: application/json' -H 'X-Registry-Auth: e30=' -d @- \
    "http://localhost/v1.41/services/stale/update?version=$(stale '{{.Version.Index}}')" > /dev/null
  [ "$(stat -fc %T "$lab")" = tmpfs ] || refused 'is on a tmpfs' 0 from-docker --save-to /dev/shm/swarm.copy > /dev/null
  kill_after 0 from-docker TrialPassed
  grep -q 'service stale: its tasks have an older spec' "$lab/killed.log"
  is "the takeover has waited for the update that it caused" "$(stale '{{.UpdateStatus.State}}')" completed

  engine 2 swarm leave > /dev/null
  engine 0 node rm --force h2 > /dev/null
  kill_at 0 from-docker '"IsUndoing":true' --undo
  refused 'the earlier takeover is undone' 0 from-docker
  managers 2 engine 0
  is "an interrupted undo is finished, without a removed node" "$(stale '{{index .Spec.TaskTemplate.Placement.Constraints 0}}')" node.role==manager

  kill_after 0 from-docker CertificateReplaced
  restart_engine
  refused 'not running as a manager; restart Docker' 0 from-docker --undo
  restart_engine
  until_true 120 "the engine is a manager again" managers 1 engine 0
  migrate 0 from-docker --undo
  until_true 120 "the services run" settled engine 0

  migrate 0 from-docker > /dev/null
  kill_after 0 to-docker OthersDemoted
  swarm service create --name private --image any:1 --replicas 0 --publish 127.0.0.1:9000:80 > /dev/null
  refused 'would publish the ports of private' 0 to-docker
  swarm service rm private > /dev/null
  migrate 0 to-docker
  until_true 60 "a late blocker has not stopped swarmd, and Docker has 2 managers" managers 2 engine 0
}
