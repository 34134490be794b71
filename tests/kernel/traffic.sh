# shellcheck shell=bash disable=SC2154 # hosts.sh and swarm.sh set the variables.
# --encrypt-traffic between two guests' kernels, and its throughput beside bare WireGuard. Needs iperf3.
second=4

# bare_end HOST PEER: the device "bare", at 192.0.2.HOST.
bare_end() {
  guest "$1" sh -ec "ip link del bare 2> /dev/null || :; ip link add bare mtu 1440 type wireguard
    wg set bare listen-port 51820 private-key /dev/stdin \
      peer $(wg pubkey < "$lab/key$2") endpoint $(address "$2"):51820 allowed-ips 192.0.2.$2/32
    ip addr add 192.0.2.$1/24 dev bare; ip link set bare up" < "$lab/key$1"
}

# megabits SERVICE TARGET
megabits() { inside "$worker" "$1" "iperf3 -f m -O 1 -t 4 -c $2" | awk '/receiver/ { print $7 }'; }

compare_throughput() {
  local host ours bare
  for host in $worker $second; do
    (umask 077 && wg genkey > "$lab/key$host")
    serve_on "$host" "bare$host" --network host
    # Four emulated CPUs would wait for each other's locks on a host with two cores.
    guest "$host" sh -c 'echo 0 > /sys/devices/system/cpu/cpu1/online'
  done
  bare_end "$worker" $second
  bare_end $second "$worker"
  inside $second bare$second 'iperf3 -sD'
  inside $second far 'iperf3 -sD'
  for _ in {1..11}; do
    ours=$(megabits plain-guest far)
    bare=$(megabits "bare$worker" 192.0.2.$second)
    awk "BEGIN { printf \"  %.2f: $ours Mbit/s by virtual IP, $bare over bare WireGuard\\n\", $ours / $bare }"
  done | sort
}

part_traffic() {
  local capture=$lab/traffic
  use_swarm
  serve_both plain
  swarm cluster update default --encrypt-traffic 2>&1 | quoted
  is "the guest's kernel has a WireGuard device" "$(wireguard_devices)" '*,UP,*'
  is "3 MB arrive from the guest" "$(download 0 plain-host plain-guest)" 3000000
  is "and from h0" "$(download "$worker" plain-guest plain-host)" 3000000

  detach 0 "$capture.pid" "$capture" tcpdump -Z root --immediate-mode -lnA -i eth0 udp
  until_true 30 "tcpdump listens" grep -q 'listening on' "$capture"
  until_true 60 "a word crosses the network" send_word plain tell-nobody
  until_true 30 "the link shows WireGuard packets" grep -qF "$(address "$worker").4790 >" "$capture"
  end "$capture.pid"
  is "but not the word" "$(grep -c tell-nobody "$capture")" 0

  start_guests $second
  install_package $second
  api 0 swarm join-token -q worker | guest $second swarmd join --token - "$(address 0):4242" 2>&1 | quoted
  serve_on $second far --network plain
  until_true 120 "the guests reach each other" asks "$worker" plain-guest far
  compare_throughput
}
