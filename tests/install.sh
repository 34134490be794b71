#!/usr/bin/env bash
# Installs, upgrades and removes the Debian package on two new Debian machines: folders made by debootstrap, with a network each. The daemons run with the
# command line of their systemd unit, and a service runs on both machines from the first version to the last. As root, on Debian; takes some minutes.
# Usage: tests/install.sh [[OLD.deb] NEW.deb]; by default, the last release and a clean clone are built.
# DEBIAN names a folder that keeps the images for later runs.
set -euo pipefail
cd "$(dirname "$0")/.."
missing=()
for package in debootstrap iproute2 dpkg-dev; do dpkg -s "$package" > /dev/null 2>&1 || missing+=("$package"); done
if [ ${#missing[@]} -gt 0 ]; then apt-get update -qq; apt-get install -y -qq "${missing[@]}" > /dev/null; fi
case $(uname -m) in x86_64) platform=linux-x64 ;; aarch64) platform=linux-arm64 ;; *) echo 'install: needs an x64 or ARM64 machine' >&2; exit 1 ;; esac

work=$(mktemp -d)
debian=${DEBIAN:-$work}/minimal
processes() { ip netns pids "install-$1" 2> /dev/null || true; }
cleanup() {
  for machine in one two; do
    for id in $(processes $machine); do kill -KILL "$id" 2> /dev/null || true; done
    umount -R "$work/$machine/root" 2> /dev/null || true
    ip netns del "install-$machine" 2> /dev/null || true
  done
  rm -rf --one-file-system "$work"
}
trap cleanup EXIT
fail() { echo "install: $1" >&2; tail -n 30 "$work"/*/log >&2 || true; exit 1; }
await() { for _ in $(seq 600); do if "${@:2}"; then return; fi; sleep 0.2; done; fail "not within two minutes: $1"; }
say() { echo "== $1"; }

inside() { chroot "$work/$1/root" "${@:2}"; }
control() { inside one swarmctl --socket /run/swarmd.sock "$@"; }

# What systemd does with the unit.
start() {
  local unit=$work/$1/root/usr/lib/systemd/system/swarmd.service
  nsenter --net="/run/netns/install-$1" chroot "$work/$1/root" /bin/sh -c "
    . /etc/default/swarmd
    $(sed -n 's/^Environment=/export /p' "$unit")
    echo \$\$ > /run/swarmd.pid
    exec $(sed -n 's/^ExecStart=//p' "$unit")" >> "$work/$1/log" 2>&1 &
}
has_ended() { ! kill -0 "$1" 2> /dev/null; }
stop() {
  local id
  id=$(cat "$work/$1/root/run/swarmd.pid")
  kill -TERM "$id"
  await "the end of $1's daemon" has_ended "$id"
}

machine() {
  local root=$work/$1/root
  mkdir -p "$root" "$work/$1"/{upper,inner}
  mount -t overlay overlay -o "lowerdir=$debian,upperdir=$work/$1/upper,workdir=$work/$1/inner" "$root"
  mount -t proc proc "$root/proc"
  ip netns add "install-$1"
  ip -n "install-$1" link set lo up
}
install() { cp "$2" "$work/$1/root/tmp/package.deb" && inside "$1" apt-get install -y -qq --no-install-recommends /tmp/package.deb > "$work/$1/apt" 2>&1 || { cat "$work/$1/apt"; fail "apt-get install on $1"; }; }

if [ $# -eq 2 ]; then
  old=$(realpath "$1") new=$(realpath "$2")
else
  say 'the packages'
  git clone -q "file://$PWD" "$work/new"
  [ $# -eq 1 ] || (cd "$work/new" && ./package "$platform" > /dev/null)
  new=$(realpath "${1:-$(ls "$work"/new/artifacts/packages/*.deb)}")
  old=$(tests/build-release.sh 81d2715 package)
fi

say 'two new Debian machines'
if [ ! -d "$debian" ]; then debootstrap --variant=minbase bookworm "$debian" > "$work/debootstrap" || { tail "$work/debootstrap"; exit 1; }; fi
machine one
machine two
ip link add install1 netns install-one type veth peer name install2 netns install-two
ip -n install-one addr add 10.233.0.1/24 dev install1
ip -n install-two addr add 10.233.0.2/24 dev install2
ip -n install-one link set install1 up
ip -n install-two link set install2 up
ip -n install-one route add default via 10.233.0.2
ip -n install-two route add default via 10.233.0.1

say 'install: nothing runs before it is told to'
for machine in one two; do install $machine "$old"; done
[ -z "$(processes one)$(processes two)" ] || fail 'the installation has started something'

say 'start, join, and run a service'
start one
ready() { [ "$(control node ls 2> /dev/null | grep -c ' READY ')" = "$1" ]; }
await 'the first node' ready 1
token=$(control cluster inspect default | sed -n 's/.*Worker: *\(SWMTKN[^ ]*\).*/\1/p')
sed -i "s/^SWARMD_OPTIONS=.*/SWARMD_OPTIONS=\"--join-addr 10.233.0.1:4242 --join-token $token\"/" "$work/two/root/etc/default/swarmd"
start two
await 'the second node' ready 2
control service create --name web --image none --replicas 6 --command sleep --args 86399 > /dev/null
tasks() { for id in $(processes one) $(processes two); do [ "$(tr '\0' ' ' < "/proc/$id/cmdline")" = 'sleep 86399 ' ] && echo "$id"; done | sort -n; }
six() { [ "$(tasks | wc -l)" = 6 ] && [ "$(control service ps web | grep -c 'RUNNING *RUNNING')" = 6 ]; }
await 'six tasks' six
before=$(tasks)

say 'upgrade: the manager, then the worker; no task is started again'
for machine in one two; do
  install $machine "$new"
  stop $machine
  start $machine
  await "both nodes after the upgrade of $machine" ready 2
done
grep -q "$token" "$work/two/root/etc/default/swarmd" || fail 'the upgrade has changed /etc/default/swarmd'
await 'six tasks after the upgrade' six
[ "$before" = "$(tasks)" ] || fail "tasks were started again: $before, now $(tasks)"
control service update web --replicas 8 > /dev/null
eight() { [ "$(tasks | wc -l)" = 8 ]; }
await 'two more tasks' eight
inside one /bin/sh -c 'ls /usr/share/man/man8/swarmd.8.gz /usr/share/bash-completion/completions/swarmctl' > /dev/null || true

say 'remove: the state stays until one says otherwise'
control service remove web > /dev/null
none() { [ -z "$(tasks)" ]; }
await 'the end of the tasks' none
for machine in one two; do stop $machine; done
export DEBIAN_FRONTEND=noninteractive
inside two apt-get purge -y -qq swarmorleans > /dev/null 2>&1
[ -d "$work/two/root/var/lib/swarmd" ] && [ ! -e "$work/two/root/usr/bin/swarmd" ] || fail 'purge has removed the state, or left the program'
inside one /bin/sh -c 'echo swarmorleans swarmorleans/remove-state boolean true | debconf-set-selections'
inside one apt-get purge -y -qq swarmorleans > /dev/null 2>&1
[ ! -e "$work/one/root/var/lib/swarmd" ] || fail 'purge has left the state although it was to remove it'
echo 'installed, upgraded and removed'
