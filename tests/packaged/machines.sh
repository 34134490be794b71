# shellcheck shell=bash disable=SC2154 # hosts.sh sets the variables.
# Boots Debian under systemd-nspawn in the network of each test host. Source it after hosts.sh.
# The machines have no route to a mirror, so apt finds its packages in its cache. DEBIAN names a folder that keeps them.
debian=${DEBIAN:-$lab/debian}

run_on() { # HOST COMMAND...
  nsenter -t "$(pgrep -P "$(cat "$lab/nspawn$1.pid")" -x systemd)" -a env -i -C /srv/checkout \
    PATH=/usr/sbin:/usr/bin HOME=/root DEBIAN_FRONTEND=noninteractive "${@:2}"
}
engine() { run_on "$1" docker "${@:2}"; }
swarm() { run_on 0 swarmctl "$@"; }
managers() { [ "$(swarm node ls | grep -c ' READY .* REACHABLE')" = "$1" ]; }

# A provider's image: systemd and sshd, with recommended packages off. wireguard-go stands in for the kernel module.
prepare_debian() { # SUITE PACKAGE
  [ ! -d "$debian" ] || return 0
  debootstrap --variant=minbase "$1" "$debian" > /dev/null
  echo force-unsafe-io > "$debian/etc/dpkg/dpkg.cfg.d/unsafe-io"
  printf '%s\n' 'APT::Install-Recommends "false";' 'APT::Get::Assume-Yes "true";' 'quiet "2";' \
    > "$debian/etc/apt/apt.conf.d/90test"
  # A real machine has a kernel already; wireguard-tools would pull one in.
  printf '%s\n' 'Package: linux-image-*' 'Pin: version *' 'Pin-Priority: -1' > "$debian/etc/apt/preferences.d/kernel"
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$debian/usr/sbin/policy-rc.d"
  DEBIAN_FRONTEND=noninteractive chroot "$debian" apt-get install \
    curl dbus openssh-server systemd-sysv wireguard-go > /dev/null
  cp "$2" "$debian/tmp/package.deb"
  chroot "$debian" apt-get install --download-only --install-recommends /tmp/package.deb
  rm "$debian/usr/sbin/policy-rc.d" "$debian/tmp/package.deb"

  chroot "$debian" ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519
  cp "$debian/root/.ssh/id_ed25519.pub" "$debian/root/.ssh/authorized_keys"
  echo "m1 $(cat "$debian/etc/ssh/ssh_host_ed25519_key.pub")" > "$debian/root/.ssh/known_hosts"
  truncate -s 0 "$debian/etc/machine-id"
  rm -f "$debian/var/lib/dbus/machine-id"
  # With cgroup v1, systemd-nspawn mounts the controllers read-only, and Docker has to write them.
  install -D -m 644 /dev/stdin "$debian/etc/systemd/system/docker.service.d/cgroups.conf" <<'UNIT'
[Service]
ExecStartPre=/bin/sh -c 'findmnt -lnt cgroup -o TARGET | xargs -rn1 mount -o remount,bind,rw'
UNIT
}

# Each systemd needs a cgroup of its own, in the hierarchies by which it tracks processes.
cgroups_of() { # HOST
  { findmnt -lnt cgroup2 -o TARGET || true; findmnt -lnt cgroup -O name=systemd -o TARGET || true; } |
    sed "s|\$|/$machines-machine$1|"
}

boot() { # HOST NAME
  local machine=$lab/machine$1 cgroup
  cp -a "$debian" "$machine"
  echo "$2" > "$machine/etc/hostname"
  echo "nameserver $(address "$user")" > "$machine/etc/resolv.conf"
  (
    for cgroup in $(cgroups_of "$1"); do
      mkdir -p "$cgroup"
      echo $BASHPID > "$cgroup/cgroup.procs"
    done
    # Without the last argument, Debian 13 does not boot on a host with cgroup v1.
    SYSTEMD_SECCOMP=0 SYSTEMD_NSPAWN_API_VFS_WRITABLE=network exec systemd-nspawn --boot --directory "$machine" \
      --machine "${lab##*/}-$2" --register=no --keep-unit --capability=all --resolv-conf=off --console=passive \
      --bind "$lab/checkout:/srv/checkout" --network-namespace-path="/run/netns/$machines-$1" \
      SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1
  ) >> "$lab/console$1" 2>&1 &
  echo $! > "$lab/nspawn$1.pid"
  until_true 120 "$2 has booted" run_on "$1" systemctl is-active ssh
}

remove_machines() { # EXIT-STATUS
  local host cgroup
  set +e
  for host in 0 1 2 "$user"; do
    [ -e "$lab/nspawn$host.pid" ] || continue
    if [ "$1" != 0 ]; then
      tail -n 5 "$lab/console$host"
      run_on "$host" journalctl -n 15 -u swarmd -u swarmd-net -u docker
    fi
    [ -z "${KEEP:-}" ] || continue
    pkill -KILL -P "$(cat "$lab/nspawn$host.pid")"
    end "$lab/nspawn$host.pid"
    for cgroup in $(cgroups_of "$host"); do
      find "$cgroup" -depth -type d -delete
    done
  done
  [ -n "${KEEP:-}" ] || lab_down
}
