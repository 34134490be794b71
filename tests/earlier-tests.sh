#!/usr/bin/env bash
# Runs a command in the unchanged tree of an earlier release, with this tree's swarmd and swarmctl. As root.
# Usage: [PROGRAMS=FOLDER] tests/earlier-tests.sh COMMIT COMMAND...
# PROGRAMS has the two programs of a package. Without it, they are those of the Release build.
set -euo pipefail
cd "$(dirname "$0")/.."
tree=$(tests/build-release.sh "${1:?COMMIT}" tests)
shift

# The mounts are private, so other checks still find the earlier programs there.
# shellcheck disable=SC2016 # The inner shell expands these.
exec unshare --mount sh -ec '
  mount --bind "$2" "$1/artifacts/bin/Node/release"
  mount --bind "$3" "$1/artifacts/bin/Cli/release"
  cd "$1"
  shift 3
  artifacts/bin/Node/release/swarmd --version
  exec "$@"
' sh "$tree" "${PROGRAMS:-artifacts/bin/Node/release}" "${PROGRAMS:-artifacts/bin/Cli/release}" "$@"
