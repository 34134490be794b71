#!/usr/bin/env bash
# Deploys examples/guestbook with the aspire command, from copies outside the checkout that use the NuGet package (see client.sh). As root.
# The .NET base image is made from this machine's runtime and served on loopback, and PostgreSQL is the stand-in of ../networks/real-stack.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
export LAB=${LAB:-/tmp/swarm-aspire}
root=$(cd "$(dirname "$0")/../.." && pwd)
. "$root/tests/images/client.sh"
. "$root/tests/networks/real-stack/stand-ins.sh"
dotnet_root=$(dirname "$(realpath "$(command -v dotnet)")") registry=127.0.0.1:25000 version=0.4.0-test$(date +%s)
export NUGET_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages} MSBUILDDISABLENODEREUSE=1 UseSharedCompilation=false ASPIRE_CLI_TELEMETRY_OPTOUT=1 DOTNET_ROOT=$dotnet_root

serve_base_image() {
  local image=$lab/runtime
  mkdir -p "$image"/{bin,usr/bin,usr/share/dotnet} "$lab/registry"
  install -d -m 1777 "$image/tmp"
  cp /bin/busybox "$image/bin/"
  cp -r "$dotnet_root"/{dotnet,host,shared} "$image/usr/share/dotnet/"
  ln -s /usr/share/dotnet/dotnet "$image/usr/bin/dotnet"
  { ldd "$dotnet_root/dotnet" "$dotnet_root"/shared/Microsoft.NETCore.App/*/*.so /usr/lib/*/libssl.so.3 2> /dev/null || true; } |
    awk '/\(0x/ && $(NF - 1) ~ /^\// { print $(NF - 1) }' | sort -u | xargs cp --parents -L -t "$image" /usr/lib/*/libssl.so.3
  printf 'version: 0.1\nstorage: {filesystem: {rootdirectory: %s}}\nhttp: {addr: "%s"}\n' "$lab/registry" $registry > "$lab/registry.yml"
  detach "$user" "$lab/registry.pid" "$lab/registry.log" docker-registry serve "$lab/registry.yml"
  tar -C "$image" -c . | engine "$user" import --change 'ENV PATH=/usr/bin:/bin' - $registry/runtime:10 > /dev/null
  until_true 60 "the base image is in its registry" engine "$user" push $registry/runtime:10
}

# Each machine has its own copy and home, and so generates its own password. Only the restore needs a network.
new_machine() {
  machine=$lab/$1
  mkdir -p "$machine/home"
  cp -r "$root/examples/guestbook" "$machine/"
  sed -i "s/\"0.4.0\"/\"$version\"/" "$machine"/guestbook/Guestbook.AppHost/*.csproj
  echo "<configuration><packageSources><add key=\"swarm\" value=\"$lab/packages\" /></packageSources></configuration>" > "$machine/guestbook/nuget.config"
  for project in Api Migration Web; do dotnet restore "$machine/guestbook/$project" -r linux-x64 -v q; done
  dotnet restore "$machine/guestbook/Guestbook.AppHost" -v q
  echo "<configuration><packageSources><clear /></packageSources></configuration>" > "$machine/guestbook/nuget.config"
}

aspire() {
  on "$user" env -C "$machine/guestbook/Guestbook.AppHost" -u DOCKER_API_VERSION HOME="$machine/home" NuGetAudit=false ContainerBaseImage=$registry/runtime:10 \
    DOTNET_CONTAINER_INSECURE_REGISTRIES=$registry NO_COLOR=1 timeout 1500 "$lab/tools/aspire" "$@" --non-interactive 2>&1 | tee -a "$lab/aspire.log"
}

web() { on "$user" curl -sS --noproxy '*' -m 20 --cacert "$lab/root.pem" --resolve "web.guestbook.internal:443:$(address "$1")" https://web.guestbook.internal/ "${@:2}"; }
finish() { rm -rf "$NUGET_PACKAGES"/swarmorleans.{contracts,hosting}/"$version"; [ "$1" = 0 ] || tail -n 40 "$lab/aspire.log"; leave_lab "$1"; }

use_client
trap 'finish $?' EXIT
import_images
[ -d "$lab/runtime" ] || serve_base_image
[ -d "$lab/tools" ] || dotnet tool install Aspire.Cli --version 13.6.5 --tool-path "$lab/tools" > /dev/null
for library in Core/Messages Core/Contracts Sdk/Hosting; do dotnet pack "$root/$library" -c "$build" --no-build -v q -o "$lab/packages" -p:PackageVersion="$version"; done
swarm ingress enable > /dev/null
swarm ingress ca > "$lab/root.pem"

new_machine "first-$version"
is "deploy prints the address" "$(aspire deploy)" "*https://web.guestbook.internal*"
until_true 30 "the page answers" prints '<title>Guestbook' web 0
web 1 -d name=Ada
is "the replicas" "$(swarm service ls | grep -c 'guestbook-prod_api .* 2/2')" 1
password=$(swarm exec guestbook-prod_postgres -- sh -c "echo \$POSTGRES_PASSWORD")
is "the task has the password" "${#password}" 22
is "neither the file nor a spec has it" "$({ cat "$machine"/guestbook/Guestbook.AppHost/aspire-output/compose.yaml; swarm service ls --output json; } | grep -cF -- "$password" || true)" 0
database=$(swarm compose -p guestbook-prod ps -q postgres)

new_machine "second-$version"
sed -i 's/<title>Guestbook/<title>Guests/' "$machine/guestbook/Web/Program.cs"
is "a fresh machine keeps the password" "$(aspire deploy)" "*guestbook-prod_postgres-password exists*https://web.guestbook.internal*"
until_true 30 "the new version has the old data" prints '<title>Guests.*<li>Ada</li>' web 2
is "the database has not restarted" "$(swarm compose -p guestbook-prod ps -q postgres)" "$database"

echo 'throw new InvalidOperationException("broken migration");' >> "$machine/guestbook/Migration/Program.cs"
is "a failed migration fails the command" "$(aspire deploy || echo "status $?")" "*broken migration*status [1-9]*"
is "the application still answers" "$(web 0)" "*<li>Ada</li>*"
aspire destroy --yes > /dev/null
is "destroy removes the services" "$(swarm service ls -q)" ""
