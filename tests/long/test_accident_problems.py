"""Each fault of the accident sequences, left alone, is one problem: listed soon, notified once, and resolved afterwards."""

import contextlib
import pathlib
import shutil
from collections.abc import Callable, Iterator

import pytest

from accident_herd import Shop
from herdlab import throughout, until
from promise import Stopwatch
from test_problems import first_words, notified_shop, open_problems

PROMISED_SECONDS = 30
Fault = Callable[[Shop], contextlib.AbstractContextManager[None]]


@contextlib.contextmanager
def power_cut(shop: Shop) -> Iterator[None]:
    shop.off("host1")
    yield


@contextlib.contextmanager
def shutdown(shop: Shop) -> Iterator[None]:
    shop.hosts["host1"].shut_down()
    yield


@contextlib.contextmanager
def boot_without_network(shop: Shop) -> Iterator[None]:
    shop.hosts["host2"].off()
    shop.boot_unplugged("host2")
    yield


@contextlib.contextmanager
def stopped_agent(shop: Shop) -> Iterator[None]:
    shop.agent("host2").stop()
    yield


@contextlib.contextmanager
def daemon_crash(shop: Shop) -> Iterator[None]:
    shop.hosts["host1"].crash_dockerd()
    yield


@contextlib.contextmanager
def full_disk(shop: Shop) -> Iterator[None]:
    with shop.hosts["host1"].disk.filled():
        yield


@contextlib.contextmanager
def damaged_database(shop: Shop) -> Iterator[None]:
    shop.agent("host2").kill()
    shop.damage_database("host2")
    shop.repair()
    yield
    for file in shop.agent("host2").state_directory.glob("state.db.damaged-*"):
        shutil.move(file, shop.home)


@contextlib.contextmanager
def reinstall(shop: Shop) -> Iterator[None]:
    shop.hosts["host1"].reinstall()
    shop.repair()
    yield
    shop.dockherd("failover", "-y", "shop_rows")


@contextlib.contextmanager
def old_snapshot(shop: Shop) -> Iterator[None]:
    snapshot = shop.hosts["host1"].disk.snapshot()
    for _ in range(3):
        shop.insert_and_copy()
    shop.hosts["host1"].restore(snapshot)
    shop.repair()
    yield
    shop.dockherd("failover", "-y", "shop_rows")
    kept = shop.kept("shop_rows")["name"]
    until(lambda: shop.docker("volume", "rm", kept, check=False).code == 0, 30, interval=0.5)


@contextlib.contextmanager
def prune_while_down(shop: Shop) -> Iterator[None]:
    shop.dockherd("down", "shop")
    shop.hosts["host1"].docker("volume", "prune", "-f")
    yield
    shop.dockherd("failover", "-y", "shop_rows")
    shop.deploy()


@contextlib.contextmanager
def broken_deploy(shop: Shop) -> Iterator[None]:
    assert shop.dockherd(*shop.up_command(shop.version + 1, is_broken=True), check=False).code == 1
    yield
    shop.deploy()


CAUSES: list[tuple[Fault, str, str]] = [
    (power_cut, "host-lost host1", "host1: lost"),
    (shutdown, "host-missing host1", "host1 was shut down"),
    (boot_without_network, "host-lost host2", "host2: lost"),
    (stopped_agent, "host-missing host2", "host2 was shut down"),
    (daemon_crash, "docker-down host1", "host1: daemon down"),
    (full_disk, "disk-space host1", "host1 has only 0 B"),
    (damaged_database, "store-failing host2", "damaged"),
    (reinstall, "volume-at-risk shop_rows", "dockherd failover shop_rows"),
    (old_snapshot, "volume-at-risk shop_rows", "dockherd failover shop_rows"),
    (prune_while_down, "volume-at-risk shop_rows", "dockherd failover shop_rows"),
    (broken_deploy, "release-failed shop", "non-zero exit (3)"),
]


@pytest.mark.parametrize(("fault", "problem", "words"), CAUSES, ids=[fault.__name__ for fault, _, _ in CAUSES])
def test_a_lasting_fault_is_one_problem(tmp_path: pathlib.Path, fault: Fault, problem: str, words: str) -> None:
    with notified_shop(3, tmp_path, "slack", as_host_add=True) as (shop, receivers):
        shop.open_on("host1")
        shop.insert_and_copy()
        messages = receivers.shown["slack"]
        with fault(shop):
            with Stopwatch() as watch:
                until(lambda: any(each.startswith(problem) for each in open_problems(shop)), 90, interval=0.5)
            print(f"{fault.__name__}: listed after {watch.seconds:.0f} s")
            assert watch.seconds <= PROMISED_SECONDS
            receivers.until_shown("slack", words)
            throughout(lambda: len(messages) == 1 or pytest.fail(str(messages)), 40)
        shop.repair()
        shop.until_it_serves()
        until(lambda: not open_problems(shop), 120, interval=1)
        receivers.until_shown("slack", "Resolved after")
        # The data that a failover keeps has a warning of its own, unless it is removed before the herd's next check.
        of_the_fault = [each for each in messages if "shop_rows-from-host1" not in each or words in each]
        assert first_words(of_the_fault) in (["Problem", "Resolved"], ["Warning", "Resolved"]), messages
