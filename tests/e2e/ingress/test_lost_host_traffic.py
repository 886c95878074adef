"""What visitors and open connections see when a host or a link fails, in a herd as `host add` sets it up."""

import contextlib
import os
import pathlib
import signal
import socket
import subprocess
from collections.abc import Iterator

import pytest

from herdlab import processes, throughout, until
from herdlab.host import Host
from name_server import name_server
from swarming import Swarm
from visited_herd import HEALTH, HOOK, NAME, ROUTE, VisitedHerd, echo_connection, visit, visited_herd


@pytest.fixture
def site() -> Iterator[VisitedHerd]:
    with visited_herd() as made:
        made.create("web", made.hosts, ROUTE, {7007: 7})
        until(lambda: health(made) == [200] * 3 and made.resolves_to(made.hosts), 60, what="all hosts are available", interval=0.2)
        yield made


def echoes(connection: socket.socket) -> bool:
    connection.settimeout(60)
    connection.sendall(b"x")
    return connection.recv(1) == b"x"


def assert_closed(connections: dict[str, socket.socket]) -> None:
    for way, connection in connections.items():
        connection.settimeout(60)
        try:
            with connection, contextlib.suppress(ConnectionResetError):
                assert connection.recv(1) == b"", way
        except TimeoutError:
            pytest.fail(f"the connection by {way} still hangs")


def connections_to(site: VisitedHerd, service: str, port: int, server: Host, client: Host) -> dict[str, socket.socket]:
    inside = site.network_of("web", client)
    address = site.inspect(service, server)["NetworkSettings"]["Networks"]["shop"]["IPAddress"]
    return {"virtual IP": echo_connection(site.virtual_ip(service), 7, server, inside),
            "its own address": echo_connection(address, 7, server, inside),
            "published port": echo_connection(client.address, port, server)}


def health(site: VisitedHerd) -> list[int]:
    return [visit(host, HEALTH)[0] for host in site.hosts]


def problems(site: VisitedHerd, kind: str) -> list[str]:
    return [each["cause"] for each in site.herd.action("list-problems", "root")["problems"] if each["kind"] == kind]


@pytest.mark.sanitized
def test_a_power_cut_resets_its_connections_and_takes_the_host_out_of_dns(site: VisitedHerd) -> None:
    dead, living, client = site.hosts
    reading, writing = (connections_to(site, "web", 7007, dead, client) for _ in range(2))
    kept = connections_to(site, "web", 7007, living, client)
    dead.off()
    for connection in writing.values():
        connection.sendall(b"x")
    assert_closed(reading)
    assert_closed(writing)
    assert len(site.running("web")) == 3 and all(map(echoes, kept.values()))
    assert {visit(host)[0] for host in (living, client) for _ in range(6)} == {200}
    until(lambda: site.resolves_to([living, client]), 60, interval=0.2)
    until(lambda: "dockherd_resets" not in client.run("nft", "list", "tables").stdout, 30, interval=0.5)


@pytest.mark.long  # The test of a power cut has connections that stay, and others that are reset.
def test_connections_outlast_a_short_outage_and_a_dead_agent_but_not_a_reboot(site: VisitedHerd) -> None:
    client, _, server = site.hosts
    site.create("worker", [server], ports={7008: 7})
    before, streams = site.containers("worker"), connections_to(site, "worker", 7008, server, client)
    server.cut()
    throughout(lambda: site.containers("worker") == before, 8)
    server.heal()
    throughout(lambda: site.containers("worker") == before, 12)
    assert all(map(echoes, streams.values()))
    server.agents[0].kill()
    until(lambda: len(site.running("worker")) == 2, 60, interval=0.5)
    throughout(lambda: all(map(echoes, streams.values())), 5)
    site.herd.repair()
    site.create("db", [server], ports={7009: 7}, Mounts=[{"Type": "volume", "Source": "rows", "Target": "/rows"}])
    waiting = connections_to(site, "db", 7009, server, client)
    server.off()
    site.herd.repair()
    assert_closed(waiting)


@pytest.mark.long  # The unit tests of the ingress plan and of liveness have its parts.
def test_a_broken_link_is_relayed_or_else_avoided(site: VisitedHerd) -> None:
    one, other, third = site.hosts
    before = site.containers("web")

    def servers_at(host: Host) -> set[str]:
        return {visit(host, timeout=0.9)[1] for _ in range(9)}

    third.run("iptables", "-t", "mangle", "-I", "FORWARD", "-o", "dockherd0", "-j", "DROP")
    one.ignore(other)
    other.ignore(one)
    for host in (one, other):
        until(lambda host=host: servers_at(host) == {host.name, third.name}, 30, what="the other host is avoided")
    inside, address = site.network_of("web", one), site.virtual_ip("web")
    for _ in range(12):
        subprocess.run(["nsenter", f"--net={inside}", "curl", "-sSm", "5", "--noproxy", "*", address], check=True, capture_output=True)
    third.run("iptables", "-t", "mangle", "-F", "FORWARD")
    for host in (one, other):
        until(lambda host=host: servers_at(host) == {"host1", "host2", "host3"}, 60, what="the third host relays", interval=0.5)
    until(lambda: problems(site, "link-broken"), 60, interval=1)
    assert site.containers("web") == before and site.resolves_to(site.hosts)
    one.listen_to(other)
    other.listen_to(one)
    until(lambda: not problems(site, "link-broken"), 90, interval=1)


@pytest.mark.long  # The test of a power cut has the health URL and the hook.
def test_visitors_are_sent_away_from_a_host_that_is_drained_cut_off_or_shutting_down(site: VisitedHerd) -> None:
    first, second, third = site.hosts
    assert second.agents[0].stop() == 0
    throughout(lambda: health(site) == [200] * 3 and site.resolves_to(site.hosts), 5)
    second.agents[0].begin()
    throughout(lambda: health(site) == [200] * 3 and site.resolves_to(site.hosts), 6)
    site.herd.action("drain", "root", hostname=second.name)
    assert site.resolves_to([first, third]) and health(site) == [200, 503, 200] and visit(second)[0] == 200
    site.herd.action("uncordon", "root", hostname=second.name)
    until(lambda: site.resolves_to(site.hosts), 30, interval=0.2)

    # It still reaches the name server, and has run the hook so far.
    for other in (second, third):
        first.ignore(other)
    until(lambda: health(site) == [503, 200, 200] and site.resolves_to([second, third]), 60, interval=0.2)
    throughout(lambda: site.resolves_to([second, third]), 6)
    for other in (second, third):
        first.listen_to(other)
    until(lambda: health(site) == [200] * 3 and site.resolves_to(site.hosts), 90, interval=0.2)

    for leaving, left in ((first, [second, third]), (third, [second]), (second, [second])):
        os.kill(leaving.agents[0].pid, signal.SIGUSR1)
        assert leaving.agents[0].reap(60) == 0
        assert site.resolves_to(left) and visit(leaving, HEALTH)[0] == 503


@pytest.mark.long  # The test of nsupdate has the hook's failures.
def test_a_failing_hook_is_a_problem_and_is_retried_on_another_host(site: VisitedHerd) -> None:
    rule = ("OUTPUT", "-p", "tcp", "--dport", site.dns.port, "-j", "REJECT")
    site.hosts[0].run("iptables", "-I", *rule)
    site.hosts[1].off()
    assert "not updated" in until(lambda: problems(site, "address-hook-failing"), 90, interval=1)[0]
    until(lambda: site.resolves_to(site.hosts[::2]), 60, interval=0.5)
    site.hosts[0].run("iptables", "-D", *rule)
    until(lambda: site.resolves_to(site.hosts[::2]) and not problems(site, "address-hook-failing"), 90, interval=1)


@pytest.mark.long  # The test of nsupdate has the hook's failures.
def test_a_drain_fails_while_its_host_stays_in_dns(site: VisitedHerd, tmp_path: pathlib.Path) -> None:
    dockherd = Swarm(site.herd, tmp_path).dockherd()
    site.set_hook_variables(site.dns.variables(NAME) | {"DNS_KEY": "hmac-sha256:herd:d3Jvbmc="})
    refused = dockherd("drain", "--wait", "host2", check=False)
    assert refused.code == 1 and "the address hook has not withdrawn" in refused.out + refused.err and site.resolves_to(site.hosts)
    site.set_hook_variables(site.dns.variables(NAME))
    until(lambda: site.resolves_to(site.hosts[::2]), 60, interval=0.5)
    dockherd("drain", "--wait", "host2")


@pytest.mark.long  # A unit test has the rule.
def test_a_hung_haproxy_is_restarted_and_a_host_without_one_is_taken_out_of_dns(site: VisitedHerd) -> None:
    processes.freeze(*processes.children_of(site.hosts[1].proxy))
    assert visit(site.hosts[1], timeout=1)[0] == 0
    until(lambda: visit(site.hosts[1])[0] == 200, 120)
    with echo_connection(site.hosts[1].address, 7007, site.hosts[0]) as connection:
        assert echoes(connection)
    os.kill(site.hosts[1].proxy, signal.SIGKILL)
    until(lambda: site.resolves_to(site.hosts[::2]), 60, interval=0.5)
    site.hosts[1].start_proxy()
    until(lambda: site.resolves_to(site.hosts) and health(site) == [200] * 3, 60, interval=0.5)


@pytest.mark.long  # The test above has a process that hangs while nothing changes.
def test_a_hung_haproxy_is_restarted_while_routes_and_ports_change(site: VisitedHerd) -> None:
    serving, hung, _ = site.hosts
    processes.freeze(*processes.children_of(hung.proxy))
    site.create("other", [serving], ROUTE, {7008: 7})
    until(lambda: visit(hung)[0] == 200, 120)
    with echo_connection(hung.address, 7008, serving) as connection:
        assert echoes(connection)


def test_the_nsupdate_hook_replaces_records_and_reports_refusals(tmp_path: pathlib.Path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as unused:
        port = unused.getsockname()[1]
    with name_server("127.0.0.1", tmp_path / "bind", port) as dns:
        def run(*addresses: str, **changed: str) -> str:
            ended = subprocess.run([HOOK, *addresses], env=dns.variables(f"{NAME}, *.example.org") | changed, text=True, capture_output=True)
            assert (ended.returncode == 0) == (ended.stderr == ""), ended
            return ended.stderr

        assert run("192.0.2.1", "192.0.2.2", "2001:db8::1") == ""
        assert dns.resolve("any.example.org") == ["192.0.2.1", "192.0.2.2"] and dns.resolve(NAME, "AAAA") == ["2001:db8::1"]
        assert "not updated: alias.example.org\n" in run("192.0.2.3", DNS_NAMES=f"alias.example.org {NAME}")
        assert "not updated" in run("192.0.2.4", DNS_KEY="hmac-sha256:herd:d3Jvbmc=")
        assert "DNS_KEY must be" in run("192.0.2.4", DNS_KEY="d3Jvbmc=") and "usage" in run()
        assert dns.resolve(NAME) == ["192.0.2.3"] and dns.resolve(NAME, "AAAA") == []
