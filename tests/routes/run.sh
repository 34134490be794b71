#!/usr/bin/env bash
# Routes and certificates on the three test hosts of tests/networks/hosts.sh. Also needs node, openssl and Debian's pebble.
#   tests/routes/run.sh [NAME...]    without a name, all parts
# shellcheck source-path=SCRIPTDIR disable=SC2317 # The parts are called by name.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
export LAB=${LAB:-/tmp/swarm-routes}
# shellcheck source=../networks/hosts.sh
. "$here/../networks/hosts.sh"
nodes=("$(address 0)" "$(address 1)" "$(address 2)")

# get HOST NAME PATH [CURL-FLAGS...]: HTTPS from the clients' host.
get() { on $user curl -sS --noproxy '*' -m 120 --path-as-is --cacert "$lab/roots.pem" --resolve "$2:443:$(address "$1")" "https://$2$3" "${@:4}" 2>&1; }
status() { on $user curl -s --noproxy '*' -m 10 -o /dev/null -w '%{http_code}' "$@"; }
update() { swarm service update --detach=false "$@" > /dev/null; }
proxy() { cat "$lab/node$1/worker/proxy.pid"; }
peak() { awk '/VmHWM/ { print int($2 / 1024) }' "/proc/$(proxy "$1")/status"; }
orders() { grep -c 'Added order' "$lab/pebble.log" || true; }
at_least() { [ "$(grep -c "$2" "$lab/$3.log")" -ge "$1" ]; }

app() {
  serve "$@" --command /bin/node --args /app.js --env VERSION=1 --update-order start-first --update-monitor 1s \
    --health-cmd 'netstat -ltn | grep -q ":::[89]0[89]0"' --health-interval 2s --health-start-period 60s
}

# start_client MODE NAME ADDRESS...
start_client() {
  rm -f "$lab/$1.stop" "$lab/$1.log"
  detach $user "$lab/$1.pid" "$lab/$1.log" node "$here/client.js" "$1" "$lab/$1.stop" "$lab/roots.pem" "${@:2}"
}

finish_client() {
  touch "$lab/$1.stop"
  until_true 600 "the $1 client ends" at_least 1 ' failed$' "$1"
  is "$(tail -n 1 "$lab/$1.log")" "$(grep -v ^certificate "$lab/$1.log")" '0 of * failed'
}

add_node_to_image() {
  local root=$lab/image host module
  cp -L "$(command -v node)" "$root/bin/node"
  cp "$here/app.js" "$root"
  ldd "$(command -v node)" | grep -o '/[^ ]*' | xargs cp --parents -L -t "$root"
  for module in /usr/share/nodejs/{acorn,acorn-walk,cjs-module-lexer,undici}; do [ ! -e "$module" ] || cp -rL --parents "$module" "$root"; done
  for host in 0 1 2; do tar -C "$root" -c . | engine $host import - "$image" > /dev/null; done
}

start_pebble() {
  local at; at=$(address $user)
  name_server "$at" "${nodes[@]/#/--host-record=shop.test,}" "--host-record=elsewhere.test,$at"
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=pebble -addext "subjectAltName=IP:$at" -keyout "$lab/pebble.key" -out "$lab/pebble.pem" 2> /dev/null
  echo "{\"pebble\": {\"listenAddress\": \"$at:14000\", \"managementListenAddress\": \"$at:15000\", \"certificate\": \"$lab/pebble.pem\",
    \"privateKey\": \"$lab/pebble.key\", \"httpPort\": 80, \"tlsPort\": 443, \"certificateValidityPeriod\": 60}}" > "$lab/pebble.json"
  detach $user "$lab/pebble.pid" "$lab/pebble.log" env -i PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=20 PEBBLE_AUTHZREUSE=0 \
    "$(command -v pebble)" -config "$lab/pebble.json" -strict -dnsserver "$at:53"
  until_true 60 "Pebble is up" on $user curl -fsS --noproxy '*' --cacert "$lab/pebble.pem" -o "$lab/roots.pem" "https://$at:15000/roots/0"
}

setup() {
  add_node_to_image
  start_pebble
  detach 2 "$lab/busy.pid" "$lab/busy.log" busybox httpd -f -p 80 -h "$lab/image/www"
  until_true 20 "another server has port 80 on h2" prints 404 status "http://$(address 2)"
  is "enable reports it" "$(swarm ingress enable --acme-directory "https://$(address $user):14000/dir" --acme-ca "$lab/pebble.pem" --acme-email ops@shop.test 2>&1)" '*h2: cannot listen on port 80*'
  is "so does doctor" "$(swarm doctor 2>&1)" '*h2*cannot listen on port 80*'
  end "$lab/busy.pid"
  is "the proxy takes the port once it is free" "$(swarm ingress enable)" '*on 3 nodes'
  swarm ingress ca >> "$lab/roots.pem"
  app echo --constraint node.hostname==h1 --route echo.internal:8080
}

part_basics() {
  local host alias old
  for host in 0 1 2; do until_true 30 "h$host serves the route" prints "url=/a%2Fb%40 client=$(address $user) " get $host echo.internal /a%2Fb%40; done
  is "HTTP redirects" "$(status -H 'Host: echo.internal' "http://$(address 0)")" 308
  is "IPv6 works" "$(on 0 curl -sS --noproxy '*' --cacert "$lab/roots.pem" --resolve 'echo.internal:443:[::1]' https://echo.internal)" '*client=::1 *'
  is "no thread has privileges" "$(grep -hE '^(Uid|Gid|CapPrm)' "/proc/$(proxy 0)"/task/*/status | sort -u | xargs)" 'CapPrm: 0000000000000000 Gid: [1-9]* Uid: [1-9]*'
  alias=$(router 1 nft list map ip swarmorleans routed | grep -o '241[0-9.]*' | sed -n 1p)
  is "a container cannot use the proxy's path" "$(inside 1 echo "timeout 2 wget -qO- http://$alias:8080 || echo closed")" closed

  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=own -addext 'subjectAltName=DNS:*.own.test' -keyout - 2> /dev/null | tee "$lab/own.pem" | swarm secret create own > /dev/null
  swarm ingress enable --certificate own > /dev/null
  app host --route a.own.test:8080 -p mode=host,target=8080
  until_true 30 "a certificate from a secret, and a host-mode port" prints version=1 get 0 a.own.test / --cacert "$lab/own.pem"
  swarm service rm host > /dev/null

  kill -KILL "$(proxy 2)"
  until_true 60 "a killed proxy is restarted" get 2 echo.internal / -f
  old=$(proxy 2)
  is "a constraint selects nodes" "$(swarm ingress enable --constraint node.hostname!=h2 --http-port 81)" '*81 and 443 on 2 nodes'
  until_true 60 "the other proxy exits" test ! -e "/proc/$old/exe"
  is "the new port answers" "$(status "http://$(address 0):81")" 404
  swarm ingress enable --constraint none --http-port 80
}

part_updates() {
  app web --replicas 3 --route web.internal:8080
  local host
  for host in 0 1 2; do until_true 30 "h$host serves web" get $host web.internal / -f; done
  start_client websocket echo.internal "$(address 0)"
  start_client load web.internal "${nodes[@]}"
  update web --env-add VERSION=2 --update-order stop-first
  update web --env-add VERSION=3 --update-order start-first --env-add PORT=9090 --route web.internal:9090
  is "two updates, one of the port" "$(get 0 web.internal /)" 'version=3 *'
  update web --replicas 5
  update web --replicas 3
  swarm node drain h2 > /dev/null
  until_true 90 "h2 is drained" fails prints . container 2 web
  until_true 90 "web runs" runs web
  update echo --route-add echo.internal:8080,sticky --route-add echo.internal/more:8080,strip-prefix
  until_true 30 "the WebSocket's route has changed" prints 'url=/x ' get 0 echo.internal /more/x
  end "$lab/agent0.pid"
  end "$lab/agent1.pid" KILL
  start_agent 1
  is "routes work without a manager" "$(get 0 web.internal /)" 'version=3 *'
  start_agent 0
  until_true 90 "both nodes adopt their proxies" prints 'on 3 nodes' swarm ingress enable
  swarm node activate h2 > /dev/null
  finish_client load
  finish_client websocket
  swarm service rm web > /dev/null
}

part_limits() {
  local before; before=$(orders)
  echo "  peak memory so far: $(peak 0) MiB"
  is "1,000 unknown hosts get 404" "$(on $user curl -s --noproxy '*' --connect-to "::$(address 0):" 'http://h[1-1000].test' | grep -c 'no route')" 1000
  is "and no handshake" "$(on $user curl -ksS --noproxy '*' --connect-to "::$(address 0):" 'https://h[1-1000].test' 2>&1 | grep -c '(35)')" 1000
  is "oversized headers get 431" "$(status -H "X-Filler: $(printf '%066000d' 0)" "http://$(address 0)")" 431
  is "an oversized URL gets 414" "$(status "http://$(address 0)/$(printf '%017000d' 0)")" 414
  is "1 GiB is uploaded" "$(head -c 1G /dev/zero | get 0 echo.internal / -T -)" '*size=1073741824'
  echo "  peak memory so far: $(peak 0) MiB"
  start_client slow echo.internal "$(address 0)"
  until_true 30 "slow clients are connected" prints 'estab [0-9]{4}' on 0 ss -s
  is "others are served meanwhile" "$(get 0 echo.internal /)" 'version=1 *'
  finish_client slow
  is "peak memory is $(peak 0) MiB" "$(($(peak 0) < 300))" 1
  is "no order was made" "$(orders)" "$before"
}

# Pebble's validation hangs while the leader is killed.
kill_leader_during_order() {
  local leader validations
  validations=$(grep -c 'Pulled a task' "$lab/pebble.log")
  on $user iptables -A OUTPUT -p tcp --dport 80 -j DROP
  leader=$(swarm node ls | sed -n '/\*/s/.* h\([0-2]\) .*/\1/p')
  until_true 60 "an order is being validated" at_least $((validations + 1)) 'Pulled a task' pebble
  end "$lab/agent$leader.pid" KILL
  on $user iptables -F OUTPUT
  until_true 60 "h$leader was killed, and the next leader completed the order" grep -q 'certificate for shop.test, valid' "$lab"/agent[!"$leader"].log
  start_agent "$leader"
}

part_acme() {
  local host before; before=$(orders)
  swarm node promote h1 h2 > /dev/null
  for host in 1 2; do until_true 90 "h$host is a manager" prints " h$host .* REACHABLE" swarm node ls; done
  update echo --route-add shop.test:8080
  for host in 0 1 2; do until_true 60 "h$host has the certificate" get $host shop.test / -f; done
  is "from one order" "$(orders)" $((before + 1))
  start_client handshakes shop.test "${nodes[@]}"
  kill_leader_during_order
  until_true 300 "it was renewed five times" at_least 6 ^certificate handshakes
  is "with one order each" "$(orders)" $((before + 6))
  finish_client handshakes

  update echo --route-add elsewhere.test:8080
  until_true 60 "route ls shows a failed order" prints 'elsewhere.test.*connection.*retry at' swarm route ls
  swarm doctor > "$lab/doctor.log" 2>&1 || true
  is "doctor names the wrong record" "$(grep 'does not lead' "$lab/doctor.log")" "*elsewhere.test*A record $(address $user)*"
  is "and not the right ones" "$(grep -c shop.test "$lab/doctor.log")" 0
  swarm route ls
  update echo --route echo.internal:8080
}

use_lab
[ -e "$lab/roots.pem" ] || setup
[ $# -gt 0 ] || set -- basics updates limits acme
for part; do
  echo "$part"
  "part_$part"
done
