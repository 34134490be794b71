# shellcheck shell=bash disable=SC2154,SC2016 # run.sh sets the variables; the task's shell expands the quoted ones.

# background CONTEXT ARGUMENT...: swarmctl with its output in client.log.
background() { : > "$lab/client.log"; SWARM_CONTEXT=$1 detach "$user" "$lab/client.pid" "$lab/client.log" swarmctl "${@:2}"; }
client_says() { grep -q "$1" "$lab/client.log"; }
one_offs() { [ "$(engine 2 ps -aq --filter 'name=\.run\.' | wc -l)" = "$1" ]; }
resident_mib() { awk '/^VmRSS/ { print int($2 / 1024) }' "/proc/$(cat "$lab/$1.pid")/status"; }

part_commands() {
  through ssh "$here/session.sh" box
  through tls "$here/session.sh" box
}

part_postgres() {
  local context claims
  export COMPOSE_FILE=$here/compose.yaml PGPASSWORD=password-$RANDOM
  [ -d "$lab/real" ] || { "$here/../networks/real-stack/image.sh" "$lab/real"; tar -C "$lab/real" -c . | engine 2 import - real > /dev/null; }
  for context in ssh tls; do
    ctl $context compose up -d --ship > "$lab/up.log" 2>&1 || { cat "$lab/up.log"; return 1; }
    until_true 120 "$context: compose up" runs shop_db
    is "logs" "$(ctl $context compose logs 2>&1)" '*ready to accept connections*'
    echo 'insert into t select generate_series(1, 100000)' | ctl $context compose exec db psql -q
    is "pg_dump through a pipe" "$(ctl $context exec shop_db -- pg_dump | grep -cE '^[0-9]+$')" 100000

    background $context port-forward shop_db 15432:5432
    until_true 60 "port-forward listens on loopback" client_says 127.0.0.1:15432
    is "psql through it" "$(sql 'select count(*) from t')" 100000
    ctl $context volume backup shop_data "$lab/data.tgz" > /dev/null 2>&1
    until_true 60 "it follows the replaced task" sql 'delete from t'
    ctl $context volume restore --force shop_data "$lab/data.tgz" > /dev/null 2>&1
    until_true 60 "volume backup and restore" prints '^100000$' sql 'select count(*) from t'
    end "$lab/client.pid"

    claims=$(local_volumes)
    is "compose run has the secret, network and volume" \
      "$(ctl $context compose run db sh -c 'read -r v < /var/lib/postgresql/data/PG_VERSION; PGPASSWORD=$(busybox cat /run/secrets/pw) psql -h db -Atc "select $v, count(*) from t"' 2>&1 < /dev/null)" \
      'Warning: *shares the writable volume shop_data*15|100000'
    is "it is no backend of the service" "$(ctl $context run shop_db sh -c 'busybox sleep 2; busybox nslookup -type=a tasks.shop_db' 2> /dev/null | grep -c '^Name:')" 1
    until_true 60 "its container is removed" one_offs 0
    is "it made no claim" "$(local_volumes)" "$claims"
    background $context run shop_db sh -c 'trap exit HUP; echo open; busybox sleep 777 & wait'
    until_true 60 "another one runs" client_says open
    ctl $context compose down -v > "$lab/down.log" 2>&1 || { cat "$lab/down.log"; return 1; }
    until_true 30 "compose down ends it" client_says 'the service was removed'
  done
}
local_volumes() { swarm volume ls --local | tail -n +3 | sed -E 's/ +[0-9.]+ [A-Za-z]*B +/ /'; }
sql() { on "$user" psql -h 127.0.0.1 -p 15432 -U postgres -qAtc "$1"; }

gibibyte() { head -c 1G /dev/zero | openssl enc -aes-128-ctr -K "$(printf %032d 1)" -iv "$(printf %032d 2)"; }
part_bulk() {
  local context expected began
  expected=$(gibibyte | openssl sha256)
  for context in ssh tls; do
    began=$SECONDS
    is "$context: 1 GiB into a task and back" "$(gibibyte | ctl $context exec -i box cat | openssl sha256)" "$expected"
    echo "    $((SECONDS - began)) s"
  done
}

# The stall is longer than the timeouts of heartbeats and streams.
part_stalled() {
  local context name node growth
  local -A before
  for context in ssh tls; do
    node=$(swarm node inspect h2 --output json | cksum)
    for name in agent{0,1,2}; do before[$name]=$(resident_mib "$name"); done
    through $context sh -c 'echo $$ > "$0"; exec swarmctl exec box head -c 1073741824 /dev/zero' "$lab/client.pid" | {
      dd bs=1 count=1 status=none of=/dev/null
      before[client]=$(resident_mib client)
      sleep 45
      for name in agent{0,1,2} client; do
        growth=$(($(resident_mib "$name") - ${before[$name]}))
        is "$context: $name grew by $growth MiB" $((growth < 64)) 1
      done
      is "another session works meanwhile" "$(ctl $context exec box echo yes)" yes
      is "the node's status never changed" "$(swarm node inspect h2 --output json | cksum)" "$node"
      is "the rest arrives" "$(wc -c)" 1073741823
    }
  done
}

part_revocation() {
  local command
  login reader --read-only
  is "a read-only login reads" "$(ctl reader service ls)" '*box*'
  for command in 'exec box true' 'run box true' 'cp box:/etc/passwd -' 'port-forward box :80' 'volume backup data -'; do
    # shellcheck disable=SC2086 # Several words.
    is "but gets no $command" "$(ctl reader $command 2>&1)" 'Error: permission denied*read-only'
  done

  login alice
  background alice exec box sh -c 'echo open; exec sleep 777'
  until_true 60 "a session is open" client_says open
  swarm login revoke alice > /dev/null
  until_true 30 "revocation ends it" client_says Error
  until_true 30 "and its command" fails prints 'sleep 777' inside 2 box ps
  is "a new one is refused" "$(ctl alice exec box true 2>&1)" '*revoked or has expired'
}

# first_byte NAME COMMAND...: microseconds from the start of the client to its first byte of output.
first_byte() {
  local began=${EPOCHREALTIME/./}
  "${@:2}" echo x | { read -r; echo $((${EPOCHREALTIME/./} - began)) >> "$lab/times.$1"; }
}

part_benchmark() {
  local name id
  id=$(container 2 box)
  for name in $(seq 51); do
    first_byte docker on 2 docker -H "unix://$lab/engine2/socket" exec "$id"
    first_byte socket on 1 swarmctl --socket "$lab/node1/swarmd.sock" exec box
    first_byte tls ctl tls exec box
    first_byte ssh ctl ssh exec box
  done
  for name in docker socket tls ssh; do
    tail -n 41 "$lab/times.$name" | sort -n | awk -v name=$name '{ t[NR] = $1 / 1000 } END { printf "  %-6s median %.0f ms, p90 %.0f ms\n", name, t[21], t[37] }'
  done
}

part_faults() {
  ADDRESSES=$(address 8),$(address 2),$(address 1) login several
  is "failover past a silent address and a worker" "$(ctl several exec box echo yes)" yes

  background tls run box sh -c 'echo open; exec sleep 777'
  until_true 60 "a one-off task runs" client_says open
  end "$lab/agent1.pid" KILL
  until_true 30 "its client reports the dead manager" client_says Error
  start_agent 1
  until_true 120 "the leader removes the task" one_offs 0

  end "$lab/agent2.pid"
  start_agent 2 --disable-exec
  until_true 90 "--disable-exec refuses exec" prints 'h2 refuses.*--disable-exec' ctl tls exec box true
  is "and run" "$(ctl tls run box.1 true 2>&1)" '*--disable-exec'
  end "$lab/agent2.pid"
  start_agent 2
  until_true 90 "an adopted task accepts exec" ctl tls exec box true
}
