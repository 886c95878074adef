"""A disk is rolled back under the running daemon and agent, as by `zfs rollback`."""

import pathlib

import pytest

from accident_herd import shop_herd
from herdlab import processes, until

pytestmark = pytest.mark.long  # The usual run has the primary's rollback in the simulation, and the carrier's checks in test_standby_copy.


def test_a_volume_that_is_rolled_back_while_it_is_in_use_spares_its_standby(tmp_path: pathlib.Path) -> None:
    with shop_herd(2, tmp_path) as shop:
        shop.open_on("host1")
        agent, volume = shop.agent("host1"), shop.hosts["host1"].directory / "data" / "volumes" / "shop_rows"
        shop.insert_and_copy()
        processes.run(["cp", "-a", volume, tmp_path / "snapshot"])
        row = shop.insert_and_copy()
        # A real rollback is atomic. Here the stamps go first, so that no round sees the old rows with new stamps.
        processes.run(["cp", "-a", *(tmp_path / "snapshot").glob("dockherd-*"), volume])
        processes.run(["cp", "-a", tmp_path / "snapshot" / "_data" / "rows", volume / "_data"])
        shop.until_doctor_says("is older than its standby")
        until(lambda: shop.databases() == [], 30)
        agent.stop()
        shop.repair()
        shop.until_doctor_says("is older than its standby")
        shop.dockherd("failover", "-y", "shop_rows")
        shop.until_it_serves(row)


def test_a_planned_failover_repairs_a_standby_that_was_rolled_back(tmp_path: pathlib.Path) -> None:
    with shop_herd(2, tmp_path) as shop:
        shop.open_on("host1")
        shop.insert_and_copy()
        (copy,) = (shop.hosts["host2"].directory / "data" / "volumes").glob("dockherd-storage-standby-*/_data")
        snapshot = {file: file.read_bytes() for file in (copy / "state", copy / "volumes" / "shop_rows" / "rows")}
        row = shop.insert_and_copy()
        shop.dockherd("volume", "label", "shop_rows", "dockherd.standby.interval=1h")
        until(lambda: shop.volume("shop_rows")["standbys"][0]["age"] > 5, 30, what="the scheduled rounds have ended")
        for file, contents in snapshot.items():
            file.write_bytes(contents)
        shop.dockherd("failover", "-y", "shop_rows")
        shop.until_it_serves(row)
        assert [host for host, _ in shop.databases()] == [shop.hosts["host2"]]
