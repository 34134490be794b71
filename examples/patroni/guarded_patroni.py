"""Runs Patroni 3.0.2 so that a member never overwrites the leader key of another.

After a partition, the former primary can still find its own name in its cache of etcd. Patroni 3.0.2 then writes the
key unconditionally, and promotes a copy that lacks the latest commits. Releases that have Patroni's pull request 2689
do not need this file.
"""
from time import time

from patroni.dcs import catch_return_false_exception
from patroni.dcs.etcd3 import Etcd3, Etcd3Error, base64_encode


@catch_return_false_exception
def renew_own_key(self):
    retry = self._retry.copy()

    def call(method, *arguments):
        return self._run_and_handle_exceptions(lambda: retry(method, *arguments, retry=retry), retry=None)

    call(self._do_refresh_lease, True)
    if not self._lease:
        return False

    leader = self.cluster and self.cluster.leader
    if leader and leader.session == self._lease:
        return True

    # Both calls share one timeout, so a primary that is cut off stops before its key expires.
    retry.deadline = retry.stoptime - time()
    if retry.deadline < 1:
        raise Etcd3Error("no time is left to renew the leader key")

    own = {"key": base64_encode(self.leader_path), "value": base64_encode(self._name)}
    return bool(call(self._client.txn, {"target": "VALUE", **own}, {"request_put": {"lease": self._lease, **own}}))


Etcd3._update_leader = renew_own_key

if __name__ == "__main__":
    from patroni.__main__ import main

    main()
