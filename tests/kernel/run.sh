#!/usr/bin/env bash
# Runs the Debian package on Debian's own kernel, in emulated machines beside the hosts of ../networks/hosts.sh.
#   tests/kernel/run.sh [PART...]    cgroups, neighbors, wireguard, nfs, reboot or, as the last, traffic; without a name, all
# As root, on Debian for x64. Also needs debootstrap, e2fsprogs, openssh-client, qemu-system-x86, tcpdump,
# wireguard-go and wireguard-tools.
#   PACKAGE=FILE    the package to test; by default it is built
#   DEBIAN=FOLDER   keeps the guests' Debian installation for the next run
#   KEEP=1          leaves the lab and its guests running; the next run uses them, and without KEEP removes them
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
export LAB=${LAB:-/tmp/swarm-kernel}
here=$(cd "$(dirname "$0")" && pwd)
. "$here/../networks/hosts.sh"
. "$here/disk.sh"
. "$here/guest.sh"
. "$here/swarm.sh"
. "$here/cgroups.sh"
. "$here/neighbors.sh"
. "$here/wireguard.sh"
. "$here/nfs.sh"
. "$here/reboot.sh"
. "$here/traffic.sh"

quoted() { sed 's/^/    | /'; }

start_lab() {
  create_hosts
  name_server "$(address $user)" --host-record=outside.test,192.0.2.7
  make_image
  make_disk
}

finish() {
  [ "$1" = 0 ] || show_guests "$worker"
  [ -n "${KEEP:-}" ] || { power_off "$worker"; power_off "$second"; }
  leave_lab "$1"
}

[ $# -gt 0 ] || set -- cgroups neighbors wireguard nfs reboot traffic
for part; do [ "$(type -t "part_$part")" = function ] || { echo "run.sh: no part \"$part\"" >&2; exit 2; }; done
[ -n "${PACKAGE:-}" ] || "$here/../../package" linux-x64 > /dev/null
package=${PACKAGE:-$(find "$here/../../artifacts/packages" -name '*_amd64.deb' | sort -V | tail -n 1)}

trap 'finish $?' EXIT
[ -e "/run/netns/$machines-switch" ] || start_lab
for part; do
  echo "== $part"
  began=$SECONDS
  "part_$part"
  echo "  passed in $((SECONDS - began)) s"
done
echo "all passed"
