"""Moves keep a service's replicas on different hosts, even if one host is much emptier than the others."""

import pathlib

import pytest

from herdlab import until
from swarming import Swarm
from visited_herd import visited_herd


@pytest.mark.long  # The unit tests of rebalance_plan have the rule.
def test_a_rebalance_and_a_drain_keep_replicas_apart(tmp_path: pathlib.Path) -> None:
    with visited_herd(3) as site:
        swarm, hosts = Swarm(site.herd, tmp_path), site.herd.hosts

        def replicas() -> list[int]:
            return [len(host.docker("ps", "-qf", "name=web").split()) for host in hosts]

        swarm.dockherd()("cordon", "host3")
        swarm.docker("service", "create", "-d", "--no-resolve-image", "--name=web", "--replicas=2", "--init", "busybox")
        until(lambda: replicas() == [1, 1, 0], 60, interval=0.5)
        for host in hosts[:2] * 4:
            host.docker("create", "busybox")
        swarm.dockherd()("uncordon", "host3")
        swarm.dockherd()("rebalance", "--yes")
        assert replicas() in ([0, 1, 1], [1, 0, 1])

        # The remaining two hosts get a replica each, although host3 stays the emptier one.
        for _ in range(6):
            hosts[replicas().index(0)].docker("create", "busybox")
        swarm.dockherd()("drain", hosts[replicas().index(1)].name, "--wait")
        assert sorted(replicas()) == [0, 1, 1]
