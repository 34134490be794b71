#!/usr/bin/env bash
# Upgrades three managers with apt, under traffic through a route to examples/counter and its database, and restores a
# backup from before. As root.
# Usage: tests/packaged/upgrade.sh OLD.deb NEW.deb
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
LAB=$(mktemp -d /tmp/packaged-XXXX)
root=$(cd "$(dirname "$0")/../.." && pwd)
. "$root/tests/networks/hosts.sh"
. "$root/tests/networks/real-stack/stand-ins.sh"
. "$root/tests/packaged/machines.sh"
domain=counter.internal

visit() { # HOST
  on "$user" curl -fksS -m 20 --noproxy '*' --resolve "$domain:443:$(address "$1")" "https://$domain"
}

# Each visit adds a row, and prints the number of rows.
send_traffic() {
  local host deadline=$((SECONDS + 1200))
  while [ -e "$lab/sending" ] && [ $SECONDS -lt $deadline ]; do
    for host in 0 1 2; do
      visit $host >> "$lab/visits" 2>> "$lab/failures" || true
    done
    sleep 0.2
  done
}

containers() {
  local host id
  for host in 0 1 2; do
    for id in $(engine $host ps -q); do
      engine $host inspect -f '{{.Name}} {{.State.StartedAt}}' "$id"
    done
  done | sort
}

deploy() {
  run_on 0 env DOMAIN=$domain DB_PASSWORD=secret swarmctl compose -f examples/counter/compose.yaml up
}

trap 'remove_machines $?' EXIT
old=${1:?OLD.deb}
new=${2:?NEW.deb}
prepare_debian bookworm "$new"
create_hosts
name_server "$(address "$user")"
mkdir "$lab/checkout"
cp -r "$root/examples" "$lab/checkout/"
# The earlier release has no presets.
sed -i 's/backup: postgres/backup: pause/' "$lab/checkout/examples/counter/compose.yaml"
cp "$old" "$lab/checkout/old.deb"
cp "$new" "$lab/checkout/new.deb"

echo '== the earlier release'
for host in 0 1 2; do
  boot $host "m$((host + 1))"
  run_on $host apt-get install ./old.deb docker.io iproute2 nftables restic > /dev/null
done
import_images
run_on 0 systemctl enable --quiet --now swarmd
until_true 120 "m1 is ready" ready 1
for host in 1 2; do
  run_on $host sh -c "$(swarm cluster join-command manager)"
done
until_true 120 "three managers" managers 3
swarm ingress enable
deploy
for host in 0 1 2; do
  until_true 120 "the route works on host $host" visit $host
done
backed_up=''
if dpkg --compare-versions "$(dpkg-deb -f "$old" Version)" ge 0.2.0; then
  backed_up=$(visit 0)
  mkdir "$lab/checkout/target"
  echo secret > "$lab/checkout/password"
  swarm backup enable /srv/checkout/target --password-file password
fi
before=$(containers)
is "three containers" "$(wc -l <<< "$before")" 3

echo '== upgrade'
touch "$lab/sending"
send_traffic &
traffic=$!
for host in 0 1 2; do
  run_on $host apt-get install ./new.deb > /dev/null
  until_true 180 "host $host has the new version" \
    prints "swarmd Version *: $(dpkg-deb -f "$new" Version)" swarm node inspect "m$((host + 1))"
  until_true 180 "three managers" managers 3
done
# Longer than the grace period of a node.
sleep 40
rm "$lab/sending"
wait $traffic
visit 0 >> "$lab/visits"

echo "  $(wc -l < "$lab/visits") visits were counted, $(wc -l < "$lab/failures") failed"
is "no container has restarted" "$(containers)" "$before"
is "no row is lost" "$(awk '$2 <= rows { print } { rows = $2 }' "$lab/visits")" ''
is "no request has failed" "$(cat "$lab/failures")" ''
deploy
is "the new client deploys the project, with its rows" "$(visit 0)" "$(awk 'END { print $1, $2 + 1 }' "$lab/visits")"

[ "$backed_up" ] || exit 0
echo '== a backup of the earlier release'
swarm backup verify
swarm backup restore counter --force
until_true 120 "the site is back" run_on 0 swarmctl status
is "it has the rows of that time" "$(visit 0)" "$(awk '{ print $1, $2 + 1 }' <<< "$backed_up")"
