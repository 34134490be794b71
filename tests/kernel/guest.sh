# shellcheck shell=bash disable=SC2154 # hosts.sh and run.sh set the variables.
# Emulated machines on the lab's switch. They are hosts 3 and up, and "engine", "inside" and the like work on them.
ssh_options=(-F none -i "$lab/ssh-key" -l root -o BatchMode=yes -o ConnectTimeout=20 -o LogLevel=ERROR
  -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o ControlPath="$lab/ssh-%h" -o ServerAliveInterval=20)

# guest HOST COMMAND...
guest() {
  local words=("${@:2}")
  on "$user" timeout 900 ssh "${ssh_options[@]}" "$(address "$1")" "${words[*]@Q}"
}

# Opens the connection that all commands share, and forwards the engine's socket through it.
connect() {
  mkdir -p "$lab/engine$1"
  on "$user" ssh "${ssh_options[@]}" -fNM -o StreamLocalBindUnlink=yes -L "$lab/engine$1/socket:/run/docker.sock" \
    "$(address "$1")"
}

disconnect() { on "$user" ssh "${ssh_options[@]}" -O exit "$(address "$1")" 2> /dev/null || true; }

await_boot() {
  until_true 300 "h$1 has booted" connect "$1"
  until_true 300 "its engine runs" guest "$1" systemctl is-active docker
}

# qemu runs in the switch's namespace, and ends with the lab. A guest's files survive a reboot, but not "power_off".
power_on() {
  local switch=$machines-switch
  # With random addresses, qemu would translate a program again at each start.
  local system="root=/dev/vda rw console=ttyS0 norandmaps mitigations=off net.ifnames=0 systemd.hostname=h$1"
  local network
  network="ip=$(address "$1")::$(address "$user"):255.255.255.0::eth0:none nameserver=$(address "$user")"
  TMPDIR=$lab ip netns exec "$switch" \
    qemu-system-x86_64 -accel tcg,thread=multi -cpu Nehalem -smp 2 -m 2048 -nodefaults -display none \
    -daemonize -pidfile "$lab/qemu$1.pid" -serial "file:$lab/console$1" \
    -kernel "$lab/vmlinuz" -initrd "$lab/initrd.img" -append "$system $network" -device virtio-rng-pci \
    -drive "file=$lab/disk,format=raw,if=virtio,snapshot=on" \
    -nic "tap,ifname=tap$1,script=no,downscript=no,model=virtio-net-pci,mac=02:00:00:00:02:0$1"
  ip -n "$switch" link set "tap$1" master switch up
}

power_off() {
  disconnect "$1"
  end "$lab/qemu$1.pid"
}

# start_guests HOST...: new machines with the lab's image. Replaces those that run.
start_guests() {
  local host
  for host; do
    power_off "$host"
    power_on "$host"
  done
  for host; do
    await_boot "$host"
    import_image "$host"
    engine "$host" info -f '  Linux {{.KernelVersion}}, cgroup v{{.CgroupVersion}}, Docker {{.ServerVersion}}'
  done
}

import_image() { engine "$1" import --change 'CMD ["/bin/serve"]' "$lab/image.tar" "$image" > /dev/null; }

install_package() {
  guest "$1" dd of=/root/package.deb bs=1M status=none < "$package"
  guest "$1" env DEBIAN_FRONTEND=noninteractive dpkg -i /root/package.deb > /dev/null
}

show_guests() {
  local host
  for host; do
    [ -e "$lab/qemu$host.pid" ] || continue
    tail -n 5 "$lab/console$host"
    guest "$host" journalctl -n 30 -u swarmd -u swarmd-net -u docker || true
  done
}
