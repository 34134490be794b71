"""Two members of another scope, on the etcd that the argument names. The first has a stale view of the leader key."""
import sys

import guarded_patroni


def member(name):
    settings = {"scope": "stale", "name": name, "host": sys.argv[1], "ttl": 60, "retry_timeout": 30, "loop_wait": 2}
    return guarded_patroni.Etcd3(settings)


assert member("former").attempt_to_acquire_leader()
restarted = member("former")
restarted.get_cluster()
assert restarted._update_leader(), "a restarted primary must keep its key"

restarted._client.call_rpc("/kv/lease/revoke", {"ID": restarted._lease})
assert member("successor").attempt_to_acquire_leader()
assert not restarted._update_leader(), "the former primary has renewed its successor's key"
print("the leader is", member("observer").get_cluster().leader.name)
