# shellcheck shell=bash disable=SC2154 # hosts.sh sets the variables.
# Builds the guest's disk: Debian 12 with its kernel, systemd, sshd and the first Docker engine on the PATH.
debian=${DEBIAN:-$lab}/with-kernel

install_debian() {
  [ -d "$debian" ] || debootstrap --variant=minbase bookworm "$debian" > /dev/null
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$debian/usr/sbin/policy-rc.d"
  cp --remove-destination /etc/resolv.conf "$debian/etc/"
  DEBIAN_FRONTEND=noninteractive chroot "$debian" apt-get install -y -qq --no-install-recommends \
    apparmor ca-certificates dbus docker.io iproute2 linux-image-amd64 nfs-kernel-server nftables openssh-server \
    procps systemd-resolved systemd-sysv wireguard-tools zstd > /dev/null
  rm "$debian/usr/sbin/policy-rc.d"
}

# put PATH: writes standard input to a file of the disk.
put() { install -D -m 644 /dev/stdin "$lab/root$1"; }

copy_engine() {
  cp "$(command -v dockerd)" "$(command -v docker-proxy)" "$lab/root/usr/sbin/"
  cp "$(command -v containerd)" "$(command -v containerd-shim-runc-v2)" "$lab/root/usr/bin/"
}

configure_system() {
  echo 'UsePAM no' | put /etc/ssh/sshd_config.d/lab.conf
  ssh-keygen -q -t ed25519 -N '' -f "$lab/ssh-key"
  put /root/.ssh/authorized_keys < "$lab/ssh-key.pub"

  # Each guest makes up its machine ID, and takes its name and address from the kernel's command line.
  : | put /etc/machine-id
  rm -f "$lab/root"/{etc/hostname,var/lib/dbus/machine-id}
  echo '127.0.0.1 localhost' | put /etc/hosts
  ln -sf /run/systemd/resolve/stub-resolv.conf "$lab/root/etc/resolv.conf"
  chroot "$lab/root" systemctl enable --quiet systemd-networkd systemd-network-generator
  chroot "$lab/root" systemctl disable --quiet nfs-server
}

make_disk() {
  install_debian
  cp -a "$debian" "$lab/root"
  copy_engine
  configure_system
  cp -L "$lab/root"/{vmlinuz,initrd.img} "$lab/"
  mkfs.ext4 -q -d "$lab/root" "$lab/disk" 16G > /dev/null
  rm -rf --one-file-system "$lab/root"
}
