# shellcheck shell=bash disable=SC2154 # run.sh sets the variables.
# Imports from a backup, and of a large swarm.

damaged_copy() { rm -rf "$lab/damaged"; cp -a --sparse=always "$lab/backup" "$lab/damaged"; }
flip_byte() { perl -e 'open(F, "+<", $ARGV[0]) or die; seek(F, $ARGV[1], 0); read(F, $b, 1); seek(F, $ARGV[1], 0); print F ~$b' "$@"; }
refused_backup() { refused "$1" 0 check --from-backup "$lab/damaged"; }
restore() { arguments 0 check; "${line[@]/#check/from-docker}" --yes --from-backup "$@"; }
rehearsed() { on 0 docker -H "$(grep -o 'unix://[^ ]*/docker.sock$' "$lab/rehearsal.log")" "$@"; }
on_workers() { containers | grep -v '^h0 ' | grep -Ev 'app_db|app_watcher'; }

refusals() {
  damaged_copy
  flip_byte "$lab"/damaged/raft/wal-v3-encrypted/*.wal 2000
  refused_backup '\.wal at offset [0-9]+: '
  damaged_copy
  flip_byte "$(find "$lab/damaged" -name '*.snap' | sort | tail -n 1)" 500
  refused_backup '\.snap at offset 0: wrong checksum'
  damaged_copy
  mv "$lab/key" "$lab/right-key"
  echo "SWMKEY-1-$(head -c 32 /dev/zero | base64 | tr -d =)" > "$lab/key"
  refused_backup 'swarm-node.key at offset [0-9]+: wrong unlock key'
  mv "$lab/right-key" "$lab/key"
  is "nothing was written" "$(ls "$lab/node0" 2> /dev/null || true)" ''
}

rehearse() {
  local pid
  end "$lab/rehearsal.pid"
  remember
  : > "$lab/rehearsal.log"
  detach 0 "$lab/rehearsal.pid" "$lab/rehearsal.log" "$swarmd" migrate from-docker --from-backup "$lab/backup" --rehearse --unlock-key-file "$lab/key"
  until_true 120 "the rehearsal serves the Docker API" grep -q "export SWARM_SOCKET" "$lab/rehearsal.log"
  diff <(jq -S . "$lab/services") <(rehearsed service ls -q | sort | while read -r id; do rehearsed service inspect "$id"; done | jq -sS add)
  rehearsed service scale --detach app_db=5 > /dev/null
  sleep 5
  pid=$(cat "$lab/rehearsal.pid")
  on 0 ss -Htunap | grep "pid=$pid," > "$lab/sockets"
  is "all its sockets are on loopback" "$(awk '$5 !~ /^(127\.0\.0\.1|\[::ffff:127\.0\.0\.1\]):/' "$lab/sockets")" ''
  end "$lab/rehearsal.pid"
  is "it leaves no state" "$(on 0 find /run -maxdepth 1 -name 'swarmorleans-*' -not -empty)" ''
  kept "after the rehearsal"
}

part_backup() {
  local before old
  form 3 1 --autolock
  old=$(engine 0 info -f '{{.Swarm.NodeID}}')
  fill
  engine 0 node update --label-add zone=a h0 > /dev/null
  inspected engine 0 > "$lab/services"
  cp -a --sparse=always "$(swarm_directory 0)" "$lab/backup"
  refusals
  rehearse
  prints 'still accepts connections' restore "$lab/backup"

  before=$(on_workers)
  end "$lab/engine0/pid"
  rm -rf "$lab/backup"
  mv "$(swarm_directory 0)" "$lab/backup"
  start_engine 0
  restore "$lab/backup" | tee "$lab/migrate.log" | sed 's/^/    | /'
  said 'service app_db: has local data on a manager'
  said 'h0 joins as a new node; add its labels again: zone=a'
  engine 0 swarm join --advertise-addr "$(address 0)" --token "$(join_token worker)" "$(address 0):2377" > /dev/null
  swarm node remove "$old" > /dev/null
  until_true 180 "the manager's machine runs its services again" watches 0
  until_true 120 "the services run" settled api 0
  is "the workers have kept their containers" "$(on_workers)" "$before"
}

part_large() {
  local i network ports
  form 3 1
  engine 0 swarm update --snapshot-interval 700 > /dev/null
  fill
  network=$(engine 0 network create -d overlay --subnet 10.30.0.0/20 large)
  for ((i = 7; i < 1000; i++)); do
    ports=
    ((i % 20)) || ports='{"TargetPort":80}'
    printf 'url = http://localhost/v1.41/services/create\nunix-socket = %s\nheader = "Content-Type: application/json"\ndata = %s\nfail\n' "$lab/engine0/socket" \
      "{\"Name\":\"s$i\",\"Labels\":{\"n\":\"$i\"},\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"any:1\",\"Env\":[\"N=$i\"]},\"Networks\":[{\"Target\":\"$network\"}],\"Placement\":{\"Constraints\":[\"node.labels.absent==true\"]}},\"Mode\":{\"Replicated\":{\"Replicas\":$((i % 3))}},\"EndpointSpec\":{\"Ports\":[$ports]}}"
    [ $i = 999 ] || echo next
  done | curl -sS -K - > /dev/null
  until_true 120 "the last service has its address" prints 10.30 engine 0 service inspect -f '{{.Endpoint.VirtualIPs}}' s999
  is "the swarm has 1,000 services and a snapshot" "$(engine 0 service ls -q | wc -l) $(find "$(swarm_directory 0)" -name '*.snap' | wc -l)" '1000 [1-9]'
  start_traffic
  inspected engine 0 > "$lab/services"
  remember
  migrate 0 from-docker
  echo "  the control API was unavailable for at most $(seconds_between Freezing 'Waiting for the nodes') s"
  inspected api 0 > "$lab/imported"
  diff <(jq -S . "$lab/services") <(jq -S . "$lab/imported") | head -n 40
  echo "  docker service inspect prints the same for $(jq length "$lab/imported") services$(cmp -s "$lab/services" "$lab/imported" && echo ', byte for byte')"
  until_true 120 "docker.sock has the swarm's API" watches 0
  kept "after the takeover" app_watcher
  stop_traffic
}
