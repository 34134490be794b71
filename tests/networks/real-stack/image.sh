#!/usr/bin/env bash
# Builds the root file system of the image "real" in DIRECTORY, from this machine's programs.
# Needs traefik, node and npm on PATH, and the Debian packages busybox-static, nginx-light, postgresql-15 and redis-server.
# Usage: image.sh DIRECTORY
set -euo pipefail
root=$1 here=$(cd "$(dirname "$0")" && pwd)
libraries() { { ldd "$@" 2> /dev/null || true; } | awk '/\(0x/ && $(NF - 1) ~ /^\// { print $(NF - 1) }' | sort -u | xargs -r cp --parents -L -t "$root"; }

mkdir -p "$root"/{app,bin,etc/nginx,run,var/lib/nginx,var/log/nginx}
install -d -m 1777 "$root/tmp"
install -d -o 999 -g 999 "$root/var/lib/postgresql"
ln -s ../run "$root/var/run"
printf '%s\n' root:x:0:0::/:/bin/sh postgres:x:999:999::/tmp:/bin/sh nobody:x:65534:65534::/:/bin/sh > "$root/etc/passwd"
printf '%s\n' root:x:0: postgres:x:999: nogroup:x:65534: > "$root/etc/group"

for name in busybox nginx node redis-server traefik; do
  program=$(command -v $name) || { echo "image.sh: $name is not on PATH" >&2; exit 1; }
  cp -L "$program" "$root/bin/$name"
  libraries "$program"
done
ln -s busybox "$root/bin/sh"

postgres=(/usr/lib/postgresql/15/{bin/{initdb,pg_dump,pg_dumpall,pg_isready,postgres,psql},lib/{dict_snowball,plpgsql}.so})
postgres+=(/usr/lib/postgresql/15/bin/{pg_basebackup,pg_receivewal})
cp -r --parents "${postgres[@]}" /usr/share/{postgresql/15,zoneinfo} "$root"
libraries "${postgres[@]}"

# Debian's Node loads some built-in modules from files.
for module in /usr/share/nodejs/{acorn,acorn-walk,cjs-module-lexer,undici}; do [ ! -e "$module" ] || cp -rL --parents "$module" "$root"; done
cp "$here"/{app.js,package.json,pg.sh} "$root/app"
npm install --prefix "$root/app" --loglevel error --no-audit --no-fund --no-package-lock --ignore-scripts > /dev/null
