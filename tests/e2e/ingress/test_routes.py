"""What applications expect of HTTP routes: streams that stay, and what their labels ask for."""

import base64
import json
import pathlib
import socket
import time
from collections.abc import Iterator
from typing import Any

import pytest

from docker_cli import on
from herdlab import throughout, until
from herdlab.host import Host
from linked_herd import ECHO, machines_programs
from prometheus import Metrics
from routed_herd import RoutedHerd, routed_herd
from swarming import IDLE, SERVICES
from test_ingress import HANDSHAKE, get
from test_up import write

SEND_BY_IPV6 = "import socket, sys; s = socket.socket(10, 2); s.settimeout(2); s.sendto(b'ping', (sys.argv[1], 9053)); print(s.recv(99).decode())"


@pytest.fixture(scope="module")
def whole(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RoutedHerd]:
    with routed_herd(tmp_path_factory.mktemp("routes"), has_acme=False) as herd:
        yield herd


@pytest.fixture
def routed(whole: RoutedHerd) -> RoutedHerd:
    whole.strip()
    return whole


class Streams:
    """A WebSocket and server-sent events from chat.example.org, through that host."""

    def __init__(self, routed: RoutedHerd, host: Host) -> None:
        self.socket, self.events = (routed.connect(host, "").makefile("rwb", 0) for _ in range(2))
        self.socket.write(HANDSHAKE)
        self.events.write(b"GET /events HTTP/1.1\r\nHost: chat.example.org\r\nAccept: text/event-stream\r\n\r\n")
        for stream, status in ((self.socket, b" 101 "), (self.events, b" 200 ")):
            assert status in stream.readline()
            assert b"\r\n" in stream

    def assert_open(self) -> None:
        self.socket.write(b"still there\n")
        assert self.socket.readline() == b"still there\n"
        now = time.time()
        assert any(line.startswith(b"data: ") and float(line[6:]) > now for line in self.events)


def chat(routed: RoutedHerd) -> Streams:
    """Both copies are on the first host, so that the route is one whose requests are retried."""
    for name in ("chat1", "chat2"):
        routed.serve(routed.hosts[0], name, "chat.example.org")
    until(lambda: len({routed.fetch(routed.hosts[1], "http://chat.example.org/").echo["name"] for _ in range(4)}) == 2, 30)
    return Streams(routed, routed.hosts[1])


@pytest.mark.parametrize("deploys", [4, pytest.param(100, marks=pytest.mark.long)])  # The same with fewer.
def test_deploys_end_no_stream_and_start_no_process(routed: RoutedHerd, deploys: int) -> None:
    front = routed.hosts[1]
    streams = chat(routed)
    before = routed.web_processes(front)
    for number in range(deploys):
        routed.name(f"app{number}", f"app{number}.example.org,example.org/a;b<</{number}", *["sticky=true", "allow=10.0.0.0/8"][:number % 3])
        routed.everywhere(f"http://app{number}.example.org/passwd")
        routed.docker("rm", "-f", f"app{number}")
    streams.assert_open()
    assert len(routed.web_processes(front) - before) <= 2 * deploys // 128, "only when the spare backends are used up"
    routed.everywhere("http://app1.example.org/passwd", 503)


@pytest.mark.long  # The test above has streams through deploys.
def test_streams_outlast_a_new_process_and_a_cable_that_is_out(routed: RoutedHerd) -> None:
    first, front, _ = routed.hosts
    streams = chat(routed)
    before = routed.web_processes(front)
    routed.name("many", ",".join(f"n{number}.example.org" for number in range(1000)))
    routed.everywhere("http://n999.example.org/passwd")
    assert routed.web_processes(front) > before
    first.cut()
    try:
        throughout(lambda: before <= routed.web_processes(front), 10, interval=1)
    finally:
        first.heal()
    streams.assert_open()
    del streams
    until(lambda: len(routed.web_processes(front)) == 1, 60, what="the old process ends with its streams")


@pytest.mark.parametrize("network", ["shop", "bridge"])  # In a bridge it is reached by its own host's ingress.
def test_labels_hold_at_every_host(routed: RoutedHerd, network: str) -> None:
    first, second, third = routed.hosts
    here = routed.here
    for host, name in ((first, "one"), (first, "two"), (second, "three")):
        routed.serve(host, name, "example.org/a.b/shop,*.example.org", network=network, strip_prefix="true", sticky="True", allow=f"{here}, fd00::/8")
    routed.name("exact", "www.example.org", "redirect=true", "allow=0.0.0.0/0")
    for host in routed.hosts:
        until(lambda host=host: len({routed.fetch(host, "http://x.example.org/").echo["name"] for _ in range(9)}) == 3, 30)
        for path, left in (("/a.b/shop", "/"), ("/a.b/shop/a%20b/?c=/d", "/a%20b/?c=/d"), ("/a.b/shop/a.b/shop", "/a.b/shop")):
            echo = routed.fetch(host, f"http://Example.org:80{path}").echo
            assert (echo["path"], echo["headers"]["x-forwarded-prefix"]) == (left, "/a.b/shop")
        assert routed.fetch(host, "http://x.example.org/a").headers["Set-Cookie"].split("; ")[1] == "Path=/"
        assert routed.fetch(host, "http://a.b.example.org/").status == 404, "a wildcard stands for one label"
        until(lambda host=host: routed.fetch(host, "http://www.example.org/").status == 308, 30)
        moved = routed.fetch(host, "http://www.example.org/a?b")
        assert (moved.status, moved.headers["Location"]) == (308, "https://www.example.org/a?b")
        large = {"Cookie": "a=" + "x" * 32_000, "Authorization": "y" * 32_000}
        headers = routed.fetch(host, "http://x.example.org/", large).echo["headers"]
        assert (headers["x-forwarded-for"], headers["x-forwarded-proto"], headers["cookie"]) == (here, "http", large["Cookie"])
        assert get(third, f"http://{host.address}/", "-H", "Host: x.example.org", "-H", f"X-Forwarded-For: {here}") == "Your address is not allowed."
    assert get(third, f"http://{first.address}:7483/", "-H", "Host: x.example.org", "-H", "Dockherd-Pass: checked") == "Your address is not allowed."
    for _ in range(3):
        answer = routed.fetch(third, "http://example.org/a.b/shop/")
        (cookie,) = answer.headers.get_all("Set-Cookie", [])
        assert "; Path=/a.b/shop; HttpOnly" in cookie
        sent = {"Cookie": f"a=b; {cookie.split(';')[0]}; dockherd-server-0=c0"}
        again = [routed.fetch(host, "http://example.org/a.b/shop/", sent) for host in routed.hosts * 3]
        assert {(each.echo["name"], each.headers["Set-Cookie"]) for each in again} == {(answer.echo["name"], None)}
    routed.docker("rm", "-f", answer.echo["name"])
    assert until(lambda: routed.fetch(third, "http://example.org/a.b/shop/", sent).headers["Set-Cookie"], 30) != cookie


def test_no_spelling_of_a_limited_path_gets_to_the_route_above_it(routed: RoutedHerd) -> None:
    routed.serve(routed.hosts[0], "public", "example.org,other.example.org")
    routed.everywhere("http://example.org//admin")
    routed.name("admin", "example.org/admin", "allow=192.0.2.0/24")
    routed.everywhere("http://example.org/admin/", 403)
    assert "192.0.2.0/24" in routed.dockherd()("ports").out
    for path in ("//admin", "/%61dmin/a", "/./admin", "/a/../admin", "/a/%2e%2e%2fadmin", "/Admin", "/admin%2f", "/admin;a", "/%5cadmin", "/%zz"):
        assert routed.fetch(routed.hosts[1], f"http://example.org{path}").status == 400, path
    for url in ("example.org/", "example.org/administrator", "example.org/a%20b/.c/?d=//;", "other.example.org//admin"):
        assert routed.fetch(routed.hosts[1], f"http://{url}").echo["name"] == "public"


def test_no_request_leaves_a_path_or_reaches_a_limited_one_by_a_wildcard(routed: RoutedHerd) -> None:
    routed.serve(routed.hosts[0], "public", "p.example.net/public,*.wild.example.net,/any", network="bridge")
    routed.name("admin", "a.wild.example.net/admin,b.example.net/any/admin", "allow=192.0.2.0/24")
    routed.everywhere("http://p.example.net/public")
    routed.everywhere("http://a.wild.example.net/admin", 403)
    leaving = ("../metrics", "%2e%2E/metrics", "..%2fmetrics", "..;/metrics", "..\\metrics", "%252e%252e/metrics", "..", "%zz/../../metrics", "%00/../../a")
    for host, port in ((routed.hosts[1], 80), (routed.hosts[0], 7483)):
        for url in (*(f"p.example.net/public/{path}" for path in leaving), "a.wild.example.net//admin", "a.wild.example.net/%61dmin", "b.example.net/any/Admin"):
            assert routed.fetch(host, f"http://{url}", port=port).status == 400, url
        for name in ("p.example.net/public", "P.example.net/public:80", "/any"):
            assert routed.fetch(host, "http://any/metrics", {"Host": name}, port).status == 400, name
        for url in ("p.example.net/public//a..b;c/%2F...?d=/../", "b.wild.example.net//admin", "a.wild.example.net/other/"):
            assert routed.fetch(host, f"http://{url}", port=port).echo["name"] == "public"


def test_names_have_their_own_ports_or_redirect_and_show_a_maintenance_page(routed: RoutedHerd, tmp_path: pathlib.Path) -> None:
    dockherd, front = routed.dockherd(), routed.hosts[0]
    routed.name("store", "s3.example.com,console.example.com", "port=80,console.example.com=9001")
    routed.docker("exec", "store", "httpd", "-p", "9001", "-h", "/")
    routed.name("site", "example.com,www.example.com,example.com/api", "redirect-to=example.com")
    for url in ("s3.example.com/passwd", "console.example.com/etc/passwd", "example.com/passwd"):
        routed.everywhere(f"http://{url}")
    moved = routed.fetch(front, "http://www.example.com/a?b")
    assert (moved.status, moved.headers["Location"]) == (308, "http://example.com/a?b")
    assert "no effect without a name" in routed.docker("create", "-l=dockherd.http.port=80", "busybox").err
    assert "need no password" in routed.docker("create", "-l=dockherd.http=a.example.com", "-l=dockherd.http.auth=", "busybox").err

    page = "<h1>Zurück um 5; 100% %[src]</h1>\n" + "x" * 32_000
    assert "belongs to another user" in routed.dockherd("bob")("maintenance", "on", "example.com", check=False).err
    dockherd("maintenance", "on", "example.com")
    dockherd("maintenance", "on", "example.com", "--page", write(tmp_path, {"page": page}) / "page")
    assert {routed.fetch(host, "http://example.com/api/a").status for host in routed.hosts} == {503}
    routed.name("many", ",".join(f"many.example.com/{number}" for number in range(200)))
    routed.everywhere("http://many.example.com/1/../passwd", 400)
    assert "up to 200 routes" in dockherd("maintenance", "on", "many.example.com", check=False).err
    assert routed.fetch(front, "http://example.com/").text == page and dockherd("maintenance", "ls").lines == ["example.com"]
    dockherd("maintenance", "on", "example.com/api")
    assert "Down for maintenance" in routed.fetch(front, "http://example.com/api/a").text
    assert "for example.com also covers" in dockherd("maintenance", "off", "example.com/api", check=False).err
    assert "maintenance" in dockherd("ports").out
    assert routed.herd.agents[0].stop() == 0
    routed.herd.agents[0].start()
    throughout(lambda: routed.fetch(front, "http://example.com/").text == page, 2)
    routed.herd.repair()
    dockherd("maintenance", "off", "example.com")
    assert {routed.fetch(host, "http://example.com/passwd").status for host in routed.hosts} == {200}


def test_a_route_asks_for_the_passwords_of_a_secret(routed: RoutedHerd, tmp_path: pathlib.Path) -> None:
    def statuses(login: str, name: str = "staging") -> set[int]:
        headers = {"Authorization": "Basic " + base64.b64encode(login.encode()).decode()}
        return {routed.fetch(host, f"http://{name}.example.com/passwd", headers).status for host in routed.hosts}

    dockherd = routed.dockherd()
    project = write(tmp_path / "staging", {"testers": "ann:$apr1$a$b", "compose.yaml": f"""
services:
  web:
    image: busybox
    command: [sh, -c, "httpd -h /etc; {IDLE}"]
    labels: {{dockherd.http: staging.example.com, dockherd.http.auth: testers}}
secrets: {{testers: {{file: testers}}}}"""})
    assert "not the hashes of htpasswd" in dockherd("up", project, check=False).err
    dockherd("up", write(project, {"testers": "\ufeffann:pä:ss word\r\nbob:other\r\n"}))
    routed.everywhere("http://staging.example.com/passwd", 401)
    until(lambda: statuses("ann:pä:ss word") == {200}, 30)
    assert statuses("ann:other") | statuses("ann:") | statuses("") == {401}
    assert {routed.fetch(host, "http://staging.example.com/passwd", port=7483).status for host in routed.hosts} == {403}
    routed.name("guess", "guess.example.com", "auth=staging_testers", user="bob")
    until(lambda: "nobody can sign in" in dockherd("warnings").out and statuses("bob:other", "guess") == {401}, 30)
    assert "USER:PASSWORD" in dockherd("up", write(project, {"testers": "bob"}), check=False).err and statuses("bob:other") == {200}
    assert "is in use" in routed.herd.ask("root")("DELETE", "/secrets/staging_testers", **SERVICES).text
    dockherd("up", write(project, {"testers": "bob:other"}))
    until(lambda: (statuses("ann:pä:ss word"), statuses("bob:other")) == ({401}, {200}), 30)
    dockherd("down", "staging")


@pytest.mark.long  # The test of deploys has the 503 for a route without containers.
def test_a_booting_host_knows_its_routes(routed: RoutedHerd) -> None:
    host = routed.hosts[2]
    routed.name("web", "boot.example.net")
    routed.everywhere("http://boot.example.net/passwd")
    until(lambda: any(b"boot.example.net" in file.read_bytes() for file in routed.herd.agents[2].state_directory.glob("state.db*")), 30)
    host.off()
    routed.herd.repair()
    assert until(lambda: routed.fetch(host, "http://boot.example.net/").status, 30) == 503
    assert routed.fetch(host, "http://never.example.net/").status == 404


def test_a_container_that_listens_at_another_port_is_warned_of(routed: RoutedHerd) -> None:
    routed.name("web", "a.example.org.", "port=8000")
    until(lambda: "nothing listens at its port 8000" in routed.dockherd()("doctor", check=False).out, 60, interval=1)
    routed.docker("exec", "web", "httpd", "-p", "8000", "-h", "/etc")
    routed.everywhere("http://a.example.org/passwd")
    until(lambda: "nothing listens" not in routed.dockherd()("warnings").out, 30, interval=0.5)


def test_mistyped_labels_are_refused_and_expose_nothing(routed: RoutedHerd) -> None:
    assert "did you mean dockherd.http.allow" in routed.name("web", "a.example.org", "alow=10.0.0.1", check=False).err
    assert "dockherd.http.sticky must be true or false" in routed.name("web", "a.example.org", "sticky=1", check=False).err
    assert "a path includes everything below it" in routed.name("web", "a.example.org/a/*", check=False).err
    assert 'got "true"' in routed.name("web", "true", check=False).err
    assert "up to 8 parts" in routed.name("web", "a.example.org" + "/a" * 9, "strip-prefix=true", check=False).err
    routed.hosts[0].docker("run", "-d", "-l=dockherd.http=a.example.org", "-l=dockherd.http.allow=office", "busybox", "httpd", "-f")
    until(lambda: "dockherd.http.allow must be" in routed.dockherd()("warnings").out, 30)
    assert routed.herd.action("list-routes", "root")["routes"] == []


def test_trusted_proxies_say_who_the_client_is_and_requests_are_logged_and_counted(routed: RoutedHerd) -> None:
    first, second, third = routed.hosts
    routed.serve(first, "office", "office.example.org", allow=f"192.0.2.0/24,{third.address}", redirect="true")
    routed.serve(first, "open", "open.example.org")
    told = {"X-Forwarded-For": "203.0.113.9, 192.0.2.7", "X-Forwarded-Proto": "https", "X-Forwarded-Host": "outside"}
    here = routed.here
    with routed.herd.settings(1, trustedProxies=[here], httpAccessLog=True):
        headers = until(lambda: routed.fetch(second, "http://office.example.org/a?secret", told).echo, 30)["headers"]
        assert [headers[name.lower()] for name in told] == [f"203.0.113.9, 192.0.2.7, {here}", "https", "outside"]
        assert routed.fetch(second, "http://office.example.org/", {"X-Forwarded-For": "192.0.2.7, 203.0.113.9"}).status == 403
        options = [word for name, value in {**told, "Host": "open.example.org"}.items() for word in ("-H", f"{name}: {value}")]
        headers = until(lambda: json.loads(get(third, f"http://{second.address}/", *options)), 30)["headers"]
        assert [headers.get(name.lower()) for name in told] == [third.address, "http", None]
        line = 'access client=192.0.2.7 host="office.example.org" method="GET" path="/a" status=200 '
        until(lambda: line in (second.directory / "proxy.log").read_text(), 10)

        def counted() -> Any:
            metrics = Metrics(routed.herd.ask("mona", 1)("GET", "/metrics").text)
            assert metrics.one("dockherd_route_ready_containers", route="office.example.org") == 1
            assert metrics.one("dockherd_route_response_seconds", route="office.example.org") >= 0
            return [metrics.one("dockherd_route_requests_total", route="office.example.org", status=status) for status in ("2xx", "5xx")]

        before = until(counted, 30)
        routed.fetch(second, "http://office.example.org/", told)
        assert counted() == [before[0] + 1, before[1]]
        assert "office.example.org" not in routed.herd.ask("bob", 1)("GET", "/metrics").text


def test_published_ports_and_routes_answer_by_ipv6_on_every_host(routed: RoutedHerd) -> None:
    first, second, third = routed.hosts
    for host in (second, third):
        host.run("ip", "address", "replace", f"fd00:77::{host.number}/64", "dev", "eth0", "nodad")
    routed.docker("run", "-d", *on(first), "--name=web", "-p=9090:80", "-p=9053:53/udp", "-l=dockherd.http=six.example.org", *machines_programs(first),
                  "busybox", "sh", "-c", 'httpd -h /etc; exec /usr/bin/python3 -c "$0"', ECHO)
    routed.docker("run", "-d", *on(first), "--name=kept", "-p=9091:80", "-l=dockherd.expose=private", "busybox", "httpd", "-f", "-h", "/etc")
    address = f"fd00:77::{second.number}"
    for client, url in ((third, f"[{address}]:9090"), (second, "[::1]:9090"), (third, f"[{address}]"), (third, f"{second.address}:9091")):
        until(lambda client=client, url=url: "root:" in (get(client, f"http://{url}/passwd", "-H", "Host: six.example.org") or ""), 30, what=url)
    until(lambda: third.run("python3", "-c", SEND_BY_IPV6, address, check=False).stdout == "ping back\n", 30)
    assert get(third, f"http://[{address}]:9091/passwd") is None
    rule = ["DOCKER-USER", "-s", "192.0.2.1", "-j", "DROP"]
    second.run("iptables", "-I", *rule)
    try:
        until(lambda: get(third, f"http://[{address}]:9090/passwd") is None, 30, what="rules for IPv4 alone are not bypassed by IPv6")
        socket.create_connection((second.address, 9090), 10).close()
    finally:
        second.run("iptables", "-D", *rule)
