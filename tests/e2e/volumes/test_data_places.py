"""No container starts on an empty volume unasked while its data is on another host."""

import json
import pathlib

import pytest

from docker_cli import Cli, on
from herdlab import throughout, until
from moving_herd import Moving, containers, moving, three  # noqa: F401
from test_linked_shop import COMPOSE


def write(moving: Moving, index: int, mount: str, text: str) -> None:
    """At that host's daemon, behind the herd's back."""
    moving.herd.hosts[index].docker("run", "--rm", "--network", "none", "-v", f"{mount}:/d", "busybox", "sh", "-c", f"echo {text} > /d/note")


def read(moving: Moving, mount: str, *options: str) -> tuple[str, str]:
    """What a new container finds, and what the docker command says beside it."""
    ended = moving.docker("run", "--rm", "--network", "none", "-v", f"{mount}:/d", *options, "busybox", "cat", "/d/note", check=False)
    return ended.text, ended.err


def test_data_comes_before_a_soft_rule_and_a_hard_rule_against_it_is_warned_of(moving: Moving) -> None:
    moving.docker("volume", "create", "rows")
    moving.run("db", "-v", "rows:/d")
    moving.shell("db", "echo kept > /d/note")
    moving.dockherd("drain", "host1", "--wait")
    moving.dockherd("register", "host1")
    moving.docker("rm", "-f", "db")
    assert read(moving, "rows", "-e", "constraint:node==~host1") == ("kept", "")
    found, said = read(moving, "rows", *on(moving.old))
    assert found == "" and "on host1 the container does not get its contents" in said


def test_a_folder_that_one_container_has_written_is_found_by_the_next(moving: Moving) -> None:
    write(moving, 1, "/etc/docker/written-once", "kept")  # Hosts of a lab share most other folders.
    moving.docker("create", *on(moving.new), "busybox")  # So host2 is not the emptiest.
    assert read(moving, "/etc/docker/written-once") == ("kept", "")


def test_doctor_tells_of_two_contents_and_one_command_chooses(moving: Moving) -> None:
    moving.docker("volume", "create", "--label", "dockherd.home=host1", "rows")
    write(moving, 0, "rows", "first")
    write(moving, 1, "rows", "second")
    assert "dockherd volume keep HOST/rows" in moving.dockherd("doctor", check=False).out
    moving.docker("create", "--name", "user", *on(moving.old), "-v", "rows:/d", "busybox")
    assert "user mounts rows on host1" in moving.dockherd("volume", "keep", "-y", "host2/rows", check=False).err
    moving.docker("rm", "user")
    assert "rows is empty on host3, and has data on host1, host2" in moving.dockherd("volume", "keep", "-y", "host3/rows", check=False).err
    assert "add --yes" in moving.dockherd("volume", "keep", "host2/rows", check=False).err
    assert moving.dockherd("volume", "keep", "-y", "host2/rows").err == "emptied rows on host1\n"
    assert read(moving, "rows") == ("second", "")
    assert moving.herd[2].get("/volumes/rows").json["Home"] == "host2"
    assert "rows" not in moving.dockherd("doctor", check=False).out
    assert moving.docker("volume", "ls", "-q").lines == ["rows"]
    moving.docker("volume", "prune", "-f", *moving.docker.named_volumes_too())
    assert not any(host.docker("volume", "ls", "-q") for host in moving.herd.hosts)


@pytest.mark.long  # The full run has it on the old Docker.
def test_a_drain_takes_along_shared_volumes_unused_ones_and_networks(moving: Moving) -> None:
    moving.run("writer", "-v", "shared:/d", script="while :; do echo line >> /d/log; sleep 0.1; done")
    moving.run("reader", "-v", "shared:/d:ro")
    write(moving, 0, "unused", "kept")
    moving.old.docker("network", "create", "only-here")
    assert "together moves both" in moving.dockherd("move", "reader", check=False).err
    before = int(moving.shell("reader", "wc -l < /d/log"))
    moving.dockherd("drain", "host1", "--to", "host2", "--wait")
    moving.comes_to([], ["reader running", "writer running"], [])
    after = int(moving.shell("reader", "wc -l < /d/log"))
    assert after >= before > 0
    until(lambda: int(moving.shell("reader", "wc -l < /d/log")) > after, 30, what="both have one volume again")
    assert moving.new.docker("run", "--rm", "-v", "unused:/d", "busybox", "cat", "/d/note") == "kept"
    assert "only-here" in moving.new.docker("network", "ls")
    moving.dockherd("register", "host1")
    assert read(moving, "unused") == ("kept", "")


@pytest.mark.long  # The test of two contents has the command that chooses.
def test_an_empty_start_is_told_until_somebody_chooses(moving: Moving) -> None:
    def run(name: str, policy: str, *options: str) -> str:
        return moving.docker("run", "-d", "--name", name, "-e", "constraint:node==~host1", "-e", f"reschedule:{policy}", "--network", "none",
                             "--stop-signal", "KILL", "-l", "com.docker.compose.project=shop", *options, "busybox", "sleep", "3600").err

    assert "reschedule:if-stateless" in run("db", "on-node-failure", "-v", "rows:/d")
    assert run("waits", "if-stateless", "-v", "other:/d") == run("web", "if-stateless") == ""
    assert "the volume at /d" in run("cache", "on-node-failure", "-v", "/d")
    moving.shell("db", "echo kept > /d/note")
    old_cache = moving.inspect("cache")["Id"][:12]
    old = moving.inspect("db")["Id"]
    until(lambda: len(moving.docker("ps", "-q").lines) == 4, 30)
    throughout(lambda: moving.inspect("db")["Id"] == old, 1)  # Meanwhile the others hear how to make them.
    moving.old.off()
    until(lambda: sorted(containers(moving.new) + containers(moving.third)) == ["cache running", "db running", "web running"], 60)
    until(lambda: "its data is on host1" in moving.warnings()["db"] and f"docker rm {old_cache}" in moving.warnings()["cache"], 30)
    assert sum(int(agent.get("/metrics").text.partition("\ndockherd_data_warnings ")[2].split()[0]) for agent in moving.herd.agents[1:]) == 2
    moving.old.on()
    moving.herd.repair()
    retired = f"db-superseded-{old[:12]}"
    until(lambda: retired in moving.warnings() and len([each for each in containers(moving.old) if "superseded" in each]) == 3, 60)
    compose_sees = moving.docker("ps", "-a", "--filter", "label=com.docker.compose.project=shop", "--format", "{{.Names}}").lines
    assert sorted(compose_sees) == ["cache", "db", "waits", "web"]
    moving.docker("start", "waits")
    moving.docker("rm", old_cache)
    moving.docker("container", "prune", "-f")
    moving.docker("volume", "prune", "-f", *moving.docker.named_volumes_too())
    assert containers(moving.old) == [f"{retired} exited", "waits running"]
    moving.dockherd("volume", "keep", "-y", "host1/rows")
    assert (moving.inspect("db")["Id"], moving.shell("db", "cat /d/note")) == (old, "kept")
    until(lambda: not moving.warnings(), 30)


def test_a_volume_of_a_forgotten_host_is_not_silently_empty(moving: Moving) -> None:
    moving.docker("volume", "create", "--label", "dockherd.home=host1", "rows")
    write(moving, 0, "rows", "kept")
    write(moving, 0, "only-there", "kept")
    moving.herd[0].kill()
    until(lambda: all(agent.nodes()["host1"]["state"] == "lost" for agent in moving.herd.agents[1:]), 30)
    moving.dockherd("forget", "host1", check=False)
    moving.docker("volume", "prune", "-f", *moving.docker.named_volumes_too())
    assert "volume rows is on host1" in read(moving, "rows")[1]
    assert "volume rows is on host1" in read(moving, "rows", *on(moving.new))[1]
    assert "host1 was forgotten, and may have one of that name" in read(moving, "only-there")[1]


@pytest.mark.long  # The unit tests of placement/data_places have the case of a host that does not answer.
def test_a_folder_that_only_a_lost_host_may_have_is_not_silently_empty(moving: Moving) -> None:
    write(moving, 0, "/etc/docker/written-away", "kept")
    moving.herd[0].kill()
    until(lambda: moving.herd[2].nodes()["host1"]["state"] == "lost", 30)
    assert "the folder /etc/docker/written-away is new and empty; host1 did not answer" in read(moving, "/etc/docker/written-away")[1]


@pytest.mark.long  # test_service_faults has a drain with a volume.
def test_a_drain_leaves_an_empty_volume_whose_data_is_elsewhere(moving: Moving) -> None:
    moving.docker("volume", "create", "--label", "dockherd.home=host1", "rows")
    moving.new.docker("create", "-v", "rows:/d", "busybox")
    assert moving.dockherd("drain", "host1", "--wait").lines == ["rows: is empty on this host"]


def test_a_host_is_named_with_a_network_and_a_volumes_create_answers_as_its_inspection(moving: Moving) -> None:
    moving.docker("network", "create", "host1/near")
    moving.docker("create", "--name", "member", "--net", "host1/near", "busybox")
    assert containers(moving.old) == ["member created"]
    made = moving.herd[1].request("POST", "/volumes/create", json.dumps({"Name": "rows"}), {"Content-Type": "application/json"}).json
    assert made == moving.herd[1].get("/volumes/rows").json


SHOP = """
services:
  db:
    image: busybox
    command: sleep 3600
    stop_signal: SIGKILL
    environment: ["RELEASE=%d"]
    labels: ["com.docker.swarm.reschedule-policies=[\\"on-node-failure\\"]"]
    container_name: db
    networks: [front, back]
    volumes: ["rows:/d"]
volumes:
  rows: {external: true}
networks: {front: {}, back: {}}
"""


@pytest.mark.long  # test_doctor_tells_of_two_contents_and_one_command_chooses has two contents.
def test_a_rescheduled_service_is_changed_by_compose_and_its_two_contents_stay_known(moving: Moving, tmp_path: pathlib.Path) -> None:
    def compose(release: int, *command: str) -> None:
        (tmp_path / "compose.yml").write_text(SHOP % release)
        Cli(moving.herd[2], tmp_path, COMPOSE)("-p", "shop", "-f", tmp_path / "compose.yml", *command)

    moving.docker("volume", "create", "--label", "dockherd.home=host1", "rows")
    moving.docker("network", "create", "later")
    compose(1, "up", "-d")
    moving.shell("db", "echo before > /d/note")
    moving.docker("network", "connect", "later", "db")
    moving.docker("network", "disconnect", "shop_back", "db")
    old = moving.inspect("db")["Id"]
    throughout(lambda: moving.inspect("db")["Id"] == old, 1)  # Meanwhile the others hear how to make it.
    moving.old.off()
    until(lambda: "db running" in containers(moving.new) + containers(moving.third), 60)
    assert set(until(lambda: moving.inspect("db"), 30)["NetworkSettings"]["Networks"]) == {"shop_front", "later"}
    assert "has to be back" in moving.dockherd("volume", "keep", "-y", "host1/rows", check=False).err
    compose(2, "up", "-d")
    moving.shell("db", "echo since > /d/note")
    until(lambda: "its data is on host1" in moving.warnings()["db"], 30)
    moving.old.on()
    moving.herd.repair()
    until(lambda: containers(moving.old) == [f"db-superseded-{old[:12]} exited"], 60)
    assert moving.shell("db", "echo $RELEASE $(cat /d/note)") == "2 since"
    moving.docker("rm", "-f", "db")
    found, said = read(moving, "rows")
    assert found == "before" and "nothing that was written since" in said
    moving.dockherd("volume", "keep", "-y", "host1/rows")
    assert containers(moving.old) == []
