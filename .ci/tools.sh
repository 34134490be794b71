# shellcheck shell=bash
# Installs the gate's tools. Source it in the repository's top directory.
packages=(busybox-static chromium clang curl dnsmasq-base docker.io docker-registry e2fsprogs git iproute2 iptables
  libwrap0 mount nftables openssh-client openssl pebble postgresql-15 procps prometheus restic shellcheck strace tcpdump
  redis-tools sqlite3 wireguard-go wireguard-tools zlib1g-dev flake8 mkdocs python3-aiosmtpd)
# Of what they recommend, only these: the rest includes a kernel and printer tools, and takes minutes to install.
packages+=(apparmor ca-certificates fonts-liberation kmod xz-utils)
newest_docker=$PWD/artifacts/docker sshd=$PWD/artifacts/sshd

install_tools() {
  apt-get update -qq || return
  apt-get install -y -qq --no-upgrade --no-install-recommends "${packages[@]}" > /dev/null || return
  tests/unpack-docker.sh "$newest_docker" || return
  unpack_servers
}
# Installing these packages would start servers on this machine.
unpack_servers() (
  rm -rf "$sshd" && mkdir -p "$sshd" && cd "$sshd" || exit
  apt-get download -qq -o APT::Sandbox::User=root openssh-server nginx || exit
  for package in ./*.deb; do dpkg-deb -x "$package" . || exit; done
)
