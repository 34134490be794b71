#!/usr/bin/env bash
# A swarm of a release before 0.6.0: its upgrade is refused and changes nothing, and the refusal's advice keeps all
# containers, rows and secrets. Afterwards, a daemon of that release cannot join. As root.
# Usage: tests/packaged/too-old.sh OLD.deb NEW.deb
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
LAB=$(mktemp -d /tmp/packaged-XXXX)
root=$(cd "$(dirname "$0")/../.." && pwd)
. "$root/tests/networks/hosts.sh"
. "$root/tests/networks/real-stack/stand-ins.sh"
. "$root/tests/packaged/machines.sh"
. "$root/tests/packaged/swarm.sh"
. "$root/tests/packaged/counter.sh"

refusal_of() { { "$@" 2>&1 || echo refused; } | shown; }
objects() { swarm service ls -q && swarm secret ls -q && swarm network ls -q; }

trap 'remove_machines $?' EXIT
serve_on_old_release "${1:?OLD.deb}" "${2:?NEW.deb}"
echo hidden | swarm secret create key
swarm service create --name everywhere --mode global --secret key --image node:26-alpine --command sleep --args 1d \
  --detach=false
before=$(containers) stored=$(objects | sort) installed=$(installations 0 1 2 3)

echo '== refusals'
is "cluster upgrade is refused" "$(refusal_of upgrade new.deb)" '*cannot be upgraded*systemctl stop swarmd*refused'
is "it changes no machine" "$(diff <(echo "$installed") <(installations 0 1 2 3))" ''
ctl context create old --use ssh://admin@m1
is "status works" "$(refusal_of ctl status)" '*No problems found.'
is "a change by the new client is refused" "$(refusal_of ctl service rm everywhere)" '*older than 0.6.0*refused'
is "so is the package on a running node" "$(refusal_of install_on 3 ./new.deb)" '*systemctl stop swarmd*refused'
is "that node keeps its version" "$(nodes_with old.deb)" 'm1 m2 m3 m4'
is "no object has changed" "$(objects | sort)" "$stored"
is "no container has restarted" "$(containers)" "$before"

echo '== the advice'
touch "$lab/sending"
send_traffic &
traffic=$!
for host in 0 1 2 3; do run_on $host systemctl stop swarmd; done
for host in 0 1 2 3; do install_on $host ./new.deb; done
for host in 3 0 1 2; do run_on $host systemctl start swarmd; done
until_true 180 "three managers" managers 3
until_true 180 "all nodes have the new version" prints 'm1 m2 m3 m4' nodes_with new.deb
is_one_swarm 4
# Longer than the grace period of a node.
sleep 40
rm "$lab/sending"
wait $traffic

echo "  $(wc -l < "$lab/visits") visits were counted, $(wc -l < "$lab/failures") failed"
is "no container has restarted" "$(containers)" "$before"
is "every service, secret and network is there" "$(objects | sort)" "$stored"
is "no row is lost" "$(awk '$2 <= rows { print } { rows = $2 }' "$lab/visits")" ''
swarm service update everywhere --force --detach=false
is "a new task gets the secret" "$(engine 3 exec "$(engine 3 ps -qf name=everywhere)" cat /run/secrets/key)" hidden
deploy swarmctl
is "the new client deploys the project" "$(visit 0)" "$(awk 'END { print $1, $2 + 1 }' "$lab/visits")"

echo '== an old daemon joins'
reset_machine 3 "$lab/installed"
is "it is refused" "$(refusal_of run_on 3 sh -c "$(swarm cluster join-command worker)")" '*older than 0.6.0*refused'
is "it gets no node" "$(swarm node ls -q | wc -l)" 4
