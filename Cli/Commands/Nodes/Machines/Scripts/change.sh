# shellcheck shell=sh disable=SC2086,SC2154 # inspect.sh sets the variables, to paths without spaces.
# The steps that change the machine. Each can be interrupted and repeated. "say" reaches the user at once.
work=/run/swarmorleans-setup
unit=swarmorleans-setup.service

say() { printf '> %s\n' "$1"; }
fail() { echo "$1"; exit 1; }
is_installing() { systemctl is-active --quiet $unit; }

lock() {
  mkdir -p $work $records $packages
  exec 9> $work/lock
  ! flock --nonblock 9 || return 0
  say 'waiting for a step of an earlier swarmctl'
  flock --wait 3600 9 || fail "another swarmctl still holds $work/lock"
}

# The newest command owns the machine. A lock for a whole command would outlive a laptop that has lost its network.
claim() { # OWNER
  lock
  echo "$1" > $work/owner
  ! is_installing || say 'waiting for an earlier installation'
  while is_installing; do sleep 1; done
}

as_owner() { # OWNER STEP [ARGUMENT...]
  lock
  [ "$(cat $work/owner)" = "$1" ] || fail 'another swarmctl has taken over this machine; let that one finish'
  shift
  "$@"
}

record() { # NAME TEXT
  printf '%s\n' "$2" > "$records/$1.part"
  sync "$records/$1.part"
  mv "$records/$1.part" "$records/$1"
  sync $records
}
forget() { rm -f "$records/$1"; }

# Prints whether the package is there, and deletes other staged ones.
find_staged() { # DIGEST
  find $packages -type f ! -name installed.deb ! -name "$1.deb" -delete
  if [ ! -e "$packages/$1.deb" ] && [ "$(digest_of $packages/installed.deb)" = "$1" ]; then
    ln $packages/installed.deb "$packages/$1.deb"
  fi
  [ "$(digest_of "$packages/$1.deb")" != "$1" ] || echo yes
}

# Reads all bytes also if the disk is full: the shell would run the rest as commands.
receive() { # DIGEST LENGTH
  part=$packages/$$.part
  echo '<'
  head -c "$2" <&3 | { cat > "$part" || cat > /dev/null; }
  if [ "$(digest_of "$part")" != "$1" ]; then
    rm -f "$part"
    fail "the package has not arrived whole in $packages"
  fi
  mv "$part" "$packages/$1.deb"
}

# Runs apt.sh as a service, so that dpkg outlives the connection.
run_apt() { # SCRIPT MODE [DIGEST]
  printf '%s\n' "$1" > $work/apt.sh
  : > $work/progress
  rm -f $work/succeeded $work/log
  systemd-run --quiet --collect --unit $unit --property EnvironmentFile=-/etc/environment \
    --property WorkingDirectory=$work /bin/sh apt.sh "$2" ${3:+"$packages/$3.deb"}
  shown=''
  while is_installing; do
    sleep 0.5
    progress=$(tail -n 1 $work/progress)
    [ "$progress" = "$shown" ] || say "$progress"
    shown=$progress
  done
  [ -e $work/succeeded ] || fail "the installation has failed; the end of $work/log:
$(tail -n 12 $work/log)"
}

start_docker() {
  systemctl cat docker > /dev/null 2>&1 || return 0
  ! systemctl is-active --quiet docker || return 0
  say 'starting Docker'
  systemctl enable --quiet --now docker
}

start_swarmd() {
  systemctl reset-failed swarmd 2> /dev/null || true
  systemctl enable --quiet --now swarmd
}

# The package's own restart leaves out a service that has failed, and obeys policy-rc.d.
restart_stale() {
  for service in swarmd-net swarmd; do
    ! runs_replaced_program $service || systemctl restart $service
  done
  systemctl reset-failed swarmd 2> /dev/null || true
  systemctl start swarmd
}

# printf is built in, so the token is in no process's command line.
join_swarm() { # TOKEN ADDRESS...
  token=$1
  shift
  systemctl stop swarmd
  forget creation
  forget creation-options
  forget upgrade
  forget reboot
  forget retired
  forget recovery
  forget quorum
  state=$(option '--state-dir|-d' /var/lib/swarmd)
  [ "$state" = /var/lib/swarmd ] || set -- --state-dir "$state" "$@"
  export SYSTEMD_LOG_LEVEL=warning
  printf '%s\n' "$token" | timeout 400 swarmd join --token - "$@" ||
    fail 'The join has not completed. Options of swarmd belong in /etc/default/swarmd there.'
  start_swarmd
}

# Fails only for a wrong key: the manager may be starting, or unlocked already.
unlock() { # KEY
  answer=$(printf '%s\n' "$1" | timeout 20 swarmctl --socket /run/swarmd.sock cluster unlock 2>&1) && say unlocked
  case $answer in *'invalid unlock key'*) fail "${answer#Error: }" ;; esac
}
