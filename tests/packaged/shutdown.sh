#!/usr/bin/env bash
# Powers one of two machines off with systemctl, while requests of eight seconds run through the other. As root.
# Usage: tests/packaged/shutdown.sh PACKAGE.deb
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
LAB=$(mktemp -d /tmp/packaged-XXXX)
root=$(cd "$(dirname "$0")/../.." && pwd)
. "$root/tests/networks/hosts.sh"
. "$root/tests/packaged/machines.sh"

by_name() { engine 0 exec "$caller" timeout 20 wget -qO- "http://web/cgi-bin/$1"; }
by_port() { on "$user" curl -fsS -m 20 --noproxy '*' "http://$(address 0):8080/cgi-bin/$1"; }
by_route() { on "$user" curl -fsS -m 20 --noproxy '*' -H 'Host: web.test' -d x "http://$(address 0)/cgi-bin/$1"; }
reaches_both() { [ "$(for _ in $(seq 20); do "$1" who; echo; done | cut -d ' ' -f 1 | sort -u | grep -c .)" = 2 ]; }

send_traffic() {
  local path deadline=$((SECONDS + 300))
  while [ -e "$lab/sending" ] && [ $SECONDS -lt $deadline ]; do
    for path in by_name by_port by_route; do
      { "$path" slow >> "$lab/answers" || echo "$path" >> "$lab/failures"; } &
    done
    sleep 0.5
  done
  wait
}

trap 'remove_machines $?' EXIT
package=${1:?PACKAGE.deb}
create_lab
make_image
cp "$package" "$lab/checkout/package.deb"
cat > "$lab/checkout/compose.yaml" <<END
name: shop
services:
  web:
    image: $image
    restart: unless-stopped
    command:
      - sh
      - -c
      - printf '#!/bin/sh\\nsleep 8; echo; hostname\\n' > /www/cgi-bin/slow;
        chmod +x /www/cgi-bin/slow; exec /bin/serve
    ports: ["8080:80"]
    deploy:
      replicas: 2
      labels: {swarmorleans.route: "web.test:80,plain-http"}
END

for host in 0 1; do
  boot $host docker
  install_on $host ./package.deb iproute2 nftables
  engine $host import - "$image" < "$lab/image.tar" > /dev/null
done
run_on 0 systemctl enable --quiet --now swarmd
until_true 120 "m1 is ready" ready 1
run_on 1 sh -c "$(swarm cluster join-command worker)"
until_true 120 "m2 is ready" ready 2
swarm ingress enable
swarm compose up
caller=$(engine 0 ps -q)
for path in by_name by_port by_route; do
  until_true 120 "$path reaches both replicas" reaches_both $path
done

echo '== a restart of swarmd'
run_on 1 systemctl restart swarmd
until_true 120 "m2 is ready" ready 2
is "withdraws nothing" "$(run_on 0 journalctl -u swarmd | grep -c 'has withdrawn' || true)" 0

echo '== a shutdown'
touch "$lab/sending" "$lab/failures"
send_traffic &
traffic=$!
until_true 60 "both replicas have answered" prints '^2$' sh -c "sort -u '$lab/answers' | grep -c ."
began=$SECONDS
run_on 1 systemctl poweroff || true
wait "$(cat "$lab/nspawn1.pid")" || true
echo "  it took $((SECONDS - began)) s"
power_off 1
sleep 5
rm "$lab/sending"
wait $traffic

echo "  $(wc -l < "$lab/answers") requests were answered, $(wc -l < "$lab/failures") failed"
is "m2 has withdrawn its backend" "$(run_on 0 journalctl -u swarmd | grep -c 'has withdrawn')" 1
is "no request has failed" "$(cat "$lab/failures")" ''
