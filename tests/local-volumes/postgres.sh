# shellcheck shell=bash disable=SC2154 # run.sh sets the variables.
# PostgreSQL with the default policy keeps every row that it has acknowledged to a client that never stops writing.

psql=/usr/lib/postgresql/15/bin/psql
sql() { PGPASSWORD=$(cat "$lab/shop/pw") PGCONNECT_TIMEOUT=2 on "$user" timeout 5 $psql -h "$(address 0)" -U postgres -qAtc "$1"; }
deploy_database() { V=$1 PASSWORD_FILE=$lab/shop/pw swarm stack deploy --detach=false -c "$here/../local-volumes/postgres.yml" pg > /dev/null; }

write_rows() {
  local row
  for row in $(seq 20000); do
    [ -e "$lab/writing" ] || break
    if sql "insert into t values ($row)" 2> /dev/null; then echo "$row" >> "$lab/acknowledged"; fi
    sleep 0.1
  done
}

has_more_rows() { [ "$(wc -l < "$lab/acknowledged")" -gt "$1" ]; }
read_rows() { sql 'select i from t' | sort > "$lab/stored"; }

keeps_rows() {
  [ ! -e "$lab/writing" ] || until_true 120 "it takes writes" has_more_rows "$(wc -l < "$lab/acknowledged")" > /dev/null
  sort "$lab/acknowledged" > "$lab/expected"
  until_true 60 "it takes reads" read_rows > /dev/null
  is "$1: all $(wc -l < "$lab/expected") rows, on h$(host_of pg_db)" "$(comm -23 "$lab/expected" "$lab/stored" | wc -l)" 0
}

part_postgres() {
  local version first second writer
  prepare_real_stack
  deploy_database 0
  : > "$lab/acknowledged"
  touch "$lab/writing"
  write_rows &
  writer=$!
  keeps_rows deployed
  for version in $(seq 20); do
    deploy_database "$version"
    keeps_rows "update $version"
  done

  first=$(host_of pg_db)
  engine "$first" kill "$(container "$first" pg_db)" > /dev/null
  keeps_rows "a crash"
  swarm service scale pg_db=0 > /dev/null
  until_true 60 "scaled to 0" is_empty "$first"
  swarm service scale pg_db=1 > /dev/null
  keeps_rows "scaled back"
  swarm stack rm --detach=false pg > /dev/null
  deploy_database 21
  keeps_rows "removed and redeployed"
  swarm node drain "h$first" --move-volumes
  keeps_rows "drained"

  second=$(host_of pg_db)
  rm "$lab/writing"
  wait "$writer"
  swarm volume backup pg_data "$lab/pg.tgz"
  swarm volume restore pg_data "$lab/pg.tgz" --node "h$((3 - first - second))"
  keeps_rows "restored"
  is "it has run on all three hosts" "$(printf '%s\n' "$first" "$second" "$(host_of pg_db)" | sort | xargs)" "0 1 2"
  swarm stack rm --detach=false pg > /dev/null
}
