#!/usr/bin/env bash
# In namespaces of its own, where IPv6 drops every packet, swarmd and swarmctl must reach a host with both families.
# As root, after a Release build.
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=tests/lib.sh
. tests/lib.sh
isolate "$@"
swarmd=${TEST_SWARMD:-artifacts/bin/Node/release/swarmd}
swarmctl=${TEST_SWARMCTL:-artifacts/bin/Cli/release/swarmctl}
export SWARM_CONFIG=$work/config
unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY SWARM_SOCKET SWARM_CONTEXT
ctl() { "$swarmctl" --socket "$work/state/swarmd.sock" "$@"; }

# The neighbour's link address is nobody's, so no error comes back.
ip link add near type veth peer name far
ip link set near up
ip link set far up
ip address add 2001:db8::1/64 dev near nodad
ip neighbour add 2001:db8::2 lladdr 02:00:00:00:00:02 dev near
printf '2001:db8::2 both.test\n127.0.0.1 both.test localhost\n' > "$work/hosts"
mount --bind "$work/hosts" /etc/hosts
printf 'precedence ::/0 40\nprecedence ::ffff:0:0/96 10\n' > "$work/gai.conf"
[ ! -e /etc/gai.conf ] || mount --bind "$work/gai.conf" /etc/gai.conf
prints 1 '^2001:db8::2 .*STREAM.*both.test' getent ahosts both.test || fail 'the resolver does not prefer IPv6'

export SSL_CERT_FILE=$work/cert.pem
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=both.test -addext subjectAltName=DNS:both.test \
  -keyout "$work/key.pem" -out "$work/cert.pem" 2> /dev/null
mkdir "$work/release"
touch "$work/release/SHA256SUMS"
env -C "$work" openssl s_server -WWW -accept 127.0.0.1:8443 -cert cert.pem -key key.pem > "$work/https.log" 2>&1 &
/usr/bin/python3 -m http.server 8080 --bind 127.0.0.1 --directory "$work" > "$work/http.log" 2>&1 &
/usr/bin/python3 tests/EndToEnd.Tests/Diagnostics/mail_server.py 2525 smtp+insecure '' PLAIN > "$work/mail.log" &
"$swarmd" -d "$work/state" --hostname m1 --executor process --listen-remote-api 127.0.0.1:4242 \
  > "$work/swarmd.log" 2>&1 &
await 'the manager' prints 1 ' READY ' ctl node ls
await 'the mail server' grep -q listening "$work/mail.log"
status=0
curl -6 -s -m 2 http://both.test:8080/ || status=$?
[ $status = 28 ] || fail "IPv6 does not time out: curl exits with $status"

ctl notify add alive http://both.test:8080/hosts --format heartbeat
ctl notify test alive
ctl notify add mail smtp+insecure://both.test:2525 --from swarm@shop.test --to ops@shop.test
ctl notify test mail

ctl login create ci --directory "$work/login"
"$swarmctl" context create ci --use --login "$work/login" both.test
prints 1 ' READY ' "$swarmctl" node ls || fail 'swarmctl has not reached the manager by its name'

# The list of files is empty, so the command fails after it has read that.
"$swarmctl" cluster upgrade --package https://both.test:8443/release --dry-run > "$work/upgrade.log" 2>&1 || true
grep -q 'FILE:release/' "$work/https.log" || fail 'the download has not arrived'
echo 'IPv4 has taken over for HTTP, SMTP, a login and a download'
