# shellcheck shell=bash disable=SC2154 # hosts.sh and swarm.sh set the variables.
# An encrypted network between the guest's kernel and h0, which uses wireguard-go if its kernel has no WireGuard.

# Kernel devices only: those of wireguard-go have the type tun.
wireguard_devices() { guest "$worker" ip -all netns exec ip -brief link show type wireguard; }

# serve_both NETWORK FLAGS...: the services NETWORK-host and NETWORK-guest.
serve_both() {
  use_network "$@"
  serve_on 0 "$1-host" --network "$1"
  serve_on "$worker" "$1-guest" --network "$1"
  await_both "$1"
}

await_both() {
  until_true 120 "$1: h0 reaches the guest" asks 0 "$1-host" "$1-guest"
  until_true 120 "$1: the guest reaches h0" asks "$worker" "$1-guest" "$1-host"
}

# send_word NETWORK WORD: in a request each way.
send_word() {
  prints . inside 0 "$1-host" "timeout 20 wget -qO- $1-guest/cgi-bin/who?$2" &&
    prints . inside "$worker" "$1-guest" "timeout 20 wget -qO- $1-host/cgi-bin/who?$2"
}

# download HOST SERVICE NAME: prints the size.
download() { inside "$1" "$2" "timeout 60 wget -qO- $3/cgi-bin/large | wc -c"; }

part_wireguard() {
  local capture=$lab/capture
  use_swarm
  serve_both sealed --opt encrypted
  serve_both plain
  is "the guest's kernel has a WireGuard device" "$(wireguard_devices)" '*,UP,*'
  is "3 MB arrive from the guest" "$(download 0 sealed-host sealed-guest)" 3000000
  is "and from h0" "$(download "$worker" sealed-guest sealed-host)" 3000000

  end "$capture.pid"
  rm -f "$capture"
  detach 0 "$capture.pid" "$capture" tcpdump -Z root --immediate-mode -lnA -i eth0 udp
  until_true 30 "tcpdump listens" grep -q 'listening on' "$capture"
  until_true 60 "a word crosses the encrypted network" send_word sealed tell-nobody
  until_true 60 "another crosses the plain one" send_word plain tell-everybody
  until_true 30 "the link shows the plain word" grep -q tell-everybody "$capture"
  until_true 30 "and the guest's WireGuard packets" grep -qF "$(address "$worker").4790 >" "$capture"
  end "$capture.pid"
  is "but not the encrypted word" "$(grep -c tell-nobody "$capture")" 0
}
