#!/bin/sh
# Installs swarmctl from a release of SwarmOrleans, on Linux or macOS. Needs curl, and no .NET.
# Usage: sh install.sh URL [DIRECTORY]
# URL is the release's folder. DIRECTORY defaults to /usr/local/bin; sudo is used if you cannot write to it.
# The braces keep a truncated copy of this script from doing anything.
{
  set -eu
  fail() { echo "install.sh: $1" >&2; exit 1; }
  fail_to_write() { fail "cannot write to $work; if its disk is full, free space or set TMPDIR"; }
  download() { # NAME MAX-BYTES
    curl -fsSL --globoff --proto '=https' --connect-timeout 60 --speed-time 60 --max-filesize "$2" \
      -o "$work/$1" "$url/$1" || case $? in
      23) fail_to_write ;;
      *) fail "cannot download $url/$1" ;;
    esac
  }
  checksum() { if command -v sha256sum > /dev/null; then sha256sum; else shasum -a 256; fi; }

  url=${1:-}
  url=${url%/}
  directory=${2:-/usr/local/bin}
  directory=${directory%/}
  case $#:$url in
    [12]:https://?*) ;;
    *) fail "usage: sh install.sh https://HOST/FOLDER [DIRECTORY]" ;;
  esac
  case $(uname -sm) in
    'Linux x86_64') platform=linux-x64 ;;
    'Linux aarch64') platform=linux-arm64 ;;
    'Darwin x86_64') platform=osx-x64 ;;
    'Darwin arm64') platform=osx-arm64 ;;
    *) fail "runs on Linux and macOS, on x64 or ARM64, and not on $(uname -sm)" ;;
  esac
  command -v curl > /dev/null || fail 'needs curl'
  checksum < /dev/null > /dev/null 2>&1 || fail 'needs sha256sum or shasum'
  [ ! -d "$directory/swarmctl" ] || fail "$directory/swarmctl is a directory"

  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  trap 'exit 130' HUP INT TERM
  download SHA256SUMS 1048576
  name="swarmctl_[0-9A-Za-z.+~-]+_$platform\.tar\.gz"
  line=$(LC_ALL=C tr -d '\000' < "$work/SHA256SUMS" | LC_ALL=C tr '\r\t' '\n ' |
    LC_ALL=C grep -aoE "[0-9a-fA-F]{64} +\*?(\./)?$name *\$" | sed 's/ *$//' | sort -u)
  [ -n "$line" ] ||
    fail "$url/SHA256SUMS has no line of sha256sum for swarmctl_VERSION_$platform.tar.gz"
  [ "$(echo "$line" | wc -l)" -eq 1 ] || fail "$url/SHA256SUMS lists several versions for $platform"
  archive=swarmctl_${line##*swarmctl_}
  download "$archive" 1073741824
  checksum < "$work/$archive" | grep -qi "^${line%% *}" ||
    fail "the download of $archive is damaged: it does not match $url/SHA256SUMS"
  tar -xzf "$work/$archive" -C "$work" swarmctl || fail_to_write

  sudo=''
  if ! mkdir -p "$directory" 2> /dev/null || [ ! -w "$directory" ]; then
    command -v sudo > /dev/null || fail "cannot write to $directory; give another DIRECTORY"
    sudo=sudo
    (umask 022 && sudo mkdir -p "$directory")
  fi

  # It is tried beside its destination, since a temporary directory may be mounted noexec.
  staged=$directory/.swarmctl.$$
  trap '$sudo rm -f "$staged"; rm -rf "$work"' EXIT
  $sudo install -m 755 "$work/swarmctl" "$staged"
  version=$("$staged" --version) || fail 'the new swarmctl does not run on this machine, and is not installed'
  $sudo mv -f "$staged" "$directory/swarmctl"
  echo "Installed swarmctl $version in $directory"

  if ! found=$(command -v swarmctl); then
    echo "Warning: $directory is not on your PATH" >&2
  elif ! cmp -s "$found" "$directory/swarmctl"; then
    echo "Warning: the command swarmctl still runs $found" >&2
  fi
}
