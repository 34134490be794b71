# shellcheck shell=bash disable=SC2154 # hosts.sh and the caller set the variables.
# Runs the aspire command on the client, in copies of examples/$example that use the NuGet package.
# Source it after hosts.sh. The client needs an engine.
dotnet_root=$(dirname "$(realpath "$(command -v dotnet)")") registry=127.0.0.1:25000 version=0.7.0-test$(date +%s)
export NUGET_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages} MSBUILDDISABLENODEREUSE=1 UseSharedCompilation=false ASPIRE_CLI_TELEMETRY_OPTOUT=1 DOTNET_ROOT=$dotnet_root

# As with Microsoft's images, APP_UID makes a project run without root. The last release's example needs an older .NET.
serve_base_image() {
  local image=$lab/runtime
  mkdir -p "$image"/{bin,usr/bin,usr/share/dotnet} "$lab/registry"
  install -d -m 1777 "$image"/{tmp,var/tmp}
  cp /bin/busybox "$image/bin/"
  cp -r "$dotnet_root"/{dotnet,host,shared} "$image/usr/share/dotnet/"
  ln -s /usr/share/dotnet/dotnet "$image/usr/bin/dotnet"
  { ldd "$dotnet_root/dotnet" "$dotnet_root"/shared/Microsoft.NETCore.App/*/*.so /usr/lib/*/lib{ssl.so.3,icu{i18n,uc}.so.??} 2> /dev/null || true; } |
    awk '/\(0x/ && $(NF - 1) ~ /^\// { print $(NF - 1) }' | sort -u | xargs cp --parents -L -t "$image" /usr/lib/*/lib{ssl.so.3,icu{i18n,uc}.so.??}
  printf 'version: 0.1\nstorage: {filesystem: {rootdirectory: %s}}\nhttp: {addr: "%s"}\n' "$lab/registry" $registry > "$lab/registry.yml"
  detach "$user" "$lab/registry.pid" "$lab/registry.log" docker-registry serve "$lab/registry.yml"
  tar -C "$image" -c . | engine "$user" import --change 'ENV PATH=/usr/bin:/bin APP_UID=1654 DOTNET_ROLL_FORWARD=Major' - $registry/runtime:11 > /dev/null
  until_true 60 "the base image is in its registry" engine "$user" push $registry/runtime:11
}

# Each machine has its own copy and home, and so generates its own password. Only the restore needs a network.
new_machine() { # NAME [TREE [PACKAGE-VERSION]]
  machine=$lab/$1
  rm -rf "$machine"
  mkdir -p "$machine/home"
  cp -r "${2:-$root}/examples/$example" "$machine/"
  sed -i "/SwarmOrleans/s/\"[0-9.]*\"/\"${3:-$version}\"/" "$machine/$example"/*.AppHost/*.csproj
  echo "<configuration><packageSources><add key=\"swarm\" value=\"$lab/packages\" /></packageSources></configuration>" > "$machine/$example/nuget.config"
  for project in "$machine/$example"/*/Program.cs; do dotnet restore "${project%/*}" -r linux-x64 -v q; done
  dotnet restore "$machine/$example/${example^}.AppHost" -v q
  echo "<configuration><packageSources><clear /></packageSources></configuration>" > "$machine/$example/nuget.config"
}

in_app_host() { # COMMAND...
  on "$user" env -C "$machine/$example/${example^}.AppHost" -u DOCKER_API_VERSION HOME="$machine/home" \
    PATH="$lab/tools:$PATH" DOTNET_ROLL_FORWARD=Major NuGetAudit=false ContainerBaseImage=$registry/runtime:11 \
    DOTNET_CONTAINER_INSECURE_REGISTRIES=$registry NO_COLOR=1 "$@"
}
aspire() { in_app_host timeout 1500 "$lab/tools/aspire" "$@" --non-interactive 2>&1 | tee -a "$lab/aspire.log"; }

status_of() { "$@" && echo 'status 0' || echo "status $?"; }

pack() { # TREE VERSION
  local library
  for library in Core/Messages Core/Contracts Sdk/Hosting; do
    [ ! -d "$1/$library" ] ||
      dotnet pack "$1/$library" -c "$build" --no-build -v q -o "$lab/packages" -p:PackageVersion="$2"
  done
}

# Sets old to that release's tree.
pack_last_release() {
  old=$("$root/tests/build-release.sh" 81d2715 programs)/../..
  RunAnalyzers=false dotnet build "$old/Sdk/Hosting" -c Release -v q > /dev/null
  pack "$old" "$version-old"
}

prepare_aspire() {
  [ -d "$lab/runtime" ] || serve_base_image
  [ -d "$lab/tools" ] || dotnet tool install Aspire.Cli --version 17.0.0 --tool-path "$lab/tools" > /dev/null
  pack "$root" "$version"
}

remove_packages() { # EXIT-STATUS
  rm -rf "$NUGET_PACKAGES"/swarmorleans.{contracts,hosting,messages}/"$version"*
  [ "$1" = 0 ] || tail -n 40 "$lab/aspire.log" || true
}
