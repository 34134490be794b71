# shellcheck shell=bash disable=SC2154 # hosts.sh and takeover.sh set the variables.
# Requests to the takeover's service "web": to its virtual IP from a task on each guest, and to its port on each guest.

# by_vip HOST SCRIPT, by_port HOST SCRIPT: the script gets the service as $url, and a file name as $stop.
by_vip() { engine "$1" exec -e url=http://web/cgi-bin/who -e stop=/tmp/stop "$(container "$1" client)" sh -c "$2"; }
by_port() { on "$user" env -i url="http://$(address "$1"):8080/cgi-bin/who" stop="$lab/stop" busybox sh -c "$2"; }

# Each prints one line for a request, and none repeats a failed one.
# shellcheck disable=SC2016 # The sender's shell expands them.
{
  request='timeout 10 wget -qO- $url 2> /dev/null || echo "FAILED at $(date +%T)"'
  six_requests="for i in 1 2 3 4 5 6; do $request; done"
  endless_requests='rm -f $stop; until [ -e $stop ]; do '$request'; sleep 0.5; done'
}

# reaches_tasks WAY HOST COUNT
reaches_tasks() {
  local tasks
  tasks=$("$1" "$2" "$six_requests" | cut -d' ' -f1 | sort -u | xargs)
  [[ $tasks =~ ^(web-[0-9] ?){$3}$ ]]
}

# await_balancing TASKS
await_balancing() {
  local host
  for host in "${stock_hosts[@]}"; do
    until_true 300 "h$host: the virtual IP leads to $1 tasks" reaches_tasks by_vip "$host" "$1"
    until_true 300 "h$host: so does the published port" reaches_tasks by_port "$host" "$1"
  done
}

# ipvs_connections HOST NAMESPACE-PATTERN: how many connections IPVS has balanced in one of Docker's namespaces.
ipvs_connections() {
  guest "$1" sh -c "nsenter --net=\$(ls /run/docker/netns/$2) cat /proc/net/ip_vs_stats" |
    awk 'NR == 3 { print "0x" $1 }'
}

start_traffic() {
  local host way
  senders=()
  for host in "${stock_hosts[@]}"; do
    for way in by_vip by_port; do
      $way "$host" "$endless_requests" > "$lab/$way$host" 2>&1 &
      senders+=($!)
      until_true 60 "h$host: requests flow ${way/_/ }" grep -q ^web- "$lab/$way$host"
    done
  done
}

# count_requests WAY HOST NAMESPACE-PATTERN
count_requests() {
  local sent balanced
  sent=$(wc -l < "$lab/$1$2")
  balanced=$(ipvs_connections "$2" "$3")
  echo "  h$2: $(grep -vc ^web- "$lab/$1$2") of $sent requests ${1/_/ } failed"
  is "h$2: IPVS has balanced them ($((balanced)) connections)" $((balanced >= sent)) 1
}

stop_port_traffic() { touch "$lab/stop"; }

stop_traffic() {
  local host sender
  stop_port_traffic
  for host in "${stock_hosts[@]}"; do by_vip "$host" 'touch /tmp/stop'; done
  for sender in "${senders[@]}"; do wait "$sender"; done
  for host in "${stock_hosts[@]}"; do
    count_requests by_vip "$host" 'lb_*'
    count_requests by_port "$host" ingress_sbox
  done
  is "no request has failed" "$(grep -v ^web- "$lab"/by_*)" ''
}
