#!/usr/bin/env bash
# Forms a swarm by the manual steps on the test hosts of ../networks/hosts.sh, which have no systemd, and then follows
# docs/getting-started/tutorial.md word for word from its first deployment to its restore. As root.
# Stand-ins: apt and systemctl, the images that come from a registry, and Pebble as the ACME CA. ssh and sshd are real.
# The S3 server is SeaweedFS. At the end, all three machines are destroyed, and the site is recovered from the backup.
# PROGRAMS names a folder with the package's swarmd and swarmctl; CORES and MEMORY limit the three machines.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
export LAB=${LAB:-/tmp/swarm-tutorial}
root=$(cd "$(dirname "$0")/../.." && pwd)
. "$root/tests/images/client.sh"
. "$root/tests/networks/real-stack/stand-ins.sh"
. "$root/tests/images/tutorial-steps.sh"
export CURL_CA_BUNDLE=$lab/roots.pem no_proxy='*' PATH=/run/bin:$lab/bin:$PATH
swarm() { on 0 swarmctl "$@"; }

write_stand_ins() {
  local swarmd=${PROGRAMS:-$programs/Node/$build}/swarmd swarmctl=${PROGRAMS:-$programs/Cli/$build}/swarmctl
  mkdir -p "$lab/bin"
  cat > "$lab/bin/apt" <<SCRIPT
#!/bin/sh
mkdir -p /run/bin && ln -sf "$swarmd" "$swarmctl" /run/bin/
SCRIPT
  cat > "$lab/bin/systemctl" <<SCRIPT
#!/bin/sh
setsid $(sed -n 's|^ExecStart=/usr/bin/||p' "$root/deploy/debian/swarmd.service") \
  >> "$lab/agent\$(hostname | tr -d h).log" 2>&1 < /dev/null &
echo \$! > "$lab/agent\$(hostname | tr -d h).pid"
SCRIPT
  printf '#!/bin/sh\nexec /usr/bin/ssh -F none -i %s -o BatchMode=yes -o UserKnownHostsFile=%s "$@"\n' \
    "$lab/client.key" "$lab/known_hosts" > "$lab/bin/ssh"
  chmod +x "$lab"/bin/*
}

start_sshd() {
  local key
  for key in host client; do ssh-keygen -q -t ed25519 -N '' -f "$lab/$key.key"; done
  printf '%s\n' "root:*:0:0::$lab:/bin/sh" sshd:x:990:65534::/run/sshd:/bin/false nobody:x:65534:65534::/:/bin/false \
    > "$lab/passwd"
  on 0 mount --bind "$lab/passwd" /etc/passwd
  on 0 mkdir -p /run/sshd
  detach 0 "$lab/sshd.pid" "$lab/sshd.log" "$(command -v sshd)" -De -f /dev/null -h "$lab/host.key" \
    -o "AuthorizedKeysFile $lab/client.key.pub" -o 'StrictModes no' \
    -o "SetEnv PATH=/run/bin:/usr/bin DOTNET_ROOT=${DOTNET_ROOT:-}"
  echo "m1 $(cat "$lab/host.key.pub")" > "$lab/known_hosts"
}

empty_disk() { on "$1" sh -c "mkdir $lab/var$1 && mount --bind $lab/var$1 /var/lib"; }

# Leaves nothing of a machine. A power cut alone would leave its containers' processes.
destroy() {
  end "$lab/agent$1.pid" KILL
  engine "$1" ps -aq | xargs -r docker -H "unix://$lab/engine$1/socket" rm -f > /dev/null
  stop_host "$1"
  rm -rf "$lab/engine$1" "${lab:?}/var$1"
}

# A new machine with the package, and the stand-ins for public images.
replace() {
  start_host "$1"
  start_engine "$1"
  empty_disk "$1"
  engine "$1" load -q -i "$lab/public-images.tar" > /dev/null
  on "$1" apt install swarmorleans
}

certificate() {
  on "$user" openssl s_client -connect "$(address 1):443" -servername counter.example.com < /dev/null 2> /dev/null |
    openssl x509 -noout -fingerprint
}
web_images() {
  local host
  for host in 0 1 2; do
    engine $host ps -q --filter label=com.docker.swarm.service.name=counter_web |
      xargs -r docker -H "unix://$lab/engine$host/socket" inspect --format '{{.Image}}'
  done | sort -u
}
runs_only() { [ "$(web_images)" = "$1" ]; }

oom_kills() {
  find "/sys/fs/cgroup/memory/$machines".h? -name memory.oom_control -exec cat {} + |
    awk '$1 == "oom_kill" { kills += $2 } END { print kills }'
}

on_laptop() { on "$user" env -C "$lab/checkout" "$@"; }

trap 'leave_lab $?' EXIT
hosts_up
start_client_engine
import_images 0 1 2 "$user"
for host in 0 1 2; do empty_disk $host; done
name_server "$at" --host-record="m1,$(address 0)" --host-record="counter.example.com,$(address 1)"
mkdir "$lab/checkout"
cp -r "$root/examples" "$lab/checkout/"
write_stand_ins
start_sshd
start_pebble
start_storage

for host in 0 1 2 "$user"; do on "$host" apt install swarmorleans; done
on 0 systemctl enable --now swarmd
until_true 60 "m1 is ready" ready 1
swarm ingress enable --acme-directory "https://$at:14000/dir" --acme-ca "$lab/pebble.pem" > /dev/null
swarm ingress disable > /dev/null
swarm cluster update default --encrypt-traffic
join=$(swarm cluster join-command manager --pipe)
for host in 1 2; do on $host bash -eo pipefail -c "$join"; done
until_true 60 "three managers" managers 3
on_laptop swarmctl context create prod ssh://root@m1 --use

block=2
follow_to_the_first_page
echo hunter2 | swarm secret create token > /dev/null
follow_to_the_restore

began=$SECONDS
echo '// The second release.' >> "$lab/checkout/examples/counter/server.js"
first_image=$(web_images)
on_laptop swarmctl compose -f examples/counter/compose.yaml up --build
is "the release runs a new image" "$(web_images)" "!($first_image)"
on_laptop swarmctl compose -f examples/counter/compose.yaml rollback
# A replaced container may still be in its stop grace period.
until_true 60 "the rollback runs the first image" runs_only "$first_image"
swarm backup run
echo "  the release, its rollback and a backup took $((SECONDS - began)) s"
swarm status
is "the first leader still leads" "$(cat "$lab"/agent?.log | grep -c 'became the Raft leader')" 1
[ -z "${MEMORY:-}" ] || is "nothing was killed for memory" "$(oom_kills)" 0

swarm backup ls
is "the preset has dumped the database" "$(swarm backup ls | grep -c '^counter_db .* postgres .* ok')" 1
old_certificate=$(certificate) built_image=$(web_images)
engine "$user" save -o "$lab/public-images.tar" node:26-alpine postgres:15-alpine
for host in 0 1 2; do destroy $host; done
# Neither the laptop nor the CA can help.
end "$lab/engine$user/pid"
end "$lab/pebble.pid"
rm -rf "$lab/checkout" "$SWARM_CONFIG"
for host in 0 1 2; do replace $host; done

began=$SECONDS
on 0 swarmd recover "$target" --password-file "$lab/safe/backup.password" --env-file "$lab/safe/backup.env" 2>&1 |
  tee "$lab/recover.log"
join=$(grep -m 1 -o 'swarmd join --token .*' "$lab/recover.log")
for host in 1 2; do on $host bash -exc "$join"; done
until_true 300 "the site is back" on "$user" curl -fsS -m 10 -o "$lab/visit" https://counter.example.com
echo "  the recovery took $((SECONDS - began)) s"
swarm backup ls
is "the count continues" "$(cat "$lab/visit")" "visit 4"
is "the variables are back" "$(swarm compose -p counter env ls --show-values)" '*choose-one*'
is "the certificate is the same" "$(certificate)" "$old_certificate"
is "the built image runs" "$(web_images)" "$built_image"
until_true 60 "three managers" managers 3
is "the lost managers are gone" "$(swarm node ls -q | wc -l)" 3
swarm service create --name reader --image node:26-alpine --secret token \
  --command sh --args -c --args 'cat /run/secrets/token; exec busybox sleep 600' > /dev/null
until_true 60 "a task reads the secret" prints hunter2 swarm service logs reader
