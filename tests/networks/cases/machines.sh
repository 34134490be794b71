# shellcheck shell=bash disable=SC2154 # hosts.sh sets the variables.
# Hosts and LANs that differ from the simplest kind.

set_mtu() {
  local host
  for host in 0 1 2 "$user"; do ip -n "$machines-switch" link set "port$host" mtu "$1"; ip -n "$machines-$host" link set eth0 mtu "$1"; done
}

case_small_mtu() {
  place 1 app --network back
  set_mtu 1280
  until_true 30 "a running task follows the link" prints '^1230$' inside 1 app 'cat /sys/class/net/eth0/mtu'
  place 0 web --network back --publish 8080:80
  until_true 30 "3 MB between tasks" prints '^3000000$' inside 1 app 'timeout 5 wget -qO- http://web/cgi-bin/large | wc -c'
  until_true 30 "3 MB through the routing mesh" prints '^3000000$' on "$user" curl -sm 5 -o /dev/null -w '%{size_download}' "http://$(address 2):8080/cgi-bin/large"
  set_mtu 1500
  until_true 30 "and follows it back" prints '^1450$' inside 1 app 'cat /sys/class/net/eth0/mtu'
}

case_lan_in_10_0() {
  local client
  place 0 web --network back --publish 8080:80
  detach "$user" "$lab/httpd.pid" /dev/null busybox httpd -f -p 80 -h "$lab/image/www"
  for client in 10.0.0.1 10.0.0.2 10.0.1.5; do
    ip -n "$machines-$user" addr replace "$client/32" dev eth0
    until_true 20 "a task reaches $client" asks 0 web $client
    until_true 20 "and sees it as a client" prints " $client\$" on "$user" curl -sm 3 --interface $client "http://$(address 1):8080/cgi-bin/who"
  done
  end "$lab/httpd.pid"
}

# move HOST ADDRESS GATEWAY
move() {
  end "$lab/agent$1.pid"
  printf 'addr flush dev eth0\naddr add %s/24 dev eth0\nroute replace default via %s\n' "$2" "$3" | ip -n "$machines-$1" -batch -
  LISTEN=$2 start_agent "$1"
}

case_behind_nat() {
  on "$user" sh -e <<'GATEWAY'
ip addr replace 192.168.77.1/24 dev eth0
ip addr replace 10.232.0.22/24 dev eth0
sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.eth0.send_redirects=0
iptables -t nat -A PREROUTING -d 10.232.0.22 -j DNAT --to 192.168.77.2
iptables -t nat -A POSTROUTING -s 192.168.77.2 -j SNAT --to 10.232.0.22
GATEWAY
  move 2 192.168.77.2 192.168.77.1
  place 2 web --network back --publish 8080:80
  place 0 app --network back
  until_true 30 "to the node behind NAT" asks 0 app web
  until_true 30 "from it" asks 2 web app
  until_true 30 "through the routing mesh" answers 1 8080
  move 2 "$(address 2)" "$(address "$user")"
  until_true 60 "the node has its address back" prints "$(address 2)" api 0 node inspect h2 -f '{{.Status.Addr}}'
  on "$user" iptables -t nat -F
  until_true 60 "and is reached there" asks 0 app web
}

# Leaves the swarm and forms another with Docker's commands, on a second subnet and another port.
case_leave_and_data_path() {
  local host
  place 1 web --network back --publish 8080:80
  engine 1 run -d --name tool --network back "$image" > /dev/null
  for host in 0 1 2; do
    end "$lab/agent$host.pid"
    on $host "$programs/Node/$build/swarmd" leave --force -d "$lab/node$host" > /dev/null
    until_true 10 "leave stops the network daemon of h$host" fails network_daemon $host
    is "and removes networks, router and rules" "$({ engine $host network ls; on $host sh -c 'ls /run/netns /run/docker/plugins; nft list tables; iptables -S'; } | grep swarm)" ''
    ip -n "$machines-$host" addr replace "10.231.0.$((host + 1))/24" dev eth0
    start_agent $host --standby
  done
  for host in 0 1 2; do until_true 60 "h$host is on standby" api $host version; done
  api 0 swarm init --advertise-addr "$(address 0)" --data-path-addr 10.231.0.1 --data-path-port 7789 > /dev/null
  for host in 1 2; do api $host swarm join --data-path-addr "10.231.0.$((host + 1))" --token "$(api 0 swarm join-token -q worker)" "$(address 0):2377"; done
  place 1 web --publish 8080:80
  for host in 0 2; do
    until_true 30 "the routing mesh works on h$host" answers $host 8080
    is "with the data path address and port" "$(router $host ip -d link show vx0)" "*local 10.231.0.$((host + 1)) *dstport 7789*"
  done
  lab_down
  lab_up
}
