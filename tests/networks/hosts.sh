# shellcheck shell=bash
# Gives a script the three hosts and the client of a bare lab (tests/Lab), and starts engines and agents on them.
# The client is also their gateway and DNS server. The first dockerd on PATH is used.
# Source it as root. Needs the Debian packages docker.io, busybox-static, curl, dnsmasq-base, iproute2, iptables and nftables.
build=${BUILD:-release}
programs=${BUILT:-$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)/artifacts/bin}
lab=${LAB:-/tmp/swarm-networks}
# The lab is named after the folder, so that several may stand side by side.
machines=swarm-lab-${lab##*/}
lab_program=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)/artifacts/bin/Lab/$build/lab
export DOCKER_API_VERSION=1.41
user=253

address() { echo "10.232.0.$(($1 + 1))"; }
# Where its name says that the image is, nobody listens: every engine has it already.
image=$(address 0):5000/lab:1
# CORES and MEMORY, in MiB, limit each host but the client.
limits=(${CORES:+--cores "$CORES"} ${MEMORY:+--memory "$MEMORY"})
enter_limits() {
  [ ${#limits[@]} != 0 ] && [ "$1" != $user ] || return 0
  echo 0 > "/sys/fs/cgroup/cpu/$machines.h$1/programs/cgroup.procs"
  echo 0 > "/sys/fs/cgroup/memory/$machines.h$1/programs/cgroup.procs"
}
on() ( enter_limits "$1"; exec nsenter -t "$(cat "$lab/host$1.pid")" -m -n -u "${@:2}" )
api() { local host=$1; shift; docker -H "unix://$lab/swarm$host.socket" "$@"; }
engine() { local host=$1; shift; docker -H "unix://$lab/engine$host/socket" "$@"; }
swarm() { "$programs/Cli/$build/swarmctl" --socket "$lab/node0/swarmd.sock" "$@"; }
router() { local host=$1; shift; on "$host" nsenter --net="/run/netns/swarm-$(on "$host" readlink /proc/self/ns/net | tr -dc 0-9)" "$@"; }

# Waits until a command succeeds, and says how long it took: until SECONDS WHAT COMMAND...
until_true() {
  local timeout=$1 what=$2 begin; shift 2; begin=$(date +%s%N)
  until "$@" > /dev/null 2>&1; do
    [ $((($(date +%s%N) - begin) / 1000000000)) -lt "$timeout" ] || { echo "FAILED, not within $timeout s: $what"; return 1; }
    sleep 0.25
  done
  printf '  %s (%d ms)\n' "$what" $((($(date +%s%N) - begin) / 1000000))
}

is() { if [[ "$2" == $3 ]]; then echo "  $1"; else echo "FAILED: $1: expected $3, got \"$2\""; return 1; fi; }

# Copies its input to standard error. tee /dev/stderr would truncate a log file.
shown() { local text; text=$(cat); echo "$text" >&2; echo "$text"; }

# detach HOST PID-FILE LOG COMMAND...
detach() {
  (enter_limits "$1"; exec setsid nsenter -t "$(cat "$lab/host$1.pid")" -m -n -u "${@:4}") >> "$3" 2>&1 < /dev/null &
  echo $! > "$2"
  disown
}

run_lab() { "$lab_program" "$1" --name "${lab##*/}" "${@:2}"; }

# Records the process that holds the host's namespaces, and lets the script change its resolv.conf.
adopt_host() {
  local name=h$1
  [ "$1" != $user ] || name=client
  cp "${TMPDIR:-/tmp}/$machines/$name/init" "$lab/host$1.pid"
  echo "nameserver $(address $user)" > "$lab/resolv$1.conf"
  on "$1" mount --bind "$lab/resolv$1.conf" /etc/resolv.conf
}

# Without KEEP, the lab ends with the script, even after kill -9.
create_hosts() {
  local host lifetime=(--until-exit $$)
  [ -z "${KEEP:-}" ] || lifetime=()
  mkdir -p "$lab"
  run_lab up --bare "${limits[@]}" "${lifetime[@]}" > /dev/null
  for host in 0 1 2 $user; do adopt_host $host; done
}

start_host() { run_lab power on "h$1" && adopt_host "$1"; }

# Kills every process of the host but those in containers. Its /run and its network go with them.
stop_host() { run_lab power off "h$1" && rm "$lab/host$1.pid"; }

# start_engine HOST [FLAGS...]. ENGINE_FLAG is one more for all engines.
start_engine() {
  local directory=$lab/engine$1
  mkdir -p "$directory"
  echo '{}' > "$directory/none.json"
  detach "$1" "$directory/pid" "$directory/log" dockerd --data-root "$directory/data" --config-file "$directory/none.json" \
    -H "unix://$directory/socket" -H unix:///var/run/docker.sock --cgroup-parent "/$machines.h$1" ${ENGINE_FLAG:+"$ENGINE_FLAG"} "${@:2}"
  until_true 120 "engine $1 answers" engine "$1" version
}

# start_agent HOST [FLAGS...]. SWARMD names another build.
start_agent() {
  detach "$1" "$lab/agent$1.pid" "$lab/agent$1.log" "${SWARMD:-$programs/Node/$build/swarmd}" -d "$lab/node$1" --executor docker \
    --listen-remote-api "${LISTEN:-$(address "$1")}:4242" --listen-docker-api "unix://$lab/swarm$1.socket" --docker-socket unix:///var/run/docker.sock "${@:2}"
}

network_daemon() { pgrep -of "network-daemon --state-dir $lab/node$1"; }

# name_server ADDRESS FLAGS...: a DNS server on the clients' host.
name_server() {
  end "$lab/dns.$1.pid"
  ip -n "$machines-$user" addr replace "$1/24" dev eth0
  on $user dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --address=/#/ --bind-interfaces --user=root --pid-file="$lab/dns.$1.pid" --listen-address "$@"
}

# end FILE-WITH-PID [SIGNAL]
end() {
  local pid; pid=$(cat "$1" 2> /dev/null) || return 0
  kill "-${2:-TERM}" "$pid" 2> /dev/null || true
  while kill -0 "$pid" 2> /dev/null && [ "$(ps -o stat= -p "$pid" | cut -c1)" != Z ]; do sleep 0.05; done
  rm -f "$1"
}

# An image with busybox, bash and perl: an HTTP server whose /cgi-bin/who tells who asked, and a UDP server that does the same.
make_image() {
  local root=$lab/image
  mkdir -p "$root"/{bin,etc,tmp,www/cgi-bin}
  cp /bin/busybox "$root/bin/"
  echo root:x:0:0::/:/bin/sh > "$root/etc/passwd"
  for applet in $("$root/bin/busybox" --list); do [ "$applet" = busybox ] || ln -sf busybox "$root/bin/$applet"; done
  for program in /bin/bash /usr/bin/perl $(command -v iperf3 dnsmasq); do cp --parents -L "$program" $(ldd "$program" | grep -o '/[^ ]*') "$root/"; done
  cp -r --parents /usr/lib/*/perl-base "$root/"
  printf '#!/bin/sh\necho; echo "$(hostname) $REMOTE_ADDR"\n' > "$root/www/cgi-bin/who"
  printf '#!/bin/sh\necho; head -c 3000000 /dev/zero\n' > "$root/www/cgi-bin/large"
  cat > "$root/bin/serve" <<'IMAGE'
#!/bin/sh
for port in ${PORTS:-80}; do httpd -f -vv -p "0.0.0.0:$port" -h /www & done
exec perl -e 'use Socket; socket(S, PF_INET, SOCK_DGRAM, 0); bind(S, sockaddr_in(53530, INADDR_ANY)) or die; $SIG{TERM} = sub { exit }; chomp($h = `hostname`);
  while (1) { my $f = recv(S, my $m, 1500, 0); print STDERR "heard $m\n"; send(S, "$h " . inet_ntoa((sockaddr_in($f))[1]) . "\n", 0, $f) }'
IMAGE
  # Asks a UDP server from one socket, that long: talk ADDRESS PORT SECONDS [OWN-ADDRESS]. Prints each new answer, and how many questions in turn had none at most.
  cat > "$root/bin/talk" <<'IMAGE'
#!/usr/bin/perl
use Socket; $| = 1; socket(S, PF_INET, SOCK_DGRAM, 0); my ($address, $port, $seconds, $own, $word) = @ARGV;
if ($own) { bind(S, sockaddr_in(0, inet_aton($own))) or die }
my $to = sockaddr_in($port, inet_aton($address)); my ($end, $last, $lost, $most) = (time + $seconds, "", 0, 0);
while (time < $end) {
  send(S, $word || "?", 0, $to); my $r = ""; vec($r, fileno(S), 1) = 1; my $m = "";
  if (select($r, undef, undef, 0.1) && defined recv(S, $m, 1500, 0)) { chomp $m; print "$m\n" if $m ne $last; $last = $m; $lost = 0; select(undef, undef, undef, 0.05) }
  else { select(undef, undef, undef, 0.05) if !$r; $most = $lost if ++$lost > $most }
}
print "lost $most\n";
IMAGE
  # Sends a datagram whose sender it makes up, with the rights that every task has: pretend ADDRESS PORT FALSE-ADDRESS WORD.
  cat > "$root/bin/pretend" <<'IMAGE'
#!/usr/bin/perl
use Socket; my ($address, $port, $false, $word) = @ARGV; socket(S, PF_INET, SOCK_RAW, 255) or die "no raw socket: $!\n";
my $datagram = pack("nnnn", 53531, $port, 8 + length $word, 0) . $word;
send(S, pack("CCnnnCCna4a4", 69, 0, 20 + length $datagram, 0, 0, 64, 17, 0, inet_aton($false), inet_aton($address)) . $datagram, 0, sockaddr_in(0, inet_aton($address))) or die "not sent: $!\n";
IMAGE
  # Asks over HTTP at one address after the other, until a file is there and so many answers have come: load FILE COUNT PORT ADDRESS... Prints what fails, and the sum.
  cat > "$root/bin/load" <<'IMAGE'
#!/usr/bin/perl
use Socket; use IO::Handle; $| = 1; $SIG{PIPE} = "IGNORE"; my ($file, $count, $port, @addresses) = @ARGV; my ($asked, $failed) = (0, 0);
while ($asked < $count || !-e $file) {
  my $address = $addresses[$asked++ % @addresses]; my $step = "connect"; my $answer = "";
  eval {
    local $SIG{ALRM} = sub { die "too late\n" }; alarm 5;
    socket(my $s, PF_INET, SOCK_STREAM, 0); connect($s, sockaddr_in($port, inet_aton($address))) or die "$!\n";
    $step = "ask"; $s->autoflush(1); print $s "GET /cgi-bin/who HTTP/1.0\r\n\r\n" or die "$!\n";
    $step = "answer"; local $/; $answer = <$s>; alarm 0; $answer =~ / 200 OK.*\S+ [0-9.]+\s*$/s or die "got \"$answer\"\n";
  };
  if ($@) { alarm 0; $failed++; print time, " $address $step: $@" }
}
print "$failed of $asked failed\n";
IMAGE
  # For the health checks of other people's stack files.
  printf '#!/bin/sh\nexec wget -qO /dev/null http://127.0.0.1:${PORTS%%%% *}/cgi-bin/who\n' > "$root/bin/curl"
  chmod +x "$root"/bin/{serve,talk,pretend,load,curl} "$root"/www/cgi-bin/*
  tar -C "$root" -cf "$lab/image.tar" .
}

hosts_up() {
  create_hosts
  name_server "$(address $user)" --host-record=outside.test,192.0.2.7
  make_image
  for host in 0 1 2; do
    start_engine "$host"
    engine "$host" import --change 'CMD ["/bin/serve"]' "$lab/image.tar" "$image" > /dev/null
    engine "$host" import --change 'ENTRYPOINT ["/bin/serve"]' --change 'ENV PORTS="80 3000 8080 9090 9093 9094"' "$lab/image.tar" any:1 > /dev/null
  done
}

lab_up() {
  hosts_up
  start_agent 0
  until_true 60 "the manager is ready" ready 1
  local token; token=$(swarm cluster inspect default --output json | grep -o '"worker": *"[^"]*"' | cut -d'"' -f4)
  for host in 1 2; do start_agent "$host" --join-addr "$(address 0):4242" --join-token "$token"; done
  until_true 60 "three nodes are ready" ready 3
}

ready() { [ "$(swarm node ls | grep -c ' READY ')" -ge "$1" ]; }

lab_down() {
  [ ! -d "${TMPDIR:-/tmp}/$machines" ] || run_lab down
  awk -v lab="$lab/" 'index($2, lab) == 1 { print $2 }' /proc/self/mounts | sort -r | xargs -r umount 2> /dev/null || true
  rm -rf "$lab"
}

# ask HOST ADDRESS PORT [PATH]: HTTP from a machine. Nothing without an answer.
ask() {
  on "$1" timeout "${TIMEOUT:-3}" bash -c "exec 3<>/dev/tcp/$2/$3 && printf 'GET /cgi-bin/${4:-who} HTTP/1.0\r\n\r\n' >&3 && cat <&3" 2> /dev/null | sed '1,/^\r*$/d' || true
}

container() { engine "$1" ps -q --filter "name=^/*$2\." | head -n 1; }

# address_in HOST SERVICE NETWORK: of a task of the service on that host.
address_in() { engine "$1" inspect --format "{{(index .NetworkSettings.Networks \"$3\").IPAddress}}" "$(container "$1" "$2")"; }

# inside HOST SERVICE COMMAND: in a task of the service on that host.
inside() { engine "$1" exec "$(container "$1" "$2")" /bin/sh -c "$3" 2> /dev/null || true; }

# serve NAME FLAGS...: makes a service of the lab's image, and waits until as many tasks as it should have run.
serve() {
  local name=$1; shift
  swarm service create --name "$name" --image "$image" "$@" > /dev/null
  until_true 60 "$name runs" runs "$name"
}

runs() { swarm service ls | awk -v name="$1" '$2 == name { for (i = 3; i <= NF; i++) if ($i ~ /^[0-9]+\/[0-9]+$/) { split($i, n, "/"); ok = n[1] == n[2] } } END { exit !ok }'; }

# answers HOST PORT: a task responds there and sees the client's own address.
answers() { [[ $(ask $user "$(address "$1")" "$2") == *" $(address $user)" ]]; }

# asks HOST SERVICE NAME: a task of the service gets a response from there.
asks() { [ -n "$(inside "$1" "$2" "timeout 2 wget -qO- http://$3/cgi-bin/who")" ]; }

# found HOST SERVICE NAME ADDRESS...: a task of the service resolves the name to exactly these addresses.
found() {
  local host=$1 service=$2 name=$3; shift 3
  [ "$(inside "$host" "$service" "nslookup -type=a $name" | sed -n '/^Name:/,$s/^Address: //p' | sort | xargs)" = "$(printf '%s\n' "$@" | sort | xargs)" ]
}

# prints PATTERN COMMAND...
prints() { grep -Eq "$1" <<< "$("${@:2}" 2>&1)"; }
fails() { ! "$@"; }

# Starts the hosts unless they are up, and removes them at exit unless KEEP is set. After a failure, shows the end of the logs.
use_lab() {
  trap 'leave_lab $?' EXIT
  [ -e "/run/netns/$machines-switch" ] || lab_up
}

leave_lab() {
  [ "$1" = 0 ] || { swarm task ls; tail -n 12 "$lab"/agent?.log "$lab"/node?/worker/network-daemon.log; } 2> /dev/null || true
  [ -n "${KEEP:-}" ] || lab_down
}
