# shellcheck shell=bash disable=SC2154 # hosts.sh sets the variables.
# DNS inside containers.

case_standalone_names() {
  local id there name
  place 0 app --network back
  id=$(engine 2 run -d --name tool --hostname bench --network back --network-alias cache.internal "$image")
  there=$(engine 2 inspect -f '{{.NetworkSettings.Networks.back.IPAddress}}' tool)
  for name in tool tool.back bench cache.internal "${id:0:12}"; do until_true 20 "$name" found 0 app "$name" "$there"; done
  is "reverse lookup" "$(inside 0 app "nslookup $there")" '*name = tool.back*'
  until_true 10 "a task reaches it" asks 0 app tool
  engine 2 rm -f tool > /dev/null
  until_true 20 "its names go with it" found 0 app cache.internal
}

# Members of a cluster become healthy only once they have found each other.
case_peers_before_healthy() {
  local check=(--network back --health-interval 1s --health-start-period 5m --health-cmd)
  serve es --replicas 2 --replicas-max-per-node 1 --hostname 'es-{{.Task.Slot}}' "${check[@]}" 'nslookup -type=a es-1 && nslookup -type=a es-2'
  swarm service create --name left --image "$image" --hostname left "${check[@]}" 'wget -qO- http://right/cgi-bin/who' > /dev/null
  serve right --hostname right "${check[@]}" 'wget -qO- http://left/cgi-bin/who'
  until_true 30 "left runs" runs left
}

case_resolver_settings() {
  local resolver
  place 1 resolver --endpoint-mode dnsrr --network back --command sh --args -c --args 'exec dnsmasq -d -u root --no-resolv --host-record=mail.test,192.0.2.8'
  resolver=$(address_in 1 resolver back)
  place 0 own --network back --dns "$resolver" --dns-option ndots:1
  until_true 20 "a DNS server on the overlay network" found 0 own mail.test 192.0.2.8
  until_true 10 "the service's ndots" found 0 own resolver "$resolver"

  # A stub resolver on the host's loopback, as systemd-resolved has.
  on 2 dnsmasq --conf-file=/dev/null --no-resolv --bind-interfaces --listen-address 127.0.0.1 --pid-file="$lab/stub.pid" --host-record=stub.test,192.0.2.9
  printf 'nameserver 127.0.0.1\noptions ndots:2\n' > "$lab/resolv2.conf"
  place 2 app --network back
  echo "nameserver $(address "$user")" > "$lab/resolv2.conf"
  until_true 10 "the host's ndots" found 2 app resolver "$resolver"
  until_true 10 "the host's stub resolver" found 2 app stub.test 192.0.2.9
  end "$lab/stub.pid"
}

case_engine_dns() {
  name_server 10.232.0.9 --host-record=ldap.test,192.0.2.10
  end "$lab/engine1/pid"
  start_engine 1 --dns 10.232.0.9
  place 1 app --network back
  until_true 10 "the engine's --dns is used" found 1 app ldap.test 192.0.2.10
  end "$lab/engine1/pid"
  start_engine 1
}

case_first_lookup() {
  local round
  place 1 db --network back
  until_true 20 "the record has arrived" engine 0 run --rm --network back "$image" nslookup -type=a db
  for round in 1 2 3 4 5 6; do is "a container's first query, round $round" "$(engine 0 run --rm --network back "$image" nslookup -type=a db)" '*Name:*db*'; done
}
