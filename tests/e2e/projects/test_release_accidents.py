"""Renamed services, commands that meet a release in progress, and rollbacks after a cleanup."""

import json
import signal
from typing import Any

import pytest

from herdlab import until
from service_clients import Clients, serves
from swarming import IDLE, SERVER, SERVICES, plain, uninitialized  # noqa: F401
from test_releases import QUICK, Shop, application, service, shop  # noqa: F401

pytestmark = pytest.mark.long  # test_releases.py has the main case.


def test_a_renamed_database_starts_when_the_old_one_has_ended(shop: Shop) -> None:
    database = service("echo start >> /rows/log; trap 'sleep 4; echo stop >> /rows/log; exit 0' TERM; sleep 3600 & wait", volumes=["rows:/rows"])
    shop.up({"db": database})
    shop.up({"pg": database})
    shop.dockherd("rollback", "shop")
    assert shop.shell("db", "cat /rows/log").split() == ["start", "stop", "start", "stop", "start"]


def test_a_stopped_database_does_not_start_beside_a_copy_that_runs_by_hand(shop: Shop) -> None:
    shop.up({"db": service(f"echo listening; {IDLE}", volumes=["rows:/rows"])})
    shop.dockherd("stop", "shop/db")
    with shop.dockherd.begin("run", "shop/db") as by_hand:
        by_hand.expect("listening")
        assert "runs the same program on its volume" in shop.dockherd("start", "shop/db", check=False, timeout=120).err
        shop.swarm.docker("stop", shop.swarm.docker("ps", "-qf", "name=shop_db-run").text)
        shop.swarm.runs_on("shop_db", "*")


def test_a_server_that_exits_with_0_has_failed(shop: Shop) -> None:
    def site(web: str, worker: str) -> dict[str, Any]:
        return {"web": service(web, ports=["8090:80"], restart="on-failure", environment={"RELEASE": "1"}), "worker": service(worker)}

    assert "nothing answers on its ports" in shop.up(site("true", IDLE), code=1)
    assert shop.dockherd("ls", "--format", "{{.State}}").text != "ready"
    shop.up(site(SERVER, IDLE))
    before = shop.task_ids("web") | shop.task_ids("worker")
    for broken in (site("echo usage", IDLE), site(SERVER, "echo usage")):
        said = shop.up(broken, code=1)
        assert "it exited with 0" in said and "| usage" in said
    assert shop.task_ids("web") | shop.task_ids("worker") == before


def test_a_renamed_service_serves_until_its_successor_does(shop: Shop) -> None:
    def site(name: str, script: str, version: str) -> dict[str, Any]:
        return {name: service(script, environment={"RELEASE": version}, ports=["8090:80"], labels={"dockherd.http": "shop.example.org"})}

    shop.up(site("web", SERVER, "1"))
    until(lambda: serves(shop.swarm, 80) and serves(shop.swarm, 8090), 30)
    before = shop.task_ids("web")
    with Clients(shop.swarm) as clients:
        shop.up(site("app", "exit 3", "2"), code=1)
    assert set(clients.answers) == {"1"} and shop.task_ids("web") == before
    shop.up(site("app", SERVER, "2"))
    until(lambda: serves(shop.swarm, 8090) and not [name for name in shop.swarm.containers() if "shop_web" in name], 60)


def test_commands_wait_for_a_release_and_repeat_no_migration(shop: Shop) -> None:
    shop.up(application("1"))
    held = application("2", "until [ -e /rows/go ]; do sleep 1; done; exit 1;")
    with shop.dockherd.begin("up", shop.write(held)) as deploy:
        deploy.expect("it waits for shop_migrate")
        with shop.dockherd.begin("scale", "shop/web=2") as scale, shop.dockherd.begin("restart", "shop") as restart:
            scale.expect("is in progress")
            restart.expect("is in progress")
            shop.shell("db", "touch /rows/go")
            assert [each.outcome().code for each in (deploy, scale, restart)] == [1, 0, 0]
    shop.swarm.runs_on("shop_web", "*", "*")
    assert shop.shell("db", "cat /rows/log").split() == ["1"]


def test_ctrl_c_says_that_the_release_continues_and_how_to_cancel_it(shop: Shop) -> None:
    shop.up({"web": service(IDLE, environment={"RELEASE": "1"})})
    unhealthy = {"web": service(IDLE, environment={"RELEASE": "2"}, healthcheck={"test": "false", "interval": "1s"})}
    with shop.dockherd.begin("up", "--timeout", "10m", shop.write(unhealthy)) as deploy:
        deploy.expect("its health check has not passed yet").signal(signal.SIGINT)
        deploy.expect('"dockherd rollback shop" cancels it')
        assert deploy.wait() == -signal.SIGINT  # Otherwise a shell would continue its script.
    shop.dockherd("rollback", "shop")
    assert shop.shell("web", "echo $RELEASE") == "1"


def test_a_rollback_does_not_say_that_a_project_runs_while_its_host_is_lost(shop: Shop) -> None:
    good = {"db": service(IDLE, volumes=["rows:/rows"], deploy={"placement": {"constraints": ["node.hostname==host2"]}})}
    broken = {**good, "web": service("exit 3")}
    shop.up(good)
    assert "shop runs as before" in shop.up(broken, code=1)
    shop.swarm.hosts[1].off()
    shop.swarm.tells("shop_db", "it waits for host2, which is lost and has its volumes")
    said = shop.up(broken, code=1)
    assert "runs as before" not in said and "db is not running as it should" in said and "dockherd doctor" in said


def test_down_says_so_when_a_volume_cannot_be_deleted(shop: Shop) -> None:
    shop.up({"db": service(IDLE, volumes=["rows:/rows"], deploy={"placement": {"constraints": ["node.hostname==host2"]}})})
    shop.swarm.hosts[1].off()
    shop.swarm.tells("shop_db", "it waits for host2, which is lost and has its volumes")
    refused = shop.dockherd("down", "shop", "-v", check=False)
    assert refused.code == 1 and "the volume shop_rows was not deleted on host2" in refused.err
    repeated = shop.dockherd("down", "shop", "-v", check=False)
    assert repeated.code == 1 and "no volumes were deleted on hosts that do not answer: host2" in repeated.err
    shop.swarm.herd.repair()
    until(lambda: "volume shop_rows: removed" in shop.dockherd("down", "shop", "-v").out, 60, interval=1)


def test_an_empty_volume_is_announced_and_the_old_one_does_not_replace_it(shop: Shop) -> None:
    def database(*constraints: str) -> dict[str, Any]:
        return {"db": service(IDLE, volumes=["rows:/rows"], deploy={"placement": {"constraints": constraints}})}

    shop.up(database("node.hostname==host2"))
    shop.shell("db", "echo old > /rows/log")
    shop.dockherd("down", "shop")
    shop.swarm.hosts[1].off()
    until(lambda: "host2 lost" in shop.dockherd("nodes", "--format", "{{.Host}} {{.State}}", check=False).out, 30)
    warning = "shop_rows could be on a host that does not answer: host2"
    assert warning in shop.up(database(), "--strict", code=1)
    refused = shop.swarm.herd.ask("root").action("deploy", name="shop", file=json.dumps({"services": database(), "volumes": {"rows": {}}}), strict=True)
    assert refused.status == 409 and warning in refused.text
    assert warning in shop.up(database("node.hostname==host1"))
    shop.shell("db", "echo new > /rows/log")

    shop.swarm.herd.repair()
    shop.up(database())
    assert shop.shell("db", "cat /rows/log") == "new"
    shop.dockherd("down", "shop")
    shop.up(database())
    assert shop.shell("db", "cat /rows/log") == "new"


def test_a_rollback_brings_back_removed_services_and_a_pruned_network(shop: Shop) -> None:
    def deploy(version: str, network: str) -> None:
        folder = shop.write({})
        web = service(IDLE, networks=[network], environment={"RELEASE": version})
        (folder / "compose.yaml").write_text(json.dumps({"services": {"web": web}, "networks": {network: {}}}))
        shop.dockherd("up", folder)

    deploy("1", "front")
    deploy("2", "back")
    assert shop.swarm.herd.ask("root")("DELETE", "/services/shop_web", **SERVICES).status == 200
    assert "going back to release 2" in shop.dockherd("rollback", "shop").out
    until(lambda: shop.swarm.docker("network", "rm", "shop_front"), 60, interval=1)
    shop.dockherd("rollback", "shop", 1)
    assert shop.shell("web", "echo $RELEASE") == "1"


def test_a_rollback_names_a_build_that_was_removed(shop: Shop) -> None:
    services = {"web": {"build": ".", "deploy": QUICK}}
    images = []
    for version in "12":
        (shop.write(services) / "Dockerfile").write_text(f"FROM busybox\nENV RELEASE={version}\nCMD {json.dumps(['sh', '-c', IDLE])}")
        shop.up(services)
        images.append(shop.swarm.tasks("shop_web")[0]["Spec"]["ContainerSpec"]["Image"])
    until(lambda: shop.swarm.docker("rmi", images[0]), 60, interval=1)
    refused = shop.dockherd("rollback", "shop", check=False)
    assert refused.code == 1 and f"web: no host has the image that {images[0]} was" in refused.err
    assert shop.shell("web", "echo $RELEASE") == "2"


def test_names_can_be_left_out_in_the_project_s_folder(shop: Shop) -> None:
    def in_folder(*arguments: str) -> str:
        ended = shop.dockherd.raw("--chdir", shop.write(services), shop.dockherd.program, *arguments, program="env")
        return str((ended.stdout + ended.stderr).decode())

    services = {"web": service(f"echo started; {IDLE}")}
    shop.up(services)
    assert in_folder("exec", "web", "hostname") == in_folder("exec", "web-1", "hostname") == "web-1\n"
    assert "started" in in_folder("logs")
    assert "web is a service" in in_folder("down", "web")
    assert "or a service of shop: wbe" in in_folder("up", "wbe")
    assert "shop/web: stopped" in in_folder("stop")
