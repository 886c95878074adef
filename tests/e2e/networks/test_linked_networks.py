"""One network over all hosts, on real daemons: containers reach each other by address and by name."""

import ipaddress
import json

import pytest

from docker_cli import on
from herdlab import throughout, until
from linked_herd import LinkedHerd


@pytest.fixture(scope="module", params=[pytest.param("open", marks=pytest.mark.long), "with-key"])  # The same without a tunnel.
def whole(request, tmp_path_factory):
    herd = LinkedHerd(tmp_path_factory.mktemp("linked"), key=request.param == "with-key")
    yield herd
    herd.close()


@pytest.fixture
def linked(whole):
    whole.strip()
    return whole


def inspected(linked, network="shop"):
    return json.loads(linked.docker("network", "inspect", network).out)[0]


def test_a_network_gives_each_host_a_range_of_its_own(linked):
    linked.docker("network", "create", "--label", "kind=test", "shop")
    told = inspected(linked)
    subnet = ipaddress.ip_network(told["IPAM"]["Config"][0]["Subnet"])
    ranges = [ipaddress.ip_network(each) for each in told["Ranges"].values()]
    assert set(told["Ranges"]) == {host.name for host in linked.hosts}
    assert all(each.subnet_of(subnet) for each in ranges)
    assert not any(one.overlaps(other) for one in ranges for other in ranges if one is not other)
    assert told["Labels"] == {"kind": "test"}, "what the herd remembers is not shown"
    for host in linked.hosts:
        own = json.loads(host.docker("network", "inspect", "shop"))[0]["IPAM"]["Config"][0]
        assert ipaddress.ip_network(own["IPRange"]) in ranges


@pytest.mark.old_docker
@pytest.mark.main
def test_containers_reach_each_other_from_host_to_host(linked):
    linked.docker("network", "create", "shop")
    address = linked.serve(linked.hosts[0], "web")
    linked.run(linked.hosts[2], "client")
    assert linked.fetch("client", f"http://{address}/") == "web"
    assert linked.fetch("client", "http://web/") == "web"
    assert linked.fetch("client", "http://web.shop/") == "web"
    members = {each["Name"]: each["IPv4Address"].split("/")[0] for each in inspected(linked)["Containers"].values()}
    assert members == {"web": address, "client": linked.address("client")}


def test_a_broadcast_reaches_all_hosts(linked: LinkedHerd) -> None:
    linked.docker("network", "create", "--subnet", "10.201.7.0/24", "shop")
    others = [linked.run(host, host.name, "--sysctl", "net.ipv4.icmp_echo_ignore_broadcasts=0")
              for host in linked.hosts[1:]]
    linked.run(linked.hosts[0], "caller")

    def all_answer() -> bool:
        said = linked.docker("exec", "caller", "ping", "-c", "2", "-w", "3", "10.201.7.255", check=False).out
        return all(f"from {address}:" in said for address in others)

    until(all_answer, 30)


def test_a_container_may_publish_the_port_for_names(linked):
    linked.docker("network", "create", "shop")
    host = linked.hosts[0]
    linked.serve(host, "web")
    linked.run(host, "server", "-p", "53:53/udp", "-p", "53:53")
    linked.run(linked.hosts[1], "client")
    linked.run(host, "neighbour")
    for name in ("client", "neighbour"):
        linked.finds(name, "http://web/", "web")


@pytest.mark.long  # test_linked_limits has packets of any length.
def test_long_packets_pass(linked):
    """The way between hosts takes shorter packets than the containers' bridges."""
    linked.docker("network", "create", "shop")
    linked.run(linked.hosts[0], "web", command=(
        "sh", "-c", "mkdir /w; head -c 3000000 /dev/zero > /w/f; exec httpd -f -p 80 -h /w"))
    linked.run(linked.hosts[1], "client")
    until(lambda: linked.docker("exec", "client", "sh", "-c", "timeout 5 wget -qO- http://web/f | wc -c",
                                check=False).text == "3000000", 30)


@pytest.mark.old_docker
def test_a_name_leads_to_all_its_containers_that_run(linked):
    linked.docker("network", "create", "shop")
    for index, host in enumerate(linked.hosts):
        linked.run(host, f"web{index}", "--network-alias", "web")
    addresses = sorted(linked.address(f"web{index}") for index in range(3))
    for index in range(3):
        until(lambda name=f"web{index}": linked.resolve(name, "web") == addresses, 30)
    linked.docker("rm", "-f", "web0")
    until(lambda: linked.resolve("web1", "web") == sorted(
        [linked.address("web1"), linked.address("web2")]), 30)
    told = json.loads(linked.docker("inspect", "web1").out)[0]
    assert "web" in told["NetworkSettings"]["Networks"]["shop"]["Aliases"]
    assert not told["HostConfig"]["Dns"], "clients see what they asked for"
    assert "dockherd.asked" not in told["Config"]["Labels"]


@pytest.mark.long  # test_linked_limits has a copy that is not healthy yet.
def test_a_container_that_is_unhealthy_is_left_out(linked):
    linked.docker("network", "create", "shop")
    for index, command in enumerate(("false", "true")):
        linked.run(linked.hosts[index], f"web{index}", "--network-alias", "web", "--health-cmd", command,
                   "--health-interval", "1s", "--health-retries", "1")
    linked.run(linked.hosts[2], "client")
    until(lambda: linked.resolve("client", "web") == [linked.address("web1")], 60)


def test_networks_stay_apart(linked):
    linked.docker("network", "create", "shop")
    linked.docker("network", "create", "other")
    address = linked.serve(linked.hosts[0], "web")
    linked.run(linked.hosts[1], "stranger", network="other")
    assert linked.fetch("stranger", f"http://{address}/", seconds=1) is None
    assert linked.fetch("stranger", "http://web/", seconds=1) is None
    linked.docker("network", "connect", "shop", "stranger")
    linked.finds("stranger", "http://web/", "web")


@pytest.mark.parametrize("option", [("--internal",), ("--ipv6",), ("--subnet", "10.201.7.0/24")],
                         ids=["internal", "ipv6", "subnet"])
def test_options_of_networks(linked, option):
    linked.docker("network", "create", *option, "shop")
    linked.serve(linked.hosts[0], "web")
    linked.run(linked.hosts[1], "client")
    linked.finds("client", "http://web/", "web")
    if option == ("--ipv6",):
        told = json.loads(linked.docker("inspect", "web").out)[0]["NetworkSettings"]["Networks"]["shop"]
        linked.finds("client", f"http://[{told['GlobalIPv6Address']}]/", "web")


def test_a_network_may_end_at_its_host(linked):
    linked.docker("network", "create", "--label", "dockherd.scope=host", "shop")
    assert "Ranges" not in inspected(linked)
    linked.run(linked.hosts[0], "client")
    address = linked.serve(linked.hosts[1], "web")
    assert linked.fetch("client", f"http://{address}/", seconds=1) is None


def test_nothing_is_left_of_a_network(linked):
    linked.docker("network", "create", "shop")
    ports = lambda host: host.run("ip", "-o", "link", "show", "type", "vxlan").stdout  # noqa: E731
    until(lambda: all("dv" in ports(host) for host in linked.hosts), 30)
    linked.docker("network", "rm", "shop")
    until(lambda: not any(ports(host) for host in linked.hosts), 30)


@pytest.mark.long  # test_agent_away has the same.
def test_a_dead_agent_does_not_part_its_containers_from_others(linked):
    linked.docker("network", "create", "shop")
    address = linked.serve(linked.hosts[0], "web")
    linked.run(linked.hosts[1], "client")
    linked.finds("client", "http://web/", "web")
    linked.agents[0].kill()
    try:
        throughout(lambda: linked.fetch("client", f"http://{address}/") == "web", 3)
        assert linked.fetch("client", "http://web/") == "web"
    finally:
        linked.agents[0].start()
    linked.finds("client", "http://web/", "web")


@pytest.mark.long  # The power cut below has a new daemon, too.
def test_a_restarted_daemon_finds_its_network_connected(linked):
    linked.docker("network", "create", "shop")
    linked.serve(linked.hosts[0], "web", "--restart", "always")
    linked.run(linked.hosts[1], "client")
    linked.finds("client", "http://web/", "web")
    linked.hosts[0].restart_dockerd()
    linked.finds("client", "http://web/", "web", seconds=60)


def test_a_host_comes_back_after_a_power_cut(linked):
    linked.docker("network", "create", "shop")
    linked.serve(linked.hosts[0], "web", "--restart", "always")
    linked.run(linked.hosts[1], "client")
    linked.finds("client", "http://web/", "web")
    linked.hosts[0].off()
    linked.hosts[0].on()
    linked.agents[0].start()
    linked.finds("client", "http://web/", "web", seconds=60)


def test_two_creates_of_one_name_at_once_make_one_network(linked):
    commands = [linked.docker.asking(agent).begin("network", "create", "shop") for agent in linked.agents]
    codes = []
    for command in commands:
        with command:
            codes.append(command.wait())
    assert sorted(codes) == [0, 1, 1]
    spans = {json.loads(host.docker("network", "inspect", "shop"))[0]["Labels"]["dockherd.span"]
             for host in linked.hosts}
    assert len(spans) == 1


@pytest.mark.long  # test_ingress has published ports in such a network.
def test_published_ports_stay_as_before(linked):
    linked.docker("network", "create", "shop")
    linked.docker("run", "-d", *on(linked.hosts[0]), "--network", "shop", "-p", "8099:80", "--name", "web",
                  "busybox", "sh", "-c", "mkdir /w; echo here > /w/index.html; exec httpd -f -p 80 -h /w")
    until(lambda: linked.hosts[1].run("busybox", "timeout", "2", "wget", "-qO-",
                                      f"http://{linked.hosts[0].address}:8099/", check=False).stdout == "here\n", 30)


def test_a_set_address_is_one_containers_only(linked):
    linked.docker("network", "create", "--subnet", "10.201.7.0/24", "shop")
    assert linked.run(linked.hosts[0], "first", "--ip", "10.201.7.9") == "10.201.7.9"
    linked.docker("restart", "-t", "0", "first")
    ended = linked.docker("run", "-d", *on(linked.hosts[1]), "--network", "shop", "--name", "second", "--ip",
                          "10.201.7.9", "busybox", "sleep", "3600", check=False)
    assert ended.code != 0 and "Address already in use" in ended.err, ended
    linked.docker("stop", "-t", "0", "first")
    until(lambda: linked.docker("start", "second", check=False).code == 0, 30)
    ended = linked.docker("start", "first", check=False)
    assert ended.code != 0 and "Address already in use" in ended.err, ended


@pytest.mark.long  # The test above has a set address.
def test_a_set_address_in_a_hosts_range_leads_to_that_host(linked):
    linked.docker("network", "create", "--subnet", "10.201.7.0/24", "shop")
    address = str(ipaddress.ip_network(inspected(linked)["Ranges"]["host3"])[3])
    linked.docker("run", "-d", "--network", "shop", "--name", "web", "--ip", address, "busybox", "sleep", "3600")
    assert "web" in linked.hosts[2].docker("ps", "--format", "{{.Names}}")


@pytest.mark.long  # Unit tests have hosts that get their networks later.
def test_a_host_that_joins_later_gets_the_network(linked):
    linked.docker("network", "create", "shop")
    linked.serve(linked.hosts[0], "web")
    linked.hosts[2].docker("network", "rm", "shop")
    linked.run(linked.hosts[2], "client")
    linked.finds("client", "http://web/", "web")
    ranges = inspected(linked)["Ranges"].values()
    assert len(set(ranges)) == 3


def test_strangers_get_no_packet_in(linked):
    """Who knows a network's number, but is no host of the herd, sends into it from outside."""
    linked.docker("network", "create", "shop")
    linked.serve(linked.hosts[0], "web")
    stranger = linked.lab.up(1, daemon="none")[0]
    vni = json.loads(json.loads(linked.hosts[0].docker("network", "inspect", "shop"))[0]["Labels"][
        "dockherd.span"])["vni"]
    address = linked.address("web")
    for port in (7401, 7402):
        stranger.run("ip", "link", "add", f"v{port}", "type", "vxlan", "id", vni, "remote",
                     linked.hosts[0].address, "dstport", port)
        stranger.run("ip", "address", "replace", "10.0.0.9/8", "dev", f"v{port}")
        stranger.run("ip", "link", "set", f"v{port}", "up")
        fetched = stranger.run("timeout", "2", "busybox", "wget", "-qO-", f"http://{address}/", check=False)
        assert fetched.returncode != 0, fetched
        stranger.run("ip", "link", "del", f"v{port}")
    stranger.off()


def test_names_are_told_to_containers_of_the_network_only(linked):
    linked.docker("network", "create", "shop")
    linked.docker("network", "create", "other")
    linked.run(linked.hosts[0], "web")
    linked.run(linked.hosts[0], "stranger", network="other")
    own = json.loads(linked.hosts[0].docker("network", "inspect", "shop"))[0]["IPAM"]["Config"][0]
    ended = linked.docker("exec", "stranger", "nslookup", "-type=a", "web", own["Gateway"], check=False)
    assert linked.address("web") not in ended.out, ended


def test_nobody_connects_to_another_network_by_a_label(linked):
    linked.docker("network", "create", "shop")
    span = json.loads(linked.hosts[0].docker("network", "inspect", "shop"))[0]["Labels"]["dockherd.span"]
    linked.docker("network", "create", "--label", f"dockherd.span={span}", "--label", "dockherd.scope=host", "spy")
    for host in linked.hosts:
        assert "dockherd.span" not in json.loads(host.docker("network", "inspect", "spy"))[0]["Labels"]
