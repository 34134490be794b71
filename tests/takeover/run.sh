#!/usr/bin/env bash
# Takes over swarms of stock Docker engines, and hands them back (see ../networks/hosts.sh). As root. Needs jq and openssl; "real" needs what real-stack/image.sh does.
#   tests/takeover/run.sh [PART...]    single, locked, three, follower, crash, rejoin, undo, faults, backup, large, gossip, stored or real; without a name, all of them
# Traffic uses dnsrr and host ports, so the kernel needs no IPVS.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
export LAB=${LAB:-/tmp/swarm-takeover}
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=../networks/hosts.sh
. "$here/../networks/hosts.sh"
# shellcheck source=swarm.sh
. "$here/swarm.sh"
# shellcheck source=live.sh
. "$here/live.sh"
# shellcheck source=imports.sh
. "$here/imports.sh"
# shellcheck source=engines.sh
. "$here/engines.sh"

[ $# -gt 0 ] || set -- single locked three follower crash rejoin undo faults backup large gossip stored real
for part; do [ "$(type -t "part_$part")" = function ] || { echo "run.sh: no part \"$part\"" >&2; exit 2; }; done
use_lab
for part; do
  echo "== $part, on Docker $(engine 0 version -f '{{.Server.Version}}')"
  "part_$part"
done
echo "all passed"
