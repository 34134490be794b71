#!/usr/bin/env bash
# What a build context of 20,000 committed files and 100 MB adds to "compose up --dry-run", beside sha256sum of those files.
# As root, after a Release build. TEST_SWARMCTL names another swarmctl, such as the package's.
set -euo pipefail
bin=$(realpath "$(dirname "$0")/../artifacts/bin")
work=$(mktemp -d)
"$bin/Node/release/swarmd" --state-dir "$work/state" --listen-control-api "$work/socket" \
  --listen-remote-api 127.0.0.1:14242 --executor process > "$work/log" 2>&1 &
daemon=$!
trap 'kill $daemon; wait; rm -rf "$work"' EXIT
export DOCKER_HOST=unix://$work/no-engine
ctl() { "${TEST_SWARMCTL:-$bin/Cli/release/swarmctl}" --socket "$work/socket" "$@"; }
plan() { ctl compose -f "$work/$1/compose.yaml" up --dry-run || [ $? = 2 ]; }
peer() { find "$work/large/files" -type f -exec sha256sum {} +; }
median() { # COMMAND...; milliseconds
  for _ in 1 2 3 4 5 6 7; do
    begin=$(date +%s%3N)
    "$@" > "$work/output" 2>&1 || { cat "$work/output" >&2; exit 1; }
    echo $(($(date +%s%3N) - begin))
  done | sort -n | sed -n 4p
}

for number in $(seq 200); do
  mkdir -p "$work/small" "$work/large/files/$number"
  head -c 500000 /dev/urandom | split -b 5000 - "$work/large/files/$number/"
done
for project in small large; do
  cd "$work/$project"
  echo 'services: {web: {build: .}}' > compose.yaml
  echo 'FROM scratch' > Dockerfile
  printf '%s\n' .git '**/node_modules' '**/bin' '**/obj' '**/*.log' '*.md' '!README.md' > .dockerignore
  git init -q -b main
  git add .
  git -c gc.auto=0 -c user.name=dev -c user.email=dev@example.test commit -qm files
done

small=$(median plan small)
large=$(median plan large)
other=$(median peer)
echo "the context adds $((large - small)) ms to $small ms; sha256sum takes $other ms; $((100 * (large - small) / other))%"
