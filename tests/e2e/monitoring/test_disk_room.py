"""Disks do not fill up: old images and build cache go, logs are rotated, and a full host gets nothing new."""

import json
import pathlib
import time
from typing import Any

import pytest

from accident_herd import shop_herd
from herdlab import Lab, throughout, until
from herdlab.daemon import ask
from registries import Registry, pulled
from swarming import Swarm
from working_herd import WorkingHerd, working_herd

pytestmark = pytest.mark.long  # Unit tests have these decisions, and test_history.py the rotation.

KEPT_VERSIONS = 12  # Of eleven releases, and the one that the oldest would have gone back to.
QUICK: dict[str, Any] = {"command": ["sleep", "600"], "stop_signal": "SIGKILL", "healthcheck": {"test": "true", "interval": "200ms"},
         "deploy": {"update_config": {"monitor": "200ms"}}}


def cached_steps(host: Any) -> list[str]:
    return [record["Description"] for record in json.loads(ask(host.docker_socket, "GET", "/system/df")[1])["BuildCache"] or []]


@pytest.mark.parametrize("buildkit", ["0", "1"])
def test_images_and_build_cache_go_with_their_releases_and_the_users_own_stay(tmp_path: pathlib.Path, registry: Registry, buildkit: str) -> None:
    versions = range(1, KEPT_VERSIONS + 4)
    with working_herd(2) as herd:
        swarm = Swarm(herd, tmp_path)
        dockherd = swarm.dockherd()
        dockherd.environment.update(DOCKER_BUILDKIT=buildkit, PATH="/usr/sbin:/usr/bin:/bin")  # Debian 12's command has BuildKit built in.
        for host in herd.hosts:
            registry.start(host, *(f"lib:{version}" for version in versions))
        swarm.docker("pull", pulled("lib:2"))
        dockherd("docker", "build", "-t", "shop-web:mine", "-", stdin="FROM busybox\nRUN echo mine > /version")
        for version in versions:
            (tmp_path / "Dockerfile").write_text(f"FROM busybox\nRUN echo shared > /shared\nRUN echo v{version}. > /version")
            services = {"web": {"build": ".", **QUICK}, "lib": {"image": pulled(f"lib:{version}"), "deploy": {"replicas": 0}}}
            (tmp_path / "compose.yaml").write_text(json.dumps({"services": services}))
            dockherd("up", "-p", "shop", "-f", tmp_path / "compose.yaml")
            if version == 3:
                swarm.docker("pull", pulled("lib:3"))

        def has_only_what_is_needed(host: Any) -> bool:
            # The daemon's list may fail while an image is being removed.
            tags = host.docker("images", "--format", "{{.Repository}}:{{.Tag}}", check=False).split()
            assert len([tag for tag in tags if ":build-" in tag]) == KEPT_VERSIONS and "shop-web:mine" in tags, tags
            assert {tag for tag in tags if "/lib:" in tag} == {pulled(f"lib:{version}") for version in (2, 3, *versions[-KEPT_VERSIONS:])}, tags
            assert "<none>:<none>" not in tags
            return True
        for host in herd.hosts:
            until(lambda: has_only_what_is_needed(host), 60, interval=1)
        if buildkit == "1":
            until(lambda: "v1." not in " ".join(cached_steps(herd.hosts[0])), 30, interval=1)
            assert all(word in " ".join(cached_steps(herd.hosts[0])) for word in ("mine", "shared", "v4."))
        dockherd("rollback", "shop", versions[1 - KEPT_VERSIONS])
        assert swarm.shell(swarm.runs_on("shop_web", "*")[0], "cat /version") == "v5."


def test_an_image_that_a_user_brings_again_stays(tmp_path: pathlib.Path, registry: Registry) -> None:
    names = ("pulled", "loaded", "untouched")
    with working_herd(2) as herd:
        swarm = Swarm(herd, tmp_path)
        for host in herd.hosts:
            registry.start(host, *(f"{name}:{version}" for name in names for version in (1, 2)))

        def deploy(number: int) -> None:
            services = {name: {"image": pulled(f"{name}:{min(number, 2)}"), "command": str(number), "deploy": {"replicas": 0}} for name in names}
            (tmp_path / "compose.yaml").write_text(json.dumps({"services": services}))
            swarm.dockherd()("up", "-p", "shop", "-f", tmp_path / "compose.yaml")

        def first_versions() -> list[str]:
            return [tag for tag in herd.everywhere("images", "--format", "{{.Repository}}:{{.Tag}}") if tag.startswith(pulled("")) and tag.endswith(":1")]

        deploy(1)
        time.sleep(8)  # The herd's own delivery must be over.
        herd.hosts[0].docker("pull", pulled("pulled:1"))
        swarm.docker("save", "-o", tmp_path / "image.tar", pulled("loaded:1"))
        swarm.docker("load", "-i", tmp_path / "image.tar")
        for number in range(2, KEPT_VERSIONS + 3):
            deploy(number)
        until(lambda: pulled("untouched:1") not in first_versions(), 60, interval=1)
        throughout(lambda: first_versions() == [pulled("loaded:1")] * 2 + [pulled("pulled:1")] * 2, 3)


def test_a_daemon_s_own_rotation_is_left_alone(tmp_path: pathlib.Path) -> None:
    with Lab(linked=True, dockerd_flags=["--log-opt", "max-size=5m"]) as lab:
        swarm = Swarm(WorkingHerd(lab, 1), tmp_path)
        swarm.docker("swarm", "init")
        swarm.create("web")
        swarm.runs_on("web", "host1")
        (name,) = swarm.containers()
        assert json.loads(swarm.hosts[0].docker("inspect", name))[0]["HostConfig"]["LogConfig"]["Config"] == {"max-size": "5m"}
        swarm.herd.listener.shutdown()


def test_a_full_host_gets_only_what_can_run_nowhere_else(tmp_path: pathlib.Path) -> None:
    with shop_herd(2, tmp_path) as shop:
        def plain_hosts(**rules: Any) -> set[str]:
            return {each["dockerInstance"] for each in shop.herd.action("create-container", "root", image="busybox", instances=4, dry_run=True, **rules)["plan"]
                    if each["count"] > 0}

        swarm = Swarm(shop.herd, tmp_path)
        with shop.hosts["host1"].disk.filled():
            until(lambda: plain_hosts() == {"host2"}, 20)
            assert plain_hosts(host="host1") == {"host1"}
            swarm.create("web", "--replicas", 3)
            swarm.runs_on("web", "host2", "host2", "host2")
            swarm.create("pinned", "--constraint", "node.hostname==host1")
            swarm.tells("pinned", "host1: its disk is nearly full")
        swarm.runs_on("pinned", "host1")
        assert "host1" in plain_hosts()
