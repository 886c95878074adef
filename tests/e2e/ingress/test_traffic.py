"""Which container a name leads to, and which address that container sees."""

import contextlib
import ipaddress
import json
import pathlib
import socket
import time
from collections.abc import Iterator
from typing import Any

import pytest

from docker_cli import on
from herdlab import processes, throughout, until
from herdlab.host import Host
from herdlab.recent import RecentClient
from linked_herd import machines_programs
from swarming import IDLE, Swarm
from test_up import write
from working_herd import TOKENS, working_herd

UNKNOWN_CLIENT = "192.0.0.8"
# Answers with its client's address, at port 25 by TCP and UDP. At port 26 it repeats the first line.
SERVER = """
import os, signal, socketserver as s, threading
signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
def serve(kind, port, answer): threading.Thread(target=kind(("", port), answer).serve_forever).start()
serve(s.UDPServer, 25, lambda request, client, _: request[1].sendto(client[0].encode(), client))
serve(s.TCPServer, 25, lambda request, client, _: request.send(client[0].encode()))
serve(s.TCPServer, 26, lambda request, client, _: request.send(request.recv(200)))
signal.pause()
"""
CLIENT = """
import socket, sys
for kind in (socket.SOCK_STREAM, socket.SOCK_DGRAM) * 3:
    s = socket.socket(type=kind); s.settimeout(2); s.connect((sys.argv[1], 25)); s.send(b""); print(s.recv(99).decode())
"""


@pytest.fixture(scope="module")
def two_hosts(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Swarm]:
    with working_herd(2) as herd:
        swarm = Swarm(herd, tmp_path_factory.mktemp("traffic"))
        swarm.docker("swarm", "init")
        swarm.docker("network", "create", "-d=overlay", "shared")
        swarm.docker("network", "create", "--internal", "private")
        yield swarm


@pytest.fixture
def pair(two_hosts: Swarm) -> Swarm:
    two_hosts.clear()
    for host in two_hosts.hosts:
        host.run("sysctl", "net.bridge.bridge-nf-call-iptables=0")  # As on a host with Docker 27 or later.
        host.run("iptables", "-P", "FORWARD", "DROP")
    return two_hosts


def serve(swarm: Swarm, name: str, *options: str) -> Any:
    mounts = ["--mount=type=bind,src={},dst={},{}".format(*each[3:].split(":")) for each in machines_programs(swarm.hosts[0])]
    swarm.docker("service", "create", "-d", "--no-resolve-image", "--name", name, "--network=shared", "--constraint=node.hostname==host1",
                 *mounts, *options, "busybox", "/usr/bin/python3", "-c", SERVER)
    return swarm.runs_on(name, "host1")[0]


def seen_through(host: Host, port: int, kind: socket.SocketKind = socket.SOCK_STREAM) -> str:
    with socket.socket(type=kind) as client:
        client.settimeout(2)
        client.connect((host.address, port))
        client.send(b"")
        return client.recv(200).decode()


def test_a_virtual_ip_keeps_the_callers_address(pair: Swarm) -> None:
    task = serve(pair, "mail")["Status"]["ContainerStatus"]["ContainerID"]
    virtual = pair.get("/services/mail")["Endpoint"]["VirtualIPs"][0]["Addr"].partition("/")[0]
    callers = {task: "Gateway"}
    for host in pair.hosts:
        callers[pair.docker("run", "-d", "-l=plain", *on(host), "--network=shared", *machines_programs(host), "busybox", "sleep", "600").text] = "IPAddress"
    for caller, member in callers.items():
        seen = until(lambda caller=caller: pair.docker("exec", caller, "/usr/bin/python3", "-c", CLIENT, virtual).lines, 30)
        assert set(seen) == {pair.docker("inspect", "-f", "{{.NetworkSettings.Networks.shared.%s}}" % member, caller).text}


def test_a_virtual_ip_gives_way_to_a_fixed_address(pair: Swarm) -> None:
    pair.create("first", "--network=shared")
    address = pair.get("/services/first")["Endpoint"]["VirtualIPs"][0]["Addr"].partition("/")[0]
    container = {"NetworkingConfig": {"EndpointsConfig": {"shared": {"IPAMConfig": {"IPv4Address": address}}}}}
    said = pair.docker("service", "create", "-d", "--no-resolve-image", "--name=fixed", "--network=shared",
                       f"-l=dockherd.service.container={json.dumps(container)}", "busybox", "sh", "-c", IDLE)
    assert "Updating first frees that address" in said.err
    pair.update("first", "--force")
    assert f"{address}/" in pair.shell(pair.runs_on("fixed", "*")[0], "ip -4 address")


def test_a_port_of_a_service_with_only_internal_networks_gets_a_warning(pair: Swarm) -> None:
    create = ["service", "create", "-d", "--no-resolve-image", "--replicas=0", "-p=25", "--network=private"]
    assert "its own subnet" in pair.docker(*create, "busybox").err
    assert pair.docker(*create, "--network=shared", "busybox").err == ""


@pytest.mark.long  # The next test has the same without a slow proxy.
def test_a_new_port_gets_no_clients_from_other_hosts_before_its_rules_exist(pair: Swarm) -> None:
    first, second = pair.hosts
    serve(pair, "mail", "-p=2525:25")
    pair.docker("create", "--name=late", "-l=plain", *on(first), "--network=shared", "-p=2528:25", *machines_programs(first),
                "busybox", "/usr/bin/python3", "-c", SERVER)

    def seen() -> str:
        with contextlib.suppress(OSError):
            return seen_through(second, 2528)
        return ""

    processes.freeze(first.proxy)
    try:
        gives_up_at = time.monotonic() + 5  # The agent does not wait longer for its proxy.
        first.docker("start", "late")
        throughout(lambda: seen() == "" or time.monotonic() > gives_up_at, 3)
    finally:
        processes.thaw(first.proxy)
    assert until(seen, 30) == UNKNOWN_CLIENT


def test_outside_clients_never_come_from_the_subnet(pair: Swarm) -> None:
    first, second = pair.hosts
    here = f"{pair.herd.lab.network.base}.1"
    serve(pair, "mail", "-p=2525:25", "-p=2525:25/udp", "--network=private")
    serve(pair, "told", "-p=2526:26", "-l=dockherd.proxy-protocol=v1")
    pair.docker("run", "-d", "-l=plain", *on(first), "--network=shared", "-p=2527:25", *machines_programs(first), "busybox", "/usr/bin/python3", "-c", SERVER)
    for host, expected in ((first, here), (second, UNKNOWN_CLIENT)):
        for port, kind in ((2525, socket.SOCK_STREAM), (2525, socket.SOCK_DGRAM), (2527, socket.SOCK_STREAM)):
            assert until(lambda host=host, port=port, kind=kind: seen_through(host, port, kind), 30) == expected, (host.name, port, kind)
        assert until(lambda host=host: seen_through(host, 2526), 30).startswith(f"PROXY TCP4 {here} ")
    rule = ["DOCKER-USER", "-p", "tcp", "-s", here, "--dport", "25", "-j", "REJECT"]
    first.run("iptables", "-I", *rule)
    with pytest.raises(OSError):
        seen_through(first, 2525)
    first.run("iptables", "-D", *rule)
    first.run("iptables", "-F", "DOCKER")  # As a daemon does when it starts.
    assert until(lambda: seen_through(first, 2525), 30) == here
    pair.update("mail", "--constraint-rm=node.hostname==host1", "--replicas=2")
    for host in pair.hosts:
        until(lambda host=host: {seen_through(host, 2525) for _ in range(30)} == {here, UNKNOWN_CLIENT}, 30, what="both tasks get clients")


@pytest.mark.long  # The two tests of callers' and clients' addresses have the defaults.
def test_a_service_and_a_host_can_go_back_to_gateways(pair: Swarm, monkeypatch: pytest.MonkeyPatch) -> None:
    first, second = pair.hosts
    subnet = ipaddress.ip_network(pair.get("/networks/shared")["IPAM"]["Config"][0]["Subnet"])
    try:
        with monkeypatch.context() as patch:
            patch.setitem(second.environment, "DOCKHERD_BRIDGE_NETFILTER", "off")
            second.start_net(second.net_program)
        serve(pair, "mail", "-p=2525:25", "-l=dockherd.client-address=gateway")
        for host in (first, second):
            assert ipaddress.ip_address(until(lambda host=host: seen_through(host, 2525), 30)) in subnet
        caller = pair.docker("run", "-d", "-l=plain", *on(second), "--network=shared", *machines_programs(second), "busybox", "sleep", "600").text
        virtual = pair.get("/services/mail")["Endpoint"]["VirtualIPs"][0]["Addr"].partition("/")[0]
        seen = until(lambda: pair.docker("exec", caller, "/usr/bin/python3", "-c", CLIENT, virtual).lines, 30)
        assert set(seen) == {pair.docker("inspect", "-f", "{{.NetworkSettings.Networks.shared.Gateway}}", caller).text}
    finally:
        second.start_net(second.net_program)


@pytest.mark.long  # test_service_faults.py has the replacement of such a host's tasks.
def test_the_tasks_of_a_stopped_daemon_get_no_clients(pair: Swarm) -> None:
    pair.create("web", "--mode=global", "--network=shared", "-p=8099:80", script=f"httpd -h /etc; {IDLE}")
    pair.runs_on("web", "host1", "host2")
    caller = pair.docker("run", "-d", "-l=plain", *on(pair.hosts[1]), "--network=shared", "busybox", "sleep", "600").text
    pair.hosts[0].crash_dockerd()
    pair.hosts[0].run("pkill", "-x", "httpd")
    for target in ("web", *(f"{host.address}:8099" for host in pair.hosts)):
        script = f"for i in $(seq 30); do timeout 1 wget -qO- {target}/passwd || exit 1; done"
        until(lambda script=script: pair.docker("exec", caller, "sh", "-c", script), 20, what=f"{target} always answers", interval=0.5)


def test_a_project_never_reaches_another_projects_database(pair: Swarm, tmp_path: pathlib.Path) -> None:
    def service(name: str, networks: str) -> str:
        return f'  {name}: {{image: busybox, networks: [{networks}], command: [sh, -c, "echo $COMPOSE_PROJECT_NAME >/index.html; httpd; {IDLE}"]}}\n'

    head = "networks: {a: {external: true, name: shared}}\nservices:\n"
    pair.dockherd()("up", write(tmp_path / "blog", {"compose.yaml": head + service("db", "a")}))
    pair.dockherd()("up", write(tmp_path / "shop", {"compose.yaml": head + service("db", "default") + service("app", "a, default")}))
    (app,) = pair.runs_on("shop_app", "*")

    def answers(name: str) -> set[str]:
        return set(pair.shell(app, f"for i in $(seq 20); do timeout 2 wget -qO- {name} || {{ echo none; break; }}; done").split())

    assert (answers("db"), answers("db.shared")) == ({"shop"}, {"blog"})
    pair.update("shop_db", "--replicas=0")
    until(lambda: not [name for name in pair.containers() if name.startswith("shop_db")], 30)
    assert answers("db") == {"none"}


def test_compose_starts_no_second_database_on_the_volume_of_a_service(pair: Swarm, tmp_path: pathlib.Path) -> None:
    write(tmp_path, {".docker/config.json": '{"HttpHeaders": {"Authorization": "Bearer %s"}}' % TOKENS["root"], "books/compose.yaml": f"""
services:
  db: {{image: busybox, command: [sh, -c, "echo start >>/rows/log; {IDLE}"], volumes: ["rows:/rows"], labels: [plain]}}
  app: {{image: busybox, depends_on: [db], profiles: [tools], labels: [plain]}}
volumes: {{rows: }}"""})
    docker = RecentClient(tmp_path, pair.docker.environment["DOCKER_HOST"])
    docker("compose", "create", where="books")
    pair.dockherd()("up", tmp_path / "books")
    assert "the service books_db already runs" in pair.docker("start", "books-db-1", check=False).err
    pair.docker("rm", "books-db-1")
    assert "dockherd exec" in docker("compose", "run", "-T", "app", "true", where="books", check=False).stderr
    assert docker("compose", "run", "-T", "--rm", "db", "cat", "/rows/log", where="books").stdout == "start\n"
    pair.update("books_db", "--replicas=0")
    until(lambda: not pair.containers(), 30)
    docker("compose", "up", "-d", where="books")
    pair.update("books_db", "--replicas=1")
    pair.tells("books_db", "books-db-1 runs on its volume")


def test_aliases_of_a_second_connect_count(pair: Swarm) -> None:
    pair.docker("create", "-l=plain", "--name=twice", "--network=shared", "busybox", "httpd", "-f", "-h", "/etc")
    version = min("1.43", pair.get("/version")["ApiVersion"])
    assert pair.herd.ask("root")("POST", f"/v{version}/networks/shared/connect", {"Container": "twice", "EndpointConfig": {"Aliases": ["later"]}}).status == 200
    pair.docker("start", "twice")
    assert "root:" in pair.docker("exec", "twice", "wget", "-qO-", "later/passwd").out


def test_networks_take_their_settings_from_another_one(pair: Swarm) -> None:
    for host in pair.hosts:
        pair.docker("network", "create", "--config-only", "--subnet=192.0.2.0/24", f"--ip-range=192.0.2.{64 * host.number}/26", "-o=parent=eth0", f"{host.name}/lan")
    pair.docker("network", "create", "--config-only", "--subnet=198.51.100.0/24", "pool")
    pair.docker("network", "create", "-d=macvlan", "--scope=swarm", "--config-from=lan", "office")
    pair.docker("network", "create", "-d=overlay", "--config-from=pool", "wide")
    assert pair.docker("network", "inspect", "-f", "{{.Driver}} {{.Scope}}", "office", "wide").lines == ["macvlan swarm", "overlay swarm"]
    pair.hosts[0].docker("network", "rm", "office")
    pair.create("both", "--mode=global", "--network=office", "--network=wide")
    for task in pair.runs_on("both", "host1", "host2"):
        addresses = pair.shell(task, "ip -4 address")
        assert {"host1": "192.0.2.6", "host2": "192.0.2.12"}[task["host"]] in addresses and "198.51.100." in addresses


def test_no_field_of_a_service_is_dropped_silently(pair: Swarm) -> None:
    def create(**task: Any) -> Any:
        spec = {"Name": "fields", "Mode": {"Replicated": {"Replicas": 0}}, "TaskTemplate": {"ContainerSpec": {"Image": "busybox"}, **task}}
        return pair.herd.ask("root")("POST", "/services/create", spec)

    for name, value, memory in (("SwapBytes", 1 << 20, 0), ("SwapBytes", -2, 1 << 30), ("MemorySwappiness", 101, 0)):
        assert f"Resources.{name} must be" in create(Resources={name: value, "Limits": {"MemoryBytes": memory}}).text
    mount: dict[str, Any] = {"Type": "image", "Source": "busybox", "Target": "/tools", "ImageOptions": {"Subpath": "bin"}}
    preference, field = create(ContainerSpec={"Image": "busybox", "mounts": [{**mount, "Later": 1, "Unset": False}]},
                               Placement={"Preferences": [{"Spread": {"SpreadDescriptor": "node.hostname"}}]}).json["Warnings"]
    assert '"node.hostname" is ignored' in preference and field.endswith("ignored: TaskTemplate.ContainerSpec.mounts.Later")
    spec = pair.get("/services/fields?insertDefaults=true")["Spec"]
    assert (spec["TaskTemplate"]["ContainerSpec"]["Mounts"], spec["EndpointSpec"], spec["TaskTemplate"]["Resources"]) == ([mount], {"Mode": "vip"}, {})
