"""Tokens travel only over the encrypted connection that the user has asked for, also when dockherd starts other programs."""

import contextlib
import json
import pathlib
import select
import shlex
import signal
import socket
import socketserver
import ssl
import subprocess
import threading
import urllib.parse
from collections.abc import Iterator

import pytest

from certificates import Authority, openssl
from docker_cli import Cli
from herdlab import client, recent, until
from swarming import IDLE
from test_up import write
from working import command_of
from working_herd import TOKENS, working_herd

RENEW = pathlib.Path(__file__).resolve().parents[3] / "packaging/renew-certificate"
WORKSPACE = {"Image": "busybox", "Labels": {"dockherd.http.port": "80"}, "Cmd": ["sh", "-c", f"httpd -h /etc; echo hush >/tmp/workspace-token; {IDLE}"]}
TLS_HANDSHAKE = b"\x16\x03"


class RecordingRelay(socketserver.ThreadingTCPServer):
    """Stands for the network before an https herd. It keeps the first bytes of each connection."""

    daemon_threads = True

    def __init__(self, files: pathlib.Path, agent: tuple[str, int]) -> None:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(files / "cert.pem", files / "key.pem")
        recorded: list[bytes] = []

        class Handler(socketserver.BaseRequestHandler):
            def handle(self) -> None:
                recorded.append(self.request.recv(4096, socket.MSG_PEEK))
                with contextlib.suppress(OSError), context.wrap_socket(self.request, server_side=True) as user, socket.create_connection(agent) as herd:
                    peers = {user: herd, herd: user}
                    while herd in peers:
                        for source in select.select(list(peers), [], [])[0]:
                            if data := source.recv(65536):
                                peers[source].sendall(data)
                            else:
                                peers.pop(source).shutdown(socket.SHUT_WR)

        super().__init__(("127.0.0.1", 0), Handler)
        self.recorded = recorded
        threading.Thread(target=self.serve_forever, daemon=True).start()


@pytest.fixture(scope="module")
def behind_tls(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Cli, RecordingRelay]]:
    """The command runs with the test's authority in place of the system's, so it needs no --tls-ca."""
    home = tmp_path_factory.mktemp("credentials")
    files = Authority(home / "authority").issue(home / "server", "server", "127.0.0.1")
    with working_herd(2, templates=str(write(home / "templates", {"plain.json": json.dumps(WORKSPACE)}))) as herd, \
            RecordingRelay(files, (herd.agents[0].address, herd.agents[0].port)) as relay:
        dockherd = command_of("root", herd, home)
        script = f'mount --bind {files}/ca.pem /etc/ssl/certs/ca-certificates.crt && exec {dockherd.program} "$@"'
        dockherd.program = write(home, {"trusting": f'#!/bin/sh\nexec unshare --mount sh -c {shlex.quote(script)} sh "$@"\n'}) / "trusting"
        dockherd.program.chmod(0o755)
        dockherd.environment["DOCKHERD_HOST"] = f"https://127.0.0.1:{relay.server_address[1]}"
        yield dockherd, relay
        relay.shutdown()


def test_no_command_sends_a_token_unencrypted(behind_tls: tuple[Cli, RecordingRelay], tmp_path: pathlib.Path) -> None:
    dockherd, relay = behind_tls
    shop = write(tmp_path / "shop", {"compose.yaml": "services: {web: {build: .}}", "large": "x" * 5_000_000,
                                     "Dockerfile": f'FROM busybox\nCOPY large /\nCMD ["sh", "-c", "{IDLE}"]\n'})
    deployed = dockherd("up", shop, check=False)
    assert not [each for each in relay.recorded if TOKENS["root"].encode() in each]
    assert deployed.code == 0, deployed
    (container,) = dockherd("docker", "ps", "-q").lines
    assert dockherd("docker", "exec", "-i", container, "sh", "-c", "cat; cat /large", stdin="in").out == "in" + "x" * 5_000_000
    assert dockherd("docker", "exec", container, "false", check=False).code == 1
    for command in (["exec", container, "true"], ["logs", "shop/web"], ["backup", tmp_path / "backup"], ["doctor"], ["down", "shop"],
                    ["--herd", f"https://127.0.0.1:1,127.0.0.1:{relay.server_address[1]}", "nodes"]):
        before = len(relay.recorded)
        dockherd(*command, check=False)
        assert len(relay.recorded) > before, command
    assert {each[:2] for each in relay.recorded} == {TLS_HANDSHAKE}


@pytest.mark.parametrize("has_buildx", [False, True])
def test_buildkit_builds_with_a_token(behind_tls: tuple[Cli, RecordingRelay], tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, has_buildx: bool) -> None:
    dockherd, _ = behind_tls
    if has_buildx:  # Debian 12's docker command has BuildKit built in.
        write(tmp_path, {"docker": f'#!/bin/sh\nexec {shlex.join(recent.entered(tmp_path, tmp_path, "/usr/bin/docker"))} "$@"\n'})
        (tmp_path / "docker").chmod(0o755)
    monkeypatch.setitem(dockherd.environment, "DOCKER_BUILDKIT", "1")
    monkeypatch.setitem(dockherd.environment, "PATH", f"{tmp_path}:/usr/sbin:/usr/bin:/bin")
    name = "buildx" if has_buildx else "builtin"
    dockherd("up", write(tmp_path / name, {"Dockerfile": "FROM scratch\nCOPY --chmod=600 Dockerfile /\n",
                                           "compose.yaml": f"services: {{app: {{build: ., image: {name}, scale: 0}}}}"}))
    assert dockherd("docker", "images", "-q", name).lines


def test_the_port_of_the_web_ui_needs_its_key(behind_tls: tuple[Cli, RecordingRelay]) -> None:
    dockherd, _ = behind_tls
    with dockherd.begin("ui") as running:
        (url,) = running.expect_lines(1)
        assert TOKENS["root"] not in url

        def status(target: str, key: str = "") -> int:
            return int(client.request("127.0.0.1", urllib.parse.urlsplit(url).port, "GET", target, None, {"Authorization": f"Bearer {key}"}).status)

        assert [status(target) for target in ("/ui/", "/containers/json", "/ui/../containers/json")] == [200, 401, 401]
        assert status("/containers/json", url.rpartition("=")[2]) == 200
        running.signal(signal.SIGINT)
        assert running.wait() == 0


def test_a_workspace_is_reached_through_the_encrypted_connection(behind_tls: tuple[Cli, RecordingRelay]) -> None:
    dockherd, relay = behind_tls
    dockherd("cluster", "create", "lab", "--image=busybox", "--workspace-template=plain", "--wait")
    until(lambda: dockherd("exec", "lab/workspace-1", "cat", "/tmp/workspace-token"), 30)
    with dockherd.begin("cluster", "open", "lab") as running:
        url, before = urllib.parse.urlsplit(running.expect_lines(1)[0]), len(relay.recorded)
        assert "root:" in client.request("127.0.0.1", url.port, "GET", f"/passwd?{url.query}", None, {"Host": url.netloc}).text
        assert [each[:2] for each in relay.recorded[before:]] == [TLS_HANDSHAKE]


@pytest.mark.parametrize("host", ["host1", "host2"])
def test_a_forwarded_port_carries_any_bytes_in_both_directions(behind_tls: tuple[Cli, RecordingRelay], host: str) -> None:
    dockherd, _ = behind_tls
    server = dockherd("docker", "run", "-d", f"-econstraint:node=={host}", "busybox", "nc", "-ll", "-p", "7", "-e", "sh", "-c", "echo hello; wc -c").text
    assert "accepts no connections on port 8" in dockherd("port-forward", server, "0:8", check=False).err
    assert dockherd("port-forward", server, "70000", check=False).code == 2
    with dockherd.begin("port-forward", server, "0:7") as running:
        with socket.create_connection(("127.0.0.1", int(running.expect_lines(1)[0].partition(":")[2])), 30) as connection, connection.makefile() as answer:
            assert answer.readline() == "hello\n"
            connection.sendall(bytes(range(256)) * 20_000)
            connection.shutdown(socket.SHUT_WR)
            assert answer.read() == "5120000\n"
        running.signal(signal.SIGINT)
        assert running.wait() == 0


def test_a_removed_users_forwarded_connection_is_closed(behind_tls: tuple[Cli, RecordingRelay], tmp_path: pathlib.Path) -> None:
    dockherd, _ = behind_tls
    server = dockherd("docker", "run", "-d", "busybox", "nc", "-ll", "-p", "7", "-e", "cat").text
    write(tmp_path, {"token": dockherd("user", "add", "eve", "--role=admin").text})
    with dockherd.begin("port-forward", "--token-file", tmp_path / "token", server, "0:7") as running, \
            socket.create_connection(("127.0.0.1", int(running.expect_lines(1)[0].partition(":")[2])), 30) as connection:
        connection.send(b"a")
        assert connection.recv(1) == b"a"
        dockherd("user", "rm", "eve")
        assert connection.recv(1) == b""


def test_only_the_herds_own_certificates_are_renewed(tmp_path: pathlib.Path) -> None:
    def renewed(folder: pathlib.Path) -> bool:
        return b"renewed" in subprocess.check_output([RENEW, folder], timeout=60)

    for name in ("another authority", "dockherd authority"):
        folder = Authority(tmp_path / name, name).issue(tmp_path / name, "dockherd", "192.0.2.1")
        (folder / "cert.pem").rename(folder / "host.pem")
        (folder / "key.pem").rename(folder / "host.key")
        assert [renewed(folder), renewed(folder)] == [name == "dockherd authority", False]
    openssl("verify", "-CAfile", folder / "ca.pem", "-verify_ip", "192.0.2.1", folder / "host.pem")
    ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(folder / "host.pem", folder / "host.key")
    shown = subprocess.run(["openssl", "x509", "-in", folder / "host.pem", "-noout", "-text", "-checkend", str(398 * 86400)], capture_output=True, check=False)
    assert b"TLS Web Server Authentication" in shown.stdout and b"will expire" in shown.stdout
