# shellcheck shell=bash disable=SC2154 # hosts.sh sets the variables.
# The tutorial's commands, and the ACME CA and S3 server that they use. Source it after hosts.sh.
# The caller sets $root to the repository, and defines on_laptop COMMAND...
page=$root/docs/getting-started/tutorial.md
at=$(address "$user")
target=s3:http://$at:8333/bucket

start_pebble() {
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=pebble -addext "subjectAltName=IP:$at" \
    -keyout "$lab/pebble.key" -out "$lab/pebble.pem" 2> /dev/null
  jq -n --arg at "$at" --arg lab "$lab" '{pebble: {listenAddress: "\($at):14000", httpPort: 80, tlsPort: 443,
    managementListenAddress: "\($at):15000", certificate: "\($lab)/pebble.pem", privateKey: "\($lab)/pebble.key"}}' \
    > "$lab/pebble.json"
  detach "$user" "$lab/pebble.pid" "$lab/pebble.log" \
    env PEBBLE_VA_NOSLEEP=1 pebble -config "$lab/pebble.json" -dnsserver "$at:53"
  until_true 30 "Pebble answers" \
    on "$user" curl -fsS --cacert "$lab/pebble.pem" -o "$lab/roots.pem" "https://$at:15000/roots/0"
}

start_storage() {
  mkdir "$lab/storage" "$lab/safe"
  echo 'a long password' > "$lab/safe/backup.password"
  printf '%s\n' AWS_ACCESS_KEY_ID=tutorial AWS_SECRET_ACCESS_KEY=tutorial-secret > "$lab/safe/backup.env"
  cp "$lab"/safe/* "$lab/checkout/"
  jq -n '{identities: [{name: "backups", credentials: [{accessKey: "tutorial", secretKey: "tutorial-secret"}],
    actions: ["Admin", "Read", "Write", "List"]}]}' > "$lab/storage/s3.json"
  detach "$user" "$lab/storage.pid" "$lab/storage.log" "$root/tests/seaweedfs.sh" "$lab/storage" "$at"
}

# Runs the page's next block.
block=0
follow() {
  local text
  block=$((block + 1))
  text=$(awk -v wanted=$block '/^```/ { inside = $0 == "```sh" && ++n == wanted; next } inside' "$page")
  is "block $block is for the laptop" "$text" '# on laptop*'
  text=${text/YOUR_EMAIL/ops@shop.test}
  text=${text//RELEASE_URL/${release_url:-}}
  text=${text/s3:https:\/\/storage.example.com\/bucket/$target}
  on_laptop bash -exo pipefail -c "$text" 2>&1 | tee -a "$lab/terminal.log"
}

shows_last() { is "$1" "$(tail -n 1 "$lab/terminal.log")" "$2"; }

follow_to_the_first_page() {
  local commands
  follow
  shows_last "the page is there" '<h1>Hello from your swarm</h1>'
  commands=$(awk '/^## 2/ { exit } /^```/ { inside = $0 == "```sh"; next } inside' "$page" | grep -vc '^#')
  is "it took $commands commands" $((commands <= 5)) 1
}

follow_to_the_restore() {
  follow
  follow
  until_true 120 "the certificate is there" on_laptop curl -fsS https://counter.example.com/health
  follow
  shows_last "the visit was counted" 'visit 1'
  until_true 60 "the S3 server answers" on "$user" curl -s "http://$at:8333/status"
  follow
  is "the database has a backup" "$(swarm backup ls | shown)" '*counter_db*'
  follow
  shows_last "the table is back" 'visit 3'
}
