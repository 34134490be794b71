# shellcheck shell=bash disable=SC2154 # hosts.sh sets the variables.
# examples/counter on the swarm of swarm.sh. Source it after that.
domain=counter.internal

visit() { # HOST
  on "$user" curl -fksS -m 20 --noproxy '*' --resolve "$domain:443:$(address "$1")" "https://$domain"
}

# Each visit adds a row, and prints the number of rows.
send_traffic() {
  local host deadline=$((SECONDS + 1200))
  while [ -e "$lab/sending" ] && [ $SECONDS -lt $deadline ]; do
    for host in 0 1 2 3; do
      visit $host >> "$lab/visits" 2>> "$lab/failures" || true
    done
    sleep 0.2
  done
}

containers() {
  local host id
  for host in 0 1 2 3; do
    for id in $(engine $host ps -q); do
      engine $host inspect -f '{{.Name}} {{.State.StartedAt}}' "$id"
    done
  done | sort
}

deploy() { # SWARMCTL
  run_on 0 env DOMAIN=$domain DB_PASSWORD=secret "$1" compose -f examples/counter/compose.yaml up
}

# Forms a swarm of old.deb, and serves the project on it.
serve_on_old_release() { # OLD.deb NEW.deb
  local host
  create_lab
  prepare_laptop "$1" "$2"
  cp -r "$root/examples" "$lab/checkout/"
  sed -i 's/swarmorleans.backup: postgres/swarmorleans.backup: pause/' "$lab/checkout/examples/counter/compose.yaml"
  echo '== the earlier release'
  form_by_hand old.deb
  import_images 0 1 2 3
  swarm ingress enable
  deploy swarmctl
  for host in 0 1 2 3; do
    until_true 120 "the route works on host $host" visit $host
  done
}
