#!/bin/sh
# Runs swarms in virtual time under many seeds: tests/simulate.sh [SCENARIO [FIRST-LAST]], by default modes 1-1000. Fails if one seed does.
# tests/simulate.sh sabotage makes mistakes on purpose instead, and fails if one is not noticed.
set -e
cd "$(dirname "$0")/.."
[ "${SOLUTION_BUILT:-}" ] || dotnet build tests/Simulation.Tests -c Release -v q
export DOTNET_gcConcurrent=0 DOTNET_GCgen0size=0x4000000
SIMULATION_SEEDS="${2:-1-1000}" exec artifacts/bin/Simulation.Tests/release/Simulation.Tests -noColor -showLiveOutput -method "*.$(echo "${1:-modes}" | sed 's/^./\u&/')_*"
