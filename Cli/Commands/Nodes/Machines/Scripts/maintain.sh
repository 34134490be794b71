# shellcheck shell=sh disable=SC2086,SC2154 # The other files set the variables, to paths without spaces.
# The steps of reboots, of retirements, and of the renewal of a clone.

# A boot forgets the owner, and a later command may have taken over since.
reclaim() { # OWNER
  lock
  [ -s $work/owner ] || echo "$1" > $work/owner
}

# Runs the user's command as a service, so that it outlives the connection. It succeeds once for each token.
run_command() { # TOKEN COMMAND
  [ "$(cat $records/command 2> /dev/null)" != "$1" ] || return 0
  say 'running the command'
  rm -f $work/status $work/command $work/output
  (umask 077 && printf '%s\n' "$2" > $work/command && : > $work/output)
  cat > $work/run.sh << END
sh $work/command > $work/output 2>&1
status=\$?
[ \$status != 0 ] || { echo '$1' > $records/command && sync; }
echo \$status > $work/status
END
  # needrestart would restart this service.
  systemd-run --quiet --collect --unit $unit --property EnvironmentFile=-/etc/environment --property User=root \
    --setenv DEBIAN_FRONTEND=noninteractive --setenv NEEDRESTART_SUSPEND=1 /bin/sh $work/run.sh
  pid=$(main_pid $unit)
  if [ "$pid" = 0 ]; then cat $work/output; else tail -n +1 -f --pid "$pid" $work/output; fi |
    sed -u 's/.*\r\(.\)/\1/; s/^/> | /'
  echo
  while is_installing; do sleep 0.2; done
  [ -e $work/status ] || fail 'the command was killed'
  [ "$(cat $work/status)" = 0 ] || fail "the command has failed with exit status $(cat $work/status)"
}

# Prints how many packages were installed, and which were held back.
update_system() { # SCRIPT
  # An update of Docker can leave it stopped, which swarmd would take for the administrator's wish.
  ! systemctl is-active --quiet docker || : > $work/docker-ran
  run_apt "$1" update
  if [ -e $work/docker-ran ] && ! systemctl is-active --quiet docker; then
    say 'starting Docker, which the update has stopped'
    systemctl start docker
  fi
  rm -f $work/docker-ran
  cat $work/result
}

# dpkg must not be interrupted, whoever has started it.
wait_for_dpkg() {
  [ -e /var/lib/dpkg/lock-frontend ] || return 0
  for second in $(seq 1200); do
    lslocks --noheadings --notruncate --output PATH | grep -q '^/var/lib/dpkg/lock' || return 0
    [ $second != 1 ] || say 'waiting until another program has released the lock of dpkg'
    sleep 1
  done
  fail 'another program still holds the lock of dpkg'
}

reboot_machine() { systemctl reboot; }

run_leave() { # STATE-DIRECTORY [FLAG...]
  set -- --executor "$(option --executor auto)" --state-dir "$@"
  engine=$(option --engine-addr '')
  [ -z "$engine" ] || set -- "$@" --engine-addr "$engine"
  timeout 400 swarmd leave "$@" 2>&1
}

# Without --force, so that swarmd refuses if the node is a manager again. Nothing is written to the connection before
# the end, since a broken one would kill the writer.
leave_swarm() { # NODE-ID
  record retired "$1"
  state=$(option '--state-dir|-d' /var/lib/swarmd)
  output=$(systemctl disable --quiet --now swarmd 2>&1) || fail "$output"
  [ -e "$state/certificates/swarm-node.crt" ] || return 0
  if ! output=$(run_leave "$state"); then
    [ ! -e "$state/certificates/swarm-node.crt" ] || start_swarmd
    fail "swarmd leave has failed: $output"
  fi
}

local_docker() { timeout 300 docker -H unix:///run/docker.sock "$@"; }

# Moves a directory's entries into a new subdirectory, since it may be a mount point. So may an entry.
set_aside() ( # DIRECTORY NAME
  mkdir -m 700 "$1/$2"
  for entry in "$1"/*; do
    case ${entry##*/} in '*' | set-aside-* | lost+found) continue ;; esac
    if mountpoint -q "$entry"; then set_aside "$entry" "$2"; else mv "$entry" "$1/$2/"; fi
  done
)

# All of it, since the containers have data too, and the engine's ID must be a new one.
set_docker_aside() { # NAME
  # Its unit allows only three starts in a minute.
  systemctl reset-failed docker || true
  systemctl start docker
  root=$(local_docker info --format '{{.DockerRootDir}}')
  [ -d "$root" ] || fail "Docker's data is not in $root"
  # With live-restore, they would outlast the engine.
  for container in $(local_docker ps -q); do local_docker stop "$container"; done
  systemctl stop docker.socket || true
  systemctl stop docker
  set_aside "$root" "$1"
  # Up to 20.10, this file is the engine's ID.
  [ ! -e /etc/docker/key.json ] || mv /etc/docker/key.json "$root/$1/"
  systemctl start docker
  echo "Docker's former data, with the volumes, is in $root/$1" >> $work/result
}

renew() { # STATE-DIRECTORY HOSTNAME
  name=set-aside-$(date -u +%Y%m%d-%H%M%S)
  systemctl disable --quiet --now swarmd
  if [ "$2" ]; then
    former=$(uname -n)
    hostnamectl set-hostname "$2" || { echo "$2" > /etc/hostname && hostname "$2"; }
    # sudo looks the name up.
    ! grep -q "^127\.0\.1\.1[[:space:]].*$former" /etc/hosts || echo "127.0.1.1 $2" >> /etc/hosts
  fi
  # The leave keeps the image layers.
  mkdir -m 700 "$1.$name"
  find "$1/" -mindepth 1 -maxdepth 1 ! -name images -exec cp -ax -t "$1.$name" {} +
  echo "its former state, with the swarm's secrets, is in $1.$name" >> $work/result
  ! has dockerd || set_docker_aside "$name"
  sync
  # It finds no container to remove any more. The identity goes last, so that an interruption leaves a clone.
  run_leave "$1" --force
}

# Makes a clone a machine without an identity, and deletes nothing. It writes to the connection only at its end.
renew_clone() { # NODE-ID HOSTNAME
  state=$(option '--state-dir|-d' /var/lib/swarmd)
  say "setting aside its copy of node $1"
  : > $work/result
  # A condition would turn off "set -e" in the step.
  set +e
  (set -e; renew "$(realpath "$state")" "$2") > $work/log 2>&1
  status=$?
  cat $work/result
  [ $status = 0 ] || fail "it has no new identity yet; repeat the command. The end of $work/log:
$(tail -n 8 $work/log)"
}
