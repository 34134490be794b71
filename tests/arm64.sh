#!/usr/bin/env bash
# Runs a service with the packaged programs on an emulated ARM machine, with Debian's kernel.
# Needs Debian, qemu-system-arm and cpio; takes ten minutes. ARM64_PACKAGE names a package that is built already.
set -euo pipefail
cd "$(dirname "$0")/.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=$work/root
mkdir -p "$root"/{proc,sys,dev,tmp,etc} "$work"/apt/{state/lists/partial,cache/archives/partial} "$work/debs"

if [ -z "${ARM64_PACKAGE:-}" ]; then
  ./package linux-arm64
  ARM64_PACKAGE=artifacts/packages/swarmorleans_$(dotnet msbuild Node -getProperty:Version)_arm64.deb
fi
dpkg-deb -x "$ARM64_PACKAGE" "$root"

# Packages of another architecture, without telling this machine's package manager.
touch "$work/apt/state/status"
printf '%s\n' 'APT::Architecture "arm64"; APT::Architectures { "arm64"; };' \
  "Dir::State \"$work/apt/state\"; Dir::State::status \"$work/apt/state/status\"; Dir::Cache \"$work/apt/cache\";" > "$work/apt.conf"
export APT_CONFIG=$work/apt.conf
apt-get update -qq
kernel=$(apt-cache depends linux-image-arm64 | awk '/Depends:/ { print $2; exit }')
(cd "$work/debs" && apt-get download -qq "$kernel" busybox-static libc6 libgcc-s1 libstdc++6 libssl3 zlib1g libicu72)
# The process executor needs the setsid and setpriv of util-linux, and busybox's shell would prefer its own.
(cd "$work/debs" && apt-get download -qq dash util-linux libcap-ng0)
echo 'nobody:x:65534:65534::/:/bin/false' > "$root/etc/passwd"
echo 'nogroup:x:65534:' > "$root/etc/group"
mkdir "$work/kernel"
for deb in "$work"/debs/*.deb; do
  case $deb in *linux-image*) dpkg-deb -x "$deb" "$work/kernel" ;; *) dpkg-deb -x "$deb" "$root" ;; esac
done

cat > "$root/init" <<'INIT'
#!/bin/busybox sh
/bin/busybox --install -s /bin
rm -f /bin/setsid /bin/setpriv
mount -t proc proc /proc; mount -t sysfs sys /sys; mount -t devtmpfs dev /dev
ip link set lo up
echo "$(uname -m) $(uname -r)"
export HOME=/tmp PATH=/bin:/usr/bin:/usr/sbin SWARM_SOCKET=/state/swarm.sock
swarmd -d /state --listen-control-api /state/swarm.sock --hostname arm --election-timeout 3000 --executor process > /log 2>&1 &
for i in $(seq 600); do
  sleep 1
  grep -q 'manager .* is ready' /log && { cat /log; echo 'arm64: swarmd is ready'; break; }
  kill -0 $! 2>/dev/null || { wait $!; echo "arm64: swarmd has ended with status $?"; cat /log; break; }
done
timeout 200 swarmctl service create --name idle --image none --command sleep --args 600 --detach=false &&
  echo 'arm64: the service runs'
swarmctl service ps idle
poweroff -f
INIT
chmod +x "$root/init"
(cd "$root" && find . | cpio -o -H newc --quiet | gzip -1) > "$work/initrd"

timeout 900 qemu-system-aarch64 -M virt -cpu cortex-a72 -smp 2 -m 3072 -nographic -no-reboot -nic none \
  -kernel "$work"/kernel/boot/vmlinuz-* -initrd "$work/initrd" -append 'console=ttyAMA0 quiet' | tee "$work/console"
grep -q 'arm64: the service runs' "$work/console"
