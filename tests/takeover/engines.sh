# shellcheck shell=bash disable=SC2154 # run.sh sets the variables.
# Engines that stay in the swarm after a takeover, and their conversion to agents.

reaches_all() { local host; for host in "$@"; do asks 2 app_web "$(address_in "$host" app_web shop)" || return 1; done; }

part_gossip() {
  form 3 1
  fill
  migrate 0 from-docker > /dev/null
  fails prints gossip swarm doctor
  engine 0 swarm leave > /dev/null
  until_true 120 "doctor reports that no engine is at a manager's address" prints 'h2: no member engine runs .*port 7946' swarm doctor
  prints 'Remedy: run docker swarm join' swarm doctor
  prints 'Message .*port 7946.*run docker swarm join' swarm node inspect h2
  prints 'port 7946' api 0 node inspect -f '{{.Status.Message}}' h2
  end "$lab/engine2/pid"
  start_engine 2
  until_true 120 "the restarted engine runs its task" prints . container 2 app_web
  sleep 15
  fails reaches_all 1
  echo "  it is cut off"
  engine 0 swarm join --advertise-addr "$(address 0)" --token "$(join_token worker)" "$(address 0):2377" > /dev/null
  until_true 60 "the remedy clears the finding" fails prints gossip swarm doctor
  until_true 240 "and heals the overlay" reaches_all 1
}

part_stored() {
  form 2 1
  migrate 0 from-docker > /dev/null
  engine 0 save any:1 | swarm image push --archive - --as own:1 > /dev/null 2>&1
  swarm service create --name own --image own:1 > /dev/null
  until_true 30 "a stored image waits for an agent" prints 'PENDING' swarm task ls
  is "task explain says why" "$(swarm task explain "$(swarm task ls -q)" | shown)" '*stock Docker engine*image store*node convert*'
  refused 'Docker cannot pull the images of own' 0 to-docker > /dev/null
}

deploy_real() { V=$1 "${@:2}" stack deploy --detach --resolve-image never -c "$here/real.yml" shop > /dev/null; }
database_host() { local host; for host in 0 1 2; do [ -z "$(container $host shop_db)" ] || echo $host; done; }
stored_rows() { inside "$(database_host)" shop_db '/usr/lib/postgresql/15/bin/psql -h /tmp -Atc "select count(*) || chr(32) || max(i) from t"'; }

# writes VERSION: 20 requests through Traefik add a row each, to those that are there.
writes() {
  local response before
  until_true 240 "Traefik routes to version $1" prints " v$1 rows=" on "$user" curl -sS -m 10 "http://$(address 0)/"
  before=$(stored_rows)
  is "no row is missing: ${before% *}" "$((${before% *} >= rows))" 1
  for _ in $(seq 20); do response=$(on "$user" curl -sS --fail --retry 5 --retry-all-errors -m 10 "http://$(address 0)/"); done
  [[ $response =~ rows=([0-9]+) ]]
  rows=${BASH_REMATCH[1]}
  is "20 requests have added their rows" "$((rows >= ${before% *} + 20))" 1
}

# A checksum of the rows that were written under Docker.
first_rows() { inside "$(database_host)" shop_db "/usr/lib/postgresql/15/bin/psql -h /tmp -Atc 'select count(*), sum(i) from (select i from t order by i limit $1) first'"; }
on_engines() { api 0 node ps --filter desired-state=running -q "${engines[@]}"; }

part_real() {
  local rows=0 host database first sum engines
  if ! engine 0 image inspect real > /dev/null 2>&1; then
    "$here/../networks/real-stack/image.sh" "$lab/real"
    for host in 0 1 2; do tar -C "$lab/real" -c . | engine $host import - real > /dev/null; done
  fi
  form 3 1
  fill
  mapfile -t engines < <(engine 0 node ls -q)
  od -An -N16 -tx1 /dev/urandom | tr -d ' ' | engine 0 secret create pw - > /dev/null
  deploy_real 1 engine 0
  writes 1
  inside "$(database_host)" shop_db '/usr/lib/postgresql/15/bin/psql -h /tmp -c "insert into t select generate_series(-100000, -1)"' > /dev/null
  database=$(database_host) first=100020 sum=$(first_rows 100020)
  is "PostgreSQL has $first rows on h$database" "$sum" "$first|*"

  remember
  migrate 0 from-docker
  said 'service shop_traefik: mounts docker.sock'
  until_true 120 "docker.sock has the swarm's API" watches 0
  writes 1
  kept "after the takeover" '\(app_watcher\|shop_traefik\)'
  deploy_real 2 api 0
  until_true 240 "the application is updated" prints '^completed' api 0 service inspect shop_app -f '{{.UpdateStatus.State}}'
  writes 2
  is "the first rows are unchanged" "$(first_rows $first)" "$sum"

  prints 'Blocker: h1 needs exactly one swarmd node' swarm node convert --yes
  add_swarmd 1 worker
  add_swarmd 2 worker
  until_true 60 "a standalone container blocks the conversion" prints 'Blocker: container .* on h2 holds an overlay network' swarm node convert --yes
  engine 2 rm -f guest > /dev/null
  until_true 60 "nothing else does" swarm node convert --dry-run
  api 0 node update --availability pause "h$database" > /dev/null
  prints "Blocker: service shop_db has local data on h$database" swarm node convert --yes
  api 0 node update --availability active "h$database" > /dev/null
  containers | grep /app_ > "$lab/others"
  swarm node convert --yes --service shop_db | sed 's/^/    | /'
  writes 2
  is "the other group has not restarted" "$(containers | grep /app_)" "$(cat "$lab/others")"
  reaches_all 0 1
  swarm node convert --yes | sed 's/^/    | /'
  until_true 60 "the services run" settled api 0
  is "no task is on an engine's node" "$(on_engines | xargs -r docker -H "unix://$lab/swarm0.socket" inspect -f '{{.Status.State}}' | grep -v complete || true)" ''
  until_true 60 "the overlay works" reaches_all 0 1
  watches 0
  has_given_up api 0

  remember
  for host in 2 1 0; do engine $host swarm leave > /dev/null; done
  swarm node remove --force "${engines[@]}" > /dev/null
  deploy_real 2 api 0
  writes 2
  kept "after the engines have left, and a redeployment"
  is "the database is on its machine, with the first rows" "$(database_host) $(first_rows $first)" "$database $sum"
  is "labels have stayed with their machines" "$(api 0 node inspect -f '{{.Spec.Labels}}' h2)" 'map\[disk:fast\]'
  until_true 60 "standalone containers can attach again" engine 2 run --rm --network shop --entrypoint wget any:1 -qO- http://app_web/cgi-bin/who
}
