#!/usr/bin/env bash
# From a fresh clone until the demo's page answers, by the README's command. NuGet's cache stays as it is.
#   benchmarks/first-run.sh [COMMIT]
set -euo pipefail
root=$(realpath "$(dirname "$0")/..")
work=$(mktemp -d)
git clone -q --no-checkout "$root" "$work/clone"
cd "$work/clone"
git checkout -q "$(git -C "$root" rev-parse "${1:-HEAD}")"

# A compiler that is running already would be warm.
dotnet build-server shutdown > /dev/null
SECONDS=0
setsid dotnet run --project AppHost > "$work/log" 2>&1 < /dev/null &
app=$!
trap 'kill -- -$app 2> /dev/null || true; wait; rm -rf "$work"' EXIT

serves() {
  local url
  url=$(grep 'The swarm is ready' "$work/log" | grep -o 'http://[^ ]*/') && curl -fso /dev/null --noproxy '*' "$url"
}
until serves; do
  if ! kill -0 $app 2> /dev/null || [ $SECONDS -gt 900 ]; then
    cat "$work/log" >&2
    exit 1
  fi
  sleep 0.5
done
echo "seconds: $SECONDS"
echo "of them after the build: $(($(date +%s) - $(stat -c %Y artifacts/bin/AppHost/debug/AppHost.dll)))"
