# shellcheck shell=bash disable=SC2154 # hosts.sh and swarm.sh set the variables.
# A reboot of the worker, after which everything has to return without help.

boot_id() { guest "$worker" cat /proc/sys/kernel/random/boot_id; }
has_restarted() { [ "$(grep -c 'reboot: Restarting system' "$lab/console$worker")" -gt "$1" ]; }

reboot_worker() {
  local before restarts
  before=$(boot_id)
  restarts=$(grep -c 'reboot: Restarting system' "$lab/console$worker" || true)
  # The connection may end before the answer comes.
  guest "$worker" systemctl reboot || true
  disconnect "$worker"
  until_true 300 "the guest has shut down" has_restarted "$restarts"
  await_boot "$worker"
  is "its kernel has a new boot ID" "$(boot_id)" "!($before|)"
}

await_ports() {
  until_true 120 "the published port answers on the guest" answers "$worker" 8080
  until_true 120 "and on h0" answers 0 8080
  until_true 120 "a task resolves an outside name" found "$worker" store outside.test 192.0.2.7
}

has_tasks() { [ "$(engine "$worker" ps -q | wc -l)" = 3 ] && runs store && runs plain-guest && runs sealed-guest; }

part_reboot() {
  local word=word-$RANDOM
  use_swarm
  serve_both plain
  serve_both sealed --opt encrypted
  serve_on "$worker" store --network plain --publish 8080:80 --mount type=volume,src=data,dst=/data
  await_ports
  inside "$worker" store "echo $word > /data/word"

  reboot_worker
  until_true 600 "its three tasks run again" has_tasks
  await_both plain
  await_both sealed
  await_ports
  await_neighbor_limits
  is "the volume has its data" "$(inside "$worker" store 'cat /data/word')" "$word"
  is "the swarm has the same two nodes" "$(api 0 node ls --format '{{.Hostname}} {{.Status}}' | xargs)" \
    "h0 Ready h$worker Ready"
  is "the units stopped in good order" \
    "$(guest "$worker" journalctl -b -1 -u swarmd -u swarmd-net -u docker | grep 'Failed with result')" ''
  is "and started only once" "$(guest "$worker" systemctl show -P NRestarts swarmd swarmd-net | xargs)" '0 0'
}
