"""What the dockherd command does with networks over all hosts, and what its doctor finds in them."""

import pathlib
from collections.abc import Iterator

import pytest

from docker_cli import Cli, asking, on
from herd import lists_as_lost
from herdlab import Lab, until
from herdlab.lab import herd_is_whole
from linked_herd import LinkedHerd


@pytest.fixture(scope="module")
def linked(tmp_path_factory: pytest.TempPathFactory) -> Iterator[LinkedHerd]:
    herd = LinkedHerd(tmp_path_factory.mktemp("commands"), 2)
    yield herd
    herd.close()


@pytest.fixture
def dockherd(linked: LinkedHerd, tmp_path: pathlib.Path) -> Cli:
    linked.strip()
    return asking(linked.agents[0], tmp_path)


def doctor_says(dockherd: Cli, text: str) -> None:
    until(lambda: text in dockherd("doctor", "--format", "json", check=False).out, 90, what=text, interval=1)


def test_a_network_is_made_listed_and_removed(dockherd: Cli) -> None:
    assert dockherd("network", "create", "--subnet", "10.201.7.0/24", "shop").text == "shop"
    rows = dockherd("network", "ls", "--format", "{{.Name}}|{{.Subnet}}|{{.Connects}}").lines
    assert {"shop|10.201.7.0/24|all hosts", "none||each host alone"} <= set(rows)
    assert "already exists" in dockherd("network", "create", "shop", check=False).err
    assert "needs a NAME" in dockherd("network", "rm", check=False).err
    dockherd("network", "rm", "shop")
    assert dockherd("network", "-q").lines == ["bridge", "host", "none"]


def test_a_herd_without_dockherd_net_says_what_is_missing(tmp_path: pathlib.Path) -> None:
    with Lab() as lab:
        lab.up(2)
        agents = lab.start_agents()
        herd_is_whole(agents)
        assert "no host has dockherd-net" in asking(agents[0], tmp_path)("network", "create", "shop").err


def test_the_doctor_finds_a_firewall_between_hosts(linked: LinkedHerd, dockherd: Cli) -> None:
    rule = ["INPUT", "-p", "udp", "--dport", "7401", "-j", "DROP"]
    dockherd("network", "create", "shop")
    linked.hosts[1].run("iptables", "-I", *rule)
    try:
        doctor_says(dockherd, "containers on host1 do not reach those on host2")
    finally:
        linked.hosts[1].run("iptables", "-D", *rule)


@pytest.mark.long  # test_split has a name that both sides took.
def test_the_doctor_finds_an_address_that_both_sides_of_a_split_gave(linked: LinkedHerd, dockherd: Cli) -> None:
    first, second = linked.hosts
    dockherd("network", "create", "--subnet", "10.201.7.0/24", "shop")
    second.ignore(first)
    first.ignore(second)
    try:
        until(lambda: lists_as_lost(linked.agents[0], second.name) and lists_as_lost(linked.agents[1], first.name), 60)
        for host, agent in zip(linked.hosts, linked.agents):
            linked.docker.asking(agent)("run", "-d", *on(host), "--network", "shop", "--ip", "10.201.7.9", "busybox")
    finally:
        second.listen_to(first)
        first.listen_to(second)
    doctor_says(dockherd, "several containers have the address 10.201.7.9 in shop")
