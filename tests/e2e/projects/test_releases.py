"""Good, broken and concurrent releases of a project, on real daemons."""

import json
import pathlib
from collections.abc import Iterator
from typing import Any

import pytest

from herdlab import throughout, until
from service_clients import Clients, serves
from swarming import IDLE, SERVER, Swarm, plain, uninitialized  # noqa: F401

QUICK = {"update_config": {"monitor": "1s"}, "rollback_config": {"monitor": "1s"}}
AFTER_MIGRATION = {"migrate": {"condition": "service_completed_successfully"}}


def service(script: str, **keys: object) -> dict[str, object]:
    return {"image": "busybox", "command": ["sh", "-c", script.replace("$", "$$")], "deploy": QUICK, **keys}


class Shop:
    def __init__(self, swarm: Swarm, folder: pathlib.Path) -> None:
        self.swarm, self.dockherd, self.folder = swarm, swarm.dockherd(), folder

    def write(self, services: dict[str, Any], password: str = "right", place: str = "a") -> pathlib.Path:
        folder = self.folder / place / "shop"
        folder.mkdir(parents=True, exist_ok=True)
        (folder / "password").write_text(password)
        (folder / "compose.yaml").write_text(json.dumps({"services": services, "volumes": {"rows": {}}, "secrets": {"password": {"file": "password"}}}))
        return folder

    def up(self, services: dict[str, Any], *options: str, password: str = "right", code: int = 0) -> str:
        ended = self.dockherd("up", self.write(services, password), *options, check=False, timeout=300)
        assert ended.code == code, ended
        return str(ended.out + ended.err)

    def shell(self, name: str, script: str) -> str:
        return self.swarm.shell(self.swarm.runs_on(f"shop_{name}", "*")[0], script)

    def task_ids(self, name: str) -> set[str]:
        return {task["ID"] for task in self.swarm.tasks(f"shop_{name}")}

    def outcomes(self) -> list[str]:
        return list(self.dockherd("releases", "-p", "shop", "--format", "{{.Outcome}}").lines)


@pytest.fixture
def shop(plain: Swarm, tmp_path: pathlib.Path) -> Iterator[Shop]:
    yield Shop(plain, tmp_path)
    plain.herd.repair()
    plain.dockherd()("down", "shop", "--volumes")


def application(version: str, migration: str = "") -> dict[str, Any]:
    """Each migration that succeeds leaves its version in /rows/log. The web service of version "bad" crashes."""
    shared = {"environment": {"RELEASE": version}, "secrets": ["password"]}
    return {
        "db": service(IDLE, volumes=["rows:/rows"]),
        "migrate": service(f"{migration} grep -q right /run/secrets/password || {{ echo access denied; exit 1; }}; echo $RELEASE >> /rows/log",
                           volumes=["rows:/rows"], **shared),
        "web": service(f"[ $RELEASE != bad ] || {{ echo Traceback; exit 3; }}; {IDLE}", depends_on=AFTER_MIGRATION, **shared),
        "worker": service(IDLE, **shared),
    }


@pytest.mark.main
def test_a_release_succeeds_or_goes_back_as_a_whole(shop: Shop) -> None:
    assert "shop: ready, 3 containers run" in shop.up(application("1"))
    assert shop.dockherd("ls", "--format", "{{.Running}}").text == "3/3"
    web = shop.task_ids("web")
    assert "| access denied" in shop.up(application("1"), password="wrong", code=1)
    assert "| Traceback" in shop.up(application("bad"), code=1)
    assert shop.task_ids("web") == web and shop.shell("worker", "echo $RELEASE; cat /run/secrets/password") == "1\nright"
    assert "nothing has changed" in shop.up(application("1"))
    shop.up(application("2"), password="right again")
    assert "data is not rolled back" in shop.dockherd("rollback", "shop").err
    assert shop.shell("web", "echo $RELEASE; cat /run/secrets/password") == "1\nright"
    assert shop.shell("db", "cat /rows/log").split() == ["1", "bad", "2"]
    assert shop.outcomes() == ["succeeded", "rolled back", "rolled back", "succeeded", "current"]
    shown = {user: shop.swarm.herd.ask(user)("GET", "/projects/shop").text for user in ("vera", "mona", "bob")}
    assert [user for user, text in shown.items() if "Traceback" in text] == ["vera"]


@pytest.mark.long  # The first test has a rollback.
def test_going_back_uses_the_image_that_the_tag_meant_then(shop: Shop) -> None:
    def build(script: str) -> None:
        shop.swarm.docker("build", "-t", "app", "-", stdin=f"FROM busybox\nCMD {json.dumps(['sh', '-c', script])}")

    services = {"app": {"image": "app", "volumes": ["rows:/rows"], "deploy": QUICK}}
    build(f"echo 1 > /version; {IDLE}")
    shop.up(services)
    build("echo broken; exit 1")
    assert "| broken" in shop.up(services, code=1) and shop.shell("app", "cat /version") == "1"
    build(f"echo 2 > /version; {IDLE}")
    shop.up(services)
    shop.swarm.docker("image", "prune", "--force")
    shop.dockherd("rollback", "shop", 1)
    assert shop.shell("app", "cat /version") == "1"


@pytest.mark.long  # The simulation has concurrent releases and leaders that die.
def test_releases_take_turns_and_outlive_the_client_and_the_leader(shop: Shop) -> None:
    shop.up(application("1"))
    held = application("2", "until [ -e /rows/go ]; do sleep 1; done;")
    with shop.dockherd.begin("up", shop.write(held, "right again", "b")) as first:
        first.expect("migrate: ").expect("it waits for shop_migrate")
    shop.swarm.docker("kill", shop.swarm.tasks("shop_web")[0]["Status"]["ContainerStatus"]["ContainerID"])
    until(lambda: shop.swarm.tasks("shop_web")[0]["Status"].get("Restarts"), 60)
    assert shop.shell("web", "cat /run/secrets/password") == "right"
    with shop.dockherd.begin("up", shop.write(application("3"))) as second:
        second.expect("release 2 by root is in progress")
        shop.swarm.herd.agents[0].stop()
        shop.swarm.herd.agents[0].start()
        until(lambda: shop.shell("db", "touch /rows/go") == "", 60)
        assert second.outcome().code == 0, second.outcome()
    assert shop.shell("db", "cat /rows/log").split() == ["1", "2", "3"] and shop.outcomes() == ["succeeded", "succeeded", "current"]


@pytest.mark.long  # Unit tests have when a task is ready.
def test_no_request_goes_to_a_task_before_its_port_opens(shop: Shop) -> None:
    def site(version: str, delay: int) -> dict[str, Any]:
        return {"web": service(f"sleep {delay}; {SERVER}", environment={"RELEASE": version}, ports=["8090:80"], labels={"dockherd.http": "shop.example.org"})}

    shop.up(site("1", 0))
    until(lambda: serves(shop.swarm, 80) and serves(shop.swarm, 8090), 30)
    with Clients(shop.swarm) as clients:
        assert "accepts no connections on port 80" in shop.up(site("2", 15))
        until(lambda: "2" in clients.answers, 30)
        shop.dockherd("rollback", "shop")
    assert set(clients.answers) == {"1", "2"}


@pytest.mark.long  # Unit tests have these decisions.
def test_a_slow_start_is_not_killed_and_a_stale_pid_file_is_left_behind(shop: Shop) -> None:
    check = {"test": "test -e /ready", "interval": "1s", "retries": 1}
    said = shop.up({"slow": service(f"echo start >> /starts; sleep 12; touch /ready; {IDLE}", healthcheck=check),
                    "locked": service(f"mkdir /pid || exit 1; {IDLE}"), "silent": service(IDLE, ports=["8090:80"])})
    assert "its health check has not passed yet" in said and shop.shell("slow", "cat /starts") == "start"
    assert "warning: silent: it accepts no connections on port 80" in said
    before = shop.swarm.docker("ps", "-qf", "name=shop_locked").text
    shop.swarm.docker("kill", before)
    until(lambda: shop.swarm.docker("ps", "-qf", "name=shop_locked").text not in ("", before), 90, interval=1)


@pytest.mark.long  # It waits until the herd gives up.
def test_a_first_release_that_crashes_fails_every_time(shop: Shop) -> None:
    for _ in range(2):
        said = shop.up({"app": service("echo oops; exit 3")}, "--wait", code=1)
        assert "non-zero exit (3)" in said and "| oops" in said
    throughout(lambda: shop.dockherd("ls", "--format", "{{.State}}").text != "ready", 5)
    shop.up({"app": service(IDLE)})
    assert shop.outcomes() == ["failed", "failed", "current"]


@pytest.mark.long  # Unit tests have the risks.
def test_likely_mistakes_are_asked_about_and_refused_in_strict_mode(shop: Shop) -> None:
    services = {"db": service(f"httpd; {IDLE}", volumes=["rows:/rows"], labels={"dockherd.http": "shop.example.org"})}
    shop.up(services)
    for arguments, risk in (((shop.write(services), "-p", "staging"), "which shop_db serves"),
                            ((shop.write(services), "--scale", "db=2"), "several replicas of db"),
                            ((shop.write({"blog": service(IDLE)}, place="blog"),), "this removes shop_db")):
        refused = shop.dockherd("up", *arguments, "--strict", check=False)
        assert refused.code == 1 and risk in refused.err and risk in shop.dockherd("up", *arguments, "--dry-run").err
    for command in (("up", shop.write(services), "-p", "staging"), ("scale", "shop/db=2"), ("down", "shop", "-v")):
        with shop.dockherd.terminal(*command) as terminal:
            terminal.expect("Continue")
            terminal.type("n\n")
            assert terminal.wait() == 1
    assert shop.outcomes() == ["current"] and shop.dockherd("ls", "--format", "{{.Name}} {{.Running}}").text == "shop 1/1"


@pytest.mark.long  # test_up.py scales a project.
def test_a_service_is_scaled_restarted_and_stopped_as_a_whole(shop: Shop) -> None:
    shop.up({"web": service(f"hostname; {IDLE}")})
    with shop.dockherd.begin("logs", "-f", "shop") as logs:
        logs.expect("| web-1")
        shop.dockherd("scale", "shop/web=2")
        assert len(logs.expect("| web-2").lines) == 2
    before = shop.task_ids("web")
    assert "shop/web: ready, 2 containers run" in shop.dockherd("restart", "shop/web").out and not before & shop.task_ids("web")
    shop.dockherd("stop", "shop/web")
    assert not shop.task_ids("web") and not [name for name in shop.swarm.containers() if "shop_web" in name]
    assert "2 containers run" in shop.dockherd("start", "shop").out
