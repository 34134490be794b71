#!/usr/bin/env bash
# Reboots three managers, retires the one with the database of examples/counter, and replaces the next after a power
# cut, under traffic. Each command is killed three times, and finished from a second laptop. As root.
# Usage: [SEED=1] [CONTINUOUS=1] tests/packaged/upkeep.sh PACKAGE.deb [reboot_all] [retire] [replace]
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
LAB=$(mktemp -d /tmp/packaged-XXXX)
root=$(cd "$(dirname "$0")/../.." && pwd)
. "$root/tests/networks/hosts.sh"
. "$root/tests/networks/real-stack/stand-ins.sh"
. "$root/tests/packaged/machines.sh"
. "$root/tests/packaged/swarm.sh"

domain=counter.example.com
members=(0 1 2)

swarm() { on_laptop swarmctl "$@" < /dev/null; }
refusal() { { ctl "$@" || echo refused; } | shown; }
host_of() { echo $((${1#m} - 1)); }
database_node() { swarm volume ls --local | awk '$1 == "counter_db" && toupper($0) ~ / CLAIMED/ { print $2 }'; }
visit() { on "$user" curl -fsS -m 20 --noproxy '*' -H "Host: $domain" "http://$(address "$1")/${2:-}"; }
is_stopping() { [[ $(run_on "$1" systemctl is-system-running 2>&1) != @(running|degraded|starting) ]]; }

# Another administrator's, with another account. It is told of one manager, and of nothing else.
second() {
  echo "second laptop \$ swarmctl $*"
  on_laptop env SWARM_CONFIG=/home/ana/second swarmctl "$@" 2>&1 | tee -a "$lab/terminal.log"
}
new_second_laptop() { # NODE
  on_laptop rm -rf /home/ana/second
  second context create prod "ssh://root@$1" --use
  second node ls
}

point_dns_at() { # HOST
  local host records=()
  for host in 0 1 2 3; do records+=("--host-record=$(name_of $host),$(address $host)"); done
  name_server "$(address "$user")" "${records[@]}" --host-record="$domain,$(address "$1")"
}

# /health needs only the replicated service. A machine is away from its shutdown until its proxy listens again.
request_through() { # HOST
  local deadline=$((SECONDS + 3000)) status error
  while [ -e "$lab/sending" ] && [ $SECONDS -lt $deadline ]; do
    status=0
    error=$(visit "$1" health 2>&1) || status=$?
    if [ $status = 0 ]; then
      echo "$1" >> "$lab/answers"
      rm -f "$lab/away$1"
    elif [ $status != 22 ] && { [ -e "$lab/away$1" ] || is_stopping "$1"; }; then
      touch "$lab/away$1"
      find "$lab" -maxdepth 1 -name 'away?' | wc -l >> "$lab/absent"
    else
      echo "$(date +%T) $(name_of "$1"): $error" >> "$lab/failures"
    fi
    sleep 0.3
  done
}

# Each visit adds a row, and prints the number of rows.
write_rows() { # HOST...
  local host deadline=$((SECONDS + 3000))
  while [ -e "$lab/sending" ] && [ $SECONDS -lt $deadline ]; do
    for host; do
      [ -e "$lab/away$host" ] || visit "$host" >> "$lab/visits" 2> /dev/null || true
      sleep 0.3
    done
  done
}

start_traffic() { # HOST...
  local host
  truncate -s 0 "$lab"/{sending,answers,failures,visits,absent}
  write_rows "$@" &
  traffic=($!)
  for host; do
    request_through "$host" &
    traffic+=($!)
  done
}

stop_traffic() {
  rm "$lab/sending"
  wait "${traffic[@]}"
  echo "  $(wc -l < "$lab/answers") requests were answered, and $(wc -l < "$lab/visits") rows acknowledged"
}

check_traffic() {
  stop_traffic
  visit "${members[0]}" >> "$lab/visits"
  is "no row is lost" "$(awk '$2 <= rows { print } { rows = $2 }' "$lab/visits")" ''
  is "no request has failed through a machine that was up" "$(cat "$lab/failures")" ''
}

leave_out() { mapfile -t members < <(printf '%s\n' "${members[@]}" | grep -vx "$1"); }

set_up() {
  local host
  for host in 0 1 2; do boot $host docker; done
  cp -r "$root/examples" "$lab/checkout/"
  sed -i 's/:3000$/:3000,plain-http/' "$lab/checkout/examples/counter/compose.yaml"
  ctl cluster create prod admin@m{1,2,3} --package new.deb --default-addr-pool 10.77.0.0/16
  give_images 0 1 2
  swarm ingress enable
  run_on 0 env DOMAIN=$domain DB_PASSWORD=secret swarmctl compose -f examples/counter/compose.yaml up
  for host in 0 1 2; do until_true 120 "the route works on host $host" visit $host; done
  is "its network is from the pool" "$(swarm network inspect counter_default)" '*10.77.*'
  mkdir "$lab/checkout/target"
  swarm backup enable /srv/checkout/target --password-file passphrase ${CONTINUOUS:+--continuous}
}

# Puts both replicas on the machine that reboots first.
crowd_replicas() {
  swarm node pause m1 m3
  swarm service update counter_web --force --detach=false
  swarm node activate m1 m3
}

reboot_all() {
  local leader firmware
  echo '== cluster reboot'
  touch "$lab/firmware" "$lab/reboots"
  # Long enough for the node to be DOWN.
  boot_again 30 &
  firmware=$!
  crowd_replicas
  start_traffic 0 1 2
  is "a dry run names what will be down" "$(ctl cluster reboot --dry-run | shown)" '*counter_db will be down*'
  ctl cluster reboot --if-required
  is "a failing command stops it" "$(refusal cluster reboot --run 'echo oops; exit 3')" '*oops*status 3*refused'
  is "none of them has rebooted a machine" "$(cat "$lab/reboots")" ''

  leader=$(leader)
  new_second_laptop m1
  arguments=(cluster reboot --if-required --run 'sleep 3; uname -n >> /srv/checkout/ran; touch /run/reboot-required')
  kill_within 2000 says 'running the command'
  kill_within 10000 says ': rebooting'
  kill_within 20000 says ': rebooted'
  second "${arguments[@]}" < /dev/null
  is "the site answers at once" "$(visit "$(host_of "$leader")")" 'visit *'
  check_traffic
  rm "$lab/firmware"
  wait $firmware
  is "each machine has run the command once" "$(sort "$lab/checkout/ran" | xargs)" 'm1 m2 m3'
  is "each has rebooted once" "$(sort "$lab/reboots" | xargs)" 'm1 m2 m3'
  is "the leader was last" "$(tail -n 1 "$lab/reboots")" "$leader"
  is "one was away at a time" "$(sort -u "$lab/absent")" 1
  second node update m1 --label-add by=second
  is "the audit log tells the administrators apart" \
    "$(swarm audit --output json | jq -r '.sshUser // empty' | sort -u | xargs)" 'admin root'
  swarm status
}

retire() {
  local node host
  echo '== node retire'
  node=$(database_node) host=$(host_of "$node")
  leave_out "$host"
  point_dns_at "$host"
  is "a DNS record keeps it" "$(refusal node retire "$node")" "*$domain*refused"
  point_dns_at "${members[0]}"
  ctl node retire "$node" --dry-run
  new_second_laptop "$node"
  start_traffic "${members[@]}"
  arguments=(node retire "$node")
  kill_within 500 says 'Debian'
  kill_within 3000 says 'is in progress'
  until_true 300 "the managers go on alone" prints 'it can leave' swarm node inspect "$node"
  kill_within 500 says 'leaving the swarm'
  second "${arguments[@]}" < /dev/null
  check_traffic
  is "two nodes remain" "$(swarm node ls -q | wc -l)" 2
  is "its volume is still there" "$(engine "$host" volume ls -q)" '*counter_db*'
  is "it runs no container" "$(engine "$host" ps -q)" ''
  is "nor swarmd" "$(pgrep --ns "$(init_of "$host")" -a swarmd || true)" ''
  ctl node add "admin@$node" --manager
  members+=("$host")
}

replace() {
  local node host rows
  echo '== node replace'
  node=$(database_node) host=$(host_of "$node")
  leave_out "$host"
  point_dns_at "${members[0]}"
  boot 3 docker
  give_images 3
  swarm node update "$node" --label-add disk=ssd
  swarm service create --name once --constraint node.labels.disk==ssd --restart-condition none \
    --image node:26-alpine --command sleep --args 1d --detach=false
  rows=$(visit "$host")
  swarm backup run
  [ -z "${CONTINUOUS:-}" ] || rows=$(visit "$host" > /dev/null && visit "$host")
  new_second_laptop "$node"
  is "a working machine is not replaced" "$(refusal node replace "$node" admin@m4 --force)" '*not DOWN*refused'
  run_on "$host" systemctl stop swarmd
  until_true 120 "$node is DOWN" prints "$node .* DOWN" swarm node ls
  is "nor one that answers" "$(refusal node replace "$node" admin@m4 --force)" '*still answers*refused'
  power_off "$host"
  is "it shows the loss and asks" "$(refusal node replace "$node" admin@m4)" \
    "*counter_db ${CONTINUOUS:+gets every commit*}loses*y/N*refused"

  start_traffic "${members[@]}"
  arguments=(node replace "$node" admin@m4 --force)
  kill_within 5000 says copying
  kill_within 2000 says joining
  kill_within 2000 says 'downloading'
  echo y | second node replace "$node" admin@m4
  is "the site is back" "$(visit "${members[0]}")" 'visit *'
  stop_traffic
  is "with the rows of the backup" "$(awk -v rows="${rows#* }" '$2 <= rows' "$lab/visits")" ''
  is "on the new machine" "$(database_node)" m4
  is "a service without a restart policy runs too" "$(engine 3 ps)" '*once*'
  is "which has the label" "$(swarm node inspect m4)" '*disk*ssd*'
  is "three nodes remain" "$(swarm node ls -q | wc -l)" 3
  until_true 10 "all are managers" managers 3
  swarm status
}

trap 'status=$?; rm -f "$lab/sending"; remove_machines $status' EXIT
create_lab
prepare_laptop "${1:?PACKAGE.deb}" "$1"
shift
[ $# -gt 0 ] || set -- reboot_all retire replace
set_up
echo "  seed ${SEED:=1}"
for part; do
  RANDOM=$SEED
  "$part"
done
shows_no_secret
