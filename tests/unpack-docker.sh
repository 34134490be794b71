#!/usr/bin/env bash
# Unpacks the Docker engine of a Debian suite into DIR/bin without installing it. It uses this machine's Debian mirror and runc.
# That suite's Docker Compose goes into DIR/compose, and its buildx into DIR/buildx.
# Usage: tests/unpack-docker.sh DIR [SUITE]; the default suite, sid, has the newest engine. Tests use the first dockerd on the PATH.
set -euo pipefail
target=$(realpath -m "${1:?DIR}")
suite=${2:-sid}
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
mkdir -p "$scratch/lists/partial" "$target"/{bin,compose,buildx}
cd "$scratch"

# shellcheck disable=SC2016 # apt expands the field.
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 'Identifier: Packages' | sed -n 1p)
[ "$mirror" ] || { echo 'cannot find a Debian mirror: run apt-get update' >&2; exit 1; }
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" > sources.list
apt=(apt-get -qq -o Acquire::Retries=3 -o Acquire::Languages=none -o Dir::Etc::SourceList="$PWD/sources.list" -o Dir::Etc::SourceParts=-
  -o Dir::State::Lists="$PWD/lists" -o Dir::Cache="$PWD")
"${apt[@]}" update
"${apt[@]}" download "docker.io/$suite" "containerd/$suite" "docker-compose/$suite" "docker-buildx/$suite"
for package in *.deb; do dpkg-deb -x "$package" root; done
cp -L root/usr/sbin/{dockerd,docker-proxy} root/usr/bin/{containerd,containerd-shim-runc-v2} "$target/bin/"
cp -L root/usr/bin/docker-compose "$target/compose/"
cp -L root/usr/libexec/docker/cli-plugins/docker-buildx "$target/buildx/"
"$target/bin/dockerd" --version
