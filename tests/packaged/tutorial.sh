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
on_laptop sh -ec "curl -fsSL $release_url/examples.tar.gz | tar -xz; curl -fsSLO $release_url/install.sh"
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

echo '== create'
docker_before=$(docker_process 1)
hold_dpkg_lock 2
began=$SECONDS
follow
echo "  it took $((SECONDS - began)) s"
is_one_swarm 3
is "m3 has waited for dpkg" "$(cat "$lab/terminal.log")" '*m3: *lock of dpkg*'
is "no node lacks anything" "$(swarm node ls)" '!(*Nodes without*)'
is "m2 has kept its running Docker" "$(docker_process 1)" "$docker_before"

echo '== deploy'
swarm ingress enable --acme-directory "https://$at:14000/dir" --acme-ca pebble.pem > /dev/null
swarm ingress disable > /dev/null
import_images 0 1 2 "$user"
follow
follow
until_true 120 "the certificate is there" on_laptop curl -fsS https://counter.example.com/health
follow
is "the visit was counted" "$(tail -n 1 "$lab/terminal.log")" "visit 1"
is "traffic is encrypted" "$(swarm cluster inspect default --output json | jq .trafficEncryption.enabled)" true

echo '== back up'
until_true 60 "the S3 server answers" on "$user" curl -s "http://$at:8333/status"
follow
is "the database has a backup" "$(swarm backup ls | shown)" '*counter_db*'
follow
is "the table is back" "$(tail -n 1 "$lab/terminal.log")" "visit 3"
followed_all
shows_no_secret

echo '== another machine'
boot 3 docker
before=$(installations 3)
refuses_damaged "$lab"/release/*_amd64.deb ctl node add admin@m4 --package "$release_url"
is "changes nothing" "$(diff <(echo "$before") <(installations 3))" ''
ctl node add admin@m4 --package "$release_url"
is_one_swarm 4

echo '== m1 is dead'
ctl context create by-hand ssh://admin@m{1,2,3}
power_off 0
until_true 120 "the others have noticed" prints ' m1 .* UNREACHABLE' run_on 1 swarmctl node ls
for context in prod by-hand; do
  ctl context use $context
  began=$SECONDS
  ctl node ls
  echo "  it took $((SECONDS - began)) s"
done
