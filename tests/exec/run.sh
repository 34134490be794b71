#!/usr/bin/env bash
# Operates a swarm from a fourth host, over sshd and over mTLS (see ../networks/hosts.sh). As root.
# Clients enter through manager h1. The tasks run on worker h2, whose session is with manager h0.
#   tests/exec/run.sh [PART...]    commands, postgres, bulk, stalled, revocation, benchmark or faults; without a name, all of them
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
export LAB=${LAB:-/tmp/swarm-exec}
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=../networks/hosts.sh
. "$here/../networks/hosts.sh"
# shellcheck source=parts.sh
. "$here/parts.sh"

unset SWARM_SOCKET
export SWARM_CONFIG=$lab/config PATH=$lab/bin:$PATH
through() { SWARM_CONTEXT=$1 on $user "${@:2}"; }
ctl() { through "$1" swarmctl "${@:2}"; }
two_managers() { [ "$(swarm node ls | grep -c ' READY .* REACHABLE')" = 2 ]; }
worker_peers() { on 2 ss -Htn state established '( dport = 4242 )' | grep -o '[0-9.]*\]*:4242' | tr -d ']' | sort -u | xargs; }

# login NAME [FLAG...]: a certificate and a context of that name.
login() {
  rm -rf "$lab/login-$1" "$SWARM_CONFIG/contexts/$1"
  swarm login create "$@" -d "$lab/login-$1" > /dev/null
  ctl default context create "$1" --login "$lab/login-$1" "${ADDRESSES:-$(address 1)}" > /dev/null
}

# With its own keys, and its own passwd in the host's mount namespace.
start_sshd() {
  local key
  for key in host client; do ssh-keygen -q -t ed25519 -N '' -f "$lab/$key.key"; done
  printf '%s\n' "root:*:0:0::$lab:/bin/sh" sshd:x:990:65534::/run/sshd:/bin/false > "$lab/passwd"
  on 1 mount --bind "$lab/passwd" /etc/passwd
  on 1 mkdir -p /run/sshd
  detach 1 "$lab/sshd.pid" "$lab/sshd.log" "$(command -v sshd)" -De -f /dev/null -h "$lab/host.key" \
    -o "AuthorizedKeysFile $lab/client.key.pub" -o 'StrictModes no' -o 'PasswordAuthentication no' -o "SetEnv PATH=$lab/bin:/usr/bin DOTNET_ROOT=${DOTNET_ROOT:-}"
  echo "$(address 1) $(cat "$lab/host.key.pub")" > "$lab/known_hosts"
  printf '#!/bin/sh\nexec /usr/bin/ssh -F none -i %s -o IdentityAgent=none -o BatchMode=yes -o UserKnownHostsFile=%s "$@"\n' "$lab/client.key" "$lab/known_hosts" > "$lab/bin/ssh"
  chmod +x "$lab/bin/ssh"
}

use_lab
mkdir -p "$lab/bin"
ln -sf "${SWARMCTL:-$programs/Cli/$build/swarmctl}" "$lab/bin/swarmctl"
if [ ! -e "$lab/sshd.pid" ]; then
  swarm node promote h1 > /dev/null 2>&1
  until_true 120 "two managers" two_managers
  start_sshd
  ctl default context create ssh "ssh://root@$(address 1)$lab/node1/swarmd.sock" > /dev/null
  login tls
  until_true 60 "ssh reaches the manager" ctl ssh node ls
  serve box --constraint node.hostname==h2 --env GREETING=hello
  is "the worker is connected to h0 only" "$(worker_peers)" "$(address 0):4242"
fi

[ $# -gt 0 ] || set -- commands postgres bulk stalled revocation benchmark faults
for part; do
  echo "== $part"
  "part_$part"
done
