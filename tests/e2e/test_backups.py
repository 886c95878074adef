"""Backups by the daemons' own restic: Debian 13's, and Debian 12's with the old Docker."""

import json
import pathlib
import subprocess

import pytest

from herdlab import until
from standby_herd import Standbys, read_volume, running, standby_hosts, standbys  # noqa: F401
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


@pytest.mark.old_docker
def test_a_backup_is_of_one_moment_and_is_restored_when_its_host_is_lost(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    standbys.write("db", user="bob", **{"dockherd.standby": "0", "dockherd.backup": "@yearly"})
    assert "there is no secret dockherd-backup" in standbys.dockherd("volume", "backup", "db", check=False).err
    give_repository(standbys, tmp_path / "repository")
    assert "there is no volume" in standbys.dockherd("volume", "backup", "db", user="dora", check=False).err
    standbys.docker("exec", "db", "sh", "-c", "chown 70:71 /a; chmod 750 /a")
    snapshot = standbys.dockherd("volume", "backup", "db", user="bob").text
    rows = restic(tmp_path / "repository", "dump", snapshot, "/dockherd/volumes/db/rows").count("row")
    assert standbys.dockherd("volume", "snapshots", "-q", user="dora").lines == []
    assert "db runs on the volume: stop it first" in standbys.dockherd("volume", "restore", "-y", "db", user="bob", check=False).err

    standbys.off("host1")
    assert standbys.dockherd("volume", "restore", "-y", "db", "--to", "host2", user="bob").lines == ["db", "db-log"]
    assert until(lambda: standbys.starts("db")[1:], 60, interval=0.3)[0][0] == rows and running(standbys.hosts["host2"]) == ["db"]
    assert standbys.docker("exec", "db", "stat", "-c", "%u:%g %a", "/a").text == "70:71 750"
    standbys.repair()
    assert standbys.kept("db")["host"] == "host1"


@pytest.mark.long  # The test above has backup and restore; unit tests have the schedule and the rule.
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
        other.dockherd("volume", "restore", "db")
        counts = [read_volume(new.hosts[0], name, "rows").count("row") for name in ("older", "db", "db-log")]
        assert 0 < counts[0] < counts[1] and counts[1] - counts[2] in (0, 1)
        assert "kept as db-from-host1-" in other.dockherd("volume", "restore", "-y", "db", manual).err
        assert read_volume(new.hosts[0], other.kept("db")["name"], "rows").count("row") == counts[1]
