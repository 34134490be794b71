#!/usr/bin/env bash
# Follows docs/getting-started/tutorial.md word for word with the real package, apt, systemd and the suite's Docker.
# Stand-ins: the images that come from a registry, Pebble as the ACME CA, and SeaweedFS as the S3 server. As root.
# Usage: [SUITE=trixie] tests/packaged/tutorial.sh PACKAGE.deb
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
LAB=$(mktemp -d /tmp/packaged-XXXX)
root=$(cd "$(dirname "$0")/../.." && pwd)
. "$root/tests/networks/hosts.sh"
. "$root/tests/networks/real-stack/stand-ins.sh"
. "$root/tests/packaged/machines.sh"
. "$root/tests/packaged/swarm.sh"
. "$root/tests/packaged/release-server.sh"
. "$root/tests/images/tutorial-steps.sh"
export no_proxy=$at

# As unattended upgrades do after a first boot. It ends 30 seconds after the setup has begun.
hold_dpkg_lock() { # HOST
  # shellcheck disable=SC2016 # These are Perl's variables.
  run_on "$1" systemd-run --quiet --unit lock-holder perl -MFcntl -e '
    open my $file, ">", "/var/lib/dpkg/lock-frontend" or die;
    fcntl $file, F_SETLKW, my $whole = pack "s x30", F_WRLCK or die;
    sleep 1 until -e "/run/systemd/transient/swarmorleans-setup.service";
    sleep 30'
  until_true 30 "dpkg is locked on $(name_of "$1")" prints 'Could not get lock' run_on "$1" apt-get check
}

point_domain_at() { # HOST...
  local host records=()
  for host in 0 1 2 3 "$user"; do records+=("--host-record=$(name_of "$host"),$(address "$host")"); done
  for host; do records+=("--host-record=counter.example.com,$(address "$host")"); done
  name_server "$at" "${records[@]}"
}

docker_process() { run_on "$1" systemctl show --property MainPID docker; }

trap 'remove_machines $?' EXIT
package=${1:?PACKAGE.deb}
create_lab
start_pebble
start_storage
cp "$lab/pebble.pem" "$lab/checkout/"
boot 0
boot 1 docker
boot 2
boot_laptop docker
install -D -m 644 "$lab/roots.pem" "$lab/machine$user/usr/local/share/ca-certificates/pebble.crt"
serve_release "$package"
echo "  Debian $(run_on 1 cat /etc/debian_version), Docker $(engine 1 version -f '{{.Server.Version}}')"

echo '== install'
is "the laptop has no .NET" "$(run_on "$user" find /opt /usr -name dotnet)" ''
on_laptop curl -fsSLO "$release_url/install.sh"
follow

echo '== bad downloads'
before=$(installations 0 1 2; on_laptop ls -Ail /usr/local/bin)
create=(ctl cluster create prod 'admin@m'{1,2,3} --package)
refuses_damaged "$lab"/release/swarmctl_*_linux-x64.tar.gz on_laptop sh install.sh "$release_url"
refuses_damaged "$lab"/release/*_amd64.deb "${create[@]}" "$release_url"
is_refused 'cannot download' on_laptop sh install.sh "${release_url/latest/plain}"
is_refused 'leaves HTTPS' "${create[@]}" "${release_url/latest/plain}"
is_refused certificate "${create[@]}" https://laptop:8443/latest
is "change nothing" "$(diff <(echo "$before") <(installations 0 1 2; on_laptop ls -Ail /usr/local/bin))" ''
is "leave no file" "$(on_laptop find /tmp -maxdepth 1 -user ana)" ''

echo '== a dry run'
before=$(installations 0 1 2)
"${create[@]}" "$release_url" --dry-run
is "changes no machine" "$(diff <(echo "$before") <(installations 0 1 2))" ''
is "saves no context" "$(on_laptop swarmctl context ls)" '!(*prod*)'

echo '== one server'
began=$SECONDS
follow
echo "  it took $((SECONDS - began)) s"
is_one_swarm 1 1
give_images 0 "$user"
follow_to_the_first_page

echo '== HTTPS, backups and a restore'
point_domain_at 0
swarm ingress enable --acme-directory "https://$at:14000/dir" --acme-ca pebble.pem > /dev/null
swarm ingress disable > /dev/null
follow_to_the_restore

echo '== three servers'
give_images 1
docker_before=$(docker_process 1)
hold_dpkg_lock 2
follow
is_one_swarm 3
is "m3 has waited for dpkg" "$(cat "$lab/terminal.log")" '*m3: *lock of dpkg*'
is "no node lacks anything" "$(swarm node ls)" '!(*Nodes without*)'
is "m2 has kept its running Docker" "$(docker_process 1)" "$docker_before"
is "traffic is encrypted" "$(swarm cluster inspect default --output json | jq .trafficEncryption.enabled)" true
give_images 2
point_domain_at 0 1 2
follow
is "a loss would cost a second" "$(tail -n 20 "$lab/terminal.log")" '*m1 *counter_db *about a second*'
shows_no_secret

echo '== another machine'
boot 3 docker
before=$(installations 3)
refuses_damaged "$lab"/release/*_amd64.deb ctl node add admin@m4 --package "$release_url"
is "changes nothing" "$(diff <(echo "$before") <(installations 3))" ''
give_images 3
ctl node add admin@m4 --package "$release_url"
is_one_swarm 4
ctl context create by-hand ssh://admin@m{1,2,3}

echo '== m1 is dead'
follow
power_off 0
point_domain_at 1 2
follow
shows_last "no visit is lost" 'visit 5'
is "every block was run" "$(grep -c '^```sh$' "$page")" $block
for context in prod by-hand; do
  ctl context use $context
  began=$SECONDS
  ctl node ls
  echo "  it took $((SECONDS - began)) s"
done
