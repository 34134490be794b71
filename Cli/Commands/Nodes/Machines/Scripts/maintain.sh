# shellcheck shell=sh disable=SC2086,SC2154 # The other files set the variables, to paths without spaces.
# The steps of reboots and retirements.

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

# Without --force, so that swarmd refuses if the node is a manager again. Nothing is written to the connection before
# the end, since a broken one would kill the writer.
leave_swarm() { # NODE-ID
  record retired "$1"
  state=$(option '--state-dir|-d' /var/lib/swarmd)
  set -- --state-dir "$state" --executor "$(option --executor auto)"
  engine=$(option --engine-addr '')
  [ -z "$engine" ] || set -- "$@" --engine-addr "$engine"
  # Up to 0.4.0, swarmd unpacks a library.
  export DOTNET_BUNDLE_EXTRACT_BASE_DIR=/var/cache/swarmd
  output=$(systemctl disable --quiet --now swarmd 2>&1) || fail "$output"
  [ -e "$state/certificates/swarm-node.crt" ] || return 0
  if ! output=$(timeout 400 swarmd leave "$@" 2>&1); then
    [ ! -e "$state/certificates/swarm-node.crt" ] || start_swarmd
    fail "swarmd leave has failed: $output"
  fi
}
