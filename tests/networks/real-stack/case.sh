# shellcheck shell=bash disable=SC2154 # hosts.sh sets the variables.
# A production-like stack: Traefik, nginx, a Node application, PostgreSQL and Redis.

# Imports the image on every host, and copies the stack with a new secret to $lab/shop.
prepare_real_stack() {
  local host
  [ ! -d "$lab/shop" ] || return 0
  "$here/real-stack/image.sh" "$lab/real"
  for host in 0 1 2; do tar -C "$lab/real" -c . | engine $host import - real > /dev/null; done
  cp -r "$here/real-stack" "$lab/shop"
  od -An -N16 -tx1 /dev/urandom | tr -d ' ' > "$lab/shop/pw"
}

deploy_real_stack() { V=$1 swarm stack deploy --detach -c "$lab/shop/stack.yml" shop > /dev/null; }

# writes VERSION [PORT]: two requests through each node add a row each, and the application sees the client's address.
writes() {
  local host response pattern; pattern=" v$1 rows=([0-9]+) .* from=$(address "$user")\$"
  for host in 0 0 1 1 2 2; do
    response=$(on "$user" curl -sS -m 10 "http://$(address $host):${2:-80}/" 2>&1) || true
    [[ $response =~ $pattern && ${BASH_REMATCH[1]} -gt $rows ]] || { echo "FAILED through h$host after $rows rows: $response"; return 1; }
    rows=${BASH_REMATCH[1]}
  done
}

running_containers() { local host; for host in 0 1 2; do engine $host ps -q; done | sort; }
app_has_settled() { runs shop_app && [ "$(running_containers | wc -l)" = 6 ]; }

case_real_stack() {
  local rows=0 host spare=1 before
  prepare_real_stack
  deploy_real_stack 1
  until_true 240 "Traefik writes and reads on every node" writes 1
  until_true 60 "so does nginx" writes 1 8080

  [ -z "$(container 1 shop_db)" ] || spare=2
  swarm node drain h$spare > /dev/null
  until_true 120 "h$spare, without the database, is drained" fails prints . engine $spare ps -q
  until_true 120 "its tasks are replaced" app_has_settled
  until_true 120 "after the drain" writes 1
  swarm node activate h$spare > /dev/null

  before=$(running_containers)
  for host in 0 1 2; do
    end "$lab/agent$host.pid"
    writes 1
    start_agent $host
    for _ in $(seq 300); do writes 1; if prints '^active' api $host info -f '{{.Swarm.LocalNodeState}}'; then break; fi; done
    echo "  while swarmd restarts on h$host"
  done
  is "no task has restarted" "$(running_containers)" "$before"

  # Traefik finds the new tasks only if its docker.sock has survived the restart.
  until_true 60 "the manager takes changes" deploy_real_stack 2
  until_true 240 "the application is updated" prints '^completed' api 0 service inspect shop_app -f '{{.UpdateStatus.State}}'
  until_true 120 "after the update" writes 2
  writes 2 8080
  echo "  $rows rows"
  swarm stack rm --detach=false shop > /dev/null
}
