#!/usr/bin/env bash
# Makes a stand-in for the image debian:12-slim, DIR/root.tar, and a repository, DIR/packages, with the packages that
# examples/patroni installs. Its apt uses that repository at http://client, so the example builds in the lab.
set -euo pipefail
target=$(realpath -m "${1:?DIR}")
packages=(curl etcd-client etcd-server haproxy patroni postgresql-15 python3-etcd)
root=$(mktemp -d)
trap 'rm -rf --one-file-system "$root"' EXIT
chmod 755 "$root"
rm -rf "$target/packages"
mkdir -p "$target/packages/partial"
cd "$target/packages"

# shellcheck disable=SC2016 # apt expands the field.
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 'Identifier: Packages' | sed -n 1p)
debootstrap --variant=minbase bookworm "$root" "$mirror" > /dev/null
apt-get install -qq --download-only --no-install-recommends -o APT::Sandbox::User=root \
  -o Dir::State::status="$root/var/lib/dpkg/status" -o Dir::Cache="$root/var/cache/apt" \
  -o Dir::Cache::archives="$PWD" "${packages[@]}"
for package in *.deb; do
  # The name of a file may have an encoded colon, which the web server would decode.
  sum=$(sha256sum < "$package" | cut -d ' ' -f 1)
  mv "$package" "$sum.deb"
  dpkg-deb --field "$sum.deb"
  printf 'Filename: ./%s.deb\nSize: %s\nSHA256: %s\n\n' "$sum" "$(stat -c %s "$sum.deb")" "$sum"
done > Packages

# Like the image, it starts no servers and has no manuals.
printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$root/usr/sbin/policy-rc.d"
{
  echo force-unsafe-io
  printf 'path-exclude %s\n' '/usr/share/doc/*' '/usr/share/locale/*/*'
} > "$root/etc/dpkg/dpkg.cfg.d/slim"
echo 'deb [trusted=yes] http://client ./' > "$root/etc/apt/sources.list"
rm -rf "$root"/{usr/share/{doc,locale},var/cache/apt,var/lib/apt/lists}/*
tar -C "$root" -cf "$target/root.tar" .
