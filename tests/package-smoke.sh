#!/usr/bin/env bash
# Smoke-tests the native programs inside the Debian package: in a new swarm, and on the stored state of each release.
# As root, after ./package linux-x64.
# Usage: tests/package-smoke.sh PACKAGE.deb
set -euo pipefail
# shellcheck source=tests/lib.sh
. "$(dirname "$0")/lib.sh"
isolate "$@"
dpkg-deb -x "${1:?PACKAGE.deb}" "$work/root"
export PATH=$work/root/usr/bin:$PATH SWARM_SOCKET=$work/control.sock

# The programs must not need an installed .NET.
if dotnet=$(command -v dotnet); then mount -t tmpfs tmpfs "$(dirname "$(realpath "$dotnet")")"; fi

start() { # STATE [OPTION...]
  swarmd -d "$work/$1" --hostname m1 --executor process --listen-remote-api 127.0.0.1:4242 \
    --listen-control-api "$SWARM_SOCKET" --stop-tasks-on-exit "${@:2}" > "$work/$1.log" 2>&1 &
  daemon=$!
  # Until it leads, a manager may answer from a part of its log.
  await "the node on state $1" grep -q 'node is ready' "$work/$1.log"
  await "the manager on state $1" prints 1 ' READY ' swarmctl node ls
}
stop() { kill "$daemon"; wait "$daemon" || fail "swarmd exited with status $?"; }
read_secret() { # VALUE
  # shellcheck disable=SC2016 # The task's shell expands the variable.
  swarmctl service create --name reader --image none --secret password --command sh --args -c \
    --args 'echo "read $(cat "$SWARM_SECRETS_DIR/password")"; exec sleep 1000' > /dev/null
  await 'a task that reads the secret' prints 1 "read $1\$" swarmctl service logs reader
}

# The CLI reference is generated from the command trees, and has a heading for each command.
commands=$(sed -n 's/^##* \(swarm\(ctl\|d\)\b.*\)/\1/p' "$(dirname "$0")/../docs/reference/cli-reference.md")
[ "$(wc -l <<< "$commands")" -gt 100 ] || fail 'the commands in the CLI reference'
while read -r command; do
  compgen -G "$work/root/usr/share/man/man[18]/${command// /-}.[18].gz" > /dev/null || fail "no man page for $command"
  [[ $command == *' '* ]] || continue
  typed="${command% *} "
  "${command%% *}" "[suggest:${#typed}]" "$typed" | grep -x -- "${command##* }" > /dev/null ||
    fail "no completion for $command"
done <<< "$commands"
for bundled in Microsoft.NETCore.App.Runtime DotNext.Net.Cluster YamlDotNet xterm.js; do
  grep -q "^$bundled" "$work/root/usr/share/doc/swarmorleans/THIRD-PARTY-NOTICES" || fail "no license of $bundled"
done
echo 'ok: man pages, completions and licenses'

# Docker Desktop needs docker-ce-cli, which conflicts with Debian's engine. This apt sees only stand-ins.
stand_in() { printf '%s\n' "Package: $1" 'Version: 99' 'Architecture: all' "${@:2}" ''; }
plan_installation() { APT_CONFIG=$work/apt/config LC_ALL=C apt-get --simulate install "$(realpath "$1")"; }
installed='Status: install ok installed'
mkdir -p "$work"/apt/{etc/apt/{apt.conf,preferences,sources.list}.d,var/{cache/apt,lib/apt/lists/partial}}
echo "Dir \"$work/apt\"; Dir::State::status \"$work/apt/status\";" > "$work/apt/config"
echo "deb [trusted=yes] file:$work/apt ./" > "$work/apt/etc/apt/sources.list"
{
  stand_in docker.io 'Filename: docker.io.deb' 'Size: 1'
  stand_in docker-ce 'Filename: docker-ce.deb' 'Size: 1' 'Depends: docker-ce-cli' 'Conflicts: docker.io'
} > "$work/apt/Packages"
dpkg-deb -f "$1" Depends | tr , '\n' |
  while read -r name _; do stand_in "$name" "$installed"; done > "$work/apt/status"
APT_CONFIG=$work/apt/config apt-get update > "$work/apt.log" 2>&1 || fail 'the stand-ins for apt'
prints 2 '^Inst (docker.io|swarmorleans) ' plan_installation "$1" || fail 'a machine without Docker gets none'
{
  stand_in docker-ce-cli "$installed" 'Conflicts: docker.io'
  stand_in docker-desktop "$installed" 'Depends: docker-ce-cli'
} >> "$work/apt/status"
prints 0 '^(Remv|Inst docker)' plan_installation "$1" || fail 'the package displaces Docker Desktop'
echo 'ok: Docker Desktop stays'

dpkg-deb -e "$1" "$work/scripts"
before_upgrade() { DPKG_MAINTSCRIPT_ARCH=amd64 "$work/scripts/preinst" upgrade 0.5.0 2> "$work/preinst.log"; }
before_upgrade || fail 'the package refuses this processor'
echo 'flags : fpu sse sse2 pni cx16' > "$work/cpuinfo"
mount --bind "$work/cpuinfo" /proc/cpuinfo
! before_upgrade || fail "the package accepts QEMU's default processor"
umount /proc/cpuinfo
grep -q 'lacks: popcnt sse4_1 sse4_2 ssse3$' "$work/preinst.log" || fail 'the missing instructions are not named'
echo 'ok: an older processor is refused'

start new --listen-docker-api "unix://$work/docker.sock" --listen-web 127.0.0.1:4280 --listen-metrics 127.0.0.1:9324
# An upgrade replaces the file. Everything below is then used for the first time.
program=$work/root/usr/bin/swarmd
cp "$program" "$work/swarmd"
printf '#!/bin/sh\nexec %s "$@"\n' "$work/swarmd" | install /dev/stdin "$work/replacement"
mv "$work/replacement" "$program"
echo hidden | swarmctl secret create password > /dev/null
read_secret hidden
cat > "$work/stack.yml" << 'YAML'
services:
  web: {image: none, entrypoint: sleep 1000, networks: [host], deploy: {replicas: 2}}
networks:
  host: {external: true}
YAML
swarmctl stack deploy --detach -c "$work/stack.yml" shop > /dev/null
await 'the stack' prints 1 '^shop_web 2/2' swarmctl stack services shop --format '{{.Name}} {{.Replicas}}'
prints 1 '"name": "shop_web"' swarmctl service inspect shop_web --output json || fail 'JSON output'
get() { curl -fsSL --noproxy '*' --max-time 60 "$@"; }
prints 1 shop_web get --unix-socket "$work/docker.sock" http://localhost/services || fail 'Docker API'
prints 1 '<html' get http://127.0.0.1:4280/login || fail 'web console'
prints 1 '^swarm_manager_leader' get http://127.0.0.1:9324/metrics || fail 'metrics'
echo routed > "$work/index.html"
swarmctl ingress enable > /dev/null || fail 'ingress proxy'
swarmctl ingress ca > "$work/ca.pem"
swarmctl service create --name page --image none --route page.localhost:8080 \
  --command busybox --args httpd --args -fp8080 --workdir "$work" > /dev/null
await 'a route, through its redirect to HTTPS' \
  prints 1 routed get --cacert "$work/ca.pem" --connect-to ::127.0.0.1: http://page.localhost
await 'the metrics of the route' \
  prints 1 '^swarm_route_requests_total.*page.localhost' get http://127.0.0.1:9324/metrics
prints 0 root ps -o user= -p "$(cat "$work/new/worker/proxy.pid")" || fail 'the ingress proxy runs as root'
swarmctl service rm page > /dev/null
await 'the target in the audit log' prints 1 'RemoveService +service page ' swarmctl audit
echo 'ok: new swarm, after its file was replaced'

# Orleans needs most of its codecs only between two silos.
swarmd -d "$work/second" --hostname m2 --executor process --listen-remote-api 127.0.0.1:4243 --stop-tasks-on-exit \
  --join-addr 127.0.0.1:4242 --join-token "$(swarmctl cluster join-command manager | grep -o 'SWMTKN[^ ]*')" \
  > "$work/second.log" 2>&1 &
second=$!
await 'a second silo' grep -q 'silo active' "$work/second.log"
swarmctl service create --name everywhere --mode global --image none --command sleep --args 1000 > /dev/null
for socket in "$SWARM_SOCKET" "$work/second/swarmd.sock"; do
  await 'the usage of both tasks' prints 2 '^everywhere.*[KM]iB' swarmctl --socket "$socket" stats --tasks everywhere
done
kill "$second"
wait "$second" || fail "the second manager exited with status $?"
stop
! grep -E 'missing native code|missing metadata|CodecNotFound' "$work"/*.log || fail 'code is missing'
echo 'ok: grain calls'

# The user is not in the group docker. Without an address flag, swarmd reads the machine's addresses.
{ cat /etc/group; echo 'docker:x:4242:'; } > "$work/group"
mount --bind "$work/group" /etc/group
home=$work/user
install -d -o nobody "$home"
HOME=$home setpriv --reuid nobody --regid nogroup --clear-groups \
  swarmd -d "$home/state" --executor process --listen-docker-api "$home/docker.sock" > "$work/user.log" 2>&1 &
daemon=$!
await 'the node of an ordinary user' grep -q 'node is ready' "$work/user.log"
prints 1 '^600$' stat -c %a "$home/docker.sock" || fail "the Docker API is open to the user's group"
stop
echo 'ok: ordinary user'

for archive in "$(dirname "$0")"/Testing/States/format-*.tar.gz; do
  format=$(basename "$archive" .tar.gz)
  mkdir "$work/$format"
  tar -C "$work/$format" -xzf "$archive"
  start "$format"
  prints 5 ' (large|lost|once|web|worker) ' swarmctl service ls || fail "services of $format"
  read_secret "$(sed -n 's/^Secret .*"name": "password".*"data": "\([^"]*\)".*/\1/p' \
    "${archive%.tar.gz}.txt" | base64 -d)"
  swarmctl service update web --replicas 1 --args 4711 > /dev/null
  await "the updated task on $format" pgrep -fx 'sleep 4711'
  stop
  echo "ok: stored state, $format"
done
