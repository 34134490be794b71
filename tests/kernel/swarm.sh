# shellcheck shell=bash disable=SC2154 # hosts.sh sets the variables.
# The swarm of most parts: a manager on h0, outside the emulation, and a guest with the package as its worker.
worker=3

start_manager() {
  start_engine 0
  import_image 0
  start_agent 0
  until_true 60 "the manager is ready" ready 1
}

# Starts the swarm unless an earlier part has, and removes that part's services.
use_swarm() {
  [ -e "$lab/agent0.pid" ] || start_manager
  if [ ! -e "$lab/qemu$worker.pid" ]; then
    start_guests $worker
    install_package $worker
    api 0 swarm join-token -q worker | guest $worker swarmd join --token - "$(address 0):4242" 2>&1 | quoted
  fi
  until_true 300 "the worker is ready" ready 2
  remove_services
}

remove_services() {
  local service
  for service in $(api 0 service ls -q); do swarm service rm "$service" > /dev/null; done
  until_true 180 "no task is left" fails prints . swarm task ls --all --quiet
}

use_network() { swarm network inspect "$1" > /dev/null 2>&1 || swarm network create --name "$@" > /dev/null; }

# create_on HOST NAME FLAGS...
create_on() {
  swarm service create --image "$image" --stop-grace-period 1s --constraint "node.hostname==h$1" --name "${@:2}" \
    > /dev/null
}

# serve_on HOST NAME FLAGS...
serve_on() {
  create_on "$@"
  until_true 300 "$2 runs on h$1" runs "$2"
}
