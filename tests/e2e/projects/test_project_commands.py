"""What projects have beside their services: steps before a start, one-off commands, schedules, actions for curl, and tokens for CI."""

import json
import signal

import pytest

from herdlab import until
from swarming import IDLE, plain, uninitialized  # noqa: F401
from test_releases import Shop, service, shop  # noqa: F401


def test_a_migration_precedes_its_service_and_a_command_runs_like_it(shop: Shop) -> None:
    def application(version: str) -> dict[str, object]:
        step = {"command": ["sh", "-c", "[ $$RELEASE != bad ] || { echo no such table; exit 1; }; echo $$RELEASE >> /rows/log"]}
        return {"web": service(f"cp /rows/log /seen; {IDLE}", environment={"RELEASE": version}, volumes=["rows:/rows"], secrets=["password"], pre_start=[step])}

    shop.up(application("1"))
    assert "| no such table" in shop.up(application("bad"), code=1) and shop.shell("web", "cat /seen") == "1"
    script = "cat /run/secrets/password /rows/log -; echo $RELEASE$MORE >&2; ping -c1 web >/dev/null && exit 7"
    ran = shop.dockherd("run", "-e", "MORE=!", "shop/web", "--", "sh", "-c", script, stdin="input", check=False)
    assert (ran.code, ran.out, ran.err) == (7, "right1\ninput", "1!\n")
    assert "a second copy could corrupt" in shop.dockherd("run", "shop/web", check=False).err
    until(lambda: not [name for name in shop.swarm.containers() if "-run-" in name], 30)


@pytest.mark.long  # The first test has `run`.
def test_a_command_has_a_terminal_outlives_a_release_and_ends_when_interrupted(shop: Shop) -> None:
    shop.up({"web": service(IDLE, environment={"RELEASE": "1"})})
    shop.dockherd("stop", "shop/web")
    with shop.dockherd.terminal("run", "shop/web", "sh", columns=99) as terminal:
        terminal.expect("# ")
        shop.up({"web": service(IDLE, environment={"RELEASE": "2"})})
        assert terminal.ask("echo $RELEASE $(stty size)") == "1 24 99"
        assert shop.dockherd("ls", "shop", "-q").lines == ["web"]
        terminal.type("exit 3\n")
        assert terminal.wait() == 3
    with shop.dockherd.begin("run", "shop/web", "sh", "-c", f"echo begun; {IDLE}") as command:
        command.expect("begun").signal(signal.SIGINT)
        assert command.wait() == 130
    assert "missing" in shop.dockherd("run", "shop/web", "missing", check=False).err
    until(lambda: not [name for name in shop.swarm.containers() if "-run-" in name], 30)


@pytest.mark.long  # test_accidents.py has a service whose volume is lost.
def test_a_command_does_not_replace_a_lost_volume_by_an_empty_one(shop: Shop) -> None:
    shop.up({"db": service(IDLE, volumes=["rows:/rows"])})
    (task,) = shop.swarm.tasks("shop_db")
    host = shop.swarm.host(task["host"])
    host.agents[0].stop()
    host.docker("rm", "-f", task["Status"]["ContainerStatus"]["ContainerID"])
    host.docker("volume", "rm", "shop_rows")
    shop.swarm.herd.repair()
    assert "its volume shop_rows is missing" in shop.dockherd("run", "shop/db", "true", check=False).err
    assert "shop_rows" not in shop.swarm.herd.everywhere("volume", "ls", "-q")


@pytest.mark.long  # It waits for two full minutes. Unit tests have when a run begins.
def test_a_scheduled_service_runs_with_the_current_release(shop: Shop) -> None:
    def application(version: str) -> dict[str, object]:
        return {"db": service(IDLE, volumes=["rows:/rows"]),
                "report": service("echo $RELEASE $(cat /run/secrets/password) >> /rows/log; [ $RELEASE = 1 ]", environment={"RELEASE": version}, restart="always",
                                  volumes=["rows:/rows"], secrets=["password"], labels={"dockherd.schedule": "CRON_TZ=Asia/Kathmandu * * * * *"})}

    shop.up(application("1"))
    assert "next run at" in shop.dockherd("ls", "shop").out
    until(lambda: shop.shell("db", "cat /rows/log") == "1 right", 80, interval=1)
    assert shop.dockherd("ls", "--format", "{{.State}}").text == "ready"
    shop.up(application("2"), password="new")
    until(lambda: "non-zero exit (1)" in shop.dockherd("ls", "shop").out, 80, interval=1)
    assert shop.shell("db", "cat /rows/log").splitlines()[-1] == "2 new" and shop.outcomes() == ["succeeded", "current"]


@pytest.mark.long  # test_releases.py deploys whole projects.
def test_one_service_is_deployed_with_its_dependencies(shop: Shop) -> None:
    def application(version: str) -> dict[str, object]:
        return {name: service(IDLE, environment={"RELEASE": version}, depends_on=needs) for name, needs in (("db", []), ("web", ["db"]), ("worker", []))}

    shop.up(application("1"))
    shop.dockherd("up", "-f", shop.write(application("2")) / "compose.yaml", "web")
    assert [shop.shell(name, "echo $RELEASE") for name in ("db", "web", "worker")] == ["2", "2", "1"]


@pytest.mark.long  # The test of all roles sends these actions.
def test_curl_deploys_and_rolls_back(shop: Shop) -> None:
    def deploy(script: str, user: str = "root") -> tuple[int, str]:
        reply = shop.swarm.herd.ask(user).action("deploy", name="shop", file=json.dumps({"services": {"web": service(script)}}))
        return reply.status, reply.text

    assert deploy(f"echo 1 > /version; {IDLE}")[0] == deploy(f"echo 2 > /version; {IDLE}")[0] == 200
    status, text = deploy("echo Traceback; exit 3")
    assert status == 409 and "Traceback" in text
    assert shop.swarm.herd.action("rollback", "root", name="shop")["restores"] == 1 and shop.shell("web", "cat /version") == "1"
    assert shop.swarm.herd.action("list-releases", "mona", name="shop")["current"] == 4
    assert json.loads(deploy(IDLE, "bob")[1])["project"] == "shop-bob"
    shop.swarm.dockherd("bob")("down", "shop")


def configure(shop: Shop, *arguments: str) -> None:
    """Runs `dockherd config`, and waits until the agents have restarted with the change."""
    herd = shop.swarm.herd
    starts = [agent.log_text().count("agent: started") for agent in herd.agents]
    shop.dockherd("config", *arguments)
    until(lambda: all(agent.log_text().count("agent: started") > before for agent, before in zip(herd.agents, starts)), 30)
    herd.repair()


@pytest.mark.long  # test_releases.py has --strict.
def test_a_strict_herd_refuses_what_nobody_has_confirmed(shop: Shop) -> None:
    services = {"db": service(IDLE, volumes=["rows:/rows"])}
    shop.up(services)
    configure(shop, "set", "strictDeploys", "true")
    try:
        for command in (("up", shop.write(services), "--scale", "db=2"), ("scale", "shop/db=2"), ("down", "shop", "-v")):
            assert "strictDeploys" in shop.dockherd(*command, check=False).err
        assert shop.dockherd("ls", "--format", "{{.Running}}").text == "1/1"
        shop.dockherd("scale", "shop/db=2", "--yes")
    finally:
        configure(shop, "unset", "strictDeploys")


@pytest.mark.long  # The test of all roles has such a token, and unit tests have what it must not deploy.
def test_a_token_for_ci_deploys_its_own_project_until_it_expires(shop: Shop) -> None:
    def write(version: str, **keys: object) -> object:
        folder = shop.write({"web": {"build": ".", "secrets": ["password"], "volumes": ["./note:/note:ro"], **keys}}, password=version)
        (folder / "note").write_text(version)
        (folder / "Dockerfile").write_text(f"FROM busybox\nRUN echo {version} > /version\nCMD {json.dumps(['sh', '-c', IDLE])}")
        return folder

    shop.dockherd("up", write("1"))
    ci = shop.swarm.dockherd()
    ci.environment["DOCKHERD_TOKEN"] = shop.dockherd("user", "add", "ci", "--role", "admin", "--project", "shop", "--expires", "1h").text
    ci("up", write("2"))
    assert shop.shell("web", "cat /note /run/secrets/password /version") == "222"
    assert "cannot add or change the setting Privileged" in ci("up", write("2", privileged=True), check=False).err
    shop.dockherd("user", "set", "ci", "--role", "admin", "--rename", "robot")
    for refused in (("up", write("2"), "-p", "blog"), ("run", "shop/web", "true"), ("down", "shop"), ("user", "ls"), ("docker", "tag", "busybox", "shop-web")):
        assert "token" in ci(*refused, check=False).err or "dockherd-project-shop/NAME" in ci(*refused, check=False).err
    ci("rollback", "shop")
    assert shop.shell("web", "cat /version") == "1" and "t1 (shop, until" in shop.dockherd("user", "ls").out
    for capabilities in (["NET_ADMIN"], []):  # Docker 20.10 starts no privileged container on a machine that lacks a capability.
        shop.dockherd("up", write("1", cap_add=capabilities))
    assert "cannot add or change the setting Cap" in ci("rollback", "shop", check=False).err
    unlimited = shop.dockherd("user", "token", "robot", "--expires", "5s")
    assert "this token has all rights of an admin" in unlimited.err
    ci.environment["DOCKHERD_TOKEN"] = unlimited.text
    ci("whoami")
    until(lambda: ci("whoami", check=False).code == 125, 20, interval=1)
