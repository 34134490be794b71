# shellcheck shell=bash disable=SC2154 # hosts.sh and swarm.sh set the variables.
# The limits of the neighbor table, which only a machine's first network namespace can change.

neighbor_limits() { guest "$worker" sysctl -n net.ipv4.neigh.default.gc_thresh{1,2,3} | xargs; }

await_neighbor_limits() {
  until_true 60 "the limits of the neighbor table are raised" prints '^8192 49152 65536$' neighbor_limits
}

part_neighbors() {
  use_swarm
  await_neighbor_limits
}
