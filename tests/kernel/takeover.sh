# shellcheck shell=bash disable=SC2154 # hosts.sh sets the variables.
# Takes over a Docker swarm of two guests while IPVS carries requests to a virtual IP and a published port.
stock_manager=4 stock_worker=5
stock_hosts=("$stock_manager" "$stock_worker")

# The Docker API of swarmd, after the takeover.
taken() { guest $stock_manager docker -H unix:///run/swarm-docker.sock "$@"; }
taken_states() { taken node ls --format '{{.Status}}' | xargs; }

create=(service create --detach --no-resolve-image --network shop)
create_web=("${create[@]}" --name web --replicas 2 --hostname 'web-{{.Task.Slot}}' --publish 8080:80 "$image")

form_stock_swarm() {
  local token
  engine $stock_manager swarm init --advertise-addr "$(address $stock_manager)" > /dev/null
  token=$(engine $stock_manager swarm join-token -q worker)
  engine $stock_worker swarm join --token "$token" "$(address $stock_manager):2377" > /dev/null
  engine $stock_manager network create --driver overlay shop > /dev/null
  engine $stock_manager "${create_web[@]}" > /dev/null
  engine $stock_manager "${create[@]}" --name client --mode global "$image" > /dev/null
}

stock_containers() {
  local host id
  for host in "${stock_hosts[@]}"; do
    for id in $(engine "$host" ps -q); do
      engine "$host" inspect -f "h$host {{.Name}} {{.Id}} {{.State.StartedAt}}" "$id"
    done
  done | sort
}

# The engines' IPVS has to work with the addresses that swarmd allocates, too.
change_web() {
  taken service scale --detach web=3 | quoted
  await_balancing 3
  taken service rm web > /dev/null
  until_true 180 "web is removed" fails prints /web stock_containers
  until_true 60 "and created again" taken "${create_web[@]}"
  await_balancing 2
}

part_takeover() {
  local before host
  start_guests "${stock_hosts[@]}"
  install_package $stock_manager
  form_stock_swarm
  await_balancing 2
  before=$(stock_containers)
  is "each guest has a task of web" "$before" "*h$stock_manager /web.*h$stock_worker /web.*"

  start_traffic
  guest $stock_manager sh -c 'echo a long passphrase > passphrase'
  guest $stock_manager swarmd migrate from-docker --yes --passphrase-file passphrase 2>&1 | quoted
  is "swarmd runs" "$(guest $stock_manager systemctl is-active swarmd)" active
  is "Docker's manager does not" "$(engine $stock_manager info -f '{{.Swarm.ControlAvailable}}')" false
  until_true 300 "swarmd and both engines are ready" prints '^Ready Ready Ready$' taken_states
  # Engines would need a while to withdraw each other's tasks.
  sleep 60
  is "the containers have kept their IDs and start times" "$(stock_containers)" "$before"
  stop_traffic
  await_balancing 2
  change_web
  [ -n "${KEEP:-}" ] || for host in "${stock_hosts[@]}"; do power_off "$host"; done
}
