#!/usr/bin/env bash
# On one server: stops Docker, moves its data well and badly, installs a stand-in kernel, and adds a clone. As root.
# Usage: tests/packaged/copies.sh PACKAGE.deb [restart_docker] [move_data] [older_copy] [update] [add_clone]
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
LAB=$(mktemp -d /tmp/packaged-XXXX)
root=$(cd "$(dirname "$0")/../.." && pwd)
. "$root/tests/networks/hosts.sh"
. "$root/tests/packaged/machines.sh"
. "$root/tests/packaged/swarm.sh"

refusal() { { ctl "$@" || echo refused; } | shown; }
status_text() { swarm status || true; }
runs() { [ "$(engine 0 ps -q)" ] && prints 1/1 swarm service ls; }
serves() { until_true 120 "${1:-the service runs}" runs && until_true 120 "status finds no problem" swarm status; }
set_data_root() { echo "{\"data-root\": \"$1\"}" > "$lab/machine0/etc/docker/daemon.json"; }

restart_docker() {
  echo '== restarts and a stop of Docker'
  run_on 0 systemctl restart docker
  serves 'the service is back after a restart'
  run_on 0 systemctl kill --kill-who main --signal KILL docker
  until_true 60 "systemd restarts it after a crash" run_on 0 systemctl is-active docker
  serves
  # It ignores SIGTERM, so the stop lasts ten seconds, in which a connection would stay queued.
  quietly engine 0 run --detach --rm "$image" sleep 1d
  run_on 0 systemctl stop docker
  until_true 60 "status says that it is stopped" prints 'Docker is stopped, and' status_text
  status_text
  run_on 0 systemctl restart swarmd
  until_true 60 "swarmd has restarted" ready 1
  until_true 60 "and says so too" prints 'systemctl start docker' status_text
  is "Docker has stayed stopped" "$(run_on 0 systemctl is-active docker)" inactive
  run_on 0 systemctl start docker
  serves
}

# The manual's steps. A bound directory stands for the disk.
move_data() {
  local rows=$lab/machine0/mnt/disk/volumes/shop_data/_data/rows
  echo "== a move of Docker's data"
  run_on 0 sh -ec 'mkdir /mnt/disk
    systemctl stop docker.socket docker
    cp -a /var/lib/docker/. /mnt/disk/
    mv /var/lib/docker /var/lib/docker.old
    mkdir /var/lib/docker
    echo "/mnt/disk /var/lib/docker none bind 0 0" >> /etc/fstab
    mount /var/lib/docker
    systemctl start docker'
  serves
  is "no row is lost" "$(grep -cvxFf "$rows" "${rows/mnt\/disk/var/lib/docker.old}")" 0
}

older_copy() {
  echo '== a copy from before a restart in place'
  run_on 0 sh -ec 'systemctl stop docker; cp -ax /var/lib/docker /mnt/older; systemctl start docker'
  serves 'the service has restarted on the original'
  set_data_root /mnt/older
  run_on 0 systemctl restart docker
  until_true 60 "status names the older copy" prints 'is an older copy' status_text
  status_text
  is "nothing runs on it" "$(engine 0 ps -q)" ''
  swarm volume claim shop_data --node m1
  serves 'it runs once the copy is accepted'
  run_on 0 systemctl restart docker
  serves 'and after the next restart'
}

make_package() { # NAME VERSION [CONTROL-LINE [FILE]]
  local tree=$lab/packages/$1-$2
  mkdir -p "$tree/DEBIAN"
  printf '%s\n' "Package: $1" "Version: $2" 'Architecture: all' 'Maintainer: nobody' 'Description: stand-in' \
    ${3:+"$3"} > "$tree/DEBIAN/control"
  [ -z "${4:-}" ] || echo "$2" | install -D -m 644 /dev/stdin "$tree$4"
  [[ ${4:-} != /etc/* ]] || echo "$4" > "$tree/DEBIAN/conffiles"
  quietly dpkg-deb -b "$tree" "$lab/machine0/srv/updates"
}

update() {
  local firmware output sources=$lab/machine0/etc/apt/sources.list.d/updates.list
  echo '== cluster reboot --update'
  mkdir "$lab/machine0/srv/updates"
  make_package kernel-30 1 '' /boot/vmlinuz-1.0.0-30-amd64
  make_package kernel-amd64 1 'Depends: kernel-30'
  make_package settings 1 '' /etc/settings
  make_package greedy 1
  make_package rival 1
  quietly run_on 0 sh -c 'dpkg -i /srv/updates/*.deb && rm /srv/updates/*.deb && echo edited > /etc/settings'
  echo 'deb [trusted=yes] file:/srv/updates ./' > "$sources"
  is "a repository that fails stops it" "$(refusal cluster reboot --update)" '*Failed to fetch*refused'
  : > "$lab/machine0/srv/updates/Packages"
  is "without updates, nothing reboots" "$(ctl cluster reboot --update | shown)" '*no update*needs no reboot*Done*'

  make_package kernel-31 2 '' /boot/vmlinuz-99.0.0-31-amd64
  make_package kernel-amd64 2 'Depends: kernel-31'
  make_package settings 2 '' /etc/settings
  make_package greedy 2 'Conflicts: rival'
  (cd "$lab/machine0/srv/updates" && dpkg-scanpackages . > Packages 2> /dev/null)
  ctl cluster reboot --update --dry-run
  is "a dry run installs nothing" "$(ls "$lab/machine0/boot")" vmlinuz-1.0.0-30-amd64
  touch "$lab/firmware"
  boot_again 0 &
  firmware=$!
  output=$(ctl cluster reboot --update | shown)
  rm "$lab/firmware"
  wait $firmware
  is "it installs the kernel, and names the rest" "$output" '*installed 3 packages*held back: greedy*rebooted*Done*'
  is "the machine has rebooted once" "$(cat "$lab/reboots")" m1
  is "it cannot boot a stand-in, which is reported" "$output" '*has not booted its newest kernel, 99.0.0-31-amd64*'
  is "nothing is removed" "$(run_on 0 dpkg -l kernel-30 kernel-31 rival | grep -c ^ii)" 3
  is "the edited file is kept" "$(cat "$lab/machine0/etc/settings")" edited
  serves
}

add_clone() {
  echo '== node add of a clone'
  run_on 0 sync
  cp -a "$lab/machine0" "$lab/machine1" 2> /dev/null || true
  boot 1
  is "a script is refused" "$(refusal node add admin@m2 --manager)" '*is a clone of admin@m1*refused'
  is "the context is as it was" "$(ctl context ls | grep -c m2)" 0
  echo y | on_laptop script -qc 'swarmctl --progress plain node add admin@m2' /dev/null | tee "$lab/offer"
  is "a terminal gets the offer" "$(cat "$lab/offer")" '*new identity?*ready as a worker*'
  is "it is a second node" "$(swarm node ls)" '*m2 *READY*'
  until_true 60 "both are ready" ready 2
  is "without the volume" "$(engine 1 volume ls -q)" ''
  is "or a container" "$(engine 1 ps -aq)" ''
  is "the rows are set aside" "$(run_on 1 find /var/lib /mnt -path '*/set-aside-*' -name rows)" '*shop_data*'
  is "and the state" "$(run_on 1 sh -c 'ls /var/lib/swarmd.set-aside-*/certificates')" '*swarm-node.crt*'
  is "its engine has another ID" "$(for host in 0 1; do engine $host info -f '{{.ID}}'; done | sort -u | wc -l)" 2
  serves 'the original still runs the service'
}

trap 'remove_machines $?' EXIT
create_lab
make_image
cp "${1:?PACKAGE.deb}" "$lab/checkout/package.deb"
shift
[ $# -gt 0 ] || set -- restart_docker move_data older_copy update add_clone
cat > "$lab/checkout/compose.yaml" <<END
name: shop
services:
  app:
    image: $image
    init: true
    restart: unless-stopped
    command: sh -c 'while :; do date +%s >> /data/rows; sleep 1; done'
    volumes: ["data:/data"]
volumes: {data: }
END
boot 0 docker
# Docker's unit allows only three starts in a minute.
printf '[Unit]\nStartLimitIntervalSec=0\n' > "$lab/machine0/etc/systemd/system/docker.service.d/limit.conf"
run_on 0 systemctl daemon-reload
boot_laptop
install_on "$user" ./package.deb
ctl cluster create prod admin@m1 --package package.deb
engine 0 import - "$image" < "$lab/image.tar" > /dev/null
swarm compose up
for part; do "$part"; done
