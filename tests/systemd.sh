#!/usr/bin/env bash
# Runs the Debian package under real systemd, in a systemd-nspawn machine with Docker and systemd-resolved: install, deploy, upgrade, reboot, ufw, firewalld, purge,
# and the takeover of a Docker swarm.
# As root, on Debian with busybox-static, curl, debootstrap, dnsmasq-base and systemd-container.
# Usage: tests/systemd.sh [NEW.deb [OLD.deb]]. Without NEW it is built; without OLD the upgrade reinstalls NEW. DEBIAN names a folder that keeps the machine's files.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
LAB=$(mktemp -d /tmp/systemd-XXXX)
. "$(dirname "$0")/networks/hosts.sh"
repository=$(cd "$(dirname "$0")/.." && pwd)
[ $# -gt 0 ] || { "$repository/package" linux-x64 > /dev/null; set -- "$(find "$repository/artifacts/packages" -name '*_amd64.deb' | sort -V | tail -n 1)"; }
new=$1 old=${2:-$1} debian=${DEBIAN:-$lab/debian}/with-firewalls root=$lab/root

guest() { nsenter -t "$(pgrep -P "$(cat "$lab/nspawn.pid")" -x systemd)" -a env -i PATH=/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive "$@"; }
engine() { guest docker "${@:2}"; }
swarm() { guest swarmctl "$@"; }
daemon() { guest systemctl show -P MainPID swarmd-net; }
tasks_work() { answers 0 8080 && asks 0 app web && found 0 app outside.test 192.0.2.7; }
lists_services() {
  prints '"proxy"' inside 0 proxy "perl -MIO::Socket::UNIX -e '\$s = IO::Socket::UNIX->new(q(/docker.sock)); print \$s qq(GET /services HTTP/1.0\r\n\r\n); print <\$s>'"
}

works() { tasks_work && engine 0 exec tool timeout 3 wget -qO- http://web/cgi-bin/who; }
install_package() { cp "$1" "$root/root/package.deb"; guest dpkg -i /root/package.deb > /dev/null; }

# Each boot gets a new network namespace, so no device or rule survives.
boot() {
  [ -e "$lab/host0.pid" ] || start_host 0
  name_server "$(address $user)" --host-record=outside.test,192.0.2.7
  SYSTEMD_SECCOMP=0 SYSTEMD_NSPAWN_API_VFS_WRITABLE=network systemd-nspawn --boot --directory "$root" --register=no --keep-unit --capability=all --resolv-conf=off \
    --console=passive --network-namespace-path="/run/netns/$machines-0" >> "$lab/console" 2>&1 &
  echo $! > "$lab/nspawn.pid"
  until_true 120 "the machine has booted" guest systemctl is-active docker
}

halt() {
  end "$lab/nspawn.pid"
  stop_host 0
}

cleanup() {
  set +e
  [ "$1" = 0 ] || { tail "$lab/console"; guest journalctl -n 15 -u swarmd -u swarmd-net -u docker; }
  halt
  run_lab down
  rm -rf --one-file-system "$lab"
}

trap 'cleanup $?' EXIT
if [ ! -d "$debian" ]; then
  mkdir -p "$debian"
  debootstrap --variant=minbase bookworm "$debian" > /dev/null
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$debian/usr/sbin/policy-rc.d"
  DEBIAN_FRONTEND=noninteractive chroot "$debian" apt-get install -y -qq --no-install-recommends \
    ca-certificates conntrack dbus docker.io firewalld iproute2 needrestart nftables systemd-resolved systemd-sysv ufw > /dev/null
  chroot "$debian" systemctl disable --quiet firewalld
  rm "$debian/usr/sbin/policy-rc.d"
fi
cp -a "$debian" "$root"
echo "DNS=$(address $user)" >> "$root/etc/systemd/resolved.conf"
ln -sf /run/systemd/resolve/stub-resolv.conf "$root/etc/resolv.conf"
# With cgroup v1, systemd-nspawn mounts the controllers read-only, and Docker has to write them.
install -D -m 644 /dev/stdin "$root/etc/systemd/system/docker.service.d/cgroups.conf" <<'UNIT'
[Service]
ExecStartPre=/bin/sh -c 'findmnt -lnt cgroup -o TARGET | xargs -rn1 mount -o remount,bind,rw'
UNIT
create_hosts
make_image
boot

echo '== install and deploy'
install_package "$old"
is "nothing is started" "$(guest systemctl is-active swarmd swarmd-net | xargs)" 'inactive inactive'
guest systemctl enable --quiet --now swarmd
until_true 120 "the node is ready" ready 1
engine 0 import --change 'CMD ["/bin/serve"]' - "$image" < "$lab/image.tar" > /dev/null
swarm network create --name shop --attachable > /dev/null
serve web --network shop --publish 8080:80
serve app --network shop
engine 0 run -d --name tool --restart always --network shop "$image" > /dev/null
until_true 60 "ports and DNS work" tasks_work

echo '== upgrade'
before=$(engine 0 ps -q) previous=$(daemon)
install_package "$new"
until_true 120 "the node is ready" ready 1
until_true 60 "ports and DNS work" tasks_work
is "no container has restarted" "$(engine 0 ps -q)" "$before"
until_true 10 "the network daemon is a new process" fails prints "^(0|$previous)\$" daemon
is "the Docker API socket is private" "$(guest stat -c '%a %U' /run/swarm-docker.sock)" '600 root'
is "and serves the swarm" "$(guest docker -H unix:///run/swarm-docker.sock service ls)" '*web*'

echo '== library update'
swarmd_pid() { guest systemctl show -P MainPID swarmd; }
before=$(swarmd_pid)
guest sh -c 'cd /usr/lib/*-linux-gnu && cp libssl.so.3 libssl.new && mv libssl.new libssl.so.3'
is "needrestart defers the restart" "$(guest needrestart -l -r a 2>&1)" '*deferred*restart swarmd.service*'
is "swarmd is the same process" "$(swarmd_pid)" "$before"

echo '== removal and reinstallation'
guest dpkg --remove swarmorleans > /dev/null 2>&1
install_package "$new"
until_true 120 "the node is ready" ready 1
until_true 60 "ports and DNS work" tasks_work

echo '== reboot'
engine 0 update --restart no tool > /dev/null
halt
boot
until_true 120 "the node uses the overlay driver" prints '^swarm-overlay$' engine 0 network inspect shop -f '{{.Driver}}'
until_true 30 "a stopped standalone container starts" engine 0 start tool
until_true 120 "ports and DNS work" works
engine 0 update --restart always tool > /dev/null
halt
boot
until_true 120 "after another reboot too, with --restart always" works

echo '== a disk that mounts late'
halt
mv "$root/var/lib/swarmd" "$root/srv/disk"
echo '/srv/disk /var/lib/swarmd none bind,nofail,x-systemd.requires=slow.service' > "$root/etc/fstab"
printf '%s\n' '[Unit]' DefaultDependencies=no '[Service]' Type=oneshot RemainAfterExit=yes 'ExecStart=sleep 10' \
  > "$root/etc/systemd/system/slow.service"
boot
until_true 120 "the swarm is back" works
halt
is "nothing was written below the mount" "$(ls -A "$root/var/lib/swarmd")" ''
rm "$root/etc/fstab"
mv -T "$root/srv/disk" "$root/var/lib/swarmd"
boot
until_true 120 "ports and DNS work" works

echo '== supervision'
serve proxy --mount type=bind,src=/var/run/docker.sock,dst=/docker.sock
guest systemctl stop swarmd
guest systemctl kill --signal KILL swarmd-net
until_true 30 "systemd restarts the network daemon while swarmd is down" works
guest systemctl start swarmd
until_true 120 "the node is ready" ready 1
until_true 60 "a task's docker.sock serves the swarm after the restart" lists_services
echo "  network daemon: $(guest grep -E '^(Rss|Pss):' "/proc/$(daemon)/smaps_rollup" | xargs)"

echo '== firewalls'
guest sh -c "$(grep '^nft ' "$repository/docs/reference/networks/networks.md")"
is "the manual's nftables rule closes a published port" "$(ask $user "$(address 0)" 8080)" ''
guest nft delete table inet site
guest ufw --force enable > /dev/null
until_true 60 "with ufw" works
guest ufw disable > /dev/null
guest systemctl start firewalld
guest systemctl restart docker
until_true 120 "with firewalld" works
guest firewall-cmd --reload > /dev/null
until_true 60 "after its reload" works

echo '== purge'
engine 0 rm -f tool > /dev/null
swarm service rm web app proxy > /dev/null
until_true 60 "the tasks are gone" fails prints . engine 0 ps -q
echo swarmorleans swarmorleans/remove-state boolean true | guest debconf-set-selections
guest dpkg --purge swarmorleans > /dev/null
is "nothing is left" "$(guest sh -c 'docker network ls; ip link; nft list tables; iptables -S; cat /proc/[0-9]*/comm; find /run /var/lib /var/cache /etc/systemd -maxdepth 3' | grep -E 'swarm[a-z-]|so-up')" ''

echo '== unusual mounts and options'
install_package "$new"
echo 'SWARMD_OPTIONS="--state-dir /srv/other"' > "$root/etc/default/swarmd"
is "join notices another state directory" "$(guest swarmd join --token x 127.0.0.1:1 2>&1)" '*--state-dir /srv/other;*'
: > "$root/etc/default/swarmd"
guest mount --mkdir -t tmpfs -o noexec,size=4k tmpfs /var/cache/swarmd
guest systemctl enable --quiet --now swarmd
until_true 120 "it starts with a small noexec cache" ready 1
install_package "$new"
until_true 120 "and is upgraded" ready 1
guest systemctl stop swarmd swarmd-net
guest umount /var/cache/swarmd
is "leave warns of the next boot" "$(guest swarmd leave --force 2>&1)" '*systemctl disable swarmd'
install -D /dev/null "$root/srv/share/backup"
guest mount --mkdir --bind /srv/share /var/lib/swarmd/backups
echo swarmorleans swarmorleans/remove-state boolean true | guest debconf-set-selections
is "a purge says what it keeps" "$(guest dpkg --purge swarmorleans 2>&1)" '*/var/lib/swarmd was NOT deleted*'
is "a mounted share keeps its files" "$(ls "$root/srv/share")" backup
guest umount /var/lib/swarmd/backups
guest rm -r /var/lib/swarmd

echo '== takeover'
unit_state() { guest systemctl show -P ActiveState -P UnitFileState swarmd | sort | xargs; }
stock_service() { engine 0 service create --detach --no-resolve-image --network shop --endpoint-mode dnsrr --name "$@" "$image" > /dev/null; }
stock_works() { answers 0 8080 && asks 0 proxy web && lists_services; }
migrate() { guest swarmd migrate "$@" --yes | sed 's/^/    | /'; }
guest systemctl stop firewalld
guest systemctl restart docker
engine 0 swarm init --advertise-addr "$(address 0)" > /dev/null
engine 0 network create --driver overlay shop > /dev/null
stock_service web --publish mode=host,published=8080,target=80
stock_service proxy --constraint node.role==manager --mount type=bind,src=/var/run/docker.sock,dst=/docker.sock
until_true 120 "Docker's swarm works" stock_works
before=$(container 0 web)
install_package "$new"
echo 'a long passphrase' > "$root/root/passphrase"
migrate from-docker --passphrase-file /root/passphrase
is "swarmd runs, and starts at boot" "$(unit_state)" 'active enabled'
until_true 120 "the services work" stock_works
is "the container is the same" "$(container 0 web)" "$before"
halt
boot
until_true 180 "and after a reboot" stock_works

echo '== handback'
before=$(container 0 web)
# shellcheck disable=SC2016 # The guest's shell expands it.
guest sh -c 'swarmd migrate to-docker --yes > /dev/null & until grep -qs Stopped /var/lib/swarmd/migration.json; do kill -0 $! || exit; done; kill -KILL $!'
migrate to-docker --undo
is "an undo starts swarmd again" "$(unit_state)" 'active enabled'
until_true 60 "the engine has reconnected" ready 2
migrate to-docker
is "swarmd is stopped, also at boot" "$(unit_state)" 'disabled inactive'
until_true 120 "the services work" stock_works
is "the container is the same" "$(container 0 web)" "$before"
halt
boot
until_true 180 "and after a reboot" stock_works
