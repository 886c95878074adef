"""One herd of rented servers and machines at home: see internet_herd.py."""

import pathlib
import subprocess
from collections.abc import Iterator

import pytest

from docker_cli import on
from herdlab import throughout, until
from herdlab.host import Host
from herdlab.internet import public_address
from internet_herd import InternetHerd
from linked_herd import SERVE


@pytest.fixture(scope="module")
def herd(tmp_path_factory: pytest.TempPathFactory) -> Iterator[InternetHerd]:
    """With a web server in one home and a client in the other."""
    made = InternetHerd(tmp_path_factory.mktemp("internet"))
    made.docker("network", "create", "shop")
    made.serve(made.hosts[2], "web", "-p", "9090:80", "-l", "dockherd.http=shop.example.org")
    made.run(made.hosts[3], "client")
    yield made
    made.close()


def get(client: Host, url: str, *options: str) -> str | None:
    ended = client.run("curl", "-sS", "-m", "2", *options, url, check=False)
    return ended.stdout.strip() if ended.returncode == 0 else None


@pytest.mark.long  # The other tests of this file connect hosts through NAT.
def test_containers_in_two_homes_reach_each_other_by_way_of_a_third_host(herd: InternetHerd) -> None:
    herd.finds("client", "http://web/", "web")
    assert "1 packets received" in herd.docker("exec", "client", "ping", "-c", "1", "-s", "3000", "web").out
    assert herd.dockherd("exec", "web", "cat", "/w/index.html", at=herd.hosts[3]).text == "web", "and so do the agents"


def test_long_packets_pass_lines_with_small_mtus(herd: InternetHerd) -> None:
    herd.docker("exec", "web", "sh", "-c", "yes | head -c 300000 >/w/long")
    fetched = herd.docker("exec", "client", "sh", "-c", "timeout 10 wget -O- http://web/long | wc -c")
    assert fetched.text == "300000", f"wget said: {fetched.err}"
    for host in herd.hosts[:2]:
        assert len(get(herd.stranger, f"http://{public_address(host)}:9090/long", "-m", "10") or "") == 299_999
        assert len(herd.dockherd("exec", "web", "cat", "/w/long", at=host).out) == 300_000


def test_a_container_at_home_is_served_at_the_public_addresses(herd: InternetHerd) -> None:
    herd.docker("run", "-d", *on(herd.hosts[3]), "--name", "plain", "-p", "9091:80", "busybox", "sh", "-c", SERVE, "plain")
    for host in herd.hosts[:2]:
        address = public_address(host)
        until(lambda address=address: get(herd.stranger, f"http://{address}:9091/") == "plain", 20)
        assert get(herd.stranger, f"http://{address}:9090/") == "web"
        assert get(herd.stranger, f"http://{address}/", "-H", "Host: shop.example.org") == "web"


def test_containers_get_no_packet_into_the_tunnel(herd: InternetHerd) -> None:
    inside = [host.run("ip", "-4", "-br", "address", "show", "dockherd0").stdout.split()[2].partition("/")[0] for host in herd.hosts]
    ping = ("ping", "-c", "1", "-W", "1")
    assert herd.hosts[3].run("busybox", *ping, inside[0]).returncode == 0
    assert [herd.docker("exec", "client", *ping, each, check=False).code for each in (inside[0], inside[3])] == [1, 1]


def test_a_private_container_stays_off_the_public_addresses_and_doctor_finds_a_public_database(herd: InternetHerd) -> None:
    cloud, home = herd.hosts[1], herd.hosts[2]
    herd.serve(home, "private", "-p", "9092:80", "-l", "dockherd.expose=private", "-l", "dockherd.http=intra.example.org")
    herd.run(home, "db", "-p", "15432:5432")
    named = ("-H", "Host: intra.example.org")
    until(lambda: get(cloud, f"http://{cloud.address}:9092/") == "private", 20)
    until(lambda: get(cloud, f"http://{cloud.address}/", *named) == "private", 20)
    assert herd.fetch("client", f"http://{herd.hosts[3].address}:9092/") == "private"
    for host in herd.hosts[:2]:
        assert get(herd.stranger, f"http://{public_address(host)}:9092/") is None
        assert get(herd.stranger, f"http://{public_address(host)}/", *named) == "No container has this name."
    public = sorted(public_address(host) for host in herd.hosts[:2])
    listed = {row["Port"]: sorted(row["Public"]) for row in herd.rows("ports")}
    assert listed["9090/tcp"] == listed["http://shop.example.org"] == public
    assert listed["9092/tcp"] == listed["http://intra.example.org"] == []
    # On a busy machine, doctor also reports slow round trips.
    findings = [row["Text"] for row in herd.rows("doctor") if row["Verdict"] != "ok" and " ms between " not in row["Text"]]
    assert [text.partition(" on a public")[0] for text in findings] == ["db on host3 has the port of PostgreSQL"]
    herd.docker("rm", "-f", "db", "private")


def status_for(host: Host, token: str) -> str | None:
    return get(host, "http://localhost:8080/containers/json", "-o", "/dev/null", "-w", "%{http_code}", "-H", f"Authorization: Bearer {token}")


def test_users_and_tokens_reach_all_hosts_also_one_that_was_away(herd: InternetHerd) -> None:
    first = herd.dockherd("user", "add", "ann", "--role", "viewer").text
    assert [status_for(host, first) for host in herd.hosts] == ["200"] * 4
    herd.agents[3].kill()
    second = herd.dockherd("user", "token", "ann").text
    assert "get the change when they return: host4" in herd.dockherd("user", "rm", "ann", "t1").err
    herd.agents[3].begin()
    until(lambda: [status_for(herd.hosts[3], each) for each in (first, second)] == ["401", "200"], 30)
    herd.wait_until_whole()
    herd.dockherd("user", "rm", "ann")
    herd.dockherd("user", "add", "ann", "--role", "admin")
    assert [status_for(host, second) for host in herd.hosts] == ["401"] * 4


def test_a_setting_reaches_all_hosts_and_leaves_a_drained_one_out_of_the_pool(herd: InternetHerd) -> None:
    refused = herd.dockherd("config", "set", "expose", "nobody", check=False)
    assert refused.code != 0 and '"public" or "private"' in refused.err
    url = f"http://{public_address(herd.hosts[0])}:9090/"
    herd.dockherd("unregister", "host1")
    herd.dockherd("config", "set", "expose", "private")
    until(lambda: get(herd.stranger, url) is None, 30)
    herd.wait_until_whole()
    assert get(herd.stranger, f"http://{public_address(herd.hosts[0])}/", "-H", "Host: shop.example.org") == "web"
    assert herd.rows("config", "ls") == [{"Key": "expose", "Value": "private"}]
    herd.dockherd("config", "unset", "expose")
    until(lambda: get(herd.stranger, url) == "web" and all(agent.log_text().count("restarting") == 2 for agent in herd.agents), 30)
    herd.wait_until_whole()
    assert "host1 out of the pool" in herd.dockherd("nodes", "--format", "{{.Host}} {{.State}}").lines
    herd.dockherd("register", "host1")


def test_a_listed_host_is_missed_by_an_agent_that_has_never_met_it(herd: InternetHerd) -> None:
    herd.agents[3].kill()
    herd.agents[1].kill()
    herd.agents[1].begin()
    try:
        until(lambda: [row["Host"] for row in herd.rows("nodes") if row["State"].startswith("lost")] == ["host4"], 30)
        metrics = herd.hosts[1].run("curl", "-sf", "--unix-socket", herd.hosts[1].directory / "herd.sock", "http://herd/metrics").stdout
        assert "\ndockherd_lost_hosts 1\n" in metrics
    finally:
        herd.agents[3].begin()
    herd.wait_until_whole()


@pytest.mark.long  # The first test has a host that relays.
def test_another_host_relays_when_the_first_is_gone(herd: InternetHerd) -> None:
    herd.finds("client", "http://web/", "web")
    herd.hosts[0].cut()
    try:
        until(lambda: herd.fetch("client", "http://web/", seconds=1) == "web", 30)
    finally:
        herd.hosts[0].heal()
    herd.wait_until_whole()


@pytest.mark.long  # It waits for WireGuard; the test before has a change of way, too.
def test_a_home_that_gets_another_address_stays_in_the_herd(herd: InternetHerd) -> None:
    herd.routers["host3"].renumber("203.0.113.99")
    herd.finds("client", "http://web/", "web", seconds=60)
    herd.wait_until_whole()


@pytest.mark.long  # It restarts each agent three times; test_key.py changes the key of a herd on a LAN.
def test_the_herds_key_is_changed_host_by_host(herd: InternetHerd, tmp_path: pathlib.Path) -> None:
    old, new = herd.agents[0].conf["key"], str(tmp_path / "new.key")
    subprocess.run([herd.lab.program("dockherd"), "keygen", new], check=True, capture_output=True)
    token = herd.dockherd("user", "add", "bob", "--role", "viewer").text
    for keys in ([old, new], [new, old], [new]):
        for agent in herd.agents:
            agent.stop()
            agent.conf["key"] = keys
            agent.begin()
            herd.wait_until_whole(90)
    herd.finds("client", "http://web/", "web")
    throughout(lambda: all(status_for(host, token) == "200" for host in herd.hosts), 1)
