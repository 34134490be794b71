#!/usr/bin/env bash
# Joins a machine by hand that has only the package, and installs Docker and the rest afterwards. As root.
# Usage: tests/packaged/bare.sh PACKAGE.deb
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
LAB=$(mktemp -d /tmp/packaged-XXXX)
root=$(cd "$(dirname "$0")/../.." && pwd)
. "$root/tests/networks/hosts.sh"
. "$root/tests/packaged/machines.sh"

trap 'remove_machines $?' EXIT
create_lab
cp "${1:?PACKAGE.deb}" "$lab/checkout/package.deb"
boot 0 docker
boot 1
boot_laptop docker
install_on "$user" --no-install-recommends ./package.deb
on_laptop swarmctl cluster create prod admin@m1 --package package.deb

install_on 1 --no-install-recommends ./package.deb
join=$(swarm cluster join-command manager --pipe)
is "join names what m2 lacks" "$(run_on 1 sh -c "$join" 2>&1)" '*no Docker engine*'
is "node ls too" "$(swarm node ls)" '*Nodes without Docker: 1 of 2*'
install_on 1 docker.io iproute2 nftables restic wireguard-go wireguard-tools
until_true 120 "no node lacks anything" fails prints 'Nodes without' swarm node ls
until_true 120 "two managers" managers 2
