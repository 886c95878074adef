"""Names in a network over all hosts, as the resolvers of different programs see them; and names outside."""

import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import time
from collections.abc import Iterator

import pytest

from herdlab import until
from herdlab.host import Host
from linked_herd import LinkedHerd, machines_programs

# Asks for both kinds of address, as most programs do.
LOOK_UP = """
#include <netdb.h>
#include <stdio.h>
int main(int count, char** words) {
  struct addrinfo* found;
  char text[64];
  if (count != 2 || getaddrinfo(words[1], 0, 0, &found) != 0) return 1;
  getnameinfo(found->ai_addr, found->ai_addrlen, text, sizeof text, 0, 0, NI_NUMERICHOST);
  puts(text);
}
"""
OUTSIDE = "outside.example.org"


@pytest.fixture(scope="module")
def whole(tmp_path_factory: pytest.TempPathFactory) -> Iterator[LinkedHerd]:
    herd = LinkedHerd(tmp_path_factory.mktemp("names"), 2)
    yield herd
    herd.close()


@pytest.fixture
def linked(whole: LinkedHerd) -> LinkedHerd:
    whole.strip()
    whole.docker("network", "create", "shop")
    return whole


@contextlib.contextmanager
def name_server(host: Host, listens_at: str, answer: str) -> Iterator[None]:
    """A server on the host that knows OUTSIDE, and asks nobody else."""
    wrapper, pid = host.spawn("dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts",
                              "--bind-interfaces", f"--listen-address={listens_at}", f"--address=/{OUTSIDE}/{answer}",
                              log=host.directory / "names.log")
    try:
        yield
    finally:
        os.kill(pid, signal.SIGTERM)
        wrapper.wait(10)


@pytest.mark.long  # The other tests ask with busybox.
@pytest.mark.parametrize("options", [(), ("--internal",)], ids=["ordinary", "internal"])
def test_programs_of_all_kinds_find_a_container_of_another_host(linked: LinkedHerd, tmp_path: pathlib.Path, options: tuple[str, ...]) -> None:
    linked.docker("network", "rm", "shop")
    linked.docker("network", "create", *options, "shop")
    subprocess.run(["musl-gcc", "-static", "-x", "c", "-o", tmp_path / "musl", "-"], input=LOOK_UP, text=True, check=True)
    node = pathlib.Path(shutil.which("node") or "node").resolve()
    address = linked.run(linked.hosts[0], "db")
    host = linked.hosts[1]
    linked.run(host, "client", *machines_programs(host), f"-v={host.daemon.path_of(tmp_path)}/musl:/musl:ro",
               f"-v={host.daemon.path_of(node.parents[1])}:/node:ro")  # With its libraries, if it has its own.
    until(lambda: linked.docker("exec", "client", "/usr/bin/getent", "hosts", "db", check=False).code == 0, 30)

    def says(*command: str) -> str:
        return linked.docker("exec", "client", *command).text

    # Node's resolve4 accepts the first server's failure, so it does not get to a fallback server.
    has_fallback = says("grep", "-c", "^nameserver", "/etc/resolv.conf") == "2"
    assert options or not has_fallback
    for name in ("db", "DB.shop"):
        assert says("/musl", name) == address, "Alpine's C library"
        assert says("/usr/bin/python3", "-c", f"import socket; print(socket.getaddrinfo('{name}', 80)[0][4][0])") == address
        for call in ("lookup",) if has_fallback else ("lookup", "resolve4"):
            assert says("/node/bin/node", "-e", f"dns.{call}('{name}', (_, found) => console.log(String(found)))") == address
    assert says("/usr/bin/getent", "hosts", address).split() == [address, "db.shop"]

    for option in ("ndots:0", "ndots:2"):
        linked.run(host, "dots", "--dns-option", option, *machines_programs(host), f"-v={host.daemon.path_of(tmp_path)}/musl:/musl:ro")
        for name in ("db", "db.shop"):
            assert linked.docker("exec", "dots", "/musl", name).text == address, option
            assert linked.docker("exec", "dots", "/usr/bin/getent", "ahostsv4", name).text.startswith(f"{address} "), option
        assert linked.docker("inspect", "-f", "{{.HostConfig.DnsOptions}} {{.HostConfig.DnsSearch}}", "dots").text == f"[{option}] []"
        linked.docker("rm", "-f", "dots")


def test_containers_made_at_a_daemon_and_paused_ones_are_found(linked: LinkedHerd) -> None:
    first, second = linked.hosts
    linked.run(second, "client")
    paused = linked.run(first, "paused")
    linked.docker("pause", "paused")
    first.docker("run", "-d", "--network", "shop", "--name", "by-hand", "busybox")
    until(lambda: linked.resolve("client", "by-hand") == [linked.address("by-hand")], 30)
    assert linked.resolve("client", "paused") == [paused]


def test_a_container_whose_daemon_keeps_short_names_to_itself_is_warned_of(linked: LinkedHerd) -> None:
    linked.hosts[0].docker("run", "-d", "--network", "shop", "--name", "dots", "--dns-option", "ndots:1", "--dns", "192.0.2.53", "busybox")
    until(lambda: "cannot resolve containers on other hosts" in str(linked.agents[1].action("list-warnings").json), 30)


@pytest.mark.old_docker
@pytest.mark.long  # Only Debian 12's Docker needs help here. test_options_of_networks has an internal network, too.
def test_a_container_in_an_internal_network_resolves_aliases_or_is_warned_of(linked: LinkedHerd) -> None:
    first, second = linked.hosts
    linked.docker("network", "create", "--internal", "closed")
    linked.serve(first, "web", "--network-alias", "www", network="closed")
    linked.run(second, "client", network="closed")
    linked.finds("client", "http://www/", "web")
    assert linked.docker("inspect", "-f", "{{.HostConfig.Dns}}", "client").text == "[]"

    def warned_of() -> list[str]:
        return [each["name"] for each in linked.agents[1].action("list-warnings").json["warnings"] if each["kind"] == "names"]

    assert warned_of() == []
    linked.run(second, "later", "--stop-timeout", "1")
    linked.docker("network", "connect", "closed", "later")
    linked.docker("network", "disconnect", "shop", "later")
    second.docker("commit", "later", "newer")
    second.run(linked.lab.program("dockherd"), "update", "later", "--image", "newer", "--yes")
    if "default" in linked.docker("exec", "later", "ip", "route").out:
        linked.finds("later", "http://www/", "web")
    else:  # A newer daemon leaves it no route to the DNS server of its first network.
        until(lambda: "later" in warned_of(), 30)

    second.docker("run", "-d", "--network", "closed", "--name", "by-hand", "--dns", "192.0.2.53", "busybox")
    until(lambda: "by-hand" in warned_of() or linked.fetch("by-hand", "http://www/") == "web", 30)


def test_a_name_server_on_the_hosts_loopback_is_asked(linked: LinkedHerd) -> None:
    first, second = linked.hosts
    linked.docker("network", "create", "--internal", "closed")
    with name_server(first, "127.0.0.1", "192.0.2.1"), name_server(second, second.address, "192.0.2.2"):
        linked.run(first, "plain")
        linked.run(first, "own", "--dns", second.address)
        linked.run(first, "inside", network="closed")
        until(lambda: linked.resolve("plain", OUTSIDE) == ["192.0.2.1"], 30)
        assert linked.resolve("own", OUTSIDE) == ["192.0.2.2"]
        assert linked.resolve("inside", OUTSIDE) == []
        linked.run(first, "by-tcp", "--dns-option", "use-vc", *machines_programs(first))
        assert linked.docker("exec", "by-tcp", "/usr/bin/getent", "ahostsv4", OUTSIDE).text.startswith("192.0.2.1 ")


def test_names_outside_follow_the_hosts_resolvers_of_any_kind(linked: LinkedHerd) -> None:
    first, second = linked.hosts
    settings = first.directory / "resolv.conf"
    usual = settings.read_text()
    first.run("ip", "address", "add", "fd00::53/128", "dev", "lo")
    # What systemd-resolved would ask, were it not for a VPN's own server.
    first.run("sh", "-c", f"mkdir -p /run/systemd/resolve; echo nameserver {second.address} >/run/systemd/resolve/resolv.conf")
    with name_server(first, "fd00::53", "192.0.2.6"), name_server(first, "127.0.0.53", "192.0.2.1"), \
            name_server(second, second.address, "192.0.2.2"):
        try:
            settings.write_text(f"nameserver fd00::53\nnameserver fd00::54\nnameserver {second.address}\n")
            linked.run(first, "client")
            until(lambda: linked.resolve("client", OUTSIDE) == ["192.0.2.6"], 30)
            for server, answer in (("127.0.0.53", "192.0.2.1"), (second.address, "192.0.2.2")):
                settings.write_text(f"nameserver {server}\n")
                until(lambda answer=answer: linked.resolve("client", OUTSIDE) == [answer], 30)
        finally:
            settings.write_text(usual)
            first.run("rm", "-r", "/run/systemd/resolve")


def test_the_daemons_name_server_is_asked_also_while_the_agent_is_away(linked: LinkedHerd) -> None:
    first, second = linked.hosts
    settings = first.directory / "etc-docker" / "daemon.json"
    settings.write_text(f'{{"dns": ["{second.address}"]}}')
    time.sleep(1.1)  # For so long the agent keeps what it has read.
    linked.run(first, "client")
    settings.unlink()
    with name_server(second, second.address, "192.0.2.2"):
        until(lambda: linked.resolve("client", OUTSIDE) == ["192.0.2.2"], 30)
        linked.agents[0].kill()
        try:
            until(lambda: "192.0.2.2" in first.docker("exec", "client", "nslookup", "-type=a", OUTSIDE, check=False), 60)
        finally:
            linked.agents[0].start()
