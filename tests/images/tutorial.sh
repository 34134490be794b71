#!/usr/bin/env bash
# Follows docs/tutorial.md word for word, on the test hosts of ../networks/hosts.sh without a swarm. As root.
# Stand-ins: apt and systemctl, the images that come from a registry, and Pebble as the ACME CA. ssh and sshd are real.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
export LAB=${LAB:-/tmp/swarm-tutorial}
root=$(cd "$(dirname "$0")/../.." && pwd)
. "$root/tests/images/client.sh"
. "$root/tests/networks/real-stack/stand-ins.sh"
declare -A host_of=([m1]=0 [m2]=1 [m3]=2 [laptop]=$user)
at=$(address "$user")
export CURL_CA_BUNDLE=$lab/roots.pem no_proxy='*' PATH=/run/bin:$lab/bin:$PATH
swarm() { on 0 swarmctl "$@"; }

write_stand_ins() {
  mkdir -p "$lab/bin"
  cat > "$lab/bin/apt" <<SCRIPT
#!/bin/sh
mkdir -p /run/bin && ln -sf "$programs/Node/$build/swarmd" "$programs/Cli/$build/swarmctl" /run/bin/
SCRIPT
  cat > "$lab/bin/systemctl" <<SCRIPT
#!/bin/sh
setsid $(sed -n 's|^ExecStart=/usr/bin/||p' "$root/deploy/debian/swarmd.service") >> "$lab/agent\$(hostname | tr -d h).log" 2>&1 < /dev/null &
SCRIPT
  printf '#!/bin/sh\nexec /usr/bin/ssh -F none -i %s -o BatchMode=yes -o UserKnownHostsFile=%s "$@"\n' "$lab/client.key" "$lab/known_hosts" > "$lab/bin/ssh"
  chmod +x "$lab"/bin/*
}

start_sshd() {
  local key
  for key in host client; do ssh-keygen -q -t ed25519 -N '' -f "$lab/$key.key"; done
  printf '%s\n' "root:*:0:0::$lab:/bin/sh" sshd:x:990:65534::/run/sshd:/bin/false nobody:x:65534:65534::/:/bin/false > "$lab/passwd"
  on 0 mount --bind "$lab/passwd" /etc/passwd
  on 0 mkdir -p /run/sshd
  detach 0 "$lab/sshd.pid" "$lab/sshd.log" "$(command -v sshd)" -De -f /dev/null -h "$lab/host.key" \
    -o "AuthorizedKeysFile $lab/client.key.pub" -o 'StrictModes no' -o "SetEnv PATH=/run/bin:/usr/bin DOTNET_ROOT=${DOTNET_ROOT:-}"
  echo "m1 $(cat "$lab/host.key.pub")" > "$lab/known_hosts"
}

start_pebble() {
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=pebble -addext "subjectAltName=IP:$at" -keyout "$lab/pebble.key" -out "$lab/pebble.pem" 2> /dev/null
  jq -n --arg at "$at" --arg lab "$lab" '{pebble: {listenAddress: "\($at):14000", managementListenAddress: "\($at):15000",
    certificate: "\($lab)/pebble.pem", privateKey: "\($lab)/pebble.key", httpPort: 80, tlsPort: 443}}' > "$lab/pebble.json"
  detach "$user" "$lab/pebble.pid" "$lab/pebble.log" env PEBBLE_VA_NOSLEEP=1 pebble -config "$lab/pebble.json" -dnsserver "$at:53"
  until_true 30 "Pebble answers" on "$user" curl -fsS --cacert "$lab/pebble.pem" -o "$lab/roots.pem" "https://$at:15000/roots/0"
}

# Runs the page's next block on the hosts that its first line names. As a reader would, it pastes the join command that was printed.
block=0 commands=0
follow() {
  local text hosts host
  block=$((block + 1))
  text=$(awk -v wanted=$block '/^```/ { inside = $0 == "```sh" && ++n == wanted; next } inside' "$root/docs/tutorial.md")
  read -ra hosts <<< "$(sed -n '1s/^# on //p' <<< "$text" | tr -d ,)"
  commands=$((commands + $(grep -vc '^#' <<< "$text")))
  text=${text/YOUR_EMAIL/ops@shop.test}
  [[ $text != *'swarmd join'* ]] || text=$(grep '^swarmd join' "$lab/terminal.log")
  for host in "${hosts[@]}"; do on "${host_of[$host]}" env -C "$lab/checkout" bash -exo pipefail -c "$text" 2>&1 | tee -a "$lab/terminal.log"; done
}

trap 'leave_lab $?' EXIT
hosts_up
start_client_engine
import_images 0 1 2 "$user"
for host in 0 1 2; do on $host sh -c "mkdir $lab/var$host && mount --bind $lab/var$host /var/lib"; done
name_server "$at" --host-record="m1,$(address 0)" --host-record="counter.example.com,$(address 1)"
mkdir "$lab/checkout"
cp -r "$root/examples" "$lab/checkout/"
write_stand_ins
start_sshd
start_pebble

follow; follow
until_true 60 "m1 is ready" ready 1
swarm ingress enable --acme-directory "https://$at:14000/dir" --acme-ca "$lab/pebble.pem" > /dev/null
swarm ingress disable > /dev/null
follow; follow
is "three managers" "$(swarm node ls | grep -c ' REACHABLE')" 3
follow; follow
until_true 60 "the certificate is there" on "$user" curl -fsS https://counter.example.com/health
follow
is "the visit was counted" "$(tail -n 1 "$lab/terminal.log")" "visit 1"
is "every block was run" "$(grep -c '^```sh$' "$root/docs/tutorial.md")" $block
is "the page has $commands commands" $((commands <= 10)) 1
