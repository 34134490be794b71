#!/usr/bin/env bash
# Makes swarmctl and SwarmOrleans.Client as NuGet packages, installs both from their folder, and runs the program of the library's page against a swarm.
# Package validation compares the libraries with those of 0.6.0.
# Uses the swarmd in artifacts/bin/Node/release; takes some minutes.
set -euo pipefail
cd "$(dirname "$0")/.."
work=$(mktemp -d)
daemon=
cleanup() {
  [ -z "$daemon" ] || { kill "$daemon"; wait "$daemon" || true; } 2> /dev/null
  rm -rf "$work"
}
trap cleanup EXIT

# Packages of one version are never read again: each run has its own.
version=0.7.0-test$(date +%s)
baseline=$(tests/build-release.sh 81d2715 nuget)
BASELINE_PACKAGES=$baseline VERSION=$version ./package nuget
mv artifacts/packages/*"$version.nupkg" "$work"
cat > "$work/nuget.config" << CONFIG
<configuration><packageSources><add key="swarm" value="$work" /></packageSources></configuration>
CONFIG

mkdir "$work/sample"
awk '/^```csharp$/ { code = 1; next } /^```$/ { code = 0 } code' Sdk/Client/Package/README.md > "$work/sample/Program.cs"
cat > "$work/sample/Sample.csproj" << PROJECT
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net11.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <Nullable>enable</Nullable>
  </PropertyGroup>
  <ItemGroup>
    <PackageReference Include="SwarmOrleans.Client" Version="$version" />
  </ItemGroup>
</Project>
PROJECT
(cd "$work" && dotnet tool install swarmctl --version "$version" --tool-path "$work/tools" > /dev/null && dotnet build sample -v q -nologo -o "$work/bin")

export SWARM_SOCKET=$work/swarm.sock
artifacts/bin/Node/release/swarmd -d "$work/state" --listen-control-api "$SWARM_SOCKET" --executor process --listen-remote-api 127.0.0.1:24242 --stop-tasks-on-exit \
  > "$work/log" 2>&1 &
daemon=$!
for _ in $(seq 300); do
  if "$work/tools/swarmctl" node ls 2> /dev/null | grep -q ' READY '; then break; fi
  sleep 0.2
done
[ "$(dotnet "$work/bin/Sample.dll")" = hello ] || { cat "$work/log"; echo 'nuget: the sample has not said hello' >&2; exit 1; }
"$work/tools/swarmctl" service ls | grep -q hello && { echo 'nuget: the sample has not removed its service' >&2; exit 1; }
"$work/tools/swarmctl" login create sample -d "$work/login" > /dev/null
sed -i "s|new SwarmClient()|new SwarmClient([\"127.0.0.1:24242\"], \"$work/login\")|" "$work/sample/Program.cs"
(cd "$work" && dotnet build sample -v q -nologo -o "$work/bin")
[ "$(SWARM_SOCKET=$work/none dotnet "$work/bin/Sample.dll")" = hello ] || { echo 'nuget: the sample fails over mTLS' >&2; exit 1; }
mkdir "$work/shop"
echo 'services: {api: {image: none, entrypoint: sleep 600, network_mode: host}}' > "$work/shop/compose.yaml"
env -C "$work/shop" "$work/tools/swarmctl" compose up --wait --no-push-local --resolve-image never
echo 'the packages install and work'
