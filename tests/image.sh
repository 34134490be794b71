#!/usr/bin/env bash
# Makes the image of swarmd on a base made from Debian's packages, starts it with the line of docs/reference/installation/packages.md, and runs a service with a secret, a config and a network.
# The engine, its sockets and all that it stores are in namespaces of the test's own. As root, on Debian with docker.io, busybox-static and debootstrap; takes some minutes.
# Usage: tests/image.sh. BASE names a folder with the base image's files, PROGRAMS one with swarmd and swarmctl as ./package makes them.
set -euo pipefail
cd "$(dirname "$0")/.."
if [ -z "${IMAGE_WORK:-}" ]; then
  IMAGE_WORK=$(mktemp -d)
  export IMAGE_WORK
  if [ -z "${BASE:-}" ]; then
    export BASE=$IMAGE_WORK/base
    debootstrap --variant=minbase --include=ca-certificates,iproute2,iptables,libssl3,libstdc++6,nftables,openssh-client,restic bookworm "$BASE" > "$IMAGE_WORK/debootstrap"
  fi
  if [ -z "${PROGRAMS:-}" ]; then ./package linux-x64 > /dev/null; export PROGRAMS=$PWD/artifacts/packages/linux-x64; fi
  status=0
  unshare --net --mount --pid --fork --mount-proc "$0" || status=$?
  rm -rf --one-file-system "$IMAGE_WORK"
  exit $status
fi

# A machine with nothing on it: what runs here ends with this script, and what is mounted goes.
mount -t tmpfs tmpfs /run
mount --make-rshared /run
mount -t tmpfs tmpfs /var/lib
mkdir -p /var/lib/swarmd /run/lock
ip link set lo up
ip link add eth0 type veth peer name other0
ip addr add 10.234.0.1/24 dev eth0
ip link set eth0 up
ip link set other0 up
fail() { echo "image: $1" >&2; docker logs swarmd 2>&1 | tail -n 30 >&2 || true; tail -n 5 "$IMAGE_WORK/engine" >&2; exit 1; }
await() { for _ in $(seq 600); do if "${@:2}" > /dev/null 2>&1; then return; fi; sleep 0.2; done; fail "not within two minutes: $1"; }
has() { [[ "$("${@:2}" 2>&1)" == *"$1"* ]]; }
say() { echo "== $1"; }

dockerd > "$IMAGE_WORK/engine" 2>&1 &
await 'the engine' docker version
say 'an image'
tar -C "$BASE" -c . | docker import - base:1 > /dev/null
version=$(sed -n 's/^ *swarmorleans\/swarmd:\([0-9.]*\)$/\1/p' docs/reference/installation/packages.md)
docker build -q -t "swarmorleans/swarmd:$version" -f deploy/oci/Dockerfile --build-arg BASE=base:1 "$PROGRAMS" > /dev/null
docker run --rm --entrypoint test "swarmorleans/swarmd:$version" -s /etc/ssl/certs/ca-certificates.crt || fail 'it has no root certificates'
mkdir -p "$IMAGE_WORK/box/bin"
cp /bin/busybox "$IMAGE_WORK/box/bin/"
for applet in sh cat sleep nc; do ln -s busybox "$IMAGE_WORK/box/bin/$applet"; done
tar -C "$IMAGE_WORK/box" -c . | docker import - 10.234.0.1:5000/box:1 > /dev/null

say 'without its options, it names them'
docker run -d --name lacking -v /run/docker.sock:/run/docker.sock "swarmorleans/swarmd:$version" > /dev/null
for option in '--network host' '--pid host' '--cap-add NET_ADMIN' '--cap-add SYS_ADMIN' '--security-opt systempaths=unconfined' '-v /run:/run:rshared' '-v STATE:STATE'; do await "$option in its log" has "$option" docker logs lacking; done
docker rm -f lacking > /dev/null

say 'with the documented line, it runs a service'
eval "$(sed -n '/^docker run .*--name swarmd/,/[^\\]$/p' docs/reference/installation/packages.md) --advertise-remote-api 10.234.0.1:4242"
control() { docker exec -i swarmd swarmctl "$@"; }
await 'the node' has ' READY ' control node ls
if has 'start it with' docker logs swarmd; then fail 'it lacks something'; fi
echo hidden | control secret create password > /dev/null
echo shown | control config create motd > /dev/null
control network create --name shop > /dev/null
control service create --name back --image 10.234.0.1:5000/box:1 --network shop --command nc --args -ll --args -p --args 80 --args -e --args /bin/cat --args /run/secrets/password --secret password > /dev/null
control service create --name front --image 10.234.0.1:5000/box:1 --network shop --config source=motd,target=/motd --command sleep --args 1000 > /dev/null
front() { docker exec "$(docker ps -qf name=front.)" "$@"; }
await 'the config' has shown front cat /motd
await 'the secret, over the network' has hidden front sh -c 'nc -w 2 back 80 < /dev/null'

say 'a new container of swarmd takes the tasks over'
before=$(docker ps -qf name=front.)
docker stop swarmd > /dev/null
await 'DNS while swarmd is down' has hidden front sh -c 'nc -w 2 back 80 < /dev/null'
docker start swarmd > /dev/null
await 'the node' has ' READY ' control node ls
await 'both services' has '1/1' control service ls
[ "$before" = "$(docker ps -qf name=front.)" ] || fail 'the task was started again'
await 'the secret, over the network' has hidden front sh -c 'nc -w 2 back 80 < /dev/null'

say 'the network daemon is supervised, and removed when the node leaves'
daemon() { docker ps -aqf label=swarmorleans.network-daemon; }
docker kill "$(daemon)" > /dev/null
await 'DNS' has hidden front sh -c 'nc -w 2 back 80 < /dev/null'
control service update back --publish-add 8080:80 > /dev/null
await 'the routing mesh' has hidden sh -c 'busybox nc -w 2 10.234.0.1 8080 < /dev/null'
docker rm -f swarmd > /dev/null
eval "$(sed -n '/^docker run .*--name swarmd/,/[^\\]$/p' docs/reference/installation/packages.md | sed 's/-d --name swarmd --restart always/--rm/') leave --force"
gone() { [ -z "$(docker ps -aq)" ]; }
await 'no container is left' gone
echo 'the image runs services'
