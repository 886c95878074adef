"""Standby copies and failover on real daemons. test_standby_faults has faults at each step."""

import json
import pathlib
import signal
import time

import pytest

from herdlab import until
from herdlab.polling import throughout
from herdlab.recent import RecentClient
from standby_herd import OFTEN, WRITER, Standbys, read_volume, running, standby_hosts, standbys  # noqa: F401

PROJECT = f"""
services:
  db:
    image: busybox
    command: [sh, -c, {json.dumps(WRITER.replace("$", "$$"))}]
    volumes: ["rows:/a", "log:/b"]
    healthcheck: {{test: test -e /a/rows, interval: 1s}}
volumes:
  log:
  rows:
    labels: {{LABELS}}
"""


def deploy(herd: Standbys, folder: pathlib.Path, labels: str, check: bool = True) -> str:
    (folder / "compose.yaml").write_text(PROJECT.replace("LABELS", labels))
    return herd.dockherd("up", "-f", folder / "compose.yaml", "-p", "shop", check=check).err


def task_of(herd: Standbys) -> str:
    return until(lambda: herd.docker("ps", "-q", "--filter", "name=shop_db", "--filter", "status=running").text, 60, what="the task runs", interval=0.3)


@pytest.mark.old_docker
@pytest.mark.main
def test_a_container_starts_on_a_copy_of_one_moment_and_its_old_host_keeps_its_data(standbys: Standbys) -> None:  # noqa: F811
    old = standbys.hosts["host1"]
    standbys.docker("network", "create", "back", user="bob")
    standbys.write("db", "--restart", "always", "--network", "back", user="bob")
    rows = until(lambda: standbys.rows("db"))
    (host,) = standbys.current("db")
    assert "db" not in standbys.volumes("dora") and "has a standby: see" in standbys.dockherd("failover", "-y", "db", user="dora", check=False).err
    assert standbys.dockherd("volume", "ls", "--format", "{{.Name}} {{.Host}} {{.Standby}}", user="bob").lines[1].startswith(f"db-log host1 {host} (")
    assert f'dockherd_standby_age_seconds{{volume="db, db-log",standby="{host}"}}' in standbys.herd.ask("mona", 0)("GET", "/metrics").text
    refusal = standbys.docker("run", "-v", "db:/a", "-e", f"constraint:node=={host}", "busybox", "true", check=False).err
    assert "the volume db has a standby, and is on host1" in refusal

    standbys.off("host1")
    assert "its host host1 does not answer" in standbys.dockherd("doctor", check=False).out
    assert "everything written since then is lost" in standbys.dockherd("failover", "db", "--dry-run", user="bob").err
    assert "add --yes" in standbys.dockherd("failover", "db", user="bob", check=False).err and running(standbys.hosts[host]) == []
    assert standbys.dockherd("failover", "-y", "db", user="bob").out == f"db is on {host}\n"
    assert until(lambda: standbys.starts("db")[1:])[0][0] >= rows
    assert standbys.herd.told("volume-failover")["host"] == host
    assert standbys.current("db") == [({"host2", "host3"} - {host}).pop()]

    standbys.repair()
    kept = standbys.kept("db")
    assert (kept["host"], kept["owner"]) == ("host1", "bob") and running(old) == []
    assert read_volume(old, kept["name"], "rows").count("row") >= standbys.starts("db")[1][0]
    standbys.docker("volume", "prune", "-f", *standbys.docker_command().named_volumes_too())
    assert f"docker volume rm {kept['name']}" in standbys.dockherd("doctor", check=False).out
    # Without a running container, a new one still goes to the data.
    standbys.docker("rm", "-f", "db")
    assert len(standbys.docker("run", "--rm", "-v", "db:/a", "busybox", "cat", "/a/starts").lines) == 2


def test_a_service_gets_its_standby_from_a_changed_file_and_fails_over_by_itself(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    assert 'did you mean "dockherd.standby.interval"' in deploy(standbys, tmp_path, "dockherd.standby.intervall: 1s", check=False)
    deploy(standbys, tmp_path, "")
    deploy(standbys, tmp_path, "dockherd.standby: 1, dockherd.standby.interval: 1s, dockherd.failover: auto, dockherd.failover.after: 20s")
    (host,) = standbys.current("shop_rows")
    old = standbys.hosts[standbys.volume("shop_rows")["host"]]
    for name in ("shop/rows", "shop/db"):
        planned = standbys.dockherd("failover", name, "--dry-run")
        assert f"shop_rows: from {old.name}" in planned.out + planned.err
    # A round is no `docker pause`, which would make it unhealthy.
    throughout(lambda: "(healthy)" in old.docker("ps", "--filter", "name=shop_db"), 2, interval=0.3)
    rows = standbys.rows(task_of(standbys))
    standbys.current("shop_rows")

    old.cut()
    standbys.until_lost(old.name)
    until(lambda: running(standbys.hosts[host]) or not running(old), 60, what="the host that is cut off stops its task", interval=0.3)
    assert running(standbys.hosts[host]) == []
    assert standbys.herd.told("volume-failover")["automatic"] and running(old) == []
    assert until(lambda: standbys.starts(task_of(standbys))[2:])[0][0] >= rows

    standbys.repair()
    assert standbys.kept("shop_rows")["host"] == old.name and "shop_db" not in old.docker("ps", "-a")
    standbys.dockherd("down", "shop", "--volumes")


@pytest.mark.long  # The test before has labels that change.
def test_changed_labels_hold_at_once(standbys: Standbys) -> None:  # noqa: F811
    standbys.write("db", **{"dockherd.standby.interval": "1h"})
    until(lambda: [each["state"] for each in standbys.volume("db")["standbys"]] == ["current"], 60, interval=0.3)
    standbys.dockherd("volume", "label", "db", "dockherd.standby.interval=1s", "dockherd.standby.freeze=5s")
    standbys.current("db")
    standbys.dockherd("volume", "label", "db", "dockherd.standby.freeze-")
    assert standbys.dockherd("volume", "label", "db", "dockherd.standby=1").lines == ["dockherd.standby=1", "dockherd.standby.interval=1s"]
    assert standbys.dockherd("volume", "label", "db", "standby=1", check=False).err.startswith("dockherd: only the labels")


@pytest.mark.long  # Unit tests have the decision.
def test_a_failover_accepts_a_new_standby_as_soon_as_its_age_is_listed(standbys: Standbys) -> None:  # noqa: F811
    # The record follows the first round within a fraction of a second, so try several times.
    for name in ("one", "two", "three", "four"):
        standbys.write(name)
        (host,) = until(lambda name=name: [each["host"] for each in standbys.volume(name)["standbys"] if each["age"] is not None], 60,
                        what=f"{name} has a copy", interval=0.01)
        assert standbys.herd.action("failover", "root", standbys.asked, name=name, dry_run=True)["to"] == host


@pytest.mark.long  # Unit tests have the warning.
def test_a_volume_s_label_elsewhere_gives_a_warning(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    assert "dockherd.standby has no effect" in standbys.docker("create", "--label", "dockherd.standby=1", "busybox").err
    (tmp_path / "compose.yaml").write_text("services: {db: {image: busybox, init: true, command: sleep 600, labels: {dockherd.backup: '@daily'}}}")
    assert "dockherd.backup has no effect" in standbys.dockherd("up", "-f", tmp_path / "compose.yaml", "-p", "shop").err


@pytest.mark.long  # The first test has a volume that is kept.
def test_old_data_is_kept_although_another_volume_has_its_new_name(standbys: Standbys) -> None:  # noqa: F811
    old = standbys.hosts["host1"]
    standbys.write("db")
    standbys.current("db")
    began = int(time.time())
    taken = [time.strftime("db-from-host1-%Y%m%d-%H%M%S", time.gmtime(second)) for second in range(began, began + 180)]
    old.docker("run", "--rm", "--network", "none", *(f"--volume={name}:/v/{name}" for name in taken), "busybox", "sh", "-c",
               "for folder in /v/*; do echo other > $folder/file; done; sync")
    standbys.off("host1")
    standbys.dockherd("failover", "-y", "db")
    standbys.repair()
    kept = standbys.kept("db")["name"]
    assert kept.removesuffix("-2") in taken and read_volume(old, kept.removesuffix("-2"), "file") == "other"
    until(lambda: not standbys.volume("db")["former"], 30, interval=0.3)
    assert "row" in read_volume(old, kept, "rows")


@pytest.mark.long  # The first test has a failover.
def test_the_rest_of_a_compose_project_is_created_again_after_a_failover(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    (tmp_path / "compose.yaml").write_text("""
x-both: &both {image: busybox, init: true, command: sleep 600, restart: always, environment: ["constraint:node==~host1"]}
services: {db: {<<: *both, volumes: ["rows:/a"]}, web: *both}
volumes: {rows: {labels: {dockherd.standby: "1", dockherd.standby.interval: 1s}}}""")
    (tmp_path / ".docker").symlink_to(".")
    client, old = RecentClient(tmp_path, standbys.docker_command().environment["DOCKER_HOST"]), standbys.hosts["host1"]

    def compose(*arguments: str) -> str:
        return str(client("compose", "-p", "shop", *arguments).stdout)
    compose("up", "-d")
    compose("exec", "-T", "db", "touch", "/a/row")
    standbys.current("shop_rows")
    standbys.off("host1")
    standbys.dockherd("failover", "-y", "shop_rows")
    refusal = standbys.docker("create", "--name", "shop-web-1", "busybox", check=False).err
    assert "dockherd forget host1" in refusal and "You have to remove" not in refusal
    standbys.dockherd("forget", "host1")
    compose("up", "-d")
    assert compose("exec", "-T", "db", "ls", "/a") == "row\n" and compose("exec", "-T", "web", "echo", "runs") == "runs\n"

    standbys.repair()
    assert read_volume(old, standbys.kept("shop_rows")["name"], "row") == "" and "shop-db-1" not in running(old)
    until(lambda: "shop-web-1" in running(old), 30, what="the old one has started", interval=0.3)
    compose("up", "-d")
    assert sorted(name for host in standbys.herd.hosts for name in running(host)) == ["shop-db-1", "shop-web-1"]
    compose("down")


@pytest.mark.long  # The next test has a planned failover.
def test_a_failover_ends_when_the_service_s_task_runs(standbys: Standbys, tmp_path: pathlib.Path) -> None:  # noqa: F811
    deploy(standbys, tmp_path, "dockherd.standby: 1, dockherd.standby.interval: 1s")
    for is_lost in (False, True):
        (host,) = standbys.current("shop_rows")
        if is_lost:
            standbys.off(standbys.volume("shop_rows")["host"])
        standbys.dockherd("failover", "-y", "shop_db")
        assert [name.split(".")[0] for name in running(standbys.hosts[host])] == ["shop_db"]

    standbys.repair()
    standbys.kept("shop_rows")
    standbys.docker("swarm", "init", check=False)
    (host,) = standbys.current("shop_rows")
    standbys.off(standbys.volume("shop_rows")["host"])
    standbys.docker("service", "scale", "-d", "shop_db=0")
    assert standbys.dockherd("failover", "-y", "shop_rows").out.endswith(f" is on {host}\n")


def test_a_planned_failover_and_a_move_send_only_what_is_new(standbys: Standbys) -> None:  # noqa: F811
    standbys.write("db", **{"dockherd.standby": "0"})
    standbys.docker("exec", "db", "dd", "if=/dev/urandom", "of=/a/large", "bs=1M", "count=20")
    digest = standbys.docker("exec", "db", "md5sum", "/a/large").text
    assert "dockherd.standby=1" in standbys.dockherd("volume", "label", "db", "dockherd.standby=1").lines
    standbys.current("db")

    sent, rows = sum(each.sent() for each in standbys.herd.hosts), standbys.rows("db")
    assert "nothing is lost" in standbys.dockherd("failover", "-y", "db").err
    assert until(lambda: standbys.starts("db")[1:])[0][0] >= rows and running(standbys.hosts["host1"]) == []
    assert standbys.current("db") == ["host1"] and list(standbys.volumes()) == ["db", "db-log"]

    rows = standbys.rows("db")
    standbys.dockherd("move", "db")
    assert running(standbys.hosts["host1"]) == ["db"] and standbys.starts("db")[2][0] >= rows
    # The new standby's first copy may have begun. Each of three whole copies would be as much again.
    assert sum(each.sent() for each in standbys.herd.hosts) - sent < 40 << 20
    assert standbys.docker("exec", "db", "md5sum", "/a/large").text == digest
    assert standbys.current("db") != ["host1"] and standbys.volume("db")["host"] == "host1"


@pytest.mark.long  # The first test has a failover, and test_clusters shared files.
def test_a_cluster_s_files_fail_over_and_move(standbys: Standbys) -> None:  # noqa: F811
    standbys.herd.action("create-cluster", "bob", 0, name="lab", image="busybox", share="/files", host="host3")
    standbys.herd.cluster("lab", "ready")

    def note(text: str) -> list[str]:
        return standbys.docker("exec", "node-1.lab.bob", "sh", "-c", f"echo {text} >> /files/notes; cat /files/notes", user="bob").lines

    note("one")
    device = standbys.docker("exec", "node-1.lab.bob", "grep", " /files ", "/proc/self/mountinfo", user="bob").text.split()[2]
    assert pathlib.Path(f"/sys/class/bdi/{device}/read_ahead_kb").read_text() == "4096\n"
    with standbys.cordoned("host3"):
        try:
            standbys.dockherd("drain", "host1", "--wait")
            assert standbys.volume("cluster/lab.bob")["host"] == "host2" and note("two") == ["one", "two"]
        finally:
            standbys.dockherd("uncordon", "host1")
        standbys.dockherd("volume", "label", "cluster/lab", "dockherd.standby=1", "dockherd.standby.interval=1s", user="bob")
        assert standbys.current("cluster/lab.bob") == ["host1"]
    standbys.off("host2")
    standbys.dockherd("failover", "-y", "cluster/lab", user="bob")
    assert note("three") == ["one", "two", "three"]
    assert standbys.herd.cluster("lab", "ready")["home"] == "host1"


@pytest.mark.long  # Unit tests have the decisions.
@pytest.mark.parametrize("kind", ["container", "restarted container", "service"])
def test_a_failover_fails_if_the_program_crashes_on_its_new_host(standbys: Standbys, tmp_path: pathlib.Path, kind: str) -> None:  # noqa: F811
    script = "if [ -e /a/typo ]; then sleep 2; exit 7; fi; touch /a/rows /a/typo; trap exit TERM; sleep 3600 & wait"
    if kind == "service":
        (tmp_path / "compose.yaml").write_text(json.dumps({
            "services": {"db": {"image": "busybox", "command": ["sh", "-c", script], "volumes": ["rows:/a"]}}, "volumes": {"rows": {"labels": OFTEN}}}))
        standbys.dockherd("up", "-f", tmp_path / "compose.yaml", "-p", "shop")
    else:
        standbys.docker("run", "-d", "--name", "shop_db", "--restart", "no" if kind == "container" else "always", "-v", "shop_rows:/a",
                        "busybox", "sh", "-c", script)
        standbys.dockherd("volume", "label", "shop_rows", *(f"{key}={text}" for key, text in OFTEN.items()))
    (host,) = standbys.current("shop_rows")
    standbys.off(standbys.volume("shop_rows")["host"])
    failed = standbys.command()("failover", "-y", "shop_rows", check=False, timeout=120)
    assert (failed.code, failed.out) == (1, "")
    assert f"{host} has taken over, but shop_db" in failed.err and ("exit (7)" in failed.err or "restarts" in failed.err)


@pytest.mark.long  # test_release_accidents.py has Ctrl-C during a deploy.
def test_ctrl_c_says_that_the_failover_continues(standbys: Standbys) -> None:  # noqa: F811
    standbys.write("db")
    (host,) = standbys.current("db")
    with standbys.command().begin("failover", "-y", "db") as failover:
        failover.expect("nothing is lost").signal(signal.SIGINT)
        failover.expect("but the failover continues")
        assert failover.wait() == -signal.SIGINT
    until(lambda: running(standbys.hosts[host]) == ["db"], 60, interval=0.3)


@pytest.mark.long  # test_a_planned_failover_and_a_move_send_only_what_is_new has the move itself.
def test_a_dry_run_names_the_standby_s_host_even_if_another_is_emptier(standbys: Standbys) -> None:  # noqa: F811
    standbys.write("db")
    (host,) = standbys.current("db")
    for _ in range(3):
        standbys.docker("run", "-d", "--init", "-e", f"constraint:node=={host}", "busybox", "sleep", "600")
    for command in (("move", "db"), ("drain", "host1")):
        assert standbys.dockherd(*command, "--dry-run").lines[1].split()[:3] == ["db", "host1", host]
    standbys.dockherd("move", "db")
    assert standbys.volume("db")["host"] == host
