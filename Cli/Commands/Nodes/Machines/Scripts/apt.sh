# shellcheck shell=sh
# Usage: apt.sh setup|download|upgrade PACKAGE.deb
#        apt.sh update
# Writes the files log, progress, result and succeeded in its working directory. It never removes a package.
set -eu
exec > log 2>&1
# needrestart would restart Docker, and this service.
export LC_ALL=C DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 APT_LISTCHANGES_FRONTEND=none
mode=$1
package=${2:-}
deadline=$(($(date +%s) + 1200))

has() { command -v "$1" > /dev/null; }
status_of() { dpkg-query -W -f '${db:Status-Status}' "$1" 2> /dev/null || true; }

# apt's own timeout covers only one of its locks, and dpkg has none.
step() { # DESCRIPTION COMMAND...
  description=$1
  shift
  echo "$description" >> progress
  until "$@" > output 2>&1; do
    if [ "$(date +%s)" -gt $deadline ] || ! grep -Eq 'Could not get lock|locked by another process' output; then
      cat output
      return 1
    fi
    echo "$description, once another program has released the lock of dpkg" >> progress
    sleep 3
  done
  cat output
}

apt_install() {
  apt-get install -y -q --reinstall --fix-broken --no-remove --no-install-recommends --allow-downgrades \
    -o Acquire::Retries=3 -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confold "$@"
}

# One broken repository need not stop the installation.
update_lists() { step 'updating the package lists' apt-get update -q || true; }

requirements() {
  echo iproute2 nftables openssh-client tzdata wireguard-tools
  has restic || echo restic
  unshare --net ip link add probe type wireguard 2> /dev/null || modprobe wireguard 2> /dev/null ||
    [ -d /sys/module/wireguard ] || has wireguard-go || echo wireguard-go
  has dockerd || echo docker.io
  # docker.io only recommends these. With AppArmor in the kernel and without its parser, no container starts.
  if ! has dockerd || [ "$(status_of docker.io)" ]; then
    has docker || ! apt-cache show docker-cli 2> /dev/null | grep -q ^Version || echo docker-cli
    ! grep -qs Y /sys/module/apparmor/parameters/enabled || echo apparmor
  fi
}

installed_versions() {
  dpkg-query -W -f '${db:Status-Status} ${binary:Package} ${Version}\n' | grep '^installed ' | sort
}

# A new kernel is a new package, which "apt-get upgrade" alone keeps back.
apt_upgrade() {
  UCF_FORCE_CONFFOLD=1 apt-get upgrade -y -q --with-new-pkgs --no-remove -o APT::Get::AutomaticRemove=false \
    -o Acquire::Retries=3 -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confold
}

set -- ${package:+"$package"}
if [ "$(dpkg --audit)$(ls /var/lib/dpkg/updates)" ]; then
  if [ "$mode" = download ]; then
    # A repair can restart services, so it waits for this node's turn.
    exec touch succeeded
  fi
  # What this cannot repair, the installation replaces.
  step 'completing an interrupted dpkg' dpkg --configure --pending --force-confold || true
  for name in $(dpkg-query -W -f '${db:Status-Abbrev}${binary:Package}\n' | sed -n 's/^i\(H.\|.R\)//p'); do
    [ "$name" = swarmorleans ] || set -- "$@" "$name"
  done
fi

case $mode in
  setup)
    update_lists
    names=swarmorleans
    for name in $(requirements); do
      [ "$(status_of "$name")" != installed ] || continue
      set -- "$@" "$name"
      names="$names, $name"
    done
    step "installing $names" apt_install "$@"
    ;;
  download)
    dpkg-deb --fsys-tarfile "$package" > /dev/null
    if ! step 'checking its dependencies' apt_install --download-only "$@"; then
      update_lists
      step 'checking its dependencies' apt_install --download-only "$@"
    fi
    ;;
  upgrade)
    step 'installing the package' apt_install "$@"
    ;;
  update)
    installed_versions > before
    # With outdated lists, the machine would only seem to be up to date.
    step 'updating the package lists' apt-get update -q -o APT::Update::Error-Mode=any
    [ $# = 0 ] || step 'repairing half-installed packages' apt_install "$@"
    step 'installing updates' apt_upgrade
    apt list --upgradable > upgradable
    echo "installed=$(installed_versions | comm -13 before - | wc -l)" > result
    echo "held=$(sed -n 's|/.*upgradable from.*||p' upgradable | sort -u | xargs)" >> result
    sync
    ;;
esac

if [ "$mode" = setup ] || [ "$mode" = upgrade ]; then
  rm -f "${package%/*}/installed.deb"
  mv "$package" "${package%/*}/installed.deb"
fi
touch succeeded
