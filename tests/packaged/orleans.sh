#!/usr/bin/env bash
# Deploys examples/clicks to three machines with the aspire command. One user clicks through releases and faults,
# always with the cookie and the antiforgery token of the first login. As root.
# Usage: [POOL=CIDR] [KEEP=1 LAB=FOLDER] tests/packaged/orleans.sh PACKAGE.deb [PART...]
# KEEP leaves the lab, on which a later run can repeat parts.
# shellcheck disable=SC2317 # The last line calls the parts.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
LAB=${LAB:-$(mktemp -d /tmp/packaged-XXXX)}
root=$(cd "$(dirname "$0")/../.." && pwd)
example=clicks
. "$root/tests/networks/hosts.sh"
. "$root/tests/packaged/machines.sh"
. "$root/tests/packaged/swarm.sh"
. "$root/tests/images/aspire-tools.sh"
. "$root/tests/packaged/clicks.sh"
export SWARM_CONFIG=$lab/config

swarm() { on_laptop swarmctl "$@" < /dev/null; }
tasks() { swarm compose -p clicks-prod ps -q "$@" | sort; }
nodes_of() { swarm compose -p clicks-prod ps "$1" | grep -oP '\bm[1-4]\b' | sort -u; }
app_host() { sed -i "/^builder.Build/i $1" "$machine/clicks/Clicks.AppHost/AppHost.cs"; }
deploys() { is "$1" "$(status_of aspire deploy)" "${2:-}*status 0"; }
# A machine with a silo, but without Redis.
other_host() { echo $(($(nodes_of silo | grep -vx "$(nodes_of redis)" | head -n 1 | tr -d m) - 1)); }

set_up() {
  local host
  create_lab
  cp "$1" "$lab/checkout/new.deb"
  echo $passphrase > "$lab/checkout/passphrase"
  boot_laptop docker
  install_on "$user" ./new.deb
  for host in 0 1 2; do boot $host docker; done
  ctl cluster create prod admin@m{1,2,3} --package new.deb ${POOL:+--default-addr-pool "$POOL"}
  swarm ingress enable
  swarm ingress ca > "$lab/root.pem"
  swarm login create team -d login > /dev/null
  on "$user" "$programs/Cli/$build/swarmctl" context create team --use --login "$lab/checkout/login" m{1,2,3}
}

# Two more sites with the same code: one gets keys from the swarm, and one keeps them in a volume.
add_sites() {
  local site='.WithHttpEndpoint().WithExternalHttpEndpoints().WithReference(orleans.AsClient()).WaitFor(silo)'
  app_host "builder.AddDotnetProject(\"other\", \"../Web\")$site;"
  app_host "builder.AddDotnetProject(\"own\", \"../Web\")$site.WithEnvironment(\"Keys\", \"/var/tmp\")\
    .WithAnnotation(new ContainerMountAnnotation(\"keys\", \"/var/tmp\", ContainerMountType.Volume, false));"
  sed -i -e '1i using Microsoft.AspNetCore.DataProtection;' -e '/^var app/i if (builder.Configuration["Keys"] is { } keys)\
    builder.Services.AddDataProtection().PersistKeysToFileSystem(new(keys));' "$machine/clicks/Web/Program.cs"
}

upgrade() {
  local old redis before
  pack_last_release
  new_machine old "$old" "$version-old"
  add_sites
  deploys "the last release deploys"
  log_in own own
  redis=$(tasks redis)

  new_machine team
  add_sites
  deploys "this release deploys it" '*Created secret clicks-prod_web.key.1'
  is "an own key store keeps its logins" "$(click own own 0)" 1
  is "Redis was not restarted" "$(tasks redis)" "$redis"
  before=$(tasks)
  deploys "it deploys again"
  is "and restarts nothing" "$(tasks)" "$before"
  log_in ada
  is "another project cannot read the cookie" "$(visit other 0 / -H "Cookie: $(cookies_of ada)")" '*Log in*'
  new_machine team
}

first_release() {
  local round
  deploys "the example deploys" '!(*ignored*)https://web.clicks.internal'
  [ -e "$lab/ada.token" ] || log_in ada
  is "both replicas know the login" "$(for round in {1..12}; do click ada web $((round % 3)); done | xargs)" \
    "$(seq 12 | xargs)"
  is "no file, spec or output has a key" "$({ cat "$machine"/clicks/*/aspire-output/* "$lab/aspire.log"
    swarm service ls --output json; } | grep -c masterKey || true)" 0
  is "Redis logs its writes" "$(swarm exec clicks-prod_redis -- ls /data)" '*appendonlydir*'
}

release() {
  start_clicks
  sed -i 's/<title>Clicks/<title>Clicker/' "$machine/clicks/Web/Program.cs"
  echo 'Console.WriteLine("stopped");' >> "$machine/clicks/Silo/Program.cs"
  deploys "a release of the site and the silos succeeds"
  is "its rollback too" "$(status_of ctl compose -p clicks-prod rollback)" '*status 0'
  is "the silos had time to stop" "$(swarm service logs clicks-prod_silo --since 1h 2>&1 | grep -c ' stopped$')" '[1-9]*'
  stop_clicks
  assert_no_click_failed
}

# The key is active after five minutes, so other parts run in between.
rotation() {
  new_machine team
  swarm compose -p clicks-prod history --output json | jq -s 'map(.number | tonumber) | max' > "$lab/first"
  is "a rotation distributes a key" "$(Swarm__RotateKeys=00:10:00 status_of aspire deploy)" \
    '*All tasks have key clicks-prod_web.key.2*status 0'
  echo $((EPOCHSECONDS + 300)) > "$lab/activation"
  log_in early
  is "which is not active yet" "$(key_of early)" "$(key_of ada)"
}

rotated() {
  until_true 310 "the new key is due" bash -c "((EPOCHSECONDS > $(< "$lab/activation")))"
  swarm service update clicks-prod_web --force --detach=false
  log_in late
  is "a new login uses it" "$(key_of late)" "!($(key_of ada))"
  is "a rollback to before the rotation" "$(status_of ctl compose -p clicks-prod rollback "$(< "$lab/first")")" \
    '*status 0'
  is "keeps both logins" "$(click late web 0) $(click ada web 1)" '1 +([0-9])'
}

unreachable_storage() {
  local before
  new_machine team
  before=$(tasks silo)
  start_clicks
  app_host 'silo.WithEnvironment("ConnectionStrings__redis", "redis:6390");'
  is "silos without their Redis fail the release" "$(status_of aspire deploy | shown)" '*silo*status [1-9]*'
  new_machine team
  sed -i 's/^var silo = /orleans.WithGrainStorage("Default", builder.AddRedis("store"));\n&/' \
    "$machine/clicks/Clicks.AppHost/AppHost.cs"
  sed -i 's/^builder.UseOrleans/builder.AddKeyedRedisClient("store");\n&/' "$machine/clicks/Silo/Program.cs"
  app_host 'silo.WithEnvironment("ConnectionStrings__store", "store:6390");'
  is "so do silos that could join, without their storage" "$(status_of aspire deploy | shown)" '*silo*status [1-9]*'
  is "the old ones stay" "$(comm -13 <(tasks silo) <(echo "$before"))" ''
  new_machine team
  deploys "the good version deploys again"
  stop_clicks
  assert_no_click_failed
}

failing_startup_task() {
  local before
  new_machine team
  before=$(tasks silo)
  sed -i 's/UseOrleans()/UseOrleans(silo => silo.AddStartupTask(async (_, stop) => { await Task.Delay(20000, stop);\
    throw new TimeoutException(); }))/' "$machine/clicks/Silo/Program.cs"
  is "a startup task that fails after the join fails the release" "$(status_of aspire deploy | shown)" \
    '*three*minutes*silo*status [1-9]*'
  is "and has cost only one old silo" "$(comm -13 <(tasks silo) <(echo "$before") | wc -l)" 1
}

drain() {
  local node
  node=$(name_of "$(other_host)")
  start_clicks
  ctl node drain "$node"
  until_true 180 "three silos run elsewhere" silos_run_without "$node"
  swarm node activate "$node"
  stop_clicks
  assert_no_click_failed
}
silos_run_without() { [ "$(tasks silo | wc -l) $(nodes_of silo | grep -cx "$1")" = '3 0' ]; }

reboot_all() {
  local firmware
  touch "$lab/firmware"
  boot_again 5 &
  firmware=$!
  start_clicks
  ctl cluster reboot
  stop_clicks
  rm "$lab/firmware"
  wait $firmware
}

power_cut() { # HOST...
  local host
  start_clicks
  for host; do kill -KILL "$(init_of "$host")"; done
  for host; do power_off "$host"; done
  [ $# -gt 1 ] || until_true 300 "the others answer" click ada web $((($1 + 1) % 3))
  for host; do boot "$host" docker; done
  stop_clicks
}
power_cut_of_one() { power_cut "$(other_host)"; }
power_cut_of_all() { power_cut 0 1 2; }

recovery() {
  local host count backups=(/srv/checkout/target --password-file passphrase)
  mkdir "$lab/checkout/target"
  swarm backup enable "${backups[@]}"
  count=$(click ada web 0)
  swarm backup run
  for host in 0 1 2; do power_off $host; done
  boot 3 docker
  import_redis 3
  ctl cluster recover prod admin@m4 --from "${backups[@]}" --package new.deb --force || true
  until_true 600 "the recovered site answers" click ada web 3
  is "with the same login and count" "$(($(click ada web 3) > count + 1))" 1
}

local_run() {
  local job
  new_machine local
  import_redis "$user"
  in_app_host timeout 300 dotnet run > "$lab/local.log" 2>&1 &
  job=$!
  until_true 280 "dotnet run serves the site" on "$user" curl -fsS -m 5 --noproxy '*' http://localhost:5080
  is "which counts clicks" "$(log_in local local > /dev/null; click local local 0)" 1
  pkill -INT -f "^$machine/clicks/Clicks.AppHost/bin/"
  wait $job || true
}

finish() {
  rm -f "$lab/clicking"
  remove_packages "$1"
  [ -n "${KEEP:-}" ] || end "$lab/registry.pid"
  remove_machines "$1"
}

trap 'finish $?' EXIT
[ -d "$SWARM_CONFIG" ] || set_up "${1:?PACKAGE.deb}"
shift
DOCKER_HOST=unix:///proc/$(init_of "$user")/root/run/docker.sock
export DOCKER_HOST
prepare_aspire
new_machine team
[ -e "$lab/redis.tar" ] || import_redis 0 1 2
faults=(drain reboot_all power_cut_of_one power_cut_of_all)
[ $# != 0 ] || [ -z "${POOL:-}" ] || set -- first_release release "${faults[@]}" failing_startup_task
[ $# != 0 ] || set -- upgrade first_release release rotation unreachable_storage "${faults[@]}" rotated local_run recovery
for part; do
  echo "== $part"
  "$part"
done
