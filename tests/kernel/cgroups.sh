# shellcheck shell=bash disable=SC2154 # hosts.sh and swarm.sh set the variables.
# Usage statistics and OOM kills on cgroup v2.

# stats_show WHAT PATTERN ARGUMENTS...
stats_show() {
  until_true 180 "$1" prints "$2" swarm stats "${@:3}" || { swarm stats "${@:3}"; return 1; }
  swarm stats "${@:3}" | quoted
}

# create_script NAME SCRIPT FLAGS...
create_script() { create_on "$worker" "$1" --command sh --args -c --args "${@:2}"; }

part_cgroups() {
  use_swarm
  is "the guest has cgroup v2" "$(guest "$worker" stat -fc %T /sys/fs/cgroup)" cgroup2fs

  create_script busy "head -c 20m /dev/zero > /dev/shm/ballast; ping -qs 10240 $(address 0) & while :; do :; done" \
    --limit-cpu 0.2 --limit-memory 64M
  stats_show "a task uses 20% of a CPU, 20 MiB and 10 KiB/s" \
    "h$worker +(19|20)\..% +2[0-4][.0-9]* MiB / 64 MiB( +10[.0-9]* KiB/s){2} +0$" --tasks busy
  stats_show "its node has statistics" "h$worker +1 +[1-9][0-9.]*% +[0-9.]+ [MG]iB / 1.9" --nodes "h$worker"
  swarm service rm busy > /dev/null

  create_script leak 'sleep 5; exec tail /dev/zero' --limit-memory 32M --restart-condition none
  until_true 180 "a task ends as out of memory" prints '\(137\): out of memory' api 0 service ps --no-trunc leak
  stats_show "its kill is counted" 'leak +0 .* 1$' leak

  # Only the cgroup's files tell of these kills, so the numbers are not from the engine's API.
  create_script parent 'tail /dev/zero; tail /dev/zero; sleep 9999' --limit-memory 32M --restart-condition none
  stats_show "so are two kills that a task survives" 'parent +1 .* 2$' parent
}
