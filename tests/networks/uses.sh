# More parts of run.sh: stack files, names of the world outside, and services as their users connect them.

# Whole stack files as they are, on images that are made under their names: each published port answers on every node, and the tasks' log has the client's address.
# STACKS_TO_RUN names more directories with a stack.yml and variables in "env", a colon between them.
stacks() {
  local directory here more=${STACKS_TO_RUN:-}; here=$(dirname "${BASH_SOURCE[0]}")
  # Their ports are those that everybody takes.
  swarm service ls | awk 'NR > 2 { print $2 }' | while read -r service; do swarm service rm "$service" > /dev/null; done
  swarm network ls | awk '$2 ~ /^(shop|vault)$/ { print $2 }' | while read -r network; do until_true 30 "$network is gone" swarm network rm "$network"; done
  stack voting "$here/voting.yml" swarm
  stack voting "$here/voting.yml" docker
  for directory in "$here/../Unit.Tests/StackSamples/guestbook" ${more//:/ }; do stack "$(basename "$directory")" "$directory/stack.yml" swarm; done
}

# stack NAME FILE swarm|docker: deploys it with swarmctl or with Docker's own client.
stack() (
  set -a; . "$(dirname "$2")/env" 2> /dev/null || true; set +a
  local name=$1 file=$2 port ports image log
  for image in $(swarm stack config --no-env-file -c "$file" | sed -n 's/^ *image: "\?\([^" ]*\).*/\1/p' | sort -u); do
    for host in 0 1 2; do engine $host image inspect "$image" > /dev/null 2>&1 || engine $host tag any:1 "$image"; done
  done
  if [ "$3" = swarm ]; then swarm stack deploy --detach --no-env-file -c "$file" "$name" > /dev/null; else DOCKER_HOST=unix://$lab/swarm0.socket docker stack deploy -c "$file" "$name" > /dev/null 2>&1; fi
  ports=$(swarm stack services --format '{{.Ports}}' "$name" | grep -o '\*:[0-9]*' | tr -d '*:')
  [ -n "$ports" ] || { echo "FAILED: $name publishes no port"; return 1; }
  for port in $ports; do
    for host in 0 1 2; do until_true 60 "$name, deployed by $3: port $port of h$host" answers $host "$port"; done
  done
  for service in $(swarm stack services --format '{{.Name}} {{.Ports}}' "$name" | awk 'NF > 1 { print $1 }'); do
    log=$(swarm service logs "$service" 2>&1 | grep -c "$(address $user):[0-9]*: url:/cgi-bin/who" || true)
    is "$service, on $(for host in 0 1 2; do [ -z "$(container $host "$service")" ] || echo -n "h$host "; done)has heard the client's own address" "$log" '[1-9]*'
  done
  swarm stack rm --detach=false "$name" > /dev/null
)

# Names of the world outside, by the node's name server and by one that the service names. 200 addresses fit into no datagram: the answer comes over TCP.
# Tasks of an internal network reach each other on two nodes, and nothing of all that.
outside() {
  local own=10.232.0.9 there; there=$(address $user)
  for server in "$there" "$own"; do
    { echo "$server one.example"; for number in $(seq 200); do echo "192.0.2.$number many.example"; done; } > "$lab/names.$server"
    name_server "$server" --addn-hosts="$lab/names.$server" --host-record=outside.test,192.0.2.7
  done
  swarm network create --name cellar --internal > /dev/null
  serve asker --network shop --constraint node.hostname==h1 --dns "$own"
  serve lone --constraint node.hostname==h1 --publish 8083:80
  for host in 1 2; do serve "inner$host" --network cellar --constraint node.hostname==h$host; done
  until_true 10 "by the node's name server" found 2 visitor one.example "$there"
  until_true 10 "by the service's own" found 1 asker one.example "$own"
  until_true 10 "from a service that only publishes a port" found 1 lone one.example "$there"
  for asker in "2 visitor" "1 asker"; do
    is "200 addresses, ${asker#* }" "$(inside $asker 'perl -MSocket=getaddrinfo,SOCK_STREAM -e "my (\$e, @a) = getaddrinfo(q(many.example), 80, { socktype => SOCK_STREAM }); print \$e, scalar @a"')" 200
  done
  until_true 10 "internal: the neighbour on another node" asks 1 inner1 inner2
  is "internal: no names of others" "$(inside 1 inner1 'nslookup -type=a one.example' | grep '^Address: ' || true)" ''
  is "others reach the server itself" "$(inside 1 asker "nslookup -type=a one.example $there" | grep '^Address: ')" "Address: $there"
  is "internal: no way to it" "$(inside 1 inner1 "nslookup -type=a one.example $there" | grep '^Address: ' || true)" ''
  is "internal: no way to a published port" "$(inside 1 inner1 "timeout 2 wget -qO- http://$(address 0):8083/cgi-bin/who")" ''
  for service in asker lone inner1 inner2; do swarm service rm "$service" > /dev/null; done
  until_true 30 "the internal network is gone" swarm network rm cellar
}

# A service on two networks with its port published, and one with DNS round robin, an alias and ports of its tasks' nodes.
connections() {
  local first last
  swarm network create --name attic > /dev/null
  serve both --network shop --network attic --constraint node.hostname==h0 --publish 8084:80 --publish 5355:53530/udp
  serve above --network attic --constraint node.hostname==h1
  serve turns --network name=shop,alias=cousin --endpoint-mode dnsrr --replicas 2 --replicas-max-per-node 1 --constraint 'node.hostname != h1' --publish mode=host,target=80,published=8085
  for host in 0 1 2; do
    until_true 30 "on two networks: port by h$host" answers $host 8084
    is "by UDP too" "$(on $user "$lab/image/bin/talk" "$(address $host)" 5355 1 | head -n 1)" "* $(address $user)"
  done
  until_true 10 "by name, from one of them" asks 2 visitor both
  until_true 10 "by name, from the other" asks 1 above both
  until_true 10 "from it to the one" asks 0 both visitor
  until_true 10 "from it to the other" asks 0 both above
  is "not from one to the other" "$(inside 2 visitor "timeout 2 wget -qO- http://$(address_in 1 above attic)/cgi-bin/who")" ''
  first=$(address_in 0 turns shop); last=$(address_in 2 turns shop)
  for name in turns cousin tasks.turns; do until_true 10 "round robin: $name, from h1" found 1 one "$name" "$first" "$last"; done
  until_true 10 "by its alias" asks 1 one cousin
  for host in 0 2; do until_true 10 "port of the task's node h$host" answers $host 8085; done
  is "none where no task is" "$(ask $user "$(address 1)" 8085)" ''
  for service in both above turns; do swarm service rm "$service" > /dev/null; done
  until_true 30 "the network is gone" swarm network rm attic
}

# Where another table drops packets for containers, of containers, or of other nodes, the node's log names its chain; and it names nobody who lets them pass.
firewall() {
  # An agent names a chain once.
  local before number=$RANDOM; before=$(named | wc -l)
  on 1 nft -f - <<'RULES'
table inet careful {
  chain forwarded { type filter hook forward priority 10; policy drop; ct state established,related accept; ct status dnat accept; iifname "so-up" accept; }
  chain incoming { type filter hook input priority 10; policy drop; ct state established,related accept; iifname "lo" accept; tcp dport { 22, 4242 } accept; ip saddr 10.232.0.0/24 udp dport 4789 accept; }
}
RULES
  for attempt in $(seq 12); do finds_from_1 && finds && answers 1 8080; sleep 1; done
  is "rules that accept are not named" "$(named | tail -n "+$((before + 1))")" ''
  on 1 nft delete table inet careful
  on 1 nft "add table inet strict$number; add chain inet strict$number forwarded { type filter hook forward priority 10; policy drop; }"
  until_true 60 "a port does not answer: the chain is named" names_chain "chain forwarded .* inet strict$number .* from $(address $user) to tcp port 8080" answers 1 8080
  on 1 nft "delete table inet strict$number; add table inet deaf$number; add chain inet deaf$number incoming { type filter hook input priority 10; }; add rule inet deaf$number incoming udp dport 4789 drop"
  until_true 90 "other nodes are not heard: the chain is named" names_chain "chain incoming .* inet deaf$number .* to udp port 4789" finds
  on 1 nft delete table inet "deaf$number"
  back "after the tables are gone"
}

named() { grep -o "chain .* has dropped .*" "$lab/agent1.log" || true; }

# names_chain PATTERN COMMAND...: the log does, or else the command is tried.
names_chain() { named | grep -q "$1" || { shift; "$@" || true; return 1; }; }
