# shellcheck shell=sh
# The steps that change nothing. swarmctl loads this folder's files into one root shell, and calls their functions.
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/snap/bin
umask 022
cd / || exit
packages=/var/cache/swarmorleans
records=/var/lib/swarmorleans

has() { command -v "$1" > /dev/null; }
fact() { printf '%s=%s\n' "$1" "$2"; }
package_field() { dpkg-query -W -f "\${$2}" "$1" 2> /dev/null || true; }
digest_of() { [ ! -e "$1" ] || sha256sum < "$1" | cut -c 1-64; }
main_pid() { systemctl show --property MainPID --value "$1"; }
runs_replaced_program() { readlink "/proc/$(main_pid "$1")/exe" | grep -q '(deleted)$'; }

# The words of the service's options, one on each line.
options() {
  { grep -sv '^ *[#;]' /etc/default/swarmd; systemctl cat swarmd 2> /dev/null | grep '^ExecStart='; } |
    tr -s '\042\047\134= \t\r' '\n'
}
option() { options | grep -Ex -A 1 -e "$1" | tail -n 1 | grep . || echo "$2"; } # PATTERN DEFAULT

# The copy of the package, unless someone has installed another by hand.
has_installed_copy() {
  [ -e $packages/installed.deb ] || return 1
  for field in Version Swarmd-Version; do
    [ "$(dpkg-deb -f $packages/installed.deb $field)" = "$(package_field swarmorleans $field)" ] || return 1
  done
}

inspect() {
  set +e
  exec 2> /dev/null
  state=$(option '--state-dir|-d' /var/lib/swarmd)
  fact system "$(sed -n 's/^PRETTY_NAME=//p' /etc/os-release | tr -d '"')"
  fact architecture "$(has apt-get && dpkg --print-architecture)"
  fact glibc "$(getconf GNU_LIBC_VERSION | cut -d ' ' -f 2)"
  fact systemd "$([ -d /run/systemd/system ] && echo yes)"
  fact boot "$(cat /proc/sys/kernel/random/boot_id) $(readlink /proc/self/ns/net)"
  fact hostname "$(option --hostname "$(uname -n)")"
  fact free "$(df -Pk /usr /var/lib /var/cache | sed 1d | tr -s ' ' | cut -d ' ' -f 4 | sort -n | head -n 1)"
  fact docker "$(command -v dockerd || ls /snap/bin/docker)"
  fact tools "$(has ip && has nft && has wg && has restic && echo yes)"
  fact restic "$(restic_version | grep -Eo '[0-9]+\.[0-9]+\.[0-9]+' | head -n 1)"
  fact docker-swarm "$(docker_swarm_state)"
  fact port-taken "$(grep -hE '^ *[0-9]+: [0-9A-F]+:1092 [0:]+ 0A ' /proc/net/tcp /proc/net/tcp6 | head -n 1)"
  fact join-option "$(options | grep -Ex -m 1 -e '--(join-addr|join-token|standby)')"
  fact state "$state"
  fact certificate "$(base64 -w 0 "$state/certificates/swarm-node.crt")"
  fact joined "$([ -e "$state/join.json" ] && echo yes)"
  fact macvlan "$(grep -qs '^link add ' "$state/worker/network-devices" && echo yes)"
  fact package-status "$(package_field swarmorleans db:Status-Status)"
  fact package-want "$(package_field swarmorleans db:Status-Want)"
  fact version "$(package_field swarmorleans Version)"
  fact build "$(package_field swarmorleans Swarmd-Version)"
  fact commit-time "$(package_field swarmorleans Commit-Time)"
  fact digest "$(has_installed_copy && digest_of $packages/installed.deb)"
  fact service "$(systemctl is-active swarmd)"
  fact replaced "$(runs_replaced_program swarmd && echo yes)"
  fact creation "$(cat $records/creation)"
  fact upgrade "$(cat $records/upgrade)"
  fact reboot "$(cat $records/reboot)"
  fact reboot-required "$([ -e /run/reboot-required ] && echo yes)"
  fact newer-kernel "$(newer_kernel /boot "$(uname -r)" "$(sed -n 's/^btime //p' /proc/stat)")"
  fact system-state "$(systemctl is-system-running)"
  fact enabled "$(systemctl is-enabled swarmd)"
  fact retired "$(cat $records/retired)"
  fact recovery "$(cat $records/recovery)"
  fact quorum "$(cat $records/quorum)"
  fact synchronized "$(timeout 5 timedatectl show --property NTPSynchronized --value)"
  fact time "$(date +%s)"
}

# Debian creates /run/reboot-required only with unattended-upgrades. A flavour, such as -cloud-amd64, is not compared.
newer_kernel() { # DIRECTORY RUNNING-RELEASE BOOT-TIME
  newest=$(find "$1/" -maxdepth 1 -name 'vmlinuz-[0-9]*' ! -name '*.dpkg-*' -printf '%f\n' | cut -d - -f 2- |
    while read -r release; do echo "$(kernel_number "$release") $release"; done | sort -k 1,1V | tail -n 1)
  if [ "$newest" ] && dpkg --compare-versions "${newest%% *}" gt "$(kernel_number "$2")"; then
    echo "${newest#* }"
  elif [ "$(find "$1/" -maxdepth 1 -name "vmlinuz-$2" -newerct "@$3" ! -newerct now)" ]; then
    # An update has replaced the running kernel's file.
    echo "$2"
  fi
}
kernel_number() { echo "$1" | sed -E 's/-[^0-9].*//; s/-/./g'; }

has_address() { ! ip route get "$1" 2> /dev/null | grep -q '^local ' || echo yes; } # IP

restic_version() {
  if has restic; then timeout 10 restic version; else timeout 10 apt-cache policy restic | grep Candidate:; fi
}

docker_swarm_state() {
  if [ -e /var/lib/docker/swarm/state.json ]; then
    echo active
  elif systemctl is-active --quiet docker; then
    timeout 10 docker -H unix:///run/docker.sock info --format '{{.Swarm.LocalNodeState}}'
  fi
}

describe_package() { printf %s "$1" | base64 -d | dpkg-deb --field /dev/stdin; } # HEAD-OF-THE-FILE
installed_copy() { base64 -w 65536 $packages/installed.deb; }
service_state() { systemctl show --property ActiveState,InvocationID,Job,NRestarts swarmd; }
service_log() { journalctl --quiet --no-pager --output cat --unit swarmd --lines 8 | cut -c 1-300; }

# Prints the addresses that accept a TCP connection, and marks this machine's own.
reachable() { # IP:PORT...
  for address; do
    host=$(printf %s "${address%:*}" | tr -d '[]')
    if ip route get "$host" 2> /dev/null | grep -q '^local '; then
      echo "own $address"
      continue
    fi
    # shellcheck disable=SC2016 # bash expands them.
    timeout 4 bash -c ': < "/dev/tcp/$0/$1"' "$host" "${address##*:}" 2> /dev/null && echo "$address" &
  done
  wait
}

# Saves the ssh logins that would fail until then.
wait_for_socket() {
  for _ in $(seq 120); do
    [ ! -S /run/swarmd.sock ] && systemctl is-active --quiet swarmd || return 0
    sleep 0.5
  done
}
