#!/usr/bin/env bash
# Usage statistics, autoscaling and canaries, on the test hosts of hosts.sh.
#   tests/networks/usage.sh [stats] [canary] [autoscale]    without a name, all parts
# shellcheck source-path=SCRIPTDIR disable=SC2317,SC2016 # The parts are called by name, and tasks expand their own variables.
set -euo pipefail
. "$(dirname "$0")/hosts.sh"

stats() { until_true 90 "stats ${*:2}: $1" prints "$1" swarm stats "${@:2}"; }
event() { until_true 180 "$1: $2" prints "$2" swarm service events "$1"; }
shell() { swarm service create --name "$1" --image "$image" --stop-grace-period 1s --command sh --args -c --args "${@:2}" > /dev/null; }

# cgi SCRIPT: the command of a web server that runs SCRIPT for /cgi-bin/who.
cgi() { printf 'cat > /www/cgi-bin/who <<"END"\n%s\nEND\nexec serve' "$1"; }

part_stats() {
  end "$lab/agent1.pid"
  start_agent 1 --listen-metrics 127.0.0.1:9324

  # h2's agent sees no cgroups, as in a container, and has to ask the engine.
  printf '#!/bin/sh\nexec unshare -m --propagation unchanged sh -c %s %s "$@"\n' \''mount --make-private /sys/fs/cgroup && mount -t tmpfs none /sys/fs/cgroup && exec "$0" "$@"'\' "$programs/Node/$build/swarmd" > "$lab/no-cgroups"
  chmod +x "$lab/no-cgroups"
  end "$lab/agent2.pid"
  SWARMD=$lab/no-cgroups start_agent 2

  shell busy "head -c 20m /dev/zero > /dev/shm/ballast; ping -qs 10240 $(address $user) & while :; do :; done" --mode global --limit-cpu 0.1 --limit-memory 64M
  for host in 1 2; do stats "busy.h$host +h$host +(9|10)\\..% +2[0-4].* MiB / 64 MiB +10.* KiB/s +10.* KiB/s +0" --tasks busy; done
  stats 'busy +3 +(29|30)\..% +[67].* MiB / 192 MiB'
  stats 'h1 +1 +[0-9.]+% ' --nodes h1

  swarm service create --name leak --image "$image" --constraint node.hostname==h1 --limit-memory 16M --restart-condition none --command tail --args /dev/zero > /dev/null
  shell parent 'tail /dev/zero; tail /dev/zero; sleep 999' --constraint node.hostname==h1 --limit-memory 16M
  stats 'leak +0 .* 1$'
  stats 'parent +1 .* 2$'
  for metric in 'cpu_seconds_total.*"busy"' 'memory_bytes.*"busy".* 2[0-9]{7}' 'network_sent_bytes_total.*"busy"' 'oom_kills_total.*"leak"} 1'; do
    until_true 20 "Prometheus: $metric" prints "^swarm_task_$metric" on 1 curl -s --noproxy '*' 127.0.0.1:9324/metrics
  done
  swarm service rm busy leak parent > /dev/null
  end "$lab/agent2.pid"
  start_agent 2
}

# requests COUNT: sends that many through each host's proxy, and prints the status codes.
requests() {
  for host in 0 1 2; do
    on $user curl -sk --noproxy '*' -m 10 -o /dev/null -w '%{http_code}\n' --resolve "shop.internal:443:$(address "$host")" "https://shop.internal/cgi-bin/who?[1-$1]"
  done
}
all_answer() { [ "$(requests "$1" | sort -u)" = "$2" ]; }

part_canary() {
  swarm ingress enable > /dev/null
  shell shop "$(cgi $'#!/bin/sh\nprintf "HTTP/1.0 $STATUS Status\\r\\n\\r\\n"')" --env STATUS=200 --replicas 2 --route shop.internal:80 \
    --update-canary 10% --update-canary-max-errors 5% --update-canary-duration 20s
  until_true 90 "shop runs" runs shop
  until_true 90 "the route answers" all_answer 5 200

  swarm service update shop --env-add STATUS=500 > /dev/null
  until_true 90 "the canary answers" prints 500 requests 10
  local failed; failed=$(requests 200 | grep -c 500)
  is "$failed of 600 requests reach the canary" "$((failed >= 45 && failed <= 75))" 1
  is "too few requests decide nothing" "$(until_true 30 rollback prints 'canary (rolled|promoted)' swarm service events shop)" 'FAILED*'
  requests 200 > /dev/null
  event shop 'canary rolled back: ([0-9]+) of \1 requests failed'
  until_true 30 "the old version serves all requests" all_answer 30 200

  swarm service update shop --env-add STATUS=202 > /dev/null
  : > "$lab/codes"
  promoted() { requests 50 >> "$lab/codes"; prints 'update completed' swarm service events shop; }
  until_true 240 "a good canary is rolled out" promoted
  event shop 'canary promoted: 0 of'
  is "none of $(wc -l < "$lab/codes") requests fails meanwhile" "$(sort -u "$lab/codes" | xargs)" '200 202'
  until_true 30 "the new version serves all requests" all_answer 30 202
  swarm service rm shop > /dev/null
}

leader() { swarm node ls | awk '/\*/ { print substr($2, 2) }'; }
managers() { [ "$(swarm node ls | grep -c ' REACHABLE')" = 3 ]; }

part_autoscale() {
  swarm node promote h1 h2 > /dev/null
  until_true 120 "three managers" managers

  # Each request costs 50 ms of CPU time, and the routing mesh spreads eight a second over the replicas.
  shell web "$(cgi $'#!/usr/bin/perl\n1 while (times)[0] + (times)[1] < 0.05; print "\\n"')" -p 8080:80 --autoscale-max 4 --autoscale-cpu 0.1 --autoscale-window 30s
  detach $user "$lab/load.pid" /dev/null timeout 600 sh -c "while sleep 0.12; do busybox wget -Y off -qO- http://$(address 1):8080/cgi-bin/who & done"
  event web 'to 4 replicas: CPU usage is'
  stats 'web +4 +[0-9]'

  local old; old=$(leader)
  end "$lab/agent$old.pid" KILL
  until_true 60 "another manager leads" "$programs/Cli/$build/swarmctl" --socket "$lab/node$(((old + 1) % 3))/swarmd.sock" node update h0 --label-add "after=h$old"
  start_agent "$old"
  is "it stays at 4 for two windows" "$(until_true 60 shrinks prints 'from 4 to' swarm service events web)" 'FAILED*'
  end "$lab/load.pid"
  event web 'to 1 replicas'
  swarm service events web | grep -o 'autoscaled.*' | tee "$lab/decisions"
  is "it changed direction once" "$(awk '{ print ($5 > $3 ? "up" : "down") }' "$lab/decisions" | uniq | xargs)" 'up down'
  swarm service rm web > /dev/null
}

[ $# -gt 0 ] || set -- stats canary autoscale
use_lab
for part; do
  echo "$part"
  "part_$part"
done
