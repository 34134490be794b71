#!/usr/bin/env bash
# Builds an earlier release once, in artifacts/releases, and prints the path of the result.
# Usage: tests/build-release.sh COMMIT programs|tests|package|nuget
set -euo pipefail
cd "$(dirname "$0")/.."
commit=$(git rev-parse --verify --short=7 "${1:?COMMIT}^{commit}")
kind=${2:?programs, tests, package or nuget}
tree=$PWD/artifacts/releases/$commit
export RunAnalyzers=false

build_programs() {
  dotnet build "$tree/Node" -c Release -v q
  dotnet build "$tree/Cli" -c Release -v q
}
build_tests() { dotnet build "$tree/tests/EndToEnd.Tests" -c Release -v q; }
# A package on .NET 10 gets a fixed patch: not every feed has the native runtime of the one that the SDK picks.
with_fixed_runtime() { # COMMAND...
  cat > "$tree/runtime.targets" << 'END'
<Project>
  <ItemGroup Condition="'$(TargetFramework)' == 'net10.0'">
    <KnownFrameworkReference Update="@(KnownFrameworkReference)" LatestRuntimeFrameworkVersion="10.0.12" />
    <KnownRuntimePack Update="@(KnownRuntimePack)" LatestRuntimeFrameworkVersion="10.0.12" />
    <KnownILCompilerPack Update="@(KnownILCompilerPack)" ILCompilerPackVersion="10.0.12" />
  </ItemGroup>
</Project>
END
  CustomBeforeMicrosoftCommonTargets=$tree/runtime.targets "$@"
}
build_package() { with_fixed_runtime "$tree/package" linux-x64; }
build_nuget() { "$tree/package" nuget; }

# The release keeps its target framework, so its package has the .NET of its time. Its other programs run on today's.
use_installed_sdk() {
  cp global.json "$tree"
  printf '%s\n' -p:RollForward=Major -p:TreatWarningsAsErrors=false > "$tree/Directory.Build.rsp"
}

mkdir -p "$tree"
if [ ! -e "$tree/$kind.built" ]; then
  # Checks that run at once build one release at a time. The build's servers would inherit the lock.
  (
    flock 9
    [ ! -e "$tree/$kind.built" ] || exit 0
    [ -e "$tree/unpacked" ] || git archive "$commit" | tar -xC "$tree"
    use_installed_sdk
    touch "$tree/unpacked"
    "build_$kind" >&2 9>&-
    touch "$tree/$kind.built"
  ) 9> artifacts/releases/lock
fi
case $kind in
  programs) echo "$tree/artifacts/bin" ;;
  tests) echo "$tree" ;;
  package) ls "$tree"/artifacts/packages/*_amd64.deb ;;
  nuget) echo "$tree/artifacts/packages" ;;
esac
