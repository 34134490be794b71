#!/usr/bin/env bash
# Service settings that Docker Swarm lacks, on the test hosts of hosts.sh.
#   tests/networks/settings.sh [NAME...]    without a name, all parts
# shellcheck source-path=SCRIPTDIR disable=SC2317 # The parts are called by name.
set -euo pipefail
. "$(dirname "$0")/hosts.sh"

create() { swarm service create --name "$@" > /dev/null; }
update() { swarm service update "$@" > /dev/null; }
explains() { until_true 90 "$1: $2" prints "$2" swarm service explain "$1"; }
restart_agent() { end "$lab/agent$1.pid"; start_agent "$@"; }
opens() { until_true 60 "h$1 reaches $2:$3" prints . ask "$@"; }
closed() { is "h$1 does not reach $2:$3" "$(TIMEOUT=1 ask "$@")" ""; }
sees() { until_true 90 "$2 on h$1: $3" prints "$4" inside "$1" "$2" "$3"; }

part_ports() {
  serve db --constraint node.hostname==h1 -p 127.0.0.1:8001:80 -p "$(address 2):8001:80" -p 127.0.0.1:8002:53530/udp -p 8004:80 \
    -p host_ip=127.0.0.1,published=8003,target=80,mode=host
  api 0 service update -d --no-resolve-image --env-add V=2 db > /dev/null
  sees 1 db env V=2
  for host in 0 1 2; do opens $host 127.0.0.1 8001; done
  opens $user "$(address 2)" 8001
  opens $user "$(address 0)" 8004
  opens 1 127.0.0.1 8003
  closed $user "$(address 0)" 8001
  closed $user "$(address 1)" 8001
  closed $user "$(address 1)" 8003
  closed 0 "$(address 0)" 8001
  until_true 20 "UDP answers on loopback" prints '\.' on 0 "$lab/image/bin/talk" 127.0.0.1 8002 1
  is "and not outside" "$(on $user "$lab/image/bin/talk" "$(address 0)" 8002 2)" "lost *"
  local uplink; uplink=$(on 0 nft list chain ip swarmorleans targets | sed -n 's/.*@ports dnat to //p')
  on $user ip route replace "$uplink" via "$(address 0)"
  closed $user "$uplink" 8001
  update db -p 127.0.0.1:8004:80
  explains db "up to date"
  opens 0 127.0.0.1 8004
  closed $user "$(address 0)" 8004
}

part_access() {
  engine 2 run --rm --privileged "$image" true || { echo "  skipped: needs an engine that can run privileged containers"; return; }
  create device --device /dev/zero:/dev/probe:r --shm-size 128m --pull-policy never "$image"
  create root --mode global --privileged --pid host --ipc host "$image"
  create gpu --gpus 64 "$image"
  create absent --device /dev/zebra "$image"
  explains device "allow-device /dev/zero"
  explains root "allow privileged --allow host-pid --allow host-ipc"
  restart_agent 2 --allow privileged,host-pid,host-ipc,gpus --allow-device '/dev/ze*'
  api 0 service update -d --no-resolve-image --env-add V=2 device > /dev/null
  sees 2 device env V=2
  sees 2 device 'head -c 7 /dev/probe | wc -c' '^7$'
  sees 2 device 'df -k /dev/shm' 131072
  local facts='grep CapEff /proc/self/status; readlink /proc/self/ns/pid; readlink /proc/self/ns/ipc'
  sees 2 root env PATH
  is "as under docker run" "$(inside 2 root "$facts" | tr -d '[]')" "$(engine 2 run --rm --privileged --pid host --ipc host "$image" sh -c "$facts" | tr -d '[]')"
  explains gpu "missing device.* on 3 nodes"
  explains absent "missing device.* on 3 nodes"
  restart_agent 2
  until_true 60 "without the flags, the tasks stop" fails prints . engine 2 ps -q
  create always --pull-policy always "$image"
  create never --pull-policy never "$image-absent"
  explains always "last failure.*$(address 0):5000"
  explains never "pull policy is never"
}

[ $# -gt 0 ] || set -- ports access
use_lab
for part; do
  echo "== $part"
  for name in $(api 0 service ls -q); do api 0 service rm "$name" > /dev/null; done
  until_true 90 "no service is left" fails prints lab:1 swarm service ls
  "part_$part"
done
