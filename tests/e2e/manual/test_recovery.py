"""docs/guides/recovery.md, for a project whose data survives only in a backup."""

import fcntl
import os
import pathlib
import shutil
import signal
from concurrent.futures import ThreadPoolExecutor

import pytest

from accident_herd import Shop
from herdlab import processes, until
from herdlab.agent import Agent
from herdlab.polling import throughout
from working_herd import WorkingHerd, working_herd

pytestmark = pytest.mark.long  # test_backups.py restores a plain container's volume.


def shop_with_repository(herd: WorkingHerd, folder: pathlib.Path) -> Shop:
    shop = Shop(herd, folder)
    shop.labels = {"dockherd.backup": "@yearly"}
    (folder / "repository").mkdir(exist_ok=True)
    shop.docker("secret", "create", "dockherd-backup", "-", stdin=f"RESTIC_REPOSITORY={folder}/repository\nRESTIC_PASSWORD=sesame\n")
    return shop


def back_up_a_row(shop: Shop) -> int:
    shop.open_on("host1")
    row = shop.insert()
    shop.dockherd("volume", "backup", "shop/rows")
    return row


def lose_every_copy(shop: Shop) -> int:
    """Leaves one host. In a herd of three, the volume has a standby, which is lost too."""
    has_standby = len(shop.hosts) == 3
    shop.labels["dockherd.standby"] = str(int(has_standby))
    row = back_up_a_row(shop)
    gone = ["host1", *(shop.current("shop_rows") if has_standby else [])]
    for name in gone:
        shop.off(name)
    for name in gone:
        shop.dockherd("forget", name)
    shop.until_doctor_says("dockherd volume restore shop_rows")
    throughout(lambda: not shop.databases(), 10, what="no database starts empty")
    return row


def pause_at_creation(agent: Agent, path: pathlib.Path) -> None:
    """Has the kernel stop the agent whenever an entry appears beside the path, and resumes it until that entry is the path."""
    def exists() -> bool:
        is_stopped = processes.state_of(agent.pid) == "T"
        if path.exists():
            return True
        if is_stopped:
            agent.resume()
        return False

    folder = os.open(path.parent, os.O_RDONLY)
    try:
        fcntl.fcntl(folder, fcntl.F_SETOWN, agent.pid)
        fcntl.fcntl(folder, fcntl.F_SETSIG, signal.SIGSTOP)
        fcntl.fcntl(folder, fcntl.F_NOTIFY, fcntl.DN_CREATE | fcntl.DN_MULTISHOT)
        until(exists, 120)
    finally:
        os.close(folder)


def test_a_volume_is_restored_before_its_host_is_forgotten(tmp_path: pathlib.Path) -> None:
    with working_herd(3) as herd:
        shop = shop_with_repository(herd, tmp_path)
        row = back_up_a_row(shop)
        shop.off("host1")
        shop.dockherd("volume", "restore", "--yes", "shop/rows")
        shop.until_it_serves(row)


@pytest.mark.parametrize("hosts", [2, 3])
def test_the_last_host_waits_for_a_restore(hosts: int, tmp_path: pathlib.Path) -> None:
    with working_herd(hosts) as herd:
        shop = shop_with_repository(herd, tmp_path)
        row = lose_every_copy(shop)
        assert "standby's copy" not in shop.dockherd("volume", "restore", "--yes", "shop/rows").err
        shop.until_it_serves(row)


def test_a_waiting_task_does_not_start_before_its_volume_has_been_filled(tmp_path: pathlib.Path) -> None:
    with working_herd(2) as herd, ThreadPoolExecutor() as pool:
        shop = shop_with_repository(herd, tmp_path)
        row = lose_every_copy(shop)
        host, agent = shop.hosts["host2"], shop.agent("host2")
        volume = host.directory / "data" / "volumes" / "shop_rows"
        restore = pool.submit(shop.dockherd, "volume", "restore", "--yes", "shop/rows", check=False)
        pause_at_creation(agent, volume)
        helpers = host.docker("ps", "-q", "--filter", "name=dockherd-volumes-tool-").split()
        host.docker("pause", *helpers)
        agent.resume()
        try:
            throughout(lambda: not shop.databases(), 30, what="no database starts empty")
            assert not any((volume / "_data").iterdir())
        finally:
            host.docker("rm", "--force", *helpers)
        assert "the restore was interrupted" in restore.result().err
        throughout(lambda: not shop.databases(), 15, what="nor after the restore has failed")
        shop.dockherd("volume", "restore", "--yes", "shop/rows")
        shop.until_it_serves(row)


def kill_during_restore(shop: Shop, host: str, volume: str, *arguments: str) -> None:
    """Kills the agent once it has created the volume, and starts it again."""
    agent, folder = shop.agent(host), shop.hosts[host].directory / "data" / "volumes" / volume
    with ThreadPoolExecutor() as pool:
        restore = pool.submit(shop.dockherd, "volume", "restore", "--yes", *arguments, check=False)
        pause_at_creation(agent, folder)
        until(lambda: volume in shop.hosts[host].docker("volume", "ls", "-q").split(), 30)
        agent.kill()
        agent.start()
        assert restore.result().code != 0
    assert not any((folder / "_data").iterdir())


def test_a_waiting_task_does_not_start_after_its_agent_was_killed_during_the_restore(tmp_path: pathlib.Path) -> None:
    with working_herd(2) as herd:
        shop = shop_with_repository(herd, tmp_path)
        row = lose_every_copy(shop)
        kill_during_restore(shop, "host2", "shop_rows", "shop/rows")
        throughout(lambda: not shop.databases(), 30, what="no database starts empty")
        shop.until_doctor_says("a restore was interrupted")
        shop.dockherd("volume", "restore", "--yes", "shop/rows", "--to", "host2")
        shop.until_it_serves(row)


def test_a_half_restored_volume_is_refused_until_it_is_removed(tmp_path: pathlib.Path) -> None:
    with working_herd(1) as herd:
        shop = shop_with_repository(herd, tmp_path)
        back_up_a_row(shop)
        kill_during_restore(shop, "host1", "trial", "shop/rows", "--as", "trial")
        run = ("run", "--rm", "-v", "trial:/data", "busybox", "true")
        until(lambda: "docker volume rm host1/trial" in shop.docker(*run, check=False).err, 30, interval=1)
        assert "a restore was interrupted" in shop.dockherd("volume", "backup", "trial", check=False).err
        shop.docker("volume", "rm", "host1/trial")
        shop.docker("volume", "create", "trial")
        shop.docker(*run)

        shop.dockherd("volume", "restore", "--yes", "shop/rows", "--as", "complete")
        shop.agent("host1").kill()
        shop.agent("host1").start()
        until(lambda: shop.docker("run", "--rm", "-v", "trial:/a", "-v", "complete:/b", "busybox", "true"), 30, interval=1)


@pytest.mark.parametrize("hosts", [2, 3])
def test_the_last_host_starts_empty_once_the_data_is_given_up(hosts: int, tmp_path: pathlib.Path) -> None:
    with working_herd(hosts) as herd:
        shop = shop_with_repository(herd, tmp_path)
        old_row = lose_every_copy(shop)
        shop.dockherd("volume", "label", "shop_rows", "dockherd.standby=0", "dockherd.backup=off")
        shop.until_it_serves()
        new_row = shop.insert()
        shop.dockherd("volume", "label", "shop_rows", "dockherd.standby-", "dockherd.backup-")
        until(lambda: shop.volume("shop_rows").get("backup"), 30, interval=0.5)
        shop.dockherd("volume", "backup", "shop_rows")

        shop.repair()  # The hosts return after all.
        shop.until_it_serves(new_row)
        throughout(lambda: shop.serves(new_row) and old_row in shop.rows_on_disks(), 20, what="the old and the new data stay")


@pytest.mark.parametrize("source", ["compose", "backup"])
def test_all_hosts_are_gone(source: str, tmp_path: pathlib.Path) -> None:
    with working_herd(1) as herd:
        shop = shop_with_repository(herd, tmp_path)
        row = back_up_a_row(shop)
        shop.dockherd("backup", tmp_path / "herd.backup")
        shutil.copy(herd.lab.directory / "herd.key", tmp_path)
    with working_herd(2) as herd:
        shop = shop_with_repository(herd, tmp_path)
        assert "shop_rows" in shop.dockherd("volume", "snapshots").out
        shop.dockherd("volume", "restore", "--yes", "shop_rows")
        if source == "compose":
            shop.deploy()
        else:
            shop.dockherd("restore", tmp_path / "herd.backup", "--key", tmp_path / "herd.key")
            shop.version = 1
        shop.until_it_serves(row)
        assert shop.volume("shop_rows")["backup"]["schedule"] == "@yearly"
