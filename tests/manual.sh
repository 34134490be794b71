#!/usr/bin/env bash
# Follows the operator manual word for word: sets up three managers and a worker, destroys managers, and recovers as the given page says.
# Each sh block of a page runs on the hosts that its first line names. As root.
# The hosts are a lab's; a stand-in for systemctl runs the unit's command line.
# Usage: tests/manual.sh backup|lost-quorum [BIN_DIR], where BIN_DIR has swarmd and swarmctl; by default the Release build.
set -euo pipefail
# shellcheck source=tests/lib.sh
. "$(dirname "$0")/lib.sh"
[[ ${1:-} =~ ^(backup|lost-quorum)$ ]] || { echo "usage: $0 backup|lost-quorum [BIN_DIR]" >&2; exit 2; }
[ "$(id -u)" = 0 ] || { echo 'skipped: needs root'; exit $SKIPPED; }
root=$(realpath "$(dirname "$0")/..")
lab() { "$root/artifacts/bin/Lab/release/lab" "$1" --name "manual$$" "${@:2}"; }
lab up --hosts 7 --managers 0 --no-engines --until-exit $$ > /dev/null
trap 'lab down' EXIT
work=${TMPDIR:-/tmp}/swarm-lab-manual$$
mkdir "$work"/{bin,storage}
ln -s "$(realpath "${2:-$root/artifacts/bin/Node/release}/swarmd")" "$(realpath "${2:-$root/artifacts/bin/Cli/release}/swarmctl")" "$work/bin/"
PATH=$work/bin:$PATH
unset SWARM_SOCKET

cat > "$work/bin/systemctl" << SCRIPT
#!/bin/bash
if [ -e /run/swarmd.pid ]; then
  kill "\$(cat /run/swarmd.pid)"
  tail --pid "\$(cat /run/swarmd.pid)" -f /dev/null
  rm /run/swarmd.pid
fi
[ "\$1" != stop ] || exit 0
. /etc/default/swarmd
$(sed -n 's|^ExecStart=/usr/bin/||p' "$root/deploy/debian/swarmd.service") >> "$work/\$HOSTNAME.log" 2>&1 &
echo \$! > /run/swarmd.pid
SCRIPT
chmod +x "$work/bin/systemctl"

declare -A lab_host_of=() address_of=()
on() { nsenter -t "$(cat "$work/${lab_host_of[$1]}/init")" --net --mount --uts --pid "${@:2}"; }

# Gives an unused host of the lab the name and address that the manual uses.
boot() { # HOST ADDRESS
  local unused=h${#lab_host_of[@]}
  lab_host_of[$1]=$unused address_of[$1]=$2
  on "$1" sh -ec "hostname $1; ip link set eth0 address 02:00:00:00:02:0${2##*.}
    ip addr flush dev eth0; ip addr add $2/24 dev eth0
    mount -t tmpfs tmpfs /etc/default; cp $root/deploy/debian/swarmd.default /etc/default/swarmd
    mount --bind $work/storage /var/backups"
}
destroy() { for host; do lab power off "${lab_host_of[$host]}"; done; }

# Runs the next block of the open page. As a reader would, it fills in the address and the join tokens that were shown last.
open_page() { page=$root/docs/$1 block=0; }
follow() {
  local commands hosts host role token
  block=$((block + 1))
  commands=$(awk -v wanted=$block '/^```/ { inside = $0 == "```sh" && ++n == wanted; next } inside' "$page")
  read -ra hosts <<< "$(sed -n '1s/^# on //p' <<< "$commands" | tr -d ,)"
  [ ${#hosts[@]} -gt 0 ] || fail "block $block of $page names no host"
  for role in Manager Worker; do
    token=$(sed -n "s/.*$role: *\(SWMTKN[^ ]*\).*/\1/p" "$work/terminal.log" | tail -n 1)
    commands=${commands//${role^^}_TOKEN/$token}
  done
  for host in "${hosts[@]}"; do
    on "$host" bash -exo pipefail -c "${commands//OWN_ADDRESS/${address_of[$host]}}" 2>&1 | tee -a "$work/terminal.log" || fail "block $block of $page on $host"
  done
}
close_page() {
  [ "$(grep -c '^```sh$' "$page")" = $block ] || fail "$page has blocks that were not run"
  echo "ok: ${page##*/}"
}
managers() { await "$2 reachable managers" prints "$2" ' READY .* REACHABLE' on "$1" swarmctl node ls; }

# The first task must have survived, and a new task must get the secret.
verify() { # MANAGER REPLICAS
  await 'four ready nodes' prints 4 ' READY ' on "$1" swarmctl node ls
  prints 4 . on "$1" swarmctl node ls -q || fail 'lost nodes are still listed'
  on "$1" swarmctl service update web --replicas "$2"
  await "$2 tasks" prints 1 " web .* $2/$2" on "$1" swarmctl service ls
  await 'a new task that reads the secret' prints 1 "^web\.$2@.* hunter2" on "$1" swarmctl service logs web
  : "${first_task:=$(on w1 pgrep -ofx 'sleep 86396')}"
  on w1 test -d "/proc/$first_task" || fail 'the first task was restarted'
}

touch "$work/terminal.log"
for n in 1 2 3; do boot m$n 192.0.2.$n; done
boot w1 192.0.2.9

open_page reference/installation/production.md
follow; managers m1 1
follow; follow; follow; managers m1 3
follow
echo hunter2 | on m1 swarmctl secret create password
# shellcheck disable=SC2016 # The task's shell expands the variable.
on m1 swarmctl service create --name web --image none --replicas 0 --constraint node.role==worker --secret password \
  --command sh --args -c --args 'cat "$SWARM_SECRETS_DIR/password"; exec sleep 86396'
verify m1 1
close_page

case $1 in
  backup)
    open_page reference/backups/state-backups.md
    follow; await 'a backup on each manager' prints 3 '\.backup$' on m1 swarmctl cluster status
    follow; follow; follow
    destroy m1 m2 m3
    boot m4 192.0.2.1; boot m5 192.0.2.5; boot m6 192.0.2.6
    follow; managers m4 1
    follow; await 'the restored services' prints 1 ' web ' on m4 swarmctl service ls
    follow; follow; managers m4 3
    verify m4 2 ;;
  lost-quorum)
    open_page reference/machines/lost-quorum.md
    destroy m2 m3
    boot m4 192.0.2.4; boot m5 192.0.2.5
    await 'the loss of quorum' prints 0 'REACHABLE \*' on m1 swarmctl cluster status
    follow; follow
    follow; await 'a leader' prints 1 'REACHABLE \*' on m1 swarmctl cluster status
    follow; follow; follow; managers m1 3
    verify m1 2 ;;
esac
close_page
