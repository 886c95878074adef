"""Agents of a herd without a tunnel for everything, on hosts whose addresses are not those of one LAN."""

import pathlib

import pytest

from docker_cli import Cli
from herdlab import Lab, until
from herdlab.internet import Router, make_public, public_address
from herdlab.lab import herd_is_whole
from linked_herd import LinkedHerd


def test_an_agent_starts_with_a_single_address_and_on_an_interface_by_name() -> None:
    with Lab() as lab:
        hosts = lab.up(2, daemon="fake")
        for host in hosts:
            make_public(host)
        seeds = f"discovery: {{gossip: {{seeds: [{hosts[0].address}]}}}}\n"
        herd_is_whole([hosts[0].agent(cluster=seeds).start(), hosts[1].agent(cluster=seeds + "bus: {bind: eth0}\n").start()])


@pytest.mark.long  # The first test has an agent with a single address.
def test_an_address_that_changes_is_followed() -> None:
    with Lab() as lab:
        moved = lab.up(2, daemon="fake")[1]
        agents = lab.start_agents()
        herd_is_whole(agents)
        address = lab.network.address(50)
        moved.run("ip", "-batch", "-", stdin=f"addr flush dev eth0\naddr add {address}/24 brd + dev eth0\n")
        agents[1].address = address
        until(lambda: address in agents[0].nodes()[moved.name].get("endpoint", ""), 30)
        herd_is_whole(agents)


class AdvertisingHerd(LinkedHerd):
    """Two hosts, each behind a provider's NAT."""

    def __init__(self, directory: pathlib.Path, conf: dict[str, str]) -> None:
        self.lab = Lab(linked=True)
        self.hosts = self.lab.up(2)
        for host in self.hosts:
            Router(host, forwards=True)
        seeds = f"discovery: {{gossip: {{seeds: [{public_address(self.hosts[0])}]}}}}\n"
        self.agents = [host.agent(conf={**conf, "socket": "herd.sock"}, cluster=f"{seeds}bus: {{advertise: {public_address(host)}}}\n").start()
                       for host in self.hosts]
        herd_is_whole(self.agents)
        self.docker = Cli(self.agents[0], directory)
        self.docker.environment["DOCKER_HOST"] = f"unix://{self.hosts[0].directory}/herd.sock"


@pytest.mark.long  # test_internet.py has a host behind such a NAT, in a tunnel.
@pytest.mark.parametrize("with_key", [True, False])
def test_networks_and_ports_go_by_the_advertised_address(tmp_path: pathlib.Path, with_key: bool) -> None:
    with Lab() as lab:
        lab.up(1, daemon="none")[0].run(lab.program("dockherd"), "keygen", tmp_path / "herd.key")
    herd = AdvertisingHerd(tmp_path, {"key": str(tmp_path / "herd.key")} if with_key else {})
    try:
        first, second = herd.hosts
        herd.docker("network", "create", "shop")
        herd.serve(second, "web")
        herd.run(first, "client")
        herd.finds("client", "http://web/", "web")
        herd.serve(second, "plain", "-p", "9090:80", network="bridge")
        until(lambda: first.run("curl", "-sm", "2", "http://localhost:9090/", check=False).stdout == "plain\n", 20)
    finally:
        herd.close()
