"""Every host answers on the published ports of all, and for containers' names on the web."""

import json
import os
import signal
import socket
import subprocess

import pytest

from docker_cli import on
from herdlab import until
from linked_herd import ECHO, SERVE, LinkedHerd, machines_programs

SEND = "import socket; s = socket.socket(2, 2); s.settimeout(2); s.sendto(b'ping', ('127.0.0.1', {})); " \
       "print(s.recv(99).decode())"
# Accepts the handshake with the key of RFC 6455's example, then sends back what it gets.
WEB_SOCKET = r"""
while read -r line && [ ${#line} -gt 1 ]; do :; done
printf 'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n'
printf 'Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n'
exec cat
"""
HANDSHAKE = (b"GET / HTTP/1.1\r\nHost: chat.example.org\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
             b"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n")


@pytest.fixture(scope="module")
def whole(tmp_path_factory):
    herd = LinkedHerd(tmp_path_factory.mktemp("entry"))
    yield herd
    herd.close()


@pytest.fixture
def herd(whole):
    whole.strip()
    return whole


def get(host, url, *options):
    """What a program on the host gets; nothing when nobody answers."""
    ended = host.run("curl", "-sS", "-m", "5", *options, url, check=False)
    return ended.stdout.strip() if ended.returncode == 0 else None


def publish(herd, host, name, *options):
    """A web server whose page is its name."""
    return herd.docker("run", "-d", *on(host), "--name", name, *options, "busybox", "sh", "-c", SERVE,
                       name).text


def serve_folder(host, folder, port):
    """A web server of the host's own; returns its process."""
    return host.spawn("python3", "-m", "http.server", "-d", folder, port, log=folder / "log")[1]


def pages(host, url, count=12, *options):
    return {get(host, url, *options) for _ in range(count)}


@pytest.mark.parametrize("network", ["bridge", "shop"])
@pytest.mark.old_docker
def test_a_published_port_answers_on_every_host_at_once(herd, network):
    if network == "shop":
        herd.docker("network", "create", "shop")
    first, second, third = herd.hosts
    publish(herd, first, "web", "--network", network, "-p", "9090:80")
    assert get(second, "http://localhost:9090/") == "web", "the host that was asked, at once"
    for host in herd.hosts:
        until(lambda host=host: get(host, "http://localhost:9090/") == "web", 5)
        for address in (each.address for each in herd.hosts):
            assert get(host, f"http://{address}:9090/") == "web"
    herd.docker("run", "-d", *on(third), "--name", "client", "busybox", "sleep", "3600")
    assert herd.fetch("client", f"http://{second.address}:9090/") == "web"
    herd.docker("rm", "-f", "web")
    until(lambda: get(second, "http://localhost:9090/") is None, 5)


def test_a_later_container_takes_its_port_and_gives_it_back(herd):
    first, second, third = herd.hosts
    publish(herd, first, "web", "-p", "9090:80")
    publish(herd, second, "copy", "-p", "9090:80")
    assert pages(second, "http://localhost:9090/") == {"copy"}
    until(lambda: pages(third, "http://localhost:9090/", 30) == {"web", "copy"}, 20)
    herd.docker("rm", "-f", "copy")
    until(lambda: pages(second, "http://localhost:9090/") == {"web"}, 5)


def test_a_port_that_the_host_uses_stays_the_hosts(herd, tmp_path):
    first, second, _ = herd.hosts
    (tmp_path / "index.html").write_text("the host's own")
    own = serve_folder(second, tmp_path, 9091)
    until(lambda: get(second, "http://localhost:9091/") == "the host's own", 10)
    publish(herd, first, "web", "-p", "9091:80")
    assert get(first, "http://localhost:9091/") == "web"
    assert pages(second, "http://localhost:9091/", 5) == {"the host's own"}
    os.kill(own, signal.SIGTERM)
    until(lambda: get(second, "http://localhost:9091/") == "web", 5)
    own = serve_folder(second, tmp_path, 9091)
    until(lambda: get(second, "http://localhost:9091/") == "the host's own", 10)
    os.kill(own, signal.SIGTERM)


def test_ports_that_docker_chooses_are_chosen_for_the_whole_herd(herd):
    """As testcontainers do it: any port, read from the inspection, at the host that was asked."""
    second = herd.hosts[1]
    for number, host in enumerate(herd.hosts * 2):
        publish(herd, host, f"web{number}", *(["-p", "80"] if number % 2 else ["--expose", "80", "-P"]))
    seen = set()
    for number in range(6):
        told = json.loads(herd.docker("inspect", f"web{number}").out)[0]
        port = told["NetworkSettings"]["Ports"]["80/tcp"][0]["HostPort"]
        assert get(second, f"http://localhost:{port}/") == f"web{number}"
        seen.add(port)
        assert told["HostConfig"]["PublishAllPorts"] is (number % 2 == 0)
        asked = told["HostConfig"]["PortBindings"]
        assert asked == ({"80/tcp": [{"HostIp": "", "HostPort": ""}]} if number % 2 else {})
    assert len(seen) == 6
    herd.docker("restart", "-t", "0", "web0")
    told = json.loads(herd.docker("inspect", "web0").out)[0]
    port = told["NetworkSettings"]["Ports"]["80/tcp"][0]["HostPort"]
    until(lambda: get(second, f"http://localhost:{port}/") == "web0", 5)


def test_an_inspection_shows_ports_as_they_were_asked_for(herd):
    """Terraform makes containers anew otherwise."""
    publish(herd, herd.hosts[0], "web", "-p", "9090:80")
    told = herd.agents[1].get("/containers/web/json").json
    assert {"HostIp": "0.0.0.0", "HostPort": "9090"} in told["NetworkSettings"]["Ports"]["80/tcp"]
    assert herd.docker("port", "web").text == f"80/tcp -> {herd.hosts[0].address}:9090", "for people who connect"


def test_datagrams_are_passed_on_and_answered(herd):
    herd.docker("run", "-d", *on(herd.hosts[0]), "--name", "echo", "-p", "9053:53/udp", *machines_programs(herd.hosts[0]),
                "busybox", "/usr/bin/python3", "-c", ECHO)
    for host in herd.hosts:
        until(lambda host=host: host.run("python3", "-c", SEND.format(9053),
                                         check=False).stdout == "ping back\n", 10)


def test_a_container_that_asks_for_it_is_told_who_its_clients_are(herd):
    """By the PROXY protocol, on its own host as well."""
    first, second, third = herd.hosts
    herd.docker("network", "create", "shop")
    herd.docker("run", "-d", *on(first), "--name", "mail", "--network", "shop", "-p", "9025:25",
                "-l", "dockherd.proxy-protocol=v1", "busybox", "sh", "-c",
                "while true; do nc -l -p 25 -w 1 >> /told; done")
    told = herd.agents[1].get("/containers/mail/json").json
    assert told["NetworkSettings"]["Ports"] == {"25/tcp": [{"HostIp": "0.0.0.0", "HostPort": "9025"}]}
    assert told["HostConfig"]["PortBindings"] == {"25/tcp": [{"HostIp": "", "HostPort": "9025"}]}
    for entry in (first, second):
        herd.docker("exec", "mail", "rm", "-f", "/told")

        def told(entry=entry):
            third.run("curl", "-s", "-m", "1", f"telnet://{entry.address}:9025", check=False)
            return herd.docker("exec", "mail", "cat", "/told", check=False).out

        until(lambda: told().startswith(f"PROXY TCP4 {third.address} "), 20, what=entry.name)


def test_names_on_the_web_lead_to_all_healthy_containers(herd):
    first, second, third = herd.hosts
    herd.docker("network", "create", "shop")
    name = ["-H", "Host: shop.example.org"]
    publish(herd, first, "one", "--network", "shop", "-l", "dockherd.http=shop.example.org")
    publish(herd, second, "two", "-l", "dockherd.http=shop.example.org,example.org/two")
    publish(herd, third, "sick", "--network", "shop", "-l", "dockherd.http=shop.example.org",
            "--health-cmd", "test -e /well", "--health-interval", "1s", "--health-start-period", "1h")
    for host in herd.hosts:
        until(lambda host=host: pages(host, "http://localhost/", 12, *name) == {"one", "two"}, 10)
    assert get(first, "http://localhost/", "-H", "Host: other.example.org") == \
        "No container has this name."
    assert get(first, "http://localhost/two", "-o", "/dev/null", "-w", "%{http_code}",
               "-H", "Host: example.org") == "404", "the container's own 404"
    assert get(first, "http://localhost/twofold", "-H", "Host: example.org") == \
        "No container has this name."
    herd.docker("exec", "sick", "touch", "/well")
    until(lambda: pages(first, "http://localhost/", 24, *name) == {"one", "two", "sick"}, 20)


def test_a_web_socket_stays_open_while_names_come(herd: LinkedHerd) -> None:
    first, second, third = herd.hosts
    herd.docker("network", "create", "shop")
    herd.run(first, "chat", "-l", "dockherd.http=chat.example.org",
             command=("nc", "-ll", "-p", "80", "-e", "sh", "-c", WEB_SOCKET))

    def opened() -> socket.socket | None:
        client = socket.create_connection((second.address, 80), 10)
        client.sendall(HANDSHAKE)
        if client.recv(4096).startswith(b"HTTP/1.1 101"):
            return client
        client.close()
        return None

    with until(opened, 20) as client:
        herd.serve(third, "help", "-l", "dockherd.http=chat.example.org/index.html")
        until(lambda: get(second, "http://localhost/index.html", "-H", "Host: chat.example.org") == "help", 20,
              what="the longer path is served")
        frame = b"\x81\x82\0\0\0\0hi"
        client.sendall(frame)
        assert client.recv(99) == frame


def test_a_name_that_cannot_be_served_is_refused(herd: LinkedHerd) -> None:
    ended = herd.docker("create", "-l", "dockherd.http=https://shop.example.org", "busybox", check=False)
    assert ended.code != 0 and "the label dockherd.http must be" in ended.err, ended


def test_certificates_are_read_from_files_and_read_again(tmp_path):
    folder = tmp_path / "certificates"
    folder.mkdir()

    def certify(name):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                        "ec_paramgen_curve:prime256v1", "-nodes", "-days", "2", "-subj", f"/CN={name}",
                        "-keyout", folder / "shop.key", "-out", folder / "shop.crt"],
                       check=True, capture_output=True)

    certify("first.example.org")
    (folder / "broken.pem").write_text("no certificate")
    herd = LinkedHerd(tmp_path, 2, conf={"httpCertificates": str(folder)})
    try:
        first, second = herd.hosts
        publish(herd, first, "web", "-l", "dockherd.http=shop.example.org")

        def subject():
            told = second.run("curl", "-kvsm", "5", "-H", "Host: shop.example.org", "https://localhost/",
                              check=False)
            assert told.returncode != 0 or told.stdout == "web\n"
            return [line.split("CN=")[1] for line in told.stderr.splitlines() if "subject:" in line]

        until(lambda: subject() == ["first.example.org"], 20)
        certify("second.example.org")
        until(lambda: subject() == ["second.example.org"], 20)
        assert "broken.pem" in (second.directory / "proxy.log").read_text()
    finally:
        herd.close()


def test_ports_are_given_back_when_the_agent_stops(herd, tmp_path):
    first, second, _ = herd.hosts
    publish(herd, first, "web", "-p", "9092:80")
    until(lambda: get(second, "http://localhost:9092/") == "web", 5)
    agent = herd.agents[1]
    agent.kill()
    (tmp_path / "index.html").write_text("the host's own")
    own = serve_folder(second, tmp_path, 9092)
    until(lambda: get(second, "http://localhost:9092/") == "the host's own", 20)
    os.kill(own, signal.SIGTERM)
    agent.start()
    until(lambda: get(second, "http://localhost:9092/") == "web", 20)
