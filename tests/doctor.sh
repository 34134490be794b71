#!/usr/bin/env bash
# Checks that swarmctl doctor finds clock skew and a certificate that expires tomorrow. Nodes run under faketime. DoctorTests has the rest.
# As root, on Debian. Usage: tests/doctor.sh [PROGRAMS], a folder with swarmd and swarmctl; by default the Release builds.
set -euo pipefail
cd "$(dirname "$0")/.."
[ "${DOCTOR_NETWORK:-}" ] || DOCTOR_NETWORK=1 exec unshare --net --pid --kill-child --mount-proc "$0" "$@"
ip link set lo up
swarmd=${1:-artifacts/bin/Node/release}/swarmd control=${1:-artifacts/bin/Cli/release}/swarmctl
fake=$(ls /usr/lib/*/faketime/libfaketime.so.1) || { echo 'doctor: needs faketime: apt install faketime' >&2; exit 1; }
work=$(mktemp -d)
trap 'kill -KILL $(jobs -p) 2> /dev/null || true; rm -rf "$work"' EXIT
export SWARM_SOCKET=$work/m1/swarmd.sock FAKETIME_DONT_FAKE_MONOTONIC=1

start() { # CLOCK NAME PORT [OPTION...]
  FAKETIME=$1 LD_PRELOAD=$fake "$swarmd" -d "$work/$2" --hostname "$2" --executor process --election-timeout 3000 --listen-remote-api "127.0.0.1:$3" "${@:4}" >> "$work/log" 2>&1 &
}
ready() { [ "$("$control" node ls 2> /dev/null | grep -c ' READY ')" -ge "$1" ]; }
finds() { [[ "$("$control" doctor 2> /dev/null)" =~ $1 ]]; }
await() { for _ in $(seq 600); do if "${@:2}"; then return; fi; sleep 0.2; done; echo "doctor: not within two minutes: $1" >&2; tail -n 20 "$work/log" >&2; exit 1; }

start +0 m1 4251
await 'the first manager' ready 1
token=$("$control" cluster inspect default | sed -n 's/.*Manager: *\(SWMTKN[^ ]*\).*/\1/p')
start +5s m2 4252 --join-addr 127.0.0.1:4251 --join-token "$token"
token=$("$control" cluster inspect default | sed -n 's/.*Worker: *\(SWMTKN[^ ]*\).*/\1/p')
start -7s w1 4253 --join-addr 127.0.0.1:4251 --join-token "$token"
await 'all nodes' ready 3
await 'a finding about the clock' finds 'm2: clock is [45]\.[0-9]* s ahead of m1'
await 'a finding about the clock of a worker' finds 'w1: clock is [67]\.[0-9]* s behind m1|w1: clock is 1[12]\.[0-9]* s behind m2'

# m2 was down for 89 days, and has not renewed its certificate.
kill -KILL $(jobs -p)
wait || true
start +89d m1 4251 --force-new-cluster
await 'the first manager' ready 1
await 'a finding about the certificate' finds 'm2: its certificate expires at .* and has not been renewed'
echo 'both were found'
