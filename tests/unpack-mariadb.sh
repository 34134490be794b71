#!/usr/bin/env bash
# Unpacks Debian 12's MariaDB into DIR, for the image of DumpExampleTests. Installing it would start a server.
set -euo pipefail
target=$(realpath -m "${1:?DIR}")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
mkdir -p "$target"/{bin,lib,sbin,share}
cd "$scratch"

apt-get -qq download mariadb-{server,client}{,-core} libaio1 libnuma1 liburing2
for package in *.deb; do dpkg-deb -x "$package" root; done
cp -L root/usr/sbin/mariadbd "$target/sbin/"
cp -L root/usr/bin/{mariadb,mariadb-{admin,dump,install-db},my_print_defaults} "$target/bin/"
cp -L root/usr/lib/*/lib{aio,numa,uring}.so.? "$target/lib/"
cp -r root/usr/share/mysql "$target/share/"
LD_LIBRARY_PATH=$target/lib "$target/sbin/mariadbd" --version
