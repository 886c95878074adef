"""Images go from host to host: from the registry once, in a chain, and without the layers that are there."""

import concurrent.futures
import pathlib
from collections.abc import Callable, Iterator

import pytest

from docker_cli import Cli, asking, on
from herd import Herd
from herdlab import Lab, until
from herdlab.daemon import ask
from herdlab.host import Host
from herdlab.image import busybox_tar, image_archive, random_layer
from registries import Registry, pulled

SIZE = 6_000_000


@pytest.fixture(scope="module")
def four() -> Iterator[Herd]:
    with Lab() as lab:
        herd = Herd(lab, lab.up(4))
        yield herd
        herd.stop()


@pytest.fixture
def chain(four: Herd) -> Herd:
    four.repair()
    four.strip()
    four.hosts[0].limit(None)
    return four


def have(hosts: list[Host], name: str) -> list[bool]:
    return [bool(host.docker("images", "-q", name)) for host in hosts]


def sent_by(herd: Herd, work: Callable[[], object]) -> list[int]:
    """How many times SIZE each host sends meanwhile."""
    before = [host.sent() for host in herd.hosts]
    work()
    return [round((host.sent() - earlier) / SIZE) for host, earlier in zip(herd.hosts, before)]


@pytest.mark.long  # test_a_host_is_sent_only_the_layers_that_it_lacks copies images, too.
def test_each_host_sends_an_image_once(chain: Herd, tmp_path: pathlib.Path) -> None:
    dockherd = asking(chain[2], tmp_path)
    chain.hosts[0].daemon.load(image_archive("shop:1", random_layer(SIZE)))
    said = []
    assert sent_by(chain, lambda: said.extend(dockherd("images", "--missing", "--copy").lines)) == [1, 1, 1, 0]
    assert [line.replace(", ", ",") for line in said] == ["shop:1: copied to host2,host3,host4"]
    assert dockherd("images", "--missing", "-q").out == ""


@pytest.mark.long  # The test of a failing host below has a load, too.
def test_a_load_goes_along_the_chain(chain: Herd, tmp_path: pathlib.Path) -> None:
    (tmp_path / "image").write_bytes(image_archive("shop:1", random_layer(SIZE)))
    assert sent_by(chain, lambda: Cli(chain[1], tmp_path)("load", "-i", tmp_path / "image")) == [1, 1, 1, 0]
    assert all(have(chain.hosts, "shop:1"))


@pytest.mark.old_docker
def test_a_host_is_sent_only_the_layers_that_it_lacks(chain: Herd) -> None:
    twice = random_layer(10, "twice")
    base = [busybox_tar(), twice, random_layer(3 * SIZE, "base")]
    for host in chain.hosts[1:3]:
        host.daemon.load(image_archive("base:1", *base))
    chain.hosts[0].daemon.load(image_archive("shop:2", *base, twice, random_layer(SIZE)))
    # The new layer to host2 and from there to host3; all of it to host4.
    assert sent_by(chain, lambda: chain[3].request("POST", "/images/copy?name=shop:2", timeout=120)) == [5, 1, 0, 0]
    assert len({host.docker("run", "--rm", "--network", "none", "shop:2", "md5sum", "/base", "/twice", "/data")
                for host in chain.hosts}) == 1
    assert len(ask(chain.hosts[2].docker_socket, "GET", "/images/shop:2/get")[1]) > 4 * SIZE


FAULTS: dict[str, Callable[[Host], None]] = {
    "agent": lambda host: host.agents[0].kill(), "daemon": Host.crash_dockerd, "host": Host.off, "link": Host.cut}


@pytest.mark.parametrize("call, fault", [*(pytest.param("copy", fault, marks=pytest.mark.long) for fault in FAULTS), ("load", "host")])  # One chain for both.
def test_a_host_that_fails_in_the_middle_breaks_nobody_else(chain: Herd, call: str, fault: str) -> None:
    source, failing, *others = chain.hosts
    archive = image_archive("shop:1", random_layer(2 * SIZE))
    if call == "copy":
        source.daemon.load(archive)
    source.limit(8)
    before = failing.sent()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        asked = pool.submit(chain[0].request, "POST", f"/images/{call}?name=shop:1&quiet=1",
                            archive if call == "load" else None, timeout=180)
        until(lambda: failing.sent() - before > 500_000, 60, what="it passes the image on")
        FAULTS[fault](failing)
        source.limit(None)
        reply = asked.result()
    failed = str(reply.json["Failed"]) if call == "copy" else reply.text.splitlines()[-1]
    assert [host.name for host in chain.hosts if host.name in failed] == [failing.name], reply
    assert have(others, "shop:1") == [True, True]


def test_a_host_with_a_full_disk_is_named(chain: Herd, tmp_path: pathlib.Path) -> None:
    chain.hosts[0].daemon.load(image_archive("shop:1", random_layer(SIZE)))
    chain.hosts[1].daemon.fill_disk()
    try:
        ended = asking(chain[0], tmp_path)("images", "--copy", check=False)
        assert ended.code == 1 and "not on host2" in ended.err and "no space left" in ended.err, ended
        assert have(chain.hosts, "shop:1") == [True, False, True, True]
    finally:
        chain.hosts[1].off()


def test_a_pull_gets_the_layers_from_the_registry_once(chain: Herd, registry: Registry, tmp_path: pathlib.Path) -> None:
    for host in chain.hosts:
        registry.start(host, "once:v1")
    Cli(chain[2], tmp_path)("pull", pulled("once:v1"))
    assert registry.layer_downloads("once:v1") == 1
    for host in chain.hosts:
        assert "once@sha256:" in host.docker("inspect", "-f", "{{.RepoDigests}}", pulled("once:v1"))
        assert host.docker("images", "-q", "--filter", "dangling=true") == ""


@pytest.mark.long  # The test above has the same for a pull.
def test_a_bulk_gets_its_image_from_the_registry_once(chain: Herd, registry: Registry) -> None:
    for host in chain.hosts:
        registry.start(host, "bulk:v1")
    reply = chain[0].action("create-container", image=pulled("bulk:v1"), instances=8, timeout_seconds=120)
    assert reply.status == 200 and chain.counts() == [2, 2, 2, 2], reply
    assert registry.layer_downloads("bulk:v1") == 1


def test_a_container_runs_on_another_host_than_its_image_was_made_on(chain: Herd, tmp_path: pathlib.Path) -> None:
    docker = Cli(chain[1], tmp_path)
    docker("run", *on(chain.hosts[0]), "--name", "work", "busybox", "sh", "-c", "echo kept > /note")
    docker("commit", "work", "saved")
    assert docker("run", "--rm", *on(chain.hosts[3]), "saved", "cat", "/note").text == "kept"


def test_wrong_calls_are_refused(chain: Herd) -> None:
    for target, status in {"copy": 400, "copy?name=a@sha256:00": 400, "copy?name=absent": 404,
                           "chain": 404, "send": 404, "layers": 404}.items():
        assert chain[0].request("POST", f"/images/{target}").status == status, target
