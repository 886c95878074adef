"""Networks over all hosts at their limits: long packets, full ranges, many networks at once, late members."""

import json
import pathlib
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from docker_cli import DEBIANS, Cli, on
from herdlab import processes, throughout, until
from herdlab.lab import herd_is_whole
from linked_herd import LinkedHerd, machines_programs
from test_linked_names import name_server


@pytest.fixture(scope="module")
def whole(tmp_path_factory: pytest.TempPathFactory) -> Iterator[LinkedHerd]:
    herd = LinkedHerd(tmp_path_factory.mktemp("limits"), key=True)
    yield herd
    herd.close()


@pytest.fixture
def linked(whole: LinkedHerd) -> LinkedHerd:
    whole.strip()
    return whole


def pings(linked: LinkedHerd, name: str, address: str, size: int = 56) -> bool:
    """busybox does not set "don't fragment" on a packet that it has to split."""
    return bool(linked.docker("exec", name, "ping", "-c1", "-W2", "-s", size, address, check=False).code == 0)


@pytest.mark.parametrize("link", [1500, *(pytest.param(each, marks=pytest.mark.long) for each in (1280, 9000))])
def test_packets_of_any_length_pass(linked: LinkedHerd, link: int) -> None:
    def set_links(mtu: int) -> None:
        for host, agent in zip(linked.hosts, linked.agents):
            host.set_mtu(mtu)
            assert agent.stop() == 0
            agent.start()
        herd_is_whole(linked.agents)

    if link != 1500:
        set_links(link)
    try:
        linked.docker("network", "create", "shop")
        far = linked.run(linked.hosts[0], "far")
        linked.run(linked.hosts[1], "near")
        until(lambda: pings(linked, "near", far), 30)
        assert int(linked.docker("exec", "near", "cat", "/sys/class/net/eth0/mtu").text) == link - 150
        assert [size for size in (link - 178, link - 177, 1472, 2000, 20_000) if not pings(linked, "near", far, size)] == []
    finally:
        if link != 1500:
            set_links(1500)


def test_a_network_that_is_made_while_the_agents_start_leads_to_all_hosts(linked: LinkedHerd) -> None:
    helpers = [processes.recall(host.directory / "net.pid") for host in linked.hosts]
    for agent, helper in zip(linked.agents, helpers):
        assert agent.stop() == 0
        processes.freeze(helper)
    with ThreadPoolExecutor() as pool:
        try:
            list(pool.map(lambda agent: agent.start(), linked.agents))
            herd_is_whole(linked.agents)
            made = pool.submit(linked.docker, "network", "create", "shop")
            throughout(lambda: not made.done(), 1)
        finally:
            for helper in helpers:
                processes.thaw(helper)
    assert made.result().err == ""
    far = linked.run(linked.hosts[0], "far")
    linked.run(linked.hosts[1], "near")
    until(lambda: pings(linked, "near", far), 30)


@pytest.mark.old_docker
@pytest.mark.long  # The full run has it on the old Docker.
def test_any_address_of_a_subnet_can_be_had_on_any_host(linked: LinkedHerd) -> None:
    linked.docker("network", "create", "--subnet", "10.201.8.0/27", "shop")
    first, second, _ = linked.hosts
    others_range = json.loads(linked.docker("network", "inspect", "shop").out)[0]["Ranges"][second.name]
    network, _, last = others_range.partition("/")[0].rpartition(".")
    foreign = f"{network}.{int(last) + 2}"  # The one that the second host would give first.
    assert linked.run(first, "fixed", "--ip", foreign) == foreign
    addresses = [linked.run(second, f"c{number}") for number in range(7)]
    assert len({foreign, *addresses}) == 8
    until(lambda: pings(linked, "fixed", addresses[-1]) and pings(linked, "c0", foreign), 30)
    assert json.loads(linked.docker("inspect", "c6").out)[0]["NetworkSettings"]["Networks"]["shop"]["IPAMConfig"] is None


def test_a_copy_that_is_starting_is_left_out(linked: LinkedHerd) -> None:
    linked.docker("network", "create", "shop")
    ready = linked.run(linked.hosts[0], "ready", "--network-alias", "web")
    linked.run(linked.hosts[1], "starts", "--network-alias", "web", "--health-cmd", "true", "--health-interval", "1h")
    linked.run(linked.hosts[2], "client")
    until(lambda: linked.resolve("client", "starts"), 30)
    assert linked.resolve("client", "web") == [ready]


def test_a_late_member_and_a_link_find_names_of_other_hosts(linked: LinkedHerd) -> None:
    first, second, third = linked.hosts
    linked.docker("network", "create", "shop")
    linked.docker("network", "create", "--label", "dockherd.scope=host", "plain")
    linked.serve(first, "web")
    linked.run(second, "linking", "--link", "web:shopfront")
    linked.finds("linking", "http://shopfront/", "web")
    with name_server(third, third.address, "192.0.2.2"):
        for name, network in (("late", "plain"), ("bridged", "bridge")):
            linked.run(second, name, "--dns", third.address, network=network)
            linked.docker("network", "connect", "shop", name)
            linked.finds(name, "http://web/", "web")
            assert linked.resolve(name, "outside.example.org") == ["192.0.2.2"]


@pytest.mark.long  # test_linked_networks has a host that boots.
def test_the_first_look_up_after_a_boot_is_answered(linked: LinkedHerd) -> None:
    linked.docker("network", "create", "shop")
    linked.serve(linked.hosts[1], "web")
    linked.run(linked.hosts[0], "client", "--restart", "always", command=("sh", "-c", "wget -qO- http://web/ 2>&1; exec sleep 3600"))
    until(lambda: linked.docker("logs", "client").lines == ["web"], 30)
    linked.hosts[0].run("sync")
    linked.hosts[0].off()
    linked.hosts[0].on()
    linked.agents[0].start()
    herd_is_whole(linked.agents)
    assert until(lambda: linked.hosts[0].docker("logs", "client").splitlines()[1:], 60) == ["web"]


@pytest.mark.long  # The full run has it on the old Docker.
def test_a_silent_container_is_reached_when_it_is_back_on_its_first_host(linked: LinkedHerd, tmp_path: pathlib.Path) -> None:
    docker = Cli(linked.agents[1], tmp_path, DEBIANS)  # A newer docker command refuses this --mac-address with an old daemon.
    linked.docker("network", "create", "--subnet", "10.201.8.0/24", "shop")
    linked.run(linked.hosts[0], "client")
    for host in (linked.hosts[1], linked.hosts[0]):
        docker("run", "-d", *on(host), "--network", "shop", "--name", "silent", "--ip", "10.201.8.5", "--mac-address", "02:00:00:00:00:05",
               "--sysctl", "net.ipv6.conf.all.disable_ipv6=1", "busybox", "sleep", "3600")
        until(lambda: pings(linked, "client", "10.201.8.5"), 30, what=f"it is reached on {host.name}")
        linked.docker("rm", "-f", "silent")


QUESTIONS = """
import socket, sys
def ask(client):
    client.settimeout(0.5)
    client.sendto(b"ping", (sys.argv[1], 9053))
    try:
        return client.recv(99) == b"ping"
    except OSError:
        return False
early = socket.socket(2, 2)
print("sent", ask(early), flush=True)
print("early", any(ask(early) or __import__("time").sleep(0.1) for _ in range(600)), flush=True)
print("lost", sum(not (ask(each := socket.socket(2, 2)) or ask(each)) for _ in range(6000)))
"""
ANSWERS = "import socket; s = socket.socket(2, 2); s.bind(('', 53))\nwhile True: s.sendto(*s.recvfrom(99))"


def test_datagrams_get_through_from_an_early_sender_and_from_many_ports(linked: LinkedHerd) -> None:
    first, second, third = linked.hosts
    log = third.directory / "questions.log"
    third.spawn("python3", "-c", QUESTIONS, second.address, log=log)
    until(lambda: "sent False" in log.read_text(), 30)
    linked.docker("run", "-d", *on(first), "-p", "9053:53/udp", *machines_programs(first), "busybox", "/usr/bin/python3", "-c", ANSWERS)
    until(lambda: "lost" in log.read_text(), 120)
    assert log.read_text().splitlines() == ["sent False", "early True", "lost 0"]


@pytest.mark.long  # It starts 70 containers.
def test_networks_that_are_made_while_containers_start_all_lead_to_other_hosts(linked: LinkedHerd) -> None:
    def start_containers() -> None:
        for _ in range(35):
            linked.hosts[0].docker("run", "-d", "busybox")

    with ThreadPoolExecutor() as pool:
        starts = [pool.submit(start_containers) for _ in range(2)]
        for number in range(40):
            assert linked.docker("network", "create", "--subnet", f"10.202.{number}.0/24", f"n{number}").err == ""
        for each in starts:
            each.result()
    until(lambda: all(host.run("ip", "-o", "link", "show", "type", "vxlan").stdout.count("\n") == 40 for host in linked.hosts), 60)
    throughout(lambda: not any(node.get("networks_error") for node in linked.agents[0].nodes().values()), 1)


@pytest.mark.long  # The unit tests of name_asker have the case.
def test_a_container_that_has_left_its_first_network_finds_names_in_the_next(linked: LinkedHerd) -> None:
    for network in ("first", "shop"):
        linked.docker("network", "create", network)
    linked.serve(linked.hosts[0], "web")
    linked.run(linked.hosts[1], "client", network="first")
    linked.docker("network", "connect", "shop", "client")
    linked.docker("network", "disconnect", "first", "client")
    linked.finds("client", "http://web/", "web")


@pytest.mark.long  # It starts 40 containers; the unit tests of dns_message have the truncated answer.
def test_busybox_gets_addresses_of_a_name_that_has_forty(linked: LinkedHerd) -> None:
    linked.docker("network", "create", "shop")
    with ThreadPoolExecutor(4) as pool:
        addresses = set(pool.map(lambda number: linked.run(linked.hosts[number % 2], f"c{number}", "--network-alias", "web"), range(40)))
    linked.run(linked.hosts[2], "client")
    found = until(lambda: len(each := linked.resolve("client", "web")) > 20 and each, 30)
    assert set(found) <= addresses


@pytest.mark.long  # Few networks have no gateway.
def test_a_network_without_a_gateway_leads_to_other_hosts_and_a_create_says_that_it_has_no_names(linked: LinkedHerd) -> None:
    linked.docker("network", "create", "-o", "com.docker.network.bridge.inhibit_ipv4=true", "shop")
    linked.serve(linked.hosts[0], "web")
    second = linked.docker("run", "-d", "--name", "client", "--network", "shop", *on(linked.hosts[1]), "busybox", "sleep", "3600")
    linked.finds("client", f"http://{linked.address('web')}/", "web")
    assert "has no names of other hosts" in second.err
