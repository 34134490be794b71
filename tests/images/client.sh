# shellcheck shell=bash source-path=SCRIPTDIR
# The test hosts of ../networks/hosts.sh as three managers, with an engine and an mTLS context on the fourth host.
# STORE=containerd gives all engines the containerd image store.
[ "${STORE:-classic}" = classic ] || ENGINE_FLAG=--feature=containerd-snapshotter=true
# shellcheck source=../networks/hosts.sh
. "$(dirname "${BASH_SOURCE[0]}")/../networks/hosts.sh"
unset SWARM_SOCKET
export SWARM_CONFIG=$lab/config

ctl() { on "$user" timeout 600 "$programs/Cli/$build/swarmctl" "$@" 2>&1; }
managers() { [ "$(swarm node ls | grep -c ' READY .* REACHABLE')" = "$1" ]; }
start_client_engine() { start_engine "$user" --bridge none --iptables=false; }

use_client() {
  use_lab
  [ ! -d "$SWARM_CONFIG" ] || return 0
  start_client_engine
  engine "$user" import --change 'CMD ["/bin/serve"]' "$lab/image.tar" base:1 > /dev/null
  swarm node promote h1 h2 > /dev/null
  until_true 120 "three managers" managers 3
  swarm login create team -d "$lab/login" > /dev/null
  ctl context create team --use --login "$lab/login" "$(address 0)" "$(address 1)" "$(address 2)" > /dev/null
}

# make_random NAME MEBIBYTES: an image on the client, with one new layer on top of base:1.
make_random() {
  mkdir -p "$lab/random"
  head -c "$2M" /dev/urandom > "$lab/random/data"
  printf 'FROM base:1\nCOPY data /data\n' > "$lab/random/Dockerfile"
  engine "$user" build -q -t "$1" "$lab/random" > /dev/null 2>&1
}
