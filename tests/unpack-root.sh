#!/usr/bin/env bash
# Unpacks packages of a Debian suite, and what they need, into DIR: the root of an image for the lab.
# Usage: tests/unpack-root.sh DIR SUITE PACKAGE...
set -euo pipefail
target=$(realpath -m "${1:?DIR}")
suite=${2:?SUITE}
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
mkdir -p "$scratch"/{lists,archives}/partial "$target"
cd "$scratch"

# shellcheck disable=SC2016 # apt expands the field.
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 'Identifier: Packages' | sed -n 1p)
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" > sources.list
touch status
apt=(apt-get -qq -o Acquire::Retries=3 -o Acquire::Languages=none -o APT::Sandbox::User=root
  -o Dir::Etc::SourceList="$PWD/sources.list" -o Dir::Etc::SourceParts=-
  -o Dir::State::Lists="$PWD/lists" -o Dir::State::status="$PWD/status" -o Dir::Cache="$PWD")
"${apt[@]}" update
"${apt[@]}" install --download-only --no-install-recommends "${@:3}"
# The servers run without these, which would triple the size.
rm -f archives/{libllvm,libz3,locales,perl,libperl,galera,systemd_,postgresql-common,postgresql-client-common}*.deb
for package in archives/*.deb; do dpkg-deb -x "$package" "$target"; done
rm -rf "$target"/usr/share/{doc,locale,man} "$target"/usr/lib/postgresql/*/lib/{bitcode,llvmjit*} "$target/etc/mysql"
ln -sfn usr/lib "$target/lib"
ln -sfn usr/lib64 "$target/lib64"
