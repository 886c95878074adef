"""A seeded sequence of accidents in a herd that runs a shop, and what must hold after each."""

import contextlib
import http.client
import pathlib
import random
import re
import threading
import time
from collections.abc import Callable, Iterator

from accident_herd import Shop
from herdlab import until
from herdlab.host import Host
from herdlab.polling import NOT_YET


@contextlib.contextmanager
def watching_for_two_writers(shop: Shop) -> Iterator[list[str]]:
    seen: list[str] = []
    ended = threading.Event()

    def watch() -> None:
        while not ended.wait(0.5):
            with contextlib.suppress(AssertionError, http.client.HTTPException):  # A daemon has lost its power.
                # The daemons are asked one after the other, so two count only if both are still there afterwards.
                if len(found := shop.databases()) > 1 and shop.databases() == found:
                    seen.append(" and ".join(host.name for host, _ in found))
    watcher = threading.Thread(target=watch)
    watcher.start()
    try:
        yield seen
    finally:
        ended.set()
        watcher.join()


class Accidents:
    """The seed decides the accidents and their hosts. Where the herd places the shop, and all timing, vary from run to run."""

    def __init__(self, shop: Shop, seed: int) -> None:
        self.shop, self.random = shop, random.Random(seed)
        self.configs: set[str] = set()
        self.snapshots: dict[str, pathlib.Path] = {}
        self.surviving_row = 0  # The newest that the accident has left on any disk.
        self.kinds: list[Callable[[Host], None]] = [
            self.power_cut, self.power_cut_of_all, self.reboot, self.full_disk, self.nightly_prune, self.prune_without_agent, self.daemon_crash,
            self.broken_deploy, self.concurrent_deploys, self.deploy_that_loses_its_client_and_a_host]
        if len(shop.hosts) > 1:  # A single host does not survive the loss of its disk.
            self.kinds += [self.late_network, self.reinstall, self.old_snapshot, self.damaged_database, self.prune_while_down, self.forgotten_host]

    def run(self, count: int) -> None:
        shop = self.shop
        shop.deploy()
        with watching_for_two_writers(shop) as two_writers:
            for number in range(count):
                accident, any_host = self.random.choice(self.kinds), self.random.choice(shop.herd.hosts)
                host = shop.databases()[0][0] if self.random.random() < 0.5 else any_host
                print(f"accident {number + 1}: {accident.__name__} at {host.name}", flush=True)
                self.work()
                accident(host)
                shop.repair()
                until(self.serves_or_follows_doctor, 150, interval=1)
                until(self.has_exactly_its_definitions, 30, interval=0.5)
                until(shop.runs_one_release, 60, interval=0.5)
                until(lambda: self.surviving_row in shop.rows_on_disks(), 5, what="the newest surviving row is on a disk")
                assert not two_writers
        until(self.lists_no_outage, 90, interval=1)

    def work(self) -> None:
        """Ends with acknowledged changes, so that the accident follows them at once."""
        shop = self.shop
        if shop.labels:
            shop.insert_and_copy()
        self.surviving_row = shop.insert()
        if self.configs and self.random.random() < 0.6:
            self.configs.remove(removed := self.random.choice(sorted(self.configs)))
            shop.docker("config", "rm", removed)
        self.configs.add(created := f"note{self.surviving_row}")
        shop.docker("config", "create", created, "-", stdin=created)

    def note_what_survives(self) -> None:
        self.surviving_row = until(lambda: max(self.shop.rows_on_disks()), 5)

    def serves_or_follows_doctor(self) -> bool:
        try:
            return self.shop.serves(1)
        except NOT_YET as error:
            said = self.shop.doctor()
            if remedy := re.search(r"To start from its standby copy, run: dockherd failover ([^;]+); or", said):
                self.shop.dockherd("failover", "-y", *remedy[1].split())
            raise AssertionError(f"{error!r}, and doctor says: {said}") from error

    def lists_no_outage(self) -> bool:
        problems = self.shop.herd.action("list-problems", "root")["problems"]
        outages = ("host-lost", "host-missing", "docker-down", "disk-space", "no-quorum", "link-broken", "service-down")
        assert not [each for each in problems if each["kind"] in outages], problems
        return True

    def has_exactly_its_definitions(self) -> bool:
        for index in range(len(self.shop.hosts)):
            ask = self.shop.herd.ask("root", index)
            names = {each["Spec"]["Name"] for each in ask("GET", "/configs").json}
            assert {name for name in names if name.startswith("note")} == self.configs, (index, names, self.configs)
            assert {each["Spec"]["Name"] for each in ask("GET", "/services").json} == {"shop_web", "shop_db"}
        return True

    def power_cut(self, host: Host) -> None:
        host.off()
        time.sleep(self.random.choice([0, 3, 13]))

    def power_cut_of_all(self, _: Host) -> None:
        for host in self.shop.herd.hosts:
            host.off()

    def reboot(self, host: Host) -> None:
        host.shut_down()

    def late_network(self, host: Host) -> None:
        host.off()
        self.shop.boot_with_late_network(host.name)

    def daemon_crash(self, host: Host) -> None:
        host.crash_dockerd()

    def reinstall(self, host: Host) -> None:
        host.reinstall()
        self.note_what_survives()

    def old_snapshot(self, host: Host) -> None:
        if host.name not in self.snapshots:
            self.snapshots[host.name] = host.disk.snapshot()
        self.shop.deploy()
        self.work()
        host.restore(self.snapshots[host.name])
        self.note_what_survives()

    def damaged_database(self, host: Host) -> None:
        self.shop.agent(host.name).kill()
        self.shop.damage_database(host.name)

    def full_disk(self, host: Host) -> None:
        with host.disk.filled():
            self.configs.remove(removed := min(self.configs))
            self.shop.docker("config", "rm", removed)
            time.sleep(3)

    def nightly_prune(self, _: Host) -> None:
        for host in self.shop.herd.hosts:
            host.docker("system", "prune", "-f", "--volumes", check=False)  # It fails if a helper container ends meanwhile.

    def prune_without_agent(self, host: Host) -> None:
        self.shop.agent(host.name).stop()
        host.docker("system", "prune", "-f", "--volumes", check=False)

    def prune_while_down(self, host: Host) -> None:
        self.shop.dockherd("down", "shop")
        host.docker("volume", "prune", "-f")
        self.note_what_survives()
        self.shop.deploy("--detach")

    def forgotten_host(self, host: Host) -> None:
        shop = self.shop
        is_primary = shop.databases()[0][0] is host
        shop.off(host.name)
        until(lambda: shop.dockherd("forget", host.name), 30, interval=1)
        if is_primary:
            shop.dockherd("failover", "-y", "shop_rows")
        shop.deploy()
        self.surviving_row = shop.insert()
        shop.boot_with_late_network(host.name)
        shop.until_it_serves(self.surviving_row)

    def broken_deploy(self, _: Host) -> None:
        assert self.shop.dockherd(*self.shop.up_command(self.shop.version + 1, is_broken=True), check=False).code == 1

    def concurrent_deploys(self, _: Host) -> None:
        """The good one must have served when it exits with 0, whichever comes first."""
        shop = self.shop
        with shop.command("root").begin(*shop.up_command(shop.version + 2, is_broken=True)) as broken:
            shop.deploy()
            until(shop.serves, 5)
            assert broken.outcome().code == 1

    def deploy_that_loses_its_client_and_a_host(self, host: Host) -> None:
        """The herd must finish the release by itself, or take it back."""
        shop = self.shop
        with shop.command("root").begin(*shop.up_command(shop.version + 1)) as client:
            client.expect("web: updated")
            time.sleep(self.random.choice([0, 0.5, 2]))
        host.off()
        shop.repair()

        def outcome() -> str:
            state: str = shop.herd.action("list-releases", "root", name="shop")["releases"][-1]["state"]
            return "" if state in ("deploying", "rolling back") else state
        shop.version += until(outcome, 150, interval=1) == "succeeded"
