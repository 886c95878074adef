"""A herd of Debian 12's Docker, one that refuses old clients and one that keeps images by containerd, driven
by Debian 13's docker command with buildx and compose: as one daemon would be."""

import itertools
import json
import pathlib
import textwrap

import pytest

from herd import Herd
from herd_fixtures import needs_old_docker
from herdlab import Lab, until
from herdlab.daemon import ask
from herdlab.image import busybox_tar, image_archive, random_layer
from herdlab.recent import RecentClient
from linked_herd import SERVE
from docker_cli import asking

KINDS = ("installed", "strict", "containerd")
COMPOSE = """
services:
  db:
    image: busybox
    command: sh -c 'echo born > /data/born; exec httpd -f -p 3306 -h /data'
    healthcheck: {test: [CMD, test, -e, /data/born], interval: 1s}
    volumes: ["data:/data"]
    networks: {back: {aliases: [database]}}
  web:
    build: web
    image: shop-web
    depends_on: {db: {condition: service_healthy}}
    networks: [front, back]
    configs: [{source: note, target: /note}]
  worker:
    image: busybox
    command: sleep 600
    init: true
    profiles: [more]
    networks: [back]
volumes: {data: {}}
networks: {front: {}, back: {}}
configs: {note: {content: by-compose}}
"""


@pytest.fixture(scope="module")
def mixed_herd():
    with Lab(linked=True) as lab:  # Other tests name the hosts of the shared one.
        hosts = [lab.up(1, daemon=kind)[0] for kind in KINDS]
        herd = Herd(lab, hosts, cluster="herd: mixed\n")
        herd.repair()
        yield herd
        herd.stop()


@pytest.fixture
def mixed(mixed_herd):
    """Without what the last test has made."""
    if mixed_herd.broken:
        mixed_herd.repair()
    mixed_herd.empty()
    mixed_herd.strip()
    return mixed_herd


@pytest.fixture
def clients(mixed, tmp_path):
    """One docker command for each node, with the same files."""
    return [RecentClient(tmp_path, f"tcp://{agent.address}:{agent.port}") for agent in mixed.agents]


def write(folder, **files):
    folder.mkdir(parents=True, exist_ok=True)
    for name, text in files.items():
        (folder / name).write_text(textwrap.dedent(text), encoding="utf-8")


def image_on_each(herd, name, script="cat /made"):
    """What a container of the image says, on each host by its own daemon."""
    return [host.docker("run", "--rm", "--network", "none", "--pull", "never", name, "sh", "-c", script)
            for host in herd.hosts]


@pytest.mark.long  # test_docker_build_spread.py spreads builds among equal daemons.
def test_a_build_through_any_node_is_on_every_host_when_it_ends(mixed, clients, tmp_path):
    for number, docker in enumerate(clients):
        write(tmp_path / "app", Dockerfile=f"FROM busybox\nRUN echo {number} > /made\n")
        docker("build", "-t", "app", ".", where="app")
        assert image_on_each(mixed, "app") == [str(number)] * 3


@pytest.mark.long  # The first test has a build by BuildKit.
def test_a_build_has_cache_secrets_and_stages(mixed, clients, tmp_path):
    write(tmp_path / "app", token="s3cret", Dockerfile="""\
        FROM busybox AS first
        RUN --mount=type=secret,id=token cp /run/secrets/token /made
        RUN date +%s%N > /when
        FROM busybox
        COPY --from=first /made /when /
        """)
    build = ("build", "--secret", "id=token,src=token", "-t", "app", ".")
    clients[0](*build, where="app")
    when = image_on_each(mixed, "app", "cat /made /when")
    assert when[0].startswith("s3cret") and len(set(when)) == 1
    again = clients[1](*build, where="app")
    assert "CACHED" in again.stderr
    assert image_on_each(mixed, "app", "cat /made /when") == when


@pytest.mark.long  # The first test has a build by BuildKit.
def test_a_step_that_fails_fails_the_build(mixed, clients, tmp_path):
    write(tmp_path / "app", Dockerfile="FROM busybox\nRUN echo it went wrong; exit 7\n")
    failed = clients[1]("build", "-t", "app", ".", where="app", check=False)
    assert failed.returncode != 0 and "it went wrong" in failed.stderr
    assert "exit code: 7" in failed.stderr
    assert all("app" not in host.docker("images") for host in mixed.hosts)


@pytest.mark.long  # The first test has a build by BuildKit.
@pytest.mark.parametrize("platforms", ["linux/amd64", pytest.param("linux/amd64,linux/arm64", marks=needs_old_docker)])
def test_what_containerds_store_has_built_is_everywhere_too(mixed, clients, tmp_path, platforms):
    old, other, _ = mixed.hosts
    write(tmp_path / "app", Dockerfile="FROM scratch\nARG TARGETARCH\nCOPY Dockerfile /$TARGETARCH\n")
    mixed[0].action("unregister", hostname=other.name)  # Or it would build.
    try:
        clients[0]("build", "--platform", platforms, "-t", "app", ".", where="app")
        assert "app" in old.docker("images")
        ids = [docker("images", "-q", "--no-trunc", "app").stdout for docker in clients]
        assert len(ids[0].split()) == 1 and ids == ids[:1] * 3
        clients[1]("create", "--name", "of-app", "-e", f"constraint:node=={old.name}", "app", "x")
        until(lambda: ids == [docker("inspect", "of-app", "--format", "{{.Image}}").stdout
                              for docker in clients], 30, "the container has that image")
    finally:
        mixed[0].action("register", hostname=other.name)


@pytest.mark.long  # Unit tests have images without layers.
@pytest.mark.parametrize("buildkit", ["0", "1"])
def test_an_image_without_layers_arrives_too(mixed, clients, tmp_path, buildkit):
    write(tmp_path / "app", Dockerfile="FROM scratch\nENV A=b\nLABEL made=here\n")
    for docker in clients:
        docker("build", "-t", "app", ".", where="app", DOCKER_BUILDKIT=buildkit)
        labels = [each.docker("inspect", "app", "--format", "{{json .Config.Labels}}") for each in mixed.hosts]
        assert [json.loads(each) for each in labels] == [{"made": "here"}] * 3
        ids = {(each.daemon.has_containerd_store, each.docker("inspect", "app", "--format", "{{.Id}}")) for each in mixed.hosts}
        assert len(ids) == 2, "one for each kind of image store"
        docker("rmi", "-f", "app")


@pytest.mark.long  # The first test has a build by BuildKit.
def test_a_classic_build_may_choose_its_host(mixed, clients, tmp_path):
    write(tmp_path / "app", Dockerfile="FROM busybox\nRUN date +%s%N > /made\n")

    def build(host):
        said = clients[0]("build", "--build-arg", f"constraint:node=={host.name}", "-t", "app", ".", where="app",
                          DOCKER_BUILDKIT="0").stdout
        return "Using cache" in said

    # The cache of each host is its own.
    assert [build(mixed.hosts[0]), build(mixed.hosts[0]), build(mixed.hosts[1])] == [False, True, False]


@pytest.mark.long  # The first test has a build by BuildKit.
def test_a_build_cache_is_one_for_all(mixed, clients, tmp_path):
    write(tmp_path / "app", Dockerfile="FROM busybox\nRUN echo 1 > /made\n")
    clients[0]("build", "-t", "app", ".", where="app")
    used = {docker("buildx", "du").stdout.split("Total:")[1] for docker in clients}
    assert len(used) == 1 and "\t0B" not in used.pop()
    clients[1]("builder", "prune", "-af")
    assert "0B" in clients[2]("buildx", "du").stdout


@pytest.mark.long  # test_a_build_through_any_node_is_on_every_host_when_it_ends has such builds.
def test_compose_builds_a_project_and_leaves_it_alone_afterwards(mixed, clients, tmp_path):
    write(tmp_path / "shop", **{"compose.yaml": COMPOSE})
    write(tmp_path / "shop/web", Dockerfile="FROM busybox\nCMD echo up; sleep 600\n")

    def compose(docker, *arguments):
        return docker("compose", "-p", "shop", *arguments, where="shop")

    compose(clients[0], "up", "-d", "--build")
    said = compose(clients[1], "exec", "-T", "web", "sh", "-c", "cat /note; echo; wget -qO- http://database:3306/born")
    assert said.stdout.split() == ["by-compose", "born"]
    assert compose(clients[2], "logs", "web").stdout.strip().endswith("web-1  | up")
    before = compose(clients[0], "ps", "-aq").stdout.split()
    for docker in clients:
        compose(docker, "up", "-d")
        assert sorted(compose(docker, "ps", "-aq").stdout.split()) == sorted(before), "none was made anew"
    compose(clients[1], "--profile", "more", "up", "-d", "--scale", "worker=3")
    assert len(compose(clients[2], "ps", "-q", "worker").stdout.split()) == 3
    compose(clients[2], "up", "-d", "--force-recreate", "--no-deps", "web")
    assert compose(clients[0], "exec", "-T", "db", "cat", "/data/born").stdout == "born\n"
    compose(clients[1], "--profile", "more", "down", "-v", "-t", "0")
    assert clients[0]("ps", "-aq").stdout == ""


def test_an_image_has_one_name_and_one_id(mixed, clients, tmp_path):
    write(tmp_path / "app", Dockerfile="FROM busybox\nRUN echo 1 > /made\n")
    clients[0]("build", "-t", "app", ".", where="app")
    ids = {docker("inspect", "app", "--format", "{{.Id}}").stdout.strip() for docker in clients}
    rows = {docker("images", "-q", "--no-trunc", "app").stdout.strip() for docker in clients}
    assert len(ids) == 1 and rows == ids
    for host in mixed.hosts:
        clients[1]("run", "-d", "--name", host.name, "-e", f"constraint:node=={host.name}", "app", "sleep", "600")

    def same():
        shown = {docker("inspect", host.name, "--format", "{{.Image}}").stdout.strip()
                 for docker in clients for host in mixed.hosts}
        assert shown == ids
        return True

    until(same, 30, "containers say the same")


@needs_old_docker
def test_what_only_some_daemons_can_do_goes_to_those(mixed, clients):
    old = mixed.hosts[0].name
    clients[0]("run", "--rm", "-v", "vol:/v", "-e", f"constraint:node!={old}", "busybox", "mkdir", "-p", "/v/sub/x")
    mount = ("--mount", "type=volume,src=vol,dst=/v,volume-subpath=sub")
    assert clients[0]("run", "--rm", *mount, "busybox", "ls", "/v").stdout == "x\n"
    refused = clients[1]("run", "--rm", "--mount", "type=volume,src=other,dst=/v,volume-subpath=sub",
                         "-e", f"constraint:node=={old}", "busybox", "ls", "/v", check=False)
    assert "needs Docker API 1.45" in refused.stderr and old in refused.stderr


def test_a_mac_address_is_the_containers_on_every_daemon(mixed, clients):
    for host in mixed.hosts:
        address = clients[1]("run", "--rm", "-e", f"constraint:node=={host.name}", "--mac-address",
                             "02:42:ac:11:00:99", "busybox", "cat", "/sys/class/net/eth0/address")
        assert address.stdout == "02:42:ac:11:00:99\n", host.name


def test_networks_and_volumes_are_made_on_every_daemon(mixed, clients):
    clients[0]("network", "create", "shop")
    clients[1]("volume", "create", "data")
    for host in mixed.hosts:
        assert "shop" in host.docker("network", "ls") and "data" in host.docker("volume", "ls")
    clients[2]("network", "rm", "shop")
    clients[0]("volume", "rm", "data")


def test_a_prune_of_volumes_leaves_those_with_names_on_old_daemons_too(mixed, clients):
    for host in mixed.hosts:
        host.docker("volume", "create", "kept")
    clients[1]("volume", "prune", "-f")
    assert all("kept" in host.docker("volume", "ls") for host in mixed.hosts)


def test_versions_are_those_of_the_newest_daemon(mixed, clients):
    version = json.loads(clients[0]("version", "--format", "{{json .Server}}").stdout)
    spoken = [json.loads(ask(host.docker_socket, "GET", "/version")[1])["ApiVersion"]
              for host in mixed.hosts]
    assert version["ApiVersion"] == max(spoken, key=lambda text: int(text.partition(".")[2]))
    assert version["MinAPIVersion"] == "1.24"


def test_a_network_leads_to_daemons_of_all_kinds(mixed, clients):
    clients[0]("network", "create", "shop")
    for host in mixed.hosts:
        clients[1]("run", "-d", "-e", f"constraint:node=={host.name}", "--network", "shop", "--network-alias", "web",
                   "--name", f"on-{host.name}", "busybox", "sh", "-c",
                   f"mkdir /w; echo {host.name} > /w/index.html; exec httpd -f -p 80 -h /w")

    def fetched(asker, name):
        return mixed.hosts[asker].docker("exec", f"on-{mixed.hosts[asker].name}", "timeout", "3", "wget", "-qO-",
                                         f"http://{name}/", check=False)

    for asker in range(len(mixed.hosts)):
        for host in mixed.hosts:
            until(lambda asker=asker, name=host.name: fetched(asker, f"on-{name}") == name, 30)
        found = mixed.hosts[asker].docker("exec", f"on-{mixed.hosts[asker].name}", "nslookup", "-type=a", "web")
        assert found.count("Address: ") == len(mixed.hosts), found


@pytest.mark.long  # test_ingress has it on the old Docker and on the new one.
def test_a_published_port_of_each_daemon_answers_on_all_hosts(mixed: Herd, clients: list[RecentClient]) -> None:
    clients[0]("network", "create", "shop")
    for host in mixed.hosts:
        clients[1]("run", "-d", "-e", f"constraint:node=={host.name}", "--network", "shop", "-p", f"909{host.number}:80",
                   "busybox", "sh", "-c", SERVE, host.name)
    for host, entry in itertools.product(mixed.hosts, repeat=2):
        url = f"http://{entry.address}:909{host.number}/"
        until(lambda: mixed.hosts[0].run("curl", "-sm", "3", url, check=False).stdout.strip() == host.name, 30, what=url)


@pytest.mark.long  # test_image_chain.py has it on one kind of daemon.
def test_an_image_on_a_known_base_is_copied_from_daemons_of_all_kinds(mixed: Herd) -> None:
    for source in mixed.hosts:
        name = f"from-{source.name}:1"
        source.daemon.load(image_archive(name, busybox_tar(), random_layer(100)))
        reply = mixed[0].request("POST", f"/images/copy?name={name}", timeout=120)
        assert len(reply.json["Loaded"]) == len(mixed.hosts) - 1, reply
        assert len(set(image_on_each(mixed, name, "md5sum /data"))) == 1


@pytest.mark.long  # test_moving has moves, on the newest and on the oldest daemon.
def test_a_container_moves_through_all_kinds_of_daemons_and_is_updated(mixed_herd: Herd, tmp_path: pathlib.Path) -> None:
    mixed_herd.strip()
    first = mixed_herd.hosts[0]
    for release in (1, 2):
        first.daemon.load(image_archive(f"tool:{release}", busybox_tar(), Env=[f"RELEASE={release}"]))
    first.docker("run", "-d", "--name", "db", "-v", "rows:/data", "--stop-signal", "KILL", "tool:1")
    first.docker("exec", "db", "sh", "-c", "echo kept > /data/note")
    dockherd = asking(mixed_herd[0], tmp_path)
    dockherd("move", "db", "--to", "host2")
    dockherd("move", "db", "--to", "host3")
    dockherd("update", "db", "--image", "tool:2")
    dockherd("move", "db", "--to", "host1")
    assert first.docker("exec", "db", "sh", "-c", "echo $RELEASE $(cat /data/note)") == "2 kept"
