"""Containers get newer images, one after the other, and keep the old one when the new one fails."""

import pathlib
import signal
import time

import pytest

from docker_cli import Cli
from herdlab import until
from herdlab.image import busybox_tar, image_archive
from moving_herd import Moving, containers, moving, three  # noqa: F401
from test_linked_shop import COMPOSE, Asking

SHOP = "echo shop > /tmp/index.html; exec httpd -f -p 80 -h /tmp"


def release(moving: Moving, tag: str, number: int, script: str = SHOP, **settings: object) -> None:
    archive = image_archive(tag, busybox_tar(), Cmd=["sh", "-c", script], Env=[f"RELEASE={number}", "STAGE=none"],
                            StopSignal="SIGKILL", day=number, **settings)
    assert moving.herd[2].request("POST", "/images/load", archive).status == 200


def shop(moving: Moving, name: str, *options: str, image: str = "shop:1") -> None:
    moving.docker("run", "-d", "--name", name, "-l", "app=shop", "-e", "constraint:node==~host1", "-e", "STAGE=test",
                  *options, image)


def test_a_web_server_is_updated_without_a_lost_request(moving: Moving, tmp_path: pathlib.Path) -> None:
    release(moving, "shop:1", 1)
    release(moving, "shop:2", 2)
    moving.old.docker("rmi", "shop:2")
    for network in ("front", "back"):
        moving.docker("network", "create", network)
    shop(moving, "web", "--network", "front", "-l", "dockherd.http=shop.example.org")
    moving.docker("network", "connect", "back", "web")
    asking = Asking(moving.third, tmp_path)
    try:
        until(lambda: asking.during(0, time.time())[0] > 20, 20)
        began = time.time()
        assert moving.dockherd("update", "web", "--image", "shop:2").text == "web: updated to shop:2"
        answered, lost = asking.during(began, time.time())
    finally:
        asking.stop()
    assert answered > 20 and lost == []
    assert moving.shell("web", "echo $RELEASE $STAGE") == "2 test"
    assert set(moving.inspect("web")["NetworkSettings"]["Networks"]) == {"front", "back"}
    moving.comes_to(["web running"], [], [])


@pytest.mark.long  # The full run has it on the old Docker.
def test_all_whose_tag_has_moved_are_updated_with_their_volumes_and_ports(moving: Moving) -> None:
    release(moving, "shop:1", 1, Volumes={"/data": {}})
    shop(moving, "db", "-p", "9400:80", "--restart", "always")
    shop(moving, "moved")
    moving.run("other")
    moving.shell("db", "echo kept > /data/note")
    moving.shell("moved", "rm /bin/vi")
    moving.dockherd("move", "moved", "--to", "host2")
    assert "all have their current images" in moving.dockherd("update", "--all").err
    release(moving, "shop:1", 2, Volumes={"/data": {}})
    assert "its host's port 9400" in moving.dockherd("update", "--all", "--dry-run").out
    moving.shell("db", "touch /loose")
    ended = moving.dockherd("update", "--all")
    assert "db: it was down for" in ended.err and "are dropped, as /loose" in ended.err
    assert sorted(ended.lines) == ["db: updated to shop:1", "moved: updated to shop:1"]
    assert moving.shell("db", "echo $RELEASE $(cat /data/note)") == "2 kept"
    assert moving.shell("moved", "echo $RELEASE $STAGE") == "2 test"
    assert moving.inspect("db")["HostConfig"]["RestartPolicy"]["Name"] == "always"
    assert moving.dockherd("update", "db").text == "db: has the current shop:1"


@pytest.mark.parametrize("order", ["start-first", "stop-first"])
def test_an_image_that_fails_is_taken_back_and_goes_no_further(moving: Moving, order: str) -> None:
    release(moving, "shop:1", 1)
    release(moving, "shop:2", 2, Healthcheck={"Test": ["CMD", "false"], "Interval": 10**8})
    for name in ("one", "two"):
        shop(moving, name, "-v", "/data", "-l", f"dockherd.order={order}")
    moving.shell("one", "echo kept > /data/note")
    ended = moving.dockherd("update", "one", "two", "--image", "shop:2", check=False)
    assert ended.code == 1 and "one: not updated: it did not become healthy" in ended.err and "two: left as it is" in ended.err
    moving.comes_to(["one running", "two running"], [], [])
    assert moving.shell("one", "echo $RELEASE $(cat /data/note)") == "1 kept"


@pytest.mark.long  # The simulation has an update that is cancelled.
@pytest.mark.parametrize("ending, last_release", [(signal.SIGKILL, "2"), (signal.SIGINT, "1")])
def test_a_rolling_update_outlives_its_client_but_not_ctrl_c(moving: Moving, ending: int, last_release: str) -> None:
    release(moving, "shop:1", 1)
    release(moving, "shop:2", 2)
    for name in ("one", "two"):
        shop(moving, name)

    def states() -> set[str]:
        return {row["state"] for row in moving.herd[1].action("list-updates").json["moves"]}

    with moving.dockherd.begin("update", "one", "two", "--image", "shop:2") as client:
        until(lambda: "moving" in states(), 60)
        client.signal(ending)
        client.wait()
    until(lambda: not states() & {"moving", "planned"}, 60)
    assert [moving.shell(name, "echo $RELEASE") for name in ("one", "two")] == ["2", last_release]


@pytest.mark.long  # test_services has an update that loses its leader.
def test_a_failing_update_is_taken_back_by_the_next_agent(moving: Moving) -> None:
    release(moving, "shop:1", 1)
    release(moving, "shop:2", 2, Healthcheck={"Test": ["CMD", "false"], "StartPeriod": 10**12})
    shop(moving, "db", "-v", "data:/data")
    moving.herd[2].action("update-container", id="db", image="shop:2")
    new = until(lambda: moving.old.docker("ps", "-q", "--filter", "ancestor=shop:2"), 60)
    moving.herd[0].kill()
    moving.old.docker("kill", new)
    moving.herd.repair()
    moving.comes_to(["db running", f"db-superseded-{new} exited"], [], [])
    assert moving.shell("db", "echo $RELEASE") == "1"


@pytest.mark.long  # The first test has an update under load.
def test_an_update_onto_another_host_keeps_a_published_port_served(moving: Moving) -> None:
    release(moving, "shop:1", 1)
    release(moving, "shop:2", 2)
    shop(moving, "web", "-p", "9400:80")
    update = ("update", "web", "--image", "shop:2", "--no-interrupt")
    assert "it would have downtime" in moving.dockherd(*update, check=False).err
    moving.dockherd(*update, "--to", "host2")
    assert containers(moving.new) == ["web running"] and moving.shell("web", "echo $RELEASE") == "2"


@pytest.mark.long  # The test of a missed build has what a tag means.
def test_compose_goes_back_to_the_image_in_its_file(moving: Moving, tmp_path: pathlib.Path) -> None:
    release(moving, "shop:1", 1)
    release(moving, "shop:2", 2)
    file = tmp_path / "compose.yml"
    file.write_text("services: {web: {image: 'shop:1', container_name: web}}")
    compose = Cli(moving.herd[2], tmp_path, COMPOSE)
    compose("-f", file, "up", "-d")
    moving.dockherd("update", "web", "--image", "shop:2")
    compose("-f", file, "up", "-d")
    assert moving.shell("web", "echo $RELEASE") == "1"


def test_a_host_that_has_missed_a_build_runs_what_the_tag_means(moving: Moving) -> None:
    def build(number: int) -> str:
        return moving.docker("build", "-t", "app:live", "-", stdin=f"FROM busybox\nENV RELEASE={number}").lines[-1]

    assert build(1) == "Successfully tagged app:live"
    moving.dockherd("unregister", "host1")
    build(2)
    moving.dockherd("register", "host1")
    ended = moving.docker("run", "--name", "app", "--network", "none", "-e", "constraint:node==host1", "app:live", "sh", "-c", "echo $RELEASE")
    assert ended.text == "2" and "host1 had another image under app:live" in ended.err
    assert moving.inspect("app")["Image"] == moving.inspect("app:live")["Id"]


@pytest.mark.long  # The test above has an image whose tag has moved.
def test_a_container_whose_image_has_lost_its_tag_moves(moving: Moving) -> None:
    release(moving, "shop:1", 1)
    shop(moving, "old")
    moving.shell("old", "echo kept > /note")
    release(moving, "shop:1", 2)
    moving.dockherd("drain", "host1", "--wait")
    moving.dockherd("register", "host1")
    assert moving.shell("old", "echo $RELEASE $(cat /note)") == "1 kept"
    moving.dockherd("update", "--all")
    assert moving.shell("old", "echo $RELEASE") == "2"


def missed_release(moving: Moving) -> None:
    """app runs on host1, which was out of the pool when shop:1 came to mean release 3."""
    release(moving, "shop:1", 2)
    shop(moving, "app")
    moving.dockherd("unregister", "host1")
    release(moving, "shop:1", 3)
    moving.dockherd("register", "host1")


@pytest.mark.long  # The test of a missed build has what a tag means.
def test_an_update_goes_by_what_the_tag_means_in_the_herd(moving: Moving) -> None:
    missed_release(moving)
    moving.dockherd("update", "--all")
    assert moving.shell("app", "echo $RELEASE") == "3"


@pytest.mark.long  # test_a_container_whose_image_has_lost_its_tag_moves has such a move.
def test_a_move_does_not_give_a_tag_back_to_an_outdated_image(moving: Moving) -> None:
    missed_release(moving)
    moving.new.docker("rmi", "shop:1")
    moving.dockherd("move", "app", "--to", "host2")
    assert moving.shell("app", "echo $RELEASE") == "2"
    assert "RELEASE=3" in moving.inspect("shop:1")["Config"]["Env"]
    release(moving, "shop:1", 1)
    moving.dockherd("update", "app")
    assert moving.shell("app", "echo $RELEASE") == "1", "the tag was given back to an older image"


@pytest.mark.long  # The unit tests of tag_meaning tell the architectures apart.
def test_a_move_keeps_the_platform(moving: Moving) -> None:
    archive = image_archive("foreign:1", busybox_tar(), architecture="arm64")
    assert moving.herd[2].request("POST", "/images/load", archive).status == 200
    moving.docker("create", "--name", "app", "--platform", "linux/arm64", "-e", "constraint:node==~host1", "foreign:1")
    moving.dockherd("move", "app", "--to", "host2")
    assert "linux/arm64" in moving.new.docker("inspect", "-f", '{{index .Config.Labels "dockherd.asked"}}', "app")
