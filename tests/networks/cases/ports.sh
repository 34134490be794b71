# shellcheck shell=bash disable=SC2154 # hosts.sh sets the variables.
# Published ports, and the addresses that a container sees.

responds() { on "$user" curl -gsf -m 3 "http://$1/cgi-bin/who"; }

case_host_ports() {
  local round
  ip -n "$machines-0" addr replace fd99::1/64 dev eth0 nodad
  ip -n "$machines-$user" addr replace fd99::100/64 dev eth0 nodad
  place 0 proxy --network front --publish mode=host,published=80,target=80
  until_true 20 "over IPv6" responds '[fd99::1]'
  for round in 1 2 3 4 5 6; do
    until_true 30 "the update is accepted" swarm service update proxy --env "ROUND=$round"
    until_true 60 "update $round" prints "ROUND=$round" inside 0 proxy env
    until_true 20 "the port leads to the new task" prints "$(container 0 proxy)" responds "$(address 0)"
  done
  place 1 any --network front --publish mode=host,target=80
  until_true 20 "a port that the engine chose" answers 1 "$(api 0 service ps any --format '{{.Ports}}' | sed 's/^\*:\([0-9]*\).*/\1/')"
}

# The rule is that of common ufw recipes, which close private destinations.
case_docker_user_chain() {
  local host rule=(DOCKER-USER -i eth0 -p tcp -d 172.16.0.0/12 -j DROP)
  place 1 admin --publish 8080:80
  for host in 1 2; do
    until_true 30 "open on h$host" answers $host 8080
    on $host iptables -I "${rule[@]}"
    is "closed on h$host" "$(ask "$user" "$(address $host)" 8080)" ''
    is "but not for the host itself" "$(ask $host 127.0.0.1 8080)" '?*'
    on $host iptables -D "${rule[@]}"
  done
}

case_udp_port_range() {
  place 0 rtp --publish 10000-11999:52000-53999/udp
  place 0 web --network back
  until_true 30 "one of 2,000 ports, through another node" prints " $(address "$user")" on "$user" "$lab/image/bin/talk" "$(address 1)" 11530 1
}

case_gateway_bridge_isolation() {
  local there
  place 0 web --network back
  place 0 other --network front
  there=$(inside 0 web 'ip route get 192.0.2.1' | sed -n 's/.* src \([0-9.]*\).*/\1/p')
  until_true 20 "the host reaches a task on docker_gwbridge" prints . ask 0 "$there" 80
  is "a task of another network does not" "$(inside 0 other "timeout 2 wget -qO- http://$there/cgi-bin/who")" ''
}
