#!/usr/bin/env bash
# Kills tasks and a worker's machine in the middle of "cluster upgrade". The command is suspended meanwhile, so managers
# of both versions have to bring the tasks back. As root.
# Usage: tests/packaged/mixed.sh OLD.deb NEW.deb
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
LAB=$(mktemp -d /tmp/packaged-XXXX)
root=$(cd "$(dirname "$0")/../.." && pwd)
. "$root/tests/networks/hosts.sh"
. "$root/tests/networks/real-stack/stand-ins.sh"
. "$root/tests/packaged/machines.sh"
. "$root/tests/packaged/swarm.sh"
. "$root/tests/packaged/counter.sh"

# nsenter stops when its child does, so it gets the signal too.
signal_upgrade() { # SIGNAL
  local command
  command=$(pgrep --ns "$(init_of "$user")" -ox swarmctl)
  kill "-$1" "$command" "$(ps -o ppid= -p "$command" | xargs)"
}

has_upgraded() { [ "$(grep -c ': runs ' "$lab/output")" -ge "$1" ]; }
sleepers() { for host; do engine "$host" ps -q --filter name=sleeper; done; }
has_sleepers() { [ "$(sleepers "${@:2}" | wc -l)" = "$1" ]; }

suspend_after() { # MANAGERS
  until_true 600 "$1 of the managers are upgraded" has_upgraded "$1"
  signal_upgrade STOP
  is "the others are not" "$(nodes_with new.deb | wc -w)" "$1"
}

kill_a_task() { # HOST...
  local victim
  victim=$(sleepers "$1" | head -n 1)
  engine "$1" kill "$victim"
  until_true 120 "a killed task comes back" has_sleepers 8 "$@"
}

trap 'remove_machines $?' EXIT
serve_on_old_release "${1:?OLD.deb}" "${2:?NEW.deb}"
swarm service create --name sleeper --replicas 8 --image node:26-alpine --command sleep --args 1d --detach=false
victim=3
is "the worker has tasks" "$(sleepers $victim | wc -l)" '[1-9]'
# The database must not be on the machine that is lost.
if prints counter_db engine $victim ps; then swarm volume move counter_db --to m1; fi
rows=$(visit 0)

echo '== one new manager'
: > "$lab/output"
upgrade new.deb > "$lab/output" &
upgrading=$!
suspend_after 1
kill_a_task 0 1 2 3
signal_upgrade CONT

echo '== two new managers'
suspend_after 2
power_off $victim
until_true 180 "the killed worker's tasks come back" has_sleepers 8 0 1 2
kill_a_task 1 0 2
swarm service scale sleeper=9 --detach=false
is "a service is scaled" "$(sleepers 0 1 2 | wc -l)" 9
signal_upgrade CONT
wait $upgrading || true
cat "$lab/output"

echo '== a repetition without the worker'
# If the worker was lost during a manager's turn, the command has stopped, and has named this flag.
is "it names the worker" "$({ upgrade new.deb --ignore-problem node-down || true; } | shown)" '*not upgraded:*m4*'
is "all managers have the new version" "$(nodes_with new.deb)" 'm1 m2 m3'

echo '== the worker returns'
boot $victim
until_true 180 "four nodes" ready 4
upgrade new.deb
is "all nodes have the new version" "$(nodes_with new.deb)" 'm1 m2 m3 m4'
is_one_swarm 4
is "no row is lost" "$(visit 0)" "$(awk '{ print $1, $2 + 1 }' <<< "$rows")"
