#!/usr/bin/env bash
# Upgrades three test hosts from a release with macvlan networks, one by one and under traffic, then converts them.
# Usage: tests/networks/upgrade.sh OLD, where OLD is the artifacts/bin of commit 9e8eb36. That release needs conntrack, and works fully on Docker 20.10 only.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
. "$(dirname "$0")/hosts.sh"
old=$(realpath "${1:?usage: upgrade.sh OLD}/Node/release/swarmd")
SWARMD=$old use_lab

containers() { for host in "$@"; do engine "$host" ps -q | xargs docker -H "unix://$lab/engine$host/socket" inspect -f '{{.Id}} {{.State.StartedAt}}'; done | sort; }
unconverted() { { swarm doctor || true; } | sed -n 's/: not converted.*//p' | sort | xargs; }
driver() { engine "$1" network inspect shop -f '{{.Driver}}'; }

connected() {
  local from to
  for from in 0 1 2; do
    for to in 0 1 2; do asks $from "app$from" "app$to" && asks $from "app$from" "tool$to" && answers $from "809$to" || return 1; done
    found $from "app$from" outside.test 192.0.2.7 && asks $from "app$from" "$(address $user)" && answers $from 8070 || return 1
  done
}

upgrade() {
  end "$lab/agent$1.pid"
  start_agent "$1"
  until_true 90 "h$1 is upgraded" router "$1" ip link show ret0
  until_true 90 "all tasks and standalone containers reach each other" connected
}

convert() {
  swarm node drain "h$1" > /dev/null
  until_true 60 "h$1 is drained" fails prints . engine "$1" ps -q -f label=com.docker.swarm.task
  is "a standalone container holds the conversion back" "$(driver "$1")" macvlan
  engine "$1" stop "tool$1" > /dev/null
  until_true 60 "h$1 converts" prints swarm-overlay driver "$1"
  until_true 30 "its standalone container starts again" engine "$1" start "tool$1"
  swarm node activate "h$1" > /dev/null
  until_true 120 "all tasks and standalone containers reach each other" connected
}

detach $user "$lab/httpd.pid" /dev/null busybox httpd -f -p 80 -h "$lab/image/www"
swarm network create --name shop --attachable > /dev/null
serve web --replicas 3 --replicas-max-per-node 1 --network shop --publish 8080:80 --health-cmd 'nc -w 1 127.0.0.1 80 < /dev/null' --health-interval 2s
for host in 0 1 2; do
  serve "app$host" --network shop --constraint "node.hostname==h$host" --publish "809$host:80" --publish mode=host,published=8070,target=80
  engine $host run -d --name "tool$host" --network shop "$image" > /dev/null
done
until_true 60 "before the upgrade" connected

vip=$(inside 0 app0 'nslookup -type=a web' | awk '/^Address: / { print $2 }')
on $user timeout 900 "$lab/image/bin/load" "$lab/done" 1 8080 "$(address 0)" "$(address 1)" "$(address 2)" > "$lab/load.mesh" &
engine 0 exec "$(container 0 app0)" timeout 900 load /tmp/done 1 80 "$vip" > "$lab/load.vip" &
before=$(containers 0 1 2)
upgrade 0
upgrade 1
is "no container has restarted" "$(containers 0 1 2)" "$before"

# h2 still runs the old release, so all three kinds of node meet.
before=$(containers 0 2)
convert 1
upgrade 2
is "no container has restarted on the other nodes" "$(containers 0 2)" "$before"
until_true 60 "doctor lists the unconverted nodes" prints '^h0 h2$' unconverted
serve late --network shop --constraint node.hostname==h0 --publish 8060:80
until_true 30 "an unconverted node starts new tasks" asks 0 late app1
until_true 30 "and publishes their ports" answers 1 8060
convert 2
until_true 60 "doctor lists the last one" prints '^h0$' unconverted

touch "$lab/done"
inside 0 app0 'touch /tmp/done'
wait
for load in mesh vip; do is "$load: $(cat "$lab/load.$load")" "$(cat "$lab/load.$load")" '0 of *'; done
