#!/bin/sh
# Makes every mistake of tests/Mutations/mutations.txt in a copy of the sources and demands that the specifications catch it.
# Arguments: parts of names of the mutations to try.
set -e
cd "$(dirname "$0")/.."
for project in Specifications.Tests Unit.Tests Mutations; do
  [ "${SOLUTION_BUILT:-}" ] || dotnet build tests/$project -c Release -v q
done
FULL_DEPTH=1 exec artifacts/bin/Mutations/release/Mutations "$@"
