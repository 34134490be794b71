# shellcheck shell=bash disable=SC2154 # hosts.sh sets the variables.
# Failures of tasks, agents and the network daemon.

# served_by HOST SERVICE CONTAINER: that container serves all of 20 requests to web.
served_by() { [ "$(inside "$1" "$2" "for i in \$(seq 20); do timeout 1 wget -qO- http://web/cgi-bin/who || break; done" | grep -c "$3")" = 20 ]; }

case_failed_backends() {
  local tasks
  place 1 web --replicas 3 --network back --stop-signal SIGWINCH --stop-grace-period 5m --health-cmd 'test ! -e /tmp/ill' --health-interval 1s --health-retries 1
  place 1 near --network back
  place 2 far --network back
  mapfile -t tasks < <(engine 1 ps -q -f name=web)
  until_true 30 "before" asks 2 far web
  end "$lab/agent0.pid" KILL
  engine 1 kill "${tasks[0]}" > /dev/null
  engine 1 exec "${tasks[1]}" touch /tmp/ill
  until_true 30 "without a manager, the dead and the unhealthy task get no local requests" served_by 1 near "${tasks[2]}"
  until_true 30 "and none from another node" served_by 2 far "${tasks[2]}"
  until_true 10 "they are gone from DNS" found 2 far tasks.web "$(engine 1 inspect -f '{{.NetworkSettings.Networks.back.IPAddress}}' "${tasks[2]}")"
  is "the unhealthy task is still stopping" "$(engine 1 inspect -f '{{.State.Running}}' "${tasks[1]}")" true
}

# The subnet is so small that later tasks get the addresses of ended ones.
case_address_reuse() {
  local round
  swarm network create --name small --subnet 10.77.0.0/29 > /dev/null
  place 0 app --network small --endpoint-mode dnsrr
  serve web --network small --endpoint-mode dnsrr --constraint 'node.hostname != h2'
  for round in 1 2 3 4 5 6; do
    until_true 30 "the update is accepted" swarm service update web --env "ROUND=$round" --constraint "node.hostname==h$((round % 3 % 2))"
    until_true 60 "update $round" prints "ROUND=$round" inside $((round % 3 % 2)) web env
    until_true 20 "the new task is reached" asks 0 app web
  done
  swarm service rm app web > /dev/null
  until_true 60 "the network is removed" swarm network rm small
}

case_prune() {
  place 0 db --network back
  engine 1 system prune -f > /dev/null
  until_true 40 "the network is back after system prune" engine 1 run --rm --network back "$image" wget -qO- http://db/cgi-bin/who
  engine 1 run --name backup --network back "$image" wget -qO- http://db/cgi-bin/who > /dev/null
  engine 1 network prune -f > /dev/null
  until_true 40 "a stopped container starts after network prune" engine 1 start -a backup
}

case_errors_are_shown() {
  local pid nft; nft=$(readlink -f "$(command -v nft)")
  is "an invalid MTU is refused" "$(swarm network create --name tiny --opt com.docker.network.driver.mtu=10 2>&1)" '*mtu must be*68*'
  place 0 db --network back
  on 1 mount --bind /dev/null "$nft"
  swarm service create --name app --image "$image" --network back --constraint node.hostname==h1 > /dev/null
  until_true 60 "a failed command is in the task's status" prints 'router: .*nft' api 0 service ps app --no-trunc
  on 1 umount "$nft"
  until_true 90 "the task starts once it works" runs app

  until_true 30 "doctor checks inside the task" prints 'h1 +back .* ok +ok' swarm doctor
  pid=$(engine 1 inspect -f '{{.State.Pid}}' "$(container 1 app)")
  nsenter -t "$pid" -n sh -ec 'nft delete table ip swarm_dns; ip link set eth0 down'
  is "and finds broken DNS and a dead interface" "$(swarm doctor)" '*h1: DNS fails in task*h1: task * cannot reach its peers on network back*'
}
