#!/usr/bin/env bash
# Upgrades to a package whose daemon does not start, and takes both ways forward: the earlier package, and then, with
# autolock, a working one. As root.
# Usage: tests/packaged/broken.sh OLD.deb NEW.deb
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
LAB=$(mktemp -d /tmp/packaged-XXXX)
root=$(cd "$(dirname "$0")/../.." && pwd)
. "$root/tests/networks/hosts.sh"
. "$root/tests/packaged/machines.sh"
. "$root/tests/packaged/swarm.sh"

# It has the version and the programs of the working one, so only a start can tell them apart.
make_broken_package() {
  dpkg-deb --raw-extract "$lab/checkout/new.deb" "$lab/broken"
  sed -i 's|^ExecStart=/usr/bin/swarmd|& --no-such-flag|' "$lab/broken/usr/lib/systemd/system/swarmd.service"
  dpkg-deb -Zgzip -z1 --build "$lab/broken" "$lab/checkout/broken.deb" > /dev/null
}

daemons() {
  local host
  for host in 0 1 2 3; do
    echo "$host $(run_on $host dpkg-query -W swarmorleans) $(run_on $host systemctl show --property MainPID swarmd)"
  done
}
changed_since() { comm -13 <(echo "$1") <(daemons) | cut -d ' ' -f 1 | xargs; }

stops_after_one_manager() { # [FLAG...]
  local began=$SECONDS healthy
  is "the upgrade fails, and names the way forward" \
    "$({ upgrade broken.deb "$@" || echo failed; } | shown)" '*[Rr]epeat*package*failed'
  echo "  it took $((SECONDS - began)) s"
  failed=$(changed_since "$before")
  is "it has touched one manager" "$failed" '[012]'
  healthy=$(((failed + 1) % 3))
  is "two managers are reachable" "$(run_on $healthy swarmctl node ls | shown | grep -c ' READY .* REACHABLE')" 2
  echo value | run_on $healthy swarmctl secret create "written-$SECONDS" > /dev/null
  echo '  they accept a write'
}

trap 'remove_machines $?' EXIT
create_lab
prepare_laptop "${1:?OLD.deb}" "${2:?NEW.deb}"
make_broken_package
form_by_hand old.deb

echo '== a broken package, twice'
before=$(daemons)
stops_after_one_manager
stops_after_one_manager

echo '== back to the earlier package'
upgrade old.deb
is_one_swarm 4
is "all nodes have the earlier version" "$(nodes_with old.deb)" 'm1 m2 m3 m4'
is "the other daemons have kept running" "$(changed_since "$before")" "$failed"

echo '== autolock, and a wrong key'
swarm cluster update default --autolock > /dev/null
swarm cluster unlock-key | grep -o 'SWMKEY-[^ ]*' > "$lab/checkout/unlock.key"
echo "SWMKEY-1-$(head -c 32 /dev/zero | base64 | tr -d =)" > "$lab/checkout/wrong.key"
before=$(daemons)
is "is refused" "$({ upgrade new.deb --unlock-key-file wrong.key || echo refused; } | shown)" '*current key*refused'
is "before any restart" "$(changed_since "$before")" ''

echo '== autolock, and a broken package'
stops_after_one_manager --unlock-key-file unlock.key

echo '== on to a working package'
upgrade new.deb --unlock-key-file unlock.key
is_one_swarm 4
is "all nodes have the new version" "$(nodes_with new.deb)" 'm1 m2 m3 m4'
shows_no_secret
