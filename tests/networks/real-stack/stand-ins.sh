# shellcheck shell=bash disable=SC2154 # hosts.sh sets the variables.
# Stand-ins for the examples' images, with their names and entrypoints. Source it after hosts.sh.

# import_images [HOST...]
import_images() {
  local root=$lab/visits-image host name command
  [ ! -d "$root" ] || return 0
  [ $# -gt 0 ] || set -- 0 1 2
  "$(dirname "${BASH_SOURCE[0]}")/image.sh" "$root"
  # Half of the size, and no example uses it.
  rm "$root/bin/traefik"
  for name in cat env grep mv sed sleep stat wget; do ln -s busybox "$root/bin/$name"; done
  for name in initdb pg_dumpall pg_isready postgres psql; do ln -s "/usr/lib/postgresql/15/bin/$name" "$root/bin/$name"; done
  install -d -o 999 -g 999 -m 700 "$root/var/lib/postgresql/data"
  echo 'user root; events {} http { server { root /usr/share/nginx/html; } }' > "$root/etc/nginx/nginx.conf"
  cat > "$root/app/pg.sh" <<'IMAGE'
export PGDATA=/var/lib/postgresql/data
if [ ! -e $PGDATA/PG_VERSION ]; then
  echo "$POSTGRES_PASSWORD" | initdb --no-sync --pwfile=/dev/stdin
  echo "host all all all $POSTGRES_HOST_AUTH_METHOD" >> $PGDATA/pg_hba.conf
fi
exec postgres -h '*' -k /tmp
IMAGE
  for host; do
    tar -C "$root" -c . | engine "$host" import - node:26-alpine
    engine "$host" create --name base node:26-alpine node
    while read -r name command; do
      engine "$host" commit --change "USER ${command%% *}" --change "CMD ${command#* }" base "$name"
    done <<'IMAGES'
nginx:1.27-alpine root ["nginx", "-g", "daemon off;"]
postgres:15-alpine postgres ["sh", "-e", "/app/pg.sh"]
redis:7-alpine root ["redis-server", "--protected-mode", "no"]
IMAGES
    engine "$host" rm base
  done > /dev/null
}

# As import_images, but also after an earlier call.
give_images() { rm -rf "$lab/visits-image"; import_images "$@"; }
