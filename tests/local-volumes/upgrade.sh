#!/usr/bin/env bash
# Local volumes in a swarm that an earlier release created, with an agent of that release and a stock engine. As root.
#   tests/local-volumes/upgrade.sh OLD-BUILD/artifacts/bin
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
export LAB=${LAB:-/tmp/swarm-volumes-old}
here=$(cd "$(dirname "$0")/../networks" && pwd)
# shellcheck source=../networks/hosts.sh
. "$here/hosts.sh"
# shellcheck source=volumes.sh
. "$here/../local-volumes/volumes.sh"
old=$1/Node/release/swarmd

# stays SERVICE HOST: without its constraint, through three updates.
stays() {
  swarm service update "$1" --constraint-rm "node.hostname==h$2" > /dev/null
  for _ in 1 2 3; do
    swarm service update "$1" --force --detach=false -q > /dev/null
    is "$1 stays on h$2" "$(host_of "$1")" "$2"
  done
}

SWARMD=$old use_lab
serve early --mount type=volume,src=early,dst=/d --constraint node.hostname==h1 --update-monitor 1s
task=$(container 1 early)
refuses "upgrade swarmd on h0" swarm volume ls --local
end "$lab/agent0.pid"
start_agent 0
until_true 90 "the running task gives the first claim" prints h1=CLAIMED copies_of early
until_true 90 "three nodes are ready" ready 3
refuses "upgrade its swarmd" swarm volume move early --to h0
refuses "volume claims" swarm node promote h1
is "the task was not restarted" "$(container 1 early)" "$task"
stays early 1

end "$lab/agent2.pid"
swarm node rm --force h2
engine 2 swarm join --token "$(api 0 swarm join-token -q worker)" "$(address 0):4242"
serve stock --mount type=volume,src=stock,dst=/d --constraint node.hostname==h2 --update-monitor 1s
stays stock 2
refuses "stock Docker engine" swarm volume backup stock "$lab/stock.tgz"

detach "$user" "$lab/old.pid" "$lab/old.log" "$old" -d "$lab/old" --executor process --listen-remote-api "$(address "$user"):4242" \
  --join-addr "$(address 0):4242" --join-token "$(api 0 swarm join-token -q manager)"
until_true 60 "an old manager is not admitted" grep "cannot join as a manager" "$lab/old.log"
swarm service scale early=0
