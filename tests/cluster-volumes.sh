#!/usr/bin/env bash
# Cluster volumes on three test hosts, with the strict loop device plugin of tests/CsiPlugin. As root, with Docker 23 or later.
# Usage: tests/cluster-volumes.sh [PART...]. The last two parts take a host out of the swarm.
# shellcheck disable=SC2317 # Parts and conditions are called by name.
set -euo pipefail
LAB=${LAB:-/tmp/swarm-csi}
# shellcheck source=tests/networks/hosts.sh
. "$(dirname "$0")/networks/hosts.sh"
unset DOCKER_API_VERSION
[ "$(dockerd --version | grep -oE '[0-9]+' | head -n 1)" -ge 23 ] || { echo 'needs Docker 23 or later'; exit 77; }
[ -w /dev/loop-control ] || { echo 'needs root and loop devices'; exit 77; }
pool=$lab/pool plugin=$programs/CsiPlugin/$build dotnet=$(dirname "$(readlink -f "$(command -v dotnet)")")

# The managed plugin borrows the host's programs instead of bringing a root file system.
install_plugin() { # HOST NAME [FLAG]
  local directory=$lab/plugin$1
  mkdir -p "$directory"/rootfs/{data/published,tmp}
  for link in bin lib lib64 sbin; do ln -sfn "usr/$link" "$directory/rootfs/$link"; done
  echo "$2" > "$directory/rootfs/name"
  jq -n --arg pool "$pool" --arg plugin "$plugin" --arg dotnet "$dotnet" --arg node "h$1" --arg flag "${3:-}" '{
    entrypoint: [$plugin + "/csi-loop", "/run/docker/plugins/csi.sock", $pool, $node, "--managed", ($flag | select(. != ""))],
    env: [{name: "DOTNET_ROOT", value: $dotnet}],
    interface: {socket: "csi.sock", types: ["docker.csicontroller/1.0", "docker.csinode/1.0"]},
    network: {type: "host"},
    linux: {capabilities: ["CAP_SYS_ADMIN"], allowAllDevices: true},
    mounts: [("/usr", $dotnet, $plugin | {source: ., options: ["bind", "ro"]}), ("/dev", $pool | {source: ., options: ["rbind"]}) | . + {destination: .source, type: "bind"}],
    propagatedMount: "/data/published"}' > "$directory/config.json"
  engine "$1" plugin create "$2" "$directory" > /dev/null
  engine "$1" plugin enable "$2" > /dev/null
}

start_plugin() { # HOST
  detach "$1" "$lab/plugin$1.pid" "$lab/plugin$1.log" "$plugin/csi-loop" /run/csi.sock "$pool" "h$1"
  until_true 60 "the socket plugin listens on h$1" on "$1" test -S /run/csi.sock
}

restart_agent() { # HOST
  end "$lab/agent$1.pid" KILL
  mv "$lab/agent$1.log" "$lab/agent$1.old"
  start_agent "$1" --csi-plugin socket=/run/csi.sock --election-timeout 2000
  until_true 90 "h$1 has restarted" grep -F '[7002]' "$lab/agent$1.log"
  until_true 90 "h$1 reports its plugins" prints '^ready 3$' api 0 node inspect -f '{{.Status.State}} {{len .Description.CSIInfo}}' "h$1"
}

# Starts a service that appends its host name to a file in the volume of the same name.
writer() { # NAME HOST DOCKER...
  "${@:3}" service create -d --no-resolve-image --name "$1" --constraint "node.hostname==h$2" --hostname '{{.Node.Hostname}}' --restart-delay 1s \
    --mount "type=cluster,src=$1,dst=/data" "$image" sh -c 'hostname >> /data/hosts; sync -f /data/hosts; exec serve' > /dev/null
}

volume() { "${@:3}" volume create --driver "$2" --type mount --required-bytes 32M --secret "password=$("${@:3}" secret inspect -f '{{.ID}}' password)" "$1" > /dev/null; }
move() { api 0 service update -d --constraint-rm "node.hostname==h$2" --constraint-add "node.hostname==h$3" "$1" > /dev/null; }
holds() { until_true 90 "$2 on h$1 has the data of $3" prints "^$3\$" inside "$1" "$2" 'uniq /data/hosts | xargs'; }
calls() { uniq "$pool/vol-$1.log" | sed -n "s/Volume//; /$2/p" | xargs; }

remove() { # NAME DOCKER...
  "${@:2}" service rm "$1" > /dev/null
  until_true 60 "$1 is released" "${@:2}" volume rm "$1"
  until_true 60 'its storage is deleted' grep ^DeleteVolume "$pool/vol-$1.log"
  is 'the plugin rejected no call' "$(grep REJECTED "$pool/vol-$1.log")" ''
}

follow() { # PLUGIN
  volume "$1" "$1" api 0
  writer "$1" 1 api 0
  holds 1 "$1" h1
  is 'a volume in use is not removed' "$(api 0 volume rm "$1" 2>&1)" '*volume is still in use*'
  is 'docker lists it' "$(api 0 volume ls --cluster | grep "^$1")" '*in use (1 node)'
  move "$1" 1 2
  holds 2 "$1" 'h1 h2'

  local running; running=$(container 2 "$1")
  restart_agent 2
  is 'the task survives its agent' "$(container 2 "$1")" "$running"
  move "$1" 2 0
  restart_agent 0
  holds 0 "$1" 'h1 h2 h0'
  is 'it was attached to one node at a time' "$(calls "$1" Controller)" \
    'ControllerPublish h1 ControllerUnpublish h1 ControllerPublish h2 ControllerUnpublish h2 ControllerPublish h0'

  api 0 volume update --availability drain "$1"
  until_true 60 'draining the volume detaches it' prints '^0$' api 0 volume inspect -f '{{len .ClusterVolume.PublishStatus}}' "$1"
  is 'and stops its task' "$(container 0 "$1")" ''
  swarm volume update --availability active "$1" > /dev/null
  holds 0 "$1" 'h1 h2 h0'
  remove "$1" api 0
}

part_managed() { follow managed; }
part_socket() { follow socket; }

# A stack with a raw device follows a node drain, within the volume's topology.
part_block() {
  api 0 volume create --driver managed --type block --topology-required host=h1 --topology-required host=h2 raw_disk > /dev/null
  cat > "$lab/stack.yml" <<STACK
services:
  disk:
    image: $image
    volumes: [{type: cluster, source: disk, target: /dev/disk}]
volumes:
  disk: {external: true, name: raw_disk}
STACK
  swarm stack deploy -c "$lab/stack.yml" raw > /dev/null
  until_true 60 'the stack runs' runs raw_disk
  local from=1; [ "$(container 1 raw_disk)" ] || from=2
  inside $from raw_disk 'test -b /dev/disk && echo written | dd of=/dev/disk conv=fsync'
  api 0 node update --availability drain h$from > /dev/null
  until_true 90 'the device moves with its data' prints '^written$' inside $((3 - from)) raw_disk 'head -c 7 /dev/disk'
  api 0 node update --availability active h$from > /dev/null
  remove raw_disk api 0
}

part_shared() {
  swarm volume create shared --driver socket --type block --scope multi --sharing all > /dev/null
  swarm service create --name shared --image "$image" --mode global --mount type=cluster,source=shared,target=/dev/disk > /dev/null
  until_true 60 'it runs everywhere' prints 'shared .* 3/3' api 0 service ls
  until_true 60 'three nodes have the volume' prints 'in use .3 nodes' api 0 volume ls --cluster
  until_true 60 'one writes' prints '^ok$' inside 1 shared 'test -b /dev/disk && echo written | dd of=/dev/disk conv=fsync && echo ok'
  until_true 60 'another reads' prints '^written$' inside 2 shared 'head -c 7 /dev/disk'
  remove shared api 0
}

part_power_loss() {
  volume lost socket api 0
  writer lost 1 api 0
  holds 1 lost h1
  is 'a live node keeps its volume' "$(swarm volume detach lost --node h1 2>&1)" '*the node is not down*'
  local task; task=$(engine 1 inspect -f '{{.State.Pid}}' "$(container 1 lost)")
  stop_host 1
  kill -KILL "$task"
  touch "$pool/h1.off"
  move lost 1 2
  until_true 90 'h1 is down' prints '^down$' api 0 node inspect -f '{{.Status.State}}' h1
  until_true 60 'the replacement waits, and names the remedy' prints 'swarmctl volume detach lost' explain lost
  is 'the volume stays on h1' "$(calls lost Controller)" 'ControllerPublish h1'
  swarm volume detach lost --node h1 > /dev/null
  holds 2 lost 'h1 h2'

  rm "$pool/h1.off"
  for step in start_host start_engine start_plugin restart_agent; do $step 1; done
  move lost 2 1
  holds 1 lost 'h1 h2 h1'
  remove lost api 0
}

explain() { swarm task explain "$(api 0 service ps -q --no-trunc "$1" | head -n 1)"; }

# h2 leaves with a mounted volume, and returns as a stock Docker worker. Docker's agent never unstages, so the plugin does not stage.
part_stock_worker() {
  volume stock unstaged api 0
  writer stock 2 api 0
  holds 2 stock h2
  local id; id=$(api 0 node inspect -f '{{.ID}}' h2)
  end "$lab/agent2.pid"
  on 2 "$programs/Node/$build/swarmd" leave -d "$lab/node2" > /dev/null
  api 0 node rm --force h2 > /dev/null
  swarm volume detach stock --node "$id" > /dev/null
  move stock 2 0
  holds 0 stock 'h2 h0'

  engine 2 swarm join --token "$(api 0 swarm join-token -q worker)" "$(address 0):4242" > /dev/null
  move stock 0 2
  holds 2 stock 'h2 h0 h2'
  move stock 2 1
  holds 1 stock 'h2 h0 h2 h1'
  remove stock api 0
  engine 2 swarm leave > /dev/null
}

# A second caller checks the plugin, and with it our csi.proto.
part_docker_swarm() {
  end "$lab/agent2.pid"
  engine 2 swarm init --advertise-addr "$(address 2)" > /dev/null
  printf other | engine 2 secret create password - > /dev/null
  volume docker unstaged:latest engine 2
  writer docker 2 engine 2
  holds 2 docker h2
  remove docker engine 2
  is 'Docker made every call' "$(calls docker .)" 'Create ControllerPublish h2 NodePublish h2 NodeUnpublish h2 ControllerUnpublish h2 Delete'

  volume staged managed:latest engine 2
  writer staged 2 engine 2
  holds 2 staged h2
  is 'and it stages' "$(calls staged .)" '*NodeStage h2 NodePublish h2'
  engine 2 swarm leave --force > /dev/null
}

clean_up() {
  [ "$1" = 0 ] || tail -n 20 "$pool"/*.log || true
  [ "${KEEP:-}" ] || for file in "$pool"/*.img; do losetup --noheadings --output NAME --associated "$file"; done | xargs -r losetup --detach
  leave_lab "$1"
}

use_lab
trap 'clean_up $?' EXIT
if [ ! -d "$pool" ]; then
  mkdir "$pool"
  printf secret | api 0 secret create password - > /dev/null
  for host in 0 1 2; do
    install_plugin $host managed
    install_plugin $host unstaged --no-staging
    start_plugin $host
    restart_agent $host
  done
fi
[ $# -gt 0 ] || set -- managed socket block shared power_loss stock_worker docker_swarm
for part; do echo "$part"; "part_$part"; done
echo OK
