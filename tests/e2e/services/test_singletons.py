"""A service with the label dockherd.singleton never runs twice."""

import contextlib
import pathlib
import uuid
from collections.abc import Iterator

import pytest

from herdlab import processes, throughout, until
from herdlab.host import Host
from swarming import Swarm
from visited_herd import VisitedHerd, visited_herd

pytestmark = pytest.mark.long  # They wait for leases. sim/singleton_test.cpp has the same without real processes.


class Singleton:
    """It starts on the last host."""

    def __init__(self, site: VisitedHerd) -> None:
        self.site = site
        self._command = ["sleep", str(uuid.uuid4().int % 10**8 + 10**6)]
        site.create("worker", site.hosts[-1:], {"dockherd.singleton": "true"}, Command=self._command)
        self.current = until(self.process, 30)

    def process(self) -> tuple[Host, int] | None:
        """Asks the kernel, as a daemon may be dead. Fails the test if there are two."""
        found = [pid for pid in processes.all_pids() if self._is_it(pid)]
        if len([pid for pid in found if self._is_it(pid)]) > 1:
            pytest.fail(f"it runs twice: {found}")
        shims = {processes.namespace_of(processes.parent_of(pid), "pid"): pid for pid in found}
        hosts = {processes.namespace_of(host.init, "pid"): host for host in self.site.hosts if host.init}
        return next(((hosts[namespace], pid) for namespace, pid in shims.items() if namespace in hosts), None)

    def _is_it(self, pid: object) -> bool:
        try:
            return pathlib.Path(f"/proc/{pid}/cmdline").read_text(errors="replace").split("\0")[:-1] == self._command
        except OSError:
            return False

    def stays(self, seconds: float) -> None:
        throughout(lambda: self.process() == self.current, seconds, interval=0.3)

    def is_replaced(self) -> Host:
        self.current = until(lambda: (now := self.process()) != self.current and now, 90, what="it runs again", interval=0.3, backoff=0)
        self.stays(3)
        host: Host = self.current[0]
        return host


@contextlib.contextmanager
def singleton_among(hosts: int) -> Iterator[Singleton]:
    with visited_herd(hosts) as site:
        yield Singleton(site)


def test_it_runs_once_through_a_cut_an_update_a_drain_and_a_dead_daemon() -> None:
    with singleton_among(3) as worker:
        site, first = worker.site, worker.site.hosts[-1]
        assert first.agents[0].stop() == 0
        site.herd.repair()
        worker.stays(12)
        first.cut()
        assert worker.is_replaced() is not first
        first.heal()
        site.herd.repair()
        worker.stays(5)
        site.change("worker", ForceUpdate=1)
        drained = worker.is_replaced()
        site.herd.action("drain", "root", hostname=drained.name)
        crashed = worker.is_replaced()
        assert crashed is not drained
        worker.stays(20)
        crashed.crash_dockerd()
        assert worker.is_replaced() is not crashed


def test_on_two_hosts_it_keeps_running_until_its_host_is_forgotten() -> None:
    with singleton_among(2) as worker:
        first, second = worker.site.hosts
        second.cut()
        worker.stays(40)
        assert "dockherd forget host2" in str(worker.site.call("GET", "/tasks"))
        second.off()
        worker.site.herd.action("forget", "root", 0, hostname=second.name)
        assert worker.is_replaced() is first


def test_a_label_that_protects_nothing_gets_a_warning(tmp_path: pathlib.Path) -> None:
    with visited_herd(1) as site:
        docker = Swarm(site.herd, tmp_path).docker
        typo = docker("service", "create", "-d", "--no-resolve-image", "--replicas=0", "-l", "dockherd.singelton=true",
                      "-l", "dockherd.shedule=@daily", "-l", "dockherd.https=shop.example.org", "busybox")
        assert all(f"did you mean dockherd.{label}?" in typo.err for label in ("singleton", "schedule", "http"))
        assert "only on a service" in docker("create", "-l", "dockherd.singleton=true", "busybox").err
        assert "has no effect" in docker("create", "-l", "dockherd.cron=@daily", "busybox").err


def test_a_task_without_volumes_is_not_said_to_wait_for_them() -> None:
    with singleton_among(3) as worker:
        for host in worker.site.hosts[1:]:
            host.off()
        until(lambda: "its host host3 is lost" in str(worker.site.call("GET", "/tasks")), 90, interval=1)
