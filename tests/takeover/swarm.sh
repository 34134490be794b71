# shellcheck shell=bash disable=SC2154 # hosts.sh and run.sh set the variables.
# A swarm of stock Docker engines on the test hosts, and the checks that its containers and traffic survive.
swarmd=$programs/Node/$build/swarmd
export DOCKER_SERVICE_PREFER_OFFLINE_IMAGE=1

lab_up() {
  local host
  create_hosts
  name_server "$(address "$user")"
  make_image
  for host in 0 1 2; do
    start_engine "$host"
    engine "$host" import --change 'ENTRYPOINT ["/bin/serve"]' "$lab/image.tar" any:1 > /dev/null
  done
}

swarm_directory() { echo "$lab/engine$1/data/swarm"; }
start_command() {
  echo "setsid $swarmd -d $lab/node$1 --listen-docker-api unix://$lab/swarm$1.socket --docker-socket unix:///var/run/docker.sock >> $lab/agent$1.log 2>&1 < /dev/null & echo \$! > $lab/agent$1.pid"
}

# arguments HOST COMMAND: sets "line" to the command line of swarmd migrate on that host.
arguments() {
  line=(nsenter -t "$(cat "$lab/host$1.pid")" -m -n -u "$swarmd" migrate "$2" -d "$lab/node$1")
  case $2 in
    check | join) line+=(--start-command "$(start_command "$1")") ;;
    from-docker) line+=(--start-command "$(start_command "$1")" --yes --passphrase-file "$lab/passphrase") ;;
    to-docker) line+=(--stop-command "kill \$(cat $lab/agent$1.pid) 2> /dev/null || true" --yes) ;;
  esac
  [ "$2" = join ] || [ ! -s "$lab/key" ] || line+=(--unlock-key-file "$lab/key")
}

# migrate HOST COMMAND [FLAGS...]: the output goes to $lab/migrate.log too, each line with its time.
migrate() {
  arguments "$1" "$2"
  "${line[@]}" "${@:3}" 2>&1 < /dev/null | while IFS= read -r text; do echo "$(date +%s%3N) $text" >&3; echo "    | $text"; done 3> "$lab/migrate.log"
}

said() { grep -Eq -- "$1" "$lab/migrate.log" || { echo "FAILED: the output has no \"$1\""; return 1; }; }
seconds_between() { awk -v from="$1" -v to="$2" '$0 ~ from { a = $1 } $0 ~ to { b = $1 } END { printf "%.1f", (b - a) / 1000 }' "$lab/migrate.log"; }
refused() { if migrate "${@:2}"; then echo "FAILED: swarmd migrate ${*:3} succeeded"; return 1; fi; said "$1"; }
join_token() { api 0 swarm join-token -q "$1"; }
add_swarmd() { migrate "$1" join --join-addr "$(address 0):2377" --join-token "$(join_token "$2")"; }

# Leaving may time out on an engine that shows "Swarm: error".
wipe() { end "$lab/engine$1/pid"; rm -rf "$(swarm_directory "$1")"; start_engine "$1"; }

reset() {
  local host
  for host in 0 1 2; do
    end "$lab/agent$host.pid"
    [ ! -e "$lab/node$host/certificates" ] || on "$host" "$swarmd" leave --force -d "$lab/node$host" > /dev/null
    engine "$host" version > /dev/null 2>&1 || start_engine "$host"
  done
  for host in 2 1 0; do
    engine "$host" ps -aq | xargs -r docker -H "unix://$lab/engine$host/socket" rm -f > /dev/null 2>&1 || true
    [ "$(engine "$host" info -f '{{.Swarm.LocalNodeState}}')" = inactive ] || engine "$host" swarm leave --force > /dev/null || wipe "$host"
    engine "$host" ps -aq | xargs -r docker -H "unix://$lab/engine$host/socket" rm -f > /dev/null 2>&1 || true
    engine "$host" volume ls -q | xargs -r docker -H "unix://$lab/engine$host/socket" volume rm > /dev/null
    rm -rf "$lab/node$host" "$lab/agent$host.log"
  done
  rm -rf "$lab/key" "$lab/backup"
  echo 'a long passphrase' > "$lab/passphrase"
}

# form NODES MANAGERS [FLAGS OF INIT...]: h0 is always a manager, and creates the swarm unless "founder" names another host. Sets "hosts".
form() {
  local host role first=${founder:-0}
  reset
  mapfile -t hosts < <(seq 0 $(($1 - 1)))
  engine "$first" swarm init --advertise-addr "$(address "$first")" --default-addr-pool 10.20.0.0/16 --snapshot-interval 60 "${@:3}" > /dev/null
  [[ ${*:3} != *--autolock* ]] || engine "$first" swarm unlock-key -q > "$lab/key"
  for host in "${hosts[@]}"; do
    role=worker
    [ "$host" -ge "$2" ] || role=manager
    [ "$host" = "$first" ] || engine "$host" swarm join --advertise-addr "$(address "$host")" --token "$(engine "$first" swarm join-token -q $role)" "$(address "$first"):2377" > /dev/null
  done
  [ -z "${rotates:-}" ] || engine 0 swarm ca --rotate --quiet > /dev/null
}

# CLIENT is "engine HOST" under Docker, and "api HOST" under swarmd.
create() { "$1" "$2" service create --detach --no-resolve-image --stop-grace-period 1s --name "${@:3}" > /dev/null; }
deploy() { "$@" stack deploy --detach --resolve-image never -c "$here/stack.yml" app > /dev/null; }
settled() { local list; list=$("$@" service ls --format '{{.Name}} {{.Replicas}}') && ! grep -Evq '^given-up| ([0-9]+)/\1$|\(([0-9]+)/\2 completed\)' <<< "$list"; }
has_given_up() { [ "$("$@" service ps --format '{{.CurrentState}}' given-up | cut -d' ' -f1 | xargs)" = 'Failed Failed' ]; }

# One of each thing that a takeover must keep.
fill() {
  echo swordfish | engine 0 secret create password - > /dev/null
  engine 0 network create -d overlay --attachable shop > /dev/null
  engine 0 node update --label-add disk=fast "h${hosts[-1]}" > /dev/null
  deploy engine 0
  create engine 0 mesh --replicas 0 --publish 8081:80 any:1
  create engine 0 job --mode replicated-job --entrypoint true any:1
  create engine 0 given-up --restart-max-attempts 1 --restart-delay 1s --entrypoint false any:1
  until_true 180 "the services run" settled engine 0
  until_true 120 "a service has used up its attempts" has_given_up engine 0
  engine "${hosts[-1]}" run -d --name guest --stop-timeout 1 --network shop --entrypoint sleep any:1 1000000 > /dev/null
}

containers() {
  local host
  for host in "${hosts[@]}"; do
    engine "$host" ps -q | xargs -r docker -H "unix://$lab/engine$host/socket" inspect -f "h$host {{.Name}} {{.Id}} {{.State.StartedAt}}"
  done | sort
}

remember() { containers > "$lab/containers"; }

# kept WHAT [SERVICE]: no container has stopped, restarted or appeared since "remember", except those of SERVICE.
kept() {
  local except="/${2:-no-service}\."
  diff <(grep -v "$except" "$lab/containers") <(containers | grep -v "$except") || { echo "FAILED: containers changed: $1"; return 1; }
  echo "  $1: $(grep -vc "$except" "$lab/containers") containers kept their ids and start times"
}

# watches HOST: the service that mounts docker.sock lists the swarm's services through it.
watches() {
  # shellcheck disable=SC2016 # Perl expands these.
  engine "$1" exec "$(container "$1" app_watcher)" perl -e 'use Socket; socket(S, PF_UNIX, SOCK_STREAM, 0); connect(S, sockaddr_un("/var/run/docker.sock")) or die;
    syswrite(S, "GET /services HTTP/1.0\r\n\r\n"); local $/; exit(<S> !~ /app_web/)'
}

# Requests to the service's name and to each of its tasks, from the first host's task and from the standalone container, until "stop_traffic".
start_traffic() {
  local host targets=app_web
  for host in "${hosts[@]}"; do targets+=" $(address_in "$host" app_web shop)"; done
  sources=("0 $(container 0 app_web)" "${hosts[-1]} guest") senders=()
  for host in 0 1; do
    # shellcheck disable=SC2016,SC2086 # The container's shell expands these; a source is two words.
    set -- ${sources[$host]}
    until_true 90 "the overlay works from h$1" engine "$1" exec "$2" sh -ec "rm -f /tmp/stop; for to in $targets; do timeout 3 wget -qO- http://\$to/cgi-bin/who; done"
    engine "$1" exec "$2" sh -c "until [ -e /tmp/stop ]; do for to in $targets; do timeout 10 wget -qO- http://\$to/cgi-bin/who || echo FAILED \$to; sleep 0.25; done; done; echo END" > "$lab/traffic$host" 2>&1 &
    senders+=($!)
  done
}

stop_traffic() {
  local source
  for source in "${sources[@]}"; do engine "${source% *}" exec "${source#* }" touch /tmp/stop; done
  wait "${senders[@]}"
  is "none of $(cat "$lab"/traffic? | grep -c '^web-') requests over the overlay failed" "$(cat "$lab"/traffic? | grep -v '^web-' | xargs)" 'END END'
}

# The services as a client sees them.
inspected() { "$@" service ls -q | sort | xargs docker -H "unix://$lab/$([ "$1" = api ] && echo "swarm$2.socket" || echo "engine$2/socket")" service inspect; }
identity() { "$@" info -f '{{.Swarm.Cluster.ID}}'; "$@" swarm join-token -q worker; "$@" swarm join-token -q manager; "$@" swarm ca; "$@" secret ls -q; "$@" network inspect -f '{{.ID}} {{.IPAM.Config}}' shop; }
managers() { [ "$("${@:2}" node ls --format '{{.Status}} {{.ManagerStatus}}' | grep -Ec '^Ready (Leader|Reachable)')" = "$1" ]; }
