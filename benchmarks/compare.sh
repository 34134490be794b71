#!/usr/bin/env bash
# Compares this tree's package with the last release's, and marks each result that is worse beyond its spread.
# As root, on an idle machine with the tools of the single benchmarks.
#   [ROUNDS=3] [RELEASE=COMMIT] benchmarks/compare.sh [WORKLOAD...]
set -euo pipefail
cd "$(dirname "$0")/.."
release=${RELEASE:-81d2715}
earlier=$(tests/build-release.sh "$release" package)
dotnet build benchmarks/Cluster -c Release -v q >&2
./package linux-x64 >&2
exec artifacts/bin/Cluster/release/Cluster compare --rounds "${ROUNDS:-3}" --commit "$release" \
  --swarmd artifacts/packages/linux-x64/swarmd --earlier "${earlier%/*}/linux-x64/swarmd" "${@/#/--only=}"
