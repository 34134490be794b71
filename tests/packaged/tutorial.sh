#!/usr/bin/env bash
# Follows docs/getting-started/tutorial.md word for word with the real package, apt, systemd and the suite's Docker.
# Stand-ins: the images that come from a registry, Pebble as the ACME CA, and SeaweedFS as the S3 server. As root.
# Usage: [BARE=1] tests/packaged/tutorial.sh SUITE PACKAGE.deb
# With BARE, m3 installs the package with --no-install-recommends, and the rest only after it has joined.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
LAB=$(mktemp -d /tmp/packaged-XXXX)
root=$(cd "$(dirname "$0")/../.." && pwd)
. "$root/tests/networks/hosts.sh"
. "$root/tests/networks/real-stack/stand-ins.sh"
. "$root/tests/packaged/machines.sh"
. "$root/tests/images/tutorial-steps.sh"
export no_proxy=$at

trap 'remove_machines $?' EXIT
package=${2:?PACKAGE.deb}
prepare_debian "${1:?SUITE}" "$package"
create_hosts
mkdir "$lab/checkout"
cp -r "$root/examples" "$package" "$lab/checkout/"
name_server "$at" --host-record="m1,$(address 0)" --host-record="counter.example.com,$(address 1)"
start_pebble
start_storage
for name in m1 m2 m3 laptop; do
  boot "${host_of[$name]}" $name
done
install -D -m 644 "$lab/roots.pem" "$lab/machine$user/usr/local/share/ca-certificates/pebble.crt"
cp "$lab/pebble.pem" "$lab/checkout/"

echo '== install'
[ -z "${BARE:-}" ] || run_on 2 apt install --no-install-recommends "./${package##*/}" > /dev/null
follow
run_on $user update-ca-certificates > /dev/null
echo "  Debian $(cat "$debian/etc/debian_version"), Docker $(engine 0 version -f '{{.Server.Version}}')"

echo '== create and join'
follow
until_true 120 "m1 is ready" ready 1
swarm ingress enable --acme-directory "https://$at:14000/dir" --acme-ca pebble.pem > /dev/null
swarm ingress disable > /dev/null
follow
follow
if [ -n "${BARE:-}" ]; then
  is "join names what m3 lacks" "$(tail -n 3 "$lab/terminal.log")" '*no Docker engine*'
  is "node ls too" "$(swarm node ls)" '*Nodes without Docker: 1 of 3*'
  run_on 2 apt install --install-recommends docker.io iproute2 nftables restic wireguard-tools > /dev/null
fi
until_true 120 "no node lacks anything" fails prints 'Nodes without' swarm node ls
until_true 120 "three managers" managers 3

echo '== deploy'
import_images 0 1 2 "$user"
follow
follow
until_true 120 "the certificate is there" run_on "$user" curl -fsS https://counter.example.com/health
follow
is "the visit was counted" "$(tail -n 1 "$lab/terminal.log")" "visit 1"
is "the network is encrypted" "$(swarm network inspect counter_default)" '*ncrypted*'

echo '== back up'
until_true 60 "the S3 server answers" on "$user" curl -s "http://$at:8333/status"
follow
is "the database has a backup" "$(swarm backup ls | shown)" '*counter_db*'
is "every block was run" "$(grep -c '^```sh$' "$root/docs/getting-started/tutorial.md")" $block
