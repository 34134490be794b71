#!/usr/bin/env bash
# One server runs a project without backup labels: PostgreSQL, MariaDB, Redis, Valkey, two SQLite files and uploads,
# all under numbered writes. It is lost with its disk after a backup. "cluster recover" must bring back every write
# that was acknowledged before that backup began. As root.
# Needs MariaDB in artifacts/mariadb, and Valkey in artifacts/valkey: "tests/run-extended recover-data" fetches them.
# Usage: tests/packaged/recover-data.sh PACKAGE.deb
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
LAB=$(mktemp -d /tmp/packaged-XXXX)
root=$(cd "$(dirname "$0")/../.." && pwd)
. "$root/tests/networks/hosts.sh"
. "$root/tests/packaged/machines.sh"
. "$root/tests/packaged/swarm.sh"

stores=(postgres mariadb redis valkey sqlite-file sqlite-volume uploads)
target=/srv/checkout/target
declare -A before

swarm() { on_laptop swarmctl "$@" < /dev/null; }
in_app() { swarm exec shop_app -- "$@"; }
acknowledged() { in_app sh -c "wc -l < /tmp/$1"; }
has_written() { [ "$(acknowledged "$1")" -ge "$2" ]; }

# Stand-ins for the official images, with their names, commands and volumes. They share one layer.
import_images() {
  local tree=$lab/image postgres=/usr/lib/postgresql/15 programs program name changes
  programs=("$postgres"/bin/{initdb,pg_dump,pg_dumpall,pg_isready,postgres,psql} /usr/bin/{redis-cli,sqlite3}
    "$root"/artifacts/mariadb/{,s}bin/* "$root"/artifacts/valkey/bin/valkey-{cli,server} "$(command -v busybox)")
  mkdir -p "$tree"/{app,bin,etc,run/mysqld}
  install -d -m 1777 "$tree/tmp"
  install -d -o 999 -g 999 -m 700 "$tree/var/lib/postgresql/data"
  printf '%s\n' root:x:0:0::/:/bin/sh postgres:x:999:999::/tmp:/bin/sh > "$tree/etc/passwd"
  cp -rL --parents "${programs[@]}" "$postgres"/lib/{dict_snowball,plpgsql}.so \
    /usr/share/{postgresql/15,zoneinfo/UTC} "$root"/artifacts/mariadb/{lib,share} "$tree"
  # Debian's redis-tools has the server's program under another name.
  cp /usr/bin/redis-check-rdb "$tree/bin/redis-server"
  { ldd "${programs[@]}" /usr/bin/redis-check-rdb 2> /dev/null || true; } |
    awk '/\(0x/ && $(NF - 1) ~ /^\// { print $(NF - 1) }' | sort -u | xargs cp -L --parents -t "$tree"
  for program in "${programs[@]}"; do ln -s "$program" "$tree/bin/"; done
  for name in $(busybox --list); do [ -L "$tree/bin/$name" ] || ln -s busybox "$tree/bin/$name"; done
  install "$root"/tests/packaged/recover-data/{docker-entrypoint.sh,stores.sh} "$tree/bin/"

  tar -C "$tree" -c . | engine 0 import --change 'ENTRYPOINT ["docker-entrypoint.sh"]' --change 'ENV PATH=/bin' \
    --change "ENV BASE=$root/artifacts/mariadb LD_LIBRARY_PATH=$root/artifacts/mariadb/lib" - shop-app:1
  engine 0 create --name base shop-app:1
  while IFS='|' read -ra changes; do
    name=${changes[0]} changes=("${changes[@]:1}")
    engine 0 commit "${changes[@]/#/--change=}" base "$name"
  done <<'IMAGES'
postgres:15|USER postgres|ENV PGDATA=/var/lib/postgresql/data|VOLUME /var/lib/postgresql/data|CMD ["postgres"]
mariadb:10.11|VOLUME /var/lib/mysql|CMD ["mariadbd"]
redis:7|WORKDIR /data|VOLUME /data|CMD ["redis-server", "--protected-mode", "no"]
valkey/valkey:9|WORKDIR /data|VOLUME /data|CMD ["valkey-server", "--protected-mode", "no"]
IMAGES
  engine 0 rm base
}

set_up() {
  local store
  mkdir "$lab/checkout/target"
  echo $passphrase > "$lab/checkout/backup.password"
  boot 0 docker
  ctl cluster create prod admin@m1 --package new.deb
  import_images > /dev/null
  install -D -m 644 /dev/null "$lab/machine0/srv/shop/app.db"
  cp "$root/tests/packaged/recover-data/compose.yaml" "$lab/machine0/srv/shop/"
  run_on 0 swarmctl compose -f /srv/shop/compose.yaml up
  swarm exec shop_app -- sh -c 'stores.sh start > /tmp/errors 2>&1'
  for store in "${stores[@]}"; do until_true 300 "$store takes writes" has_written "$store" 20; done
  ctl backup enable $target --password-file backup.password
}

back_up_under_writes() {
  local store
  echo '== a backup under writes'
  for store in "${stores[@]}"; do before[$store]=$(acknowledged "$store"); done
  ctl backup run
  for store in "${stores[@]}"; do
    is "$store was written meanwhile" "$(($(acknowledged "$store") > before[$store]))" 1
  done
  is "no write has failed" "$(in_app cat /tmp/errors)" ''
  ctl backup ls
}

recover() {
  local store numbers
  echo '== the server is lost'
  power_off 0
  rm -rf "$lab/machine0"
  on_laptop rm -rf /home/ana/.config/swarmctl
  boot 1 docker
  ctl cluster recover prod admin@m2 --from $target --password-file backup.password --package new.deb --force
  for store in "${stores[@]}"; do
    until_true 120 "$store answers" in_app stores.sh read "$store"
    numbers=$(in_app stores.sh read "$store" | sort -n)
    is "$store has all ${before[$store]} earlier writes, of $(wc -l <<< "$numbers")" \
      "$(diff <(seq "${before[$store]}") <(head -n "${before[$store]}" <<< "$numbers") | head)" ''
  done
}

trap 'remove_machines $?' EXIT
create_lab
prepare_laptop "${1:?PACKAGE.deb}" "$1"
set_up
back_up_under_writes
recover
