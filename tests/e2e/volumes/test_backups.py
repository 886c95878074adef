"""Backups by the daemons' own restic: Debian 13's, and Debian 12's with the old Docker."""

import contextlib
import json
import pathlib
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from herdlab import until
from herdlab.polling import throughout
from standby_herd import WRITER, Standbys, beside_the_daemon, read_volume, running, standby_hosts, standbys  # noqa: F401
from working_herd import working_herd

PASSWORD = "se$ame and more"


def give_repository(herd: Standbys, folder: pathlib.Path, name: str = "dockherd-backup", password: str = PASSWORD) -> None:
    folder.mkdir(exist_ok=True)
    herd.docker("swarm", "init", check=False)
    herd.docker("secret", "rm", name, check=False)
    herd.docker("secret", "create", name, "-", stdin=f"RESTIC_REPOSITORY={folder}\r\nRESTIC_PASSWORD='{password}'\r\n")


def restic(folder: pathlib.Path, *arguments: str) -> str:
    return subprocess.run(["restic", "--no-cache", "-r", folder, *arguments], env={"RESTIC_PASSWORD": PASSWORD, "PATH": "/usr/bin"},
                          check=True, capture_output=True, text=True).stdout


def remove_a_pack(folder: pathlib.Path) -> str:
    """Removes one with the contents of files, and returns its ID. If one with trees is missing, restic retries for 45 s."""
    packs = [pack for index in restic(folder, "list", "index", "--no-lock").split()
             for pack in json.loads(restic(folder, "cat", "index", index, "--no-lock"))["packs"]]
    lost: str = next(pack["id"] for pack in packs if pack["blobs"][0]["type"] == "data")
    (folder / "data" / lost[:2] / lost).unlink()
    return lost


def back_up_and_stop(herd: Standbys, folder: pathlib.Path) -> None:
    """Leaves the stopped container db, whose volumes have a snapshot and no record."""
    give_repository(herd, folder)
    herd.write("db", **{"dockherd.standby": "0"})
    herd.dockherd("volume", "backup", "db")
    herd.docker("stop", "db")
    until(lambda: "state" not in herd.volume("db"), 30, what="the backup's record is gone", interval=0.3)


@contextlib.contextmanager
def watched_restic(herd: Standbys, folder: pathlib.Path) -> Iterator[None]:
    """On each host, restic waits for 20 s before a check. It lists its commands in two files of the repository.

    While the repository has a file named locked, `restic forget` finds it locked.
    """
    folder.mkdir()
    (folder / "restic").write_text("""#!/bin/sh
        echo "$1" >>"$RESTIC_REPOSITORY/tried"
        [ "$1" != check ] || sleep 20
        [ "$1" != forget ] || [ ! -e "$RESTIC_REPOSITORY/locked" ] || { echo "repository is already locked" >&2; exit 1; }
        /usr/bin/restic "$@" && echo "$1" >>"$RESTIC_REPOSITORY/done"
    """)
    (folder / "restic").chmod(0o755)
    with contextlib.ExitStack() as mounts:
        for host in herd.hosts.values():
            host.run(*beside_the_daemon(host), "mount", "--bind", folder, "/usr/local/bin")
            mounts.callback(host.run, *beside_the_daemon(host), "umount", "--lazy", "/usr/local/bin")
        yield


def break_a_restore_on(herd: Standbys, name: str, volume: str, second: str, *options: str) -> None:
    """The second volume's folder cannot be renamed while it is a mount point."""
    host = herd.hosts[name]
    inside, folder = beside_the_daemon(host), host.directory / f"data/volumes/{second}/_data"
    host.run(*inside, "mount", "--bind", folder, folder)
    try:
        assert f"the restore was interrupted at {second}" in herd.dockherd("volume", "restore", "-y", volume, *options, check=False).err
    finally:
        host.run(*inside, "umount", "--lazy", folder)


def break_a_restore(herd: Standbys, volume: str, second: str) -> None:
    break_a_restore_on(herd, herd.volume(volume)["host"], volume, second)
    until(lambda: herd.volume(volume)["state"] == "unavailable", 30, interval=0.3)


@pytest.mark.old_docker
@pytest.mark.main
def test_a_backup_is_of_one_moment_and_is_restored_when_its_host_is_lost(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    standbys.write("db", user="bob", **{"dockherd.standby": "0", "dockherd.backup": "@yearly"})
    assert "there is no secret dockherd-backup" in standbys.dockherd("volume", "backup", "db", check=False).err
    give_repository(standbys, tmp_path / "repository")
    listed = standbys.dockherd("volume", "snapshots", "-q")
    assert listed.lines == [] and "there is no repository" in listed.err
    assert "there is no volume" in standbys.dockherd("volume", "backup", "db", user="dora", check=False).err
    standbys.docker("exec", "db", "sh", "-c", "chown 70:71 /a; chmod 750 /a")
    snapshot = standbys.dockherd("volume", "backup", "db", user="bob").text
    rows = restic(tmp_path / "repository", "dump", snapshot, "/dockherd/volumes/db/rows").count("row")
    assert standbys.dockherd("volume", "snapshots", "-q", user="dora").lines == []

    standbys.off("host1")
    assert standbys.dockherd("volume", "restore", "-y", "db", "--to", "host2", user="bob").lines == ["db", "db-log"]
    assert running(standbys.hosts["host2"]) == ["db"] and until(lambda: standbys.starts("db")[1:])[0][0] == rows
    assert standbys.docker("exec", "db", "stat", "-c", "%u:%g %a", "/a").text == "70:71 750"
    standbys.repair()
    assert standbys.kept("db")["host"] == "host1"


@pytest.mark.long  # The first test has backup and restore.
@pytest.mark.parametrize("standby", ["0", "1"])
def test_a_restore_stops_and_starts_the_containers(standbys: Standbys, tmp_path: pathlib.Path, standby: str) -> None:  # noqa: F811
    give_repository(standbys, tmp_path / "repository")
    standbys.write("db", **{"dockherd.standby": standby})
    (tmp_path / "repository").rmdir()
    assert "has no folder" in standbys.dockherd("volume", "backup", "db", check=False).err
    (tmp_path / "repository").mkdir()
    snapshot = standbys.dockherd("volume", "backup", "db").text
    rows = restic(tmp_path / "repository", "dump", snapshot, "/dockherd/volumes/db/rows").count("row")
    standbys.docker("run", "-d", "--rm", "--name", "passing", "-v", "db:/a", "busybox", "sleep", "600")
    assert "passing is using the volume: stop it first" in standbys.dockherd("volume", "restore", "-y", "db", check=False).err
    standbys.docker("rm", "-f", "passing")

    assert "stopping its containers" in standbys.dockherd("volume", "restore", "-y", "db").err
    assert running(standbys.hosts["host1"]) == ["db"] and until(lambda: standbys.starts("db")[1:])[0][0] == rows
    assert read_volume(standbys.hosts["host1"], standbys.kept("db")["name"], "rows").count("row") > rows


@pytest.mark.long  # The first test has backup and restore.
def test_an_admins_snapshot_is_not_restored_into_an_operators_volume(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    back_up_and_stop(standbys, tmp_path / "repository")
    standbys.docker("volume", "create", "--label=dockherd.owner=bob", "host1/copy")
    assert "belongs to the operator bob" in standbys.dockherd("volume", "restore", "-y", "db", "--as", "copy", check=False).err


@pytest.mark.long  # The first test has backup and restore.
def test_a_backup_waits_for_one_that_is_under_way(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    give_repository(standbys, tmp_path / "repository")
    standbys.write("db", **{"dockherd.standby": "0"})
    with ThreadPoolExecutor() as pool:
        snapshots = {done.text for done in pool.map(lambda _: standbys.dockherd("volume", "backup", "db"), range(2))}
    assert len(snapshots) == 2
    for snapshot in snapshots:
        assert "row" in restic(tmp_path / "repository", "dump", snapshot, "/dockherd/volumes/db/rows")


@pytest.mark.long  # The first test has backup and restore.
def test_a_failover_does_not_undo_a_restore(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    give_repository(standbys, tmp_path / "repository")
    standbys.write("db")
    (host,) = standbys.current("db")
    standbys.dockherd("volume", "backup", "db")
    standbys.docker("exec", "db", "touch", "/a/mistake")
    standbys.current("db")
    standbys.dockherd("volume", "label", "db", "dockherd.standby.interval=1h")
    until(lambda: standbys.volume("db")["standbys"][0]["age"] > 3, 30, what="the rounds pause", interval=0.3)
    assert "would undo" not in standbys.dockherd("volume", "restore", "-y", "db").err
    standbys.off("host1")
    standbys.dockherd("failover", "-y", "db")
    assert standbys.docker("exec", "db", "ls", "/a").lines == ["rows", "starts"]
    assert "no snapshot of bd" in standbys.dockherd("volume", "snapshots", "bd").err
    assert "dockherd: --as must be" in standbys.dockherd("volume", "restore", "db", "--as", "db old", check=False).err

    (third,) = {"host2", "host3"} - {host}
    until(lambda: [each["state"] for each in standbys.volume("db")["standbys"]] == ["current"], 60, interval=0.3)
    standbys.repair()
    until(lambda: not standbys.volume("db")["former"], 60, interval=0.3)
    standbys.off(third)
    assert f"a failover to {third} would undo this" in standbys.dockherd("volume", "restore", "-y", "db").err


@pytest.mark.long  # The first test has backup and restore.
def test_a_restore_that_breaks_off_starts_nothing_and_spares_the_standby(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    give_repository(standbys, tmp_path / "repository")
    standbys.write("db")
    standbys.dockherd("volume", "backup", "db")
    rows, first = standbys.rows("db"), standbys.hosts["host1"]
    standbys.current("db")
    break_a_restore(standbys, "db", "db-log")
    assert running(first) == [] and "dockherd failover db" in standbys.docker("start", "db", check=False).err
    standbys.dockherd("failover", "-y", "db")
    standbys.docker("start", "db")
    assert until(lambda: standbys.starts("db")[1:])[0][0] >= rows


@pytest.mark.long  # The first test has backup and restore.
def test_a_service_s_task_starts_again_only_after_a_whole_restore(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    give_repository(standbys, tmp_path / "repository")
    standbys.docker("service", "create", "-q", "--name", "db", "--mount", "src=db,dst=/a", "--mount", "src=log,dst=/b", "busybox", "sh", "-c", WRITER)
    snapshot = standbys.dockherd("volume", "backup", "db").text
    rows = restic(tmp_path / "repository", "dump", snapshot, "/dockherd/volumes/db/rows").count("row")
    break_a_restore(standbys, "db", "log")
    agent = next(each for each in standbys.herd.agents if each.name == standbys.volume("db")["host"])
    agent.kill()
    agent.start()
    until(lambda: "a restore was interrupted" in standbys.dockherd("volume", "ls").err, 30, interval=0.3)
    throughout(lambda: not any(map(running, standbys.herd.hosts)), 15, what="no task runs", interval=0.3)
    standbys.dockherd("volume", "restore", "-y", "db")
    assert until(lambda: standbys.starts(standbys.docker("ps", "-q", "--filter", "name=db.1").text)[1:], 60, interval=0.3)[0][0] == rows
    standbys.docker("service", "rm", "db")
    until(lambda: not standbys.docker("ps", "-aq", "--filter", "name=db.1").text, 30, interval=0.3)


@pytest.mark.long  # The first test has backup and restore.
def test_a_stopped_container_does_not_run_on_half_a_restore(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    back_up_and_stop(standbys, tmp_path / "repository")
    first = standbys.hosts["host1"]
    break_a_restore(standbys, "db", "db-log")
    assert "a restore was interrupted" in standbys.docker("start", "db", check=False).err
    first.docker("start", "db")
    until(lambda: running(first) == [], 30, what="the agent stops what its daemon has started", interval=0.3)
    standbys.dockherd("volume", "restore", "-y", "db")
    until(lambda: running(first) == ["db"] and len(standbys.starts("db")) == 2, 30, interval=0.3)


@pytest.mark.long  # The first test has backup and restore.
@pytest.mark.parametrize("remedy", ["restore", "failover"])
def test_an_old_container_does_not_run_on_half_a_restore_of_a_lost_host_s_volume(
        standbys: Standbys, tmp_path: pathlib.Path, remedy: str) -> None:  # noqa: F811
    give_repository(standbys, tmp_path / "repository")
    standbys.write("db")
    (name,) = standbys.current("db")
    standbys.dockherd("volume", "backup", "db")
    standbys.off("host1")
    standbys.hosts[name].docker("create", "--name", "old", "-v", "db:/a", "-v", "db-log:/b", "busybox", "true")
    break_a_restore_on(standbys, name, "db", "db-log", "--to", name)
    assert "a restore was interrupted" in standbys.docker("start", "old", check=False).err
    standbys.docker("rm", "old")
    if remedy == "restore":
        standbys.dockherd("volume", "restore", "-y", "db", "--to", name)
    else:
        standbys.dockherd("failover", "-y", "db")
    assert running(standbys.hosts[name]) == ["db"]
    standbys.docker("restart", "db")


@pytest.mark.long  # The first test has backup and restore.
def test_a_restore_warns_when_the_herd_cannot_hold_the_containers(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    back_up_and_stop(standbys, tmp_path / "repository")
    standbys.away = {"host2", "host3"}  # So that host1 is asked from the beginning.
    for name in ("host2", "host3"):
        standbys.off(name)
    restored = standbys.dockherd("volume", "restore", "-y", "db")
    assert restored.lines == ["db", "db-log"] and "do not start its containers" in restored.err


@pytest.mark.long  # The first test has backup and restore.
def test_a_whole_restore_waits_for_the_hosts_of_its_record(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    give_repository(standbys, tmp_path / "repository")
    standbys.write("db", **{"dockherd.standby": "0"})
    # It ignores the signal, which leaves time to hold the helper before the exchange.
    standbys.docker("run", "-d", "--name", "slow", "--stop-timeout", "4", "-v", "db:/a", "busybox", "sleep", "600")
    standbys.dockherd("volume", "backup", "db")
    first, others = standbys.hosts["host1"], standbys.herd.agents[1:]
    begun = standbys.herd.action("restore-volume", "root", 0, name="db")
    until(lambda: running(first) == ["slow"], 60)
    helpers = first.docker("ps", "-q", "--filter", "name=dockherd-volumes-tool-").split()
    first.docker("pause", *helpers)
    until(lambda: running(first) == [], 30)
    throughout(lambda: not any(first.directory.glob("data/volumes/db-from-*")), 2, what="the exchange has not begun")
    for agent in others:
        agent.kill()
    first.docker("unpause", *helpers)

    def is_done() -> bool:
        return bool(standbys.herd.action("wait-volume", "root", 0, host="host1", operation=begun["operation"])["done"])
    throughout(lambda: not is_done(), 30, what="it waits")
    assert any(first.directory.glob("data/volumes/db-from-*")) and running(first) == []
    for agent in others:
        agent.start()
    until(is_done, 60)
    assert sorted(running(first)) == ["db", "slow"]


@pytest.mark.long  # The first test has backup and restore.
@pytest.mark.parametrize("user", ["root", "bob"])
def test_volumes_are_restored_after_their_container_was_removed(standbys: Standbys, tmp_path: pathlib.Path, user: str) -> None:  # noqa: F811
    give_repository(standbys, tmp_path / "repository")
    standbys.write("db", "-v", "/c", user=user, **{"dockherd.standby": "0"})
    snapshot = standbys.dockherd("volume", "backup", "db", user=user).text
    standbys.docker("rm", "-f", "db")
    until(lambda: "state" not in standbys.volume("db"), 30, what="the backup's record is gone", interval=0.3)
    owners = {name: row["owner"] for name, row in standbys.volumes().items() if not name.startswith("dockherd-storage-")}
    assert len(standbys.dockherd("volume", "restore", "-y", "db", user=user).lines) == 3
    assert read_volume(standbys.hosts["host1"], "db", "rows") == restic(tmp_path / "repository", "dump", snapshot, "/dockherd/volumes/db/rows").strip()
    assert owners.items() <= {name: row["owner"] for name, row in standbys.volumes().items()}.items()


@pytest.mark.long  # The first test has backup and restore.
def test_an_anonymous_volume_that_a_restore_has_created_is_restored_again(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    give_repository(standbys, tmp_path / "repository")
    standbys.write("db", "-v", "/c", user="bob", **{"dockherd.standby": "0"})
    standbys.dockherd("volume", "backup", "db", user="bob")
    standbys.docker("rm", "-fv", "db")
    until(lambda: "state" not in standbys.volume("db"), 30, what="the backup's record is gone", interval=0.3)
    anonymous = max(standbys.dockherd("volume", "restore", "-y", "db", user="bob").lines, key=len)
    standbys.write("db", "-v", f"{anonymous}:/c", user="bob", **{"dockherd.standby": "0"})
    assert anonymous in standbys.dockherd("volume", "restore", "-y", "db", user="bob").lines
    assert running(standbys.hosts["host1"]) == ["db"]


@pytest.mark.long  # The first test has what operators see.
def test_an_operator_neither_freezes_nor_stops_an_admin_s_container(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    give_repository(standbys, tmp_path / "repository")
    standbys.write("db", user="bob", **{"dockherd.standby": "0"})
    standbys.dockherd("volume", "backup", "db", user="bob")
    standbys.docker("run", "-d", "--init", "--name", "admins", "-v", "db:/a", "-v", "keys:/b", "busybox", "sleep", "600")
    started = standbys.docker("inspect", "-f", "{{.State.StartedAt}}", "admins").text
    for command in (["restore", "-y"], ["backup"]):
        until(lambda: "state" not in standbys.volume("db"), 30, what="the last record is gone", interval=0.3)
        assert "that are not yours" in standbys.dockherd("volume", *command, "db", user="bob", check=False).err
    assert standbys.docker("inspect", "-f", "{{.State.StartedAt}}", "admins").text == started


@pytest.mark.long  # The first test has what operators see.
@pytest.mark.parametrize("copies", [0, 1])
def test_an_operator_cannot_restore_into_another_s_anonymous_volume(standbys: Standbys, tmp_path: pathlib.Path, copies: int) -> None:  # noqa: F811
    give_repository(standbys, tmp_path / "repository")
    standbys.write("db", "-v", "/c", **{"dockherd.standby": str(copies)})
    if copies:
        standbys.current("db")
    anonymous = max(standbys.docker("inspect", "-f", "{{range .Mounts}}{{println .Name}}{{end}}", "db").lines, key=len)
    standbys.write("mine", user="bob", **{"dockherd.standby": "0"})
    standbys.dockherd("volume", "backup", "mine", user="bob")
    assert f"{anonymous} is not yours" in standbys.dockherd("volume", "restore", "-y", "mine", "--as", anonymous, user="bob", check=False).err


@pytest.mark.long  # The first test has backup and restore; unit tests have the schedule and the rule.
def test_backups_follow_their_schedule_and_rule_and_a_new_herd_restores_them(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    repository = tmp_path / "repository"
    give_repository(standbys, repository)
    standbys.write("db", **{"dockherd.backup": "* * * * *", "dockherd.backup.keep": "last=1"})
    standbys.current("db")
    manual = standbys.dockherd("volume", "backup", "db").text
    first = until(lambda: standbys.volume("db")["backup"]["snapshot"], 120, what="a backup is made", interval=1)
    last = until(lambda: {standbys.volume("db")["backup"]["snapshot"]} - {first}, 120, what="another is made", interval=1).pop()
    assert {each["short_id"] for each in json.loads(restic(repository, "snapshots", "--json"))} == {manual, last}

    give_repository(standbys, repository, password="another one")
    assert "wrong password" in standbys.herd.told("backup-failed", 120)["text"]
    assert "overdue" in standbys.herd.told("backup-overdue", 120)["text"]
    assert "its backup has failed" in standbys.dockherd("doctor", check=False).out
    assert 'dockherd_backup_failing{volume="db, db-log"} 1' in standbys.herd.ask("mona", 0)("GET", "/metrics").text
    restic(repository, "check")

    with working_herd(1) as new:
        other = Standbys(new, tmp_path)
        give_repository(other, repository)
        assert other.dockherd("volume", "snapshots", "db", "-q").lines == [manual, last]
        other.dockherd("volume", "restore", "db", manual, "--as", "older")
        assert "docker compose adds no labels" in other.dockherd("volume", "restore", "db").err
        counts = [read_volume(new.hosts[0], name, "rows").count("row") for name in ("older", "db", "db-log")]
        assert 0 < counts[0] < counts[1] and counts[1] - counts[2] in (0, 1)
        assert "kept as db-from-host1-" in other.dockherd("volume", "restore", "-y", "db", manual).err
        assert read_volume(new.hosts[0], other.kept("db")["name"], "rows").count("row") == counts[1]


@pytest.mark.long  # The first test has a new repository.
def test_three_hosts_share_a_new_repository_and_do_not_prune_a_damaged_one(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    new, damaged = tmp_path / "new", tmp_path / "damaged"
    restic(damaged, "init")
    restic(damaged, "backup", __file__)
    lost = remove_a_pack(damaged)

    with watched_restic(standbys, tmp_path / "bin"):
        give_repository(standbys, new)
        for host in standbys.hosts:
            standbys.write(f"db-{host}", on=host, **{"dockherd.standby": "0"})
        for host in standbys.hosts:
            standbys.dockherd("volume", "label", f"db-{host}", "dockherd.backup=* * * * *", "dockherd.backup.keep=last=1")
        until(lambda: all(standbys.volume(f"db-{host}")["backup"]["snapshot"] for host in standbys.hosts), 240, interval=1)
        assert len(list((new / "keys").iterdir())) == 1
        assert json.loads(restic(new, "cat", "config", "--no-lock"))["version"] == 1
        assert [command for command in (new / "done").read_text().split() if command in ("check", "prune")] == ["check", "prune"]

        # All three back up in the same minute, so two of them finish while the third is still checking.
        # They wait for the lock to remove their old snapshots, and have to give that up when the check fails.
        (damaged / "locked").touch()
        give_repository(standbys, damaged)
        until(lambda: all(lost in " ".join(standbys.volume(f"db-{host}")["problems"]) for host in standbys.hosts), 240, interval=2)
        assert "prune" not in (damaged / "tried").read_text().split()
    until(lambda: "the repository's check failed" in standbys.dockherd("doctor", "--format", "{{.Text}}", check=False).out, 60, interval=2)


@pytest.mark.long  # The first test has backup and restore.
def test_damage_that_one_volume_finds_keeps_the_snapshots_of_all(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    repository = tmp_path / "repository"
    give_repository(standbys, repository)
    standbys.write("db", **{"dockherd.standby": "0", "dockherd.backup": "* * * * *", "dockherd.backup.keep": "last=1"})
    until(lambda: standbys.volume("db").get("backup", {}).get("snapshot"), 240, interval=1)
    assert standbys.volume("db")["problems"] == []

    # The check of db has passed for today. A volume that keeps all snapshots has a check of its own.
    lost = remove_a_pack(repository)
    standbys.write("archive", **{"dockherd.standby": "0", "dockherd.backup": "* * * * *", "dockherd.backup.keep": "all"})
    until(lambda: lost in " ".join(standbys.volume("archive").get("problems", [])), 240, interval=2)
    until(lambda: lost in " ".join(standbys.volume("db")["problems"]), 150, interval=2)
    snapshots = json.loads(restic(repository, "snapshots", "--json", "--no-lock"))
    assert sum("/dockherd/volumes/db" in snapshot["paths"] for snapshot in snapshots) >= 2


@pytest.mark.long  # The first test has backup and restore.
def test_sparse_files_and_the_labels_of_volumes_are_restored(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    give_repository(standbys, tmp_path / "repository")
    standbys.write("db", **{"dockherd.standby": "0"})
    standbys.docker("exec", "db", "sh", "-c", "truncate -s 100M /a/sparse; echo end >> /a/sparse; chmod 4750 /a/sparse; touch -d 2020-01-01 /a/sparse")
    look = ("exec", "db", "sh", "-c", "stat -c '%s %a %Y' /a/sparse; md5sum /a/sparse")
    before = standbys.docker(*look).out
    standbys.dockherd("volume", "backup", "db")
    standbys.dockherd("volume", "restore", "-y", "db")
    assert standbys.docker(*look).out == before and int(standbys.docker("exec", "db", "du", "-k", "/a/sparse").out.split()[0]) < 10_000

    standbys.dockherd("volume", "label", "db", "dockherd.standby=1")
    standbys.dockherd("backup", tmp_path / "herd.backup")
    standbys.dockherd("volume", "label", "db", "dockherd.standby-")
    assert "volume-labels/db: restored" in standbys.dockherd("restore", tmp_path / "herd.backup").lines
    standbys.current("db")
