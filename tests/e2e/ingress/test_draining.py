"""A container that is replaced finishes its requests, and stays until no host sends it new ones."""

import concurrent.futures
import pathlib
import time

import pytest

from herdlab import processes, throughout, until
from swarming import Swarm
from visited_herd import NAME, ROUTE, visit, visited_herd

pytestmark = pytest.mark.long  # test_services.py has slow requests during the update of a service.

SLOW_SERVER = r"""mkdir -p /w/cgi-bin; echo quick > /w/index.html
printf '#!/bin/sh\nsleep 8; echo; echo slow' > /w/cgi-bin/slow; chmod +x /w/cgi-bin/slow; exec httpd -f -p 80 -h /w"""


@pytest.mark.parametrize("order", ["start-first", "stop-first"])
def test_an_update_of_plain_containers_cuts_no_slow_request(order: str, tmp_path: pathlib.Path) -> None:
    with visited_herd(2) as site, concurrent.futures.ThreadPoolExecutor(64) as pool:
        swarm = Swarm(site.herd, tmp_path)
        for name in ("one", "two"):
            swarm.docker("run", "-d", "--name", name, "--network", "shop", "--stop-signal", "KILL", "-l", f"dockherd.http={NAME}",
                         "-l", "dockherd.http.retry=false", "busybox", "sh", "-c", SLOW_SERVER)
        until(lambda: all(visit(host)[0] == 200 for host in site.hosts), 30)
        before = set(swarm.docker("ps", "-q").lines)
        swarm.docker("commit", "one", "next")
        update = pool.submit(swarm.dockherd(), "update", "--image", "next", "--order", order, "one", "two")
        requests: list[concurrent.futures.Future[tuple[int, str]]] = []
        while not update.done() and len(requests) < 600:
            requests.append(pool.submit(visit, site.hosts[len(requests) % 2], "/cgi-bin/slow", 30))
            time.sleep(0.3)
        update.result()
        assert {each.result() for each in requests} == {(200, "slow")}
        assert swarm.containers() == ["one", "two"] and before.isdisjoint(swarm.docker("ps", "-q").lines)


def test_a_leaving_task_waits_for_a_slow_proxy() -> None:
    with visited_herd(2) as site:
        slow = site.hosts[1]
        site.create("web", site.hosts[:1], ROUTE)
        until(lambda: visit(slow)[0] == 200, 30)
        (old,) = site.containers("web")
        processes.freeze(slow.proxy)  # Its HAProxy keeps serving what it knows.
        try:
            site.change("web", ForceUpdate=1, Placement={"Constraints": ["node.hostname==host1"]})
            until(lambda: "-leaving-" in str([each["Names"] for each in site.hosts[0].containers()]), 60)
            throughout(lambda: visit(slow)[0] == 200, 5, interval=0.5)
        finally:
            processes.thaw(slow.proxy)
        until(lambda: old not in site.containers("web"), 30)
        assert visit(slow)[0] == 200


def test_a_drain_follows_the_constraints_that_a_service_has_now(tmp_path: pathlib.Path) -> None:
    with visited_herd(2) as site:
        dockherd = Swarm(site.herd, tmp_path).dockherd()
        site.create("web", site.hosts[1:])  # It removes its constraint once the task runs.
        dockherd("drain", "--wait", "host2")
        until(lambda: site.running("web") == ["host1"], 30)
        dockherd("uncordon", "host2")
        site.change("web", Placement={"Constraints": ["node.hostname==host1"]})
        refused = dockherd("drain", "--wait", "host1", check=False)
        assert refused.code == 1 and "no host fits" in refused.out + refused.err and site.running("web") == ["host1"]
