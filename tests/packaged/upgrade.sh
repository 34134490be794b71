#!/usr/bin/env bash
# Upgrades three managers and a worker with "cluster upgrade", under traffic through a route to examples/counter and
# its database, and restores a backup from before. As root.
# Usage: tests/packaged/upgrade.sh OLD.deb NEW.deb
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
LAB=$(mktemp -d /tmp/packaged-XXXX)
root=$(cd "$(dirname "$0")/../.." && pwd)
. "$root/tests/networks/hosts.sh"
. "$root/tests/networks/real-stack/stand-ins.sh"
. "$root/tests/packaged/machines.sh"
. "$root/tests/packaged/swarm.sh"
. "$root/tests/packaged/release-server.sh"
. "$root/tests/packaged/counter.sh"

# The laptop has no context.
upgrade_from_laptop() {
  local installed leader began
  installed=$(installations 0 1 2 3)
  install_on "$user" ca-certificates
  serve_release "$new"
  refuses_damaged "$lab"/release/*_amd64.deb upgrade "$release_url"
  upgrade new.deb --dry-run
  is "neither it nor a dry run changes a machine" "$(diff <(echo "$installed") <(installations 0 1 2 3))" ''
  is "or saves a backup" "$(state_backups)" ''

  leader=$(leader) began=$SECONDS
  upgrade "$release_url"
  echo "  it took $((SECONDS - began)) s"
  is "all nodes have the new version" "$(nodes_with new.deb)" 'm1 m2 m3 m4'
  is "the leader was the last manager, and the worker followed" "$(restart_order)" "m? m? $leader m4"
  is "the laptop has a state backup" "$(state_backups | grep -c .)" 1

  installed=$(installations 0 1 2 3)
  upgrade new.deb
  is "a downgrade is refused" "$({ upgrade old.deb || echo refused; } | shown)" '*downgrade*refused'
  is "neither it nor a repetition changes a machine" "$(diff <(echo "$installed") <(installations 0 1 2 3))" ''
  shows_no_secret
}

state_backups() { on_laptop find /home/ana -type f -name '*.backup' -size +0; }

restart_order() {
  local host
  for host in 0 1 2 3; do
    echo "$(run_on $host systemctl show --value --property ExecMainStartTimestampMonotonic swarmd) $(name_of $host)"
  done | sort -n | cut -d ' ' -f 2 | xargs
}

trap 'remove_machines $?' EXIT
old=${1:?OLD.deb} new=${2:?NEW.deb}
serve_on_old_release "$old" "$new"
backed_up=$(visit 0)
mkdir "$lab/checkout/target"
echo secret > "$lab/checkout/password"
swarm backup enable /srv/checkout/target --password-file password
swarm service create --name everywhere --mode global --image node:26-alpine --command sleep --args 1d --detach=false
before=$(containers)
is "seven containers" "$(wc -l <<< "$before")" 7

echo '== upgrade'
touch "$lab/sending"
send_traffic &
traffic=$!
upgrade_from_laptop
is_one_swarm 4
# Longer than the grace period of a node.
sleep 40
rm "$lab/sending"
wait $traffic
visit 0 >> "$lab/visits"

echo "  $(wc -l < "$lab/visits") visits were counted, $(wc -l < "$lab/failures") failed"
is "no container has restarted" "$(containers)" "$before"
is "no row is lost" "$(awk '$2 <= rows { print } { rows = $2 }' "$lab/visits")" ''
is "no request has failed" "$(cat "$lab/failures")" ''
dpkg-deb -x "$old" "$lab/checkout/old"
deploy old/usr/bin/swarmctl
is "the earlier client deploys the project, and restarts nothing" "$(containers)" "$before"
sed -i 's/replicas: 2/replicas: 3/; s/PGHOST: db/&\n      EDITION: second/' \
  "$lab/checkout/examples/counter/compose.yaml"
deploy old/usr/bin/swarmctl
is "it deploys a change" "$(containers | grep -vxFf <(echo "$before") | grep -c counter_web)" 3
deploy swarmctl
is "so does the new client, with all rows" "$(visit 0)" "$(awk 'END { print $1, $2 + 1 }' "$lab/visits")"

echo '== a backup of the earlier release'
swarm backup verify
swarm backup restore counter --force
until_true 120 "the site is back" run_on 0 swarmctl status
is "it has the rows of that time" "$(visit 0)" "$(awk '{ print $1, $2 + 1 }' <<< "$backed_up")"
