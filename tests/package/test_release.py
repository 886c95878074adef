"""docs/getting-started/client.md word for word. A release is built from a fresh clone, and published on a web server of the lab."""

import dataclasses
import functools
import http.server
import pathlib
import subprocess
import threading
from collections.abc import Iterator

import pytest

from herdlab import processes, until
from herdlab.agent import ROOT
from herdlab.debian import mirror
from herdlab.host import Host
from herdlab.network import entered
from packages import released
from pages import script
from servers import Server, new_ssh_key

pytestmark = [pytest.mark.long,  # It builds a release. test_install.py has the package, and e2e/cli/test_client.py the client.
              pytest.mark.skipif(mirror()[1] != "bookworm", reason="releases are built on Debian 12")]

GATEWAY, SERVER = "203.0.113.1", "203.0.113.10"
URL = f"http://{GATEWAY}:8000"
BUSYBOX = ("apt-get -qq install busybox-static && mkdir -p image/bin && cp /bin/busybox image/bin && ln -s busybox image/bin/httpd && "
           "tar -C image -c . | docker import - busybox")


@pytest.fixture(scope="module")
def clone(tmp_path_factory: pytest.TempPathFactory) -> pathlib.Path:
    """It has the release in build/site. Changes that are not committed are not in it."""
    folder = tmp_path_factory.mktemp("clone")
    processes.run(["git", "-c", "safe.directory=*", "clone", "--quiet", ROOT.as_uri(), folder], timeout=600)
    released(folder, URL, "amd64")
    return folder


@dataclasses.dataclass
class Published:
    files: pathlib.Path
    laptop: Server
    server: Server

    def as_user(self, commands: str, check: bool = True) -> subprocess.CompletedProcess[str]:
        self.laptop.write("/tmp/typed", f"set -e; RELEASE={URL}\n{commands}")
        return self.laptop.run("su - ubuntu -c 'bash /tmp/typed'", check=check, timeout=900)

    def fails_with_damaged(self, pattern: str, commands: str) -> str:
        (file,) = self.files.glob(pattern)
        intact = file.read_bytes()
        file.write_bytes(intact.replace(b"d", b"e"))
        try:
            result = self.as_user(commands, check=False)
        finally:
            file.write_bytes(intact)
        assert result.returncode != 0, result
        return result.stderr


@pytest.fixture(scope="module")
def published(clone: pathlib.Path, host: Host, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Published]:
    key = new_ssh_key(tmp_path_factory.mktemp("ssh"))
    host.docker("network", "create", "--subnet", "203.0.113.0/24", "internet")
    laptop, server = Server(host, "laptop", "trixie", "203.0.113.20", key), Server(host, "web1", "bookworm", SERVER, key)
    laptop.run("cd ~ubuntu/.ssh && cat >id_ed25519 && chmod 600 id_ed25519 && echo 'StrictHostKeyChecking accept-new' >config && chown -R ubuntu .",
               stdin=key.read_text())
    files = clone / "build/site"
    with entered(host.net):
        web = http.server.ThreadingHTTPServer((GATEWAY, 8000), functools.partial(http.server.SimpleHTTPRequestHandler, directory=str(files)))
    threading.Thread(target=web.serve_forever, daemon=True).start()
    yield Published(files, laptop, server)
    web.shutdown()
    host.docker("rm", "-fv", laptop.name, server.name, timeout=120)
    host.docker("network", "rm", "internet")


def test_damaged_files_are_not_installed(published: Published) -> None:
    install = script("client.md", "From a release")
    assert "does not match" in published.fails_with_damaged("dockherd-client_*.tar.gz", install)
    published.as_user(install)
    assert "does not match" in published.fails_with_damaged("*.deb", f"dockherd host add --yes root@{SERVER}")
    assert published.server.run("command -v dockherd", check=False).stdout == ""


@pytest.fixture(scope="module")
def herd(published: Published) -> Published:
    """The server drops IPv6, and another apt holds its package lists for a while, as at a first boot."""
    server = published.server
    server.run("apt-get -qq update && apt-get -qq install iptables && rm /var/lib/apt/lists/_* && ip6tables -P INPUT DROP && "
               "mkdir /etc/iptables && ip6tables-save >/etc/iptables/rules.v6", timeout=300)
    published.as_user(script("client.md", "From a release"))
    server.run("systemd-run apt-get update -o 'APT::Update::Pre-Invoke::=touch /run/locked; until pgrep -f [q]q.--yes; do sleep 0.02; done; sleep 10; false'")
    until(lambda: server.run("test -e /run/locked", check=False).returncode == 0, 30, interval=0.2)
    assert "Could not get lock" in server.run("apt-get update", check=False).stderr
    published.as_user(f"dockherd host add --yes root@{SERVER}")
    server.run(BUSYBOX, timeout=300)
    return published


def test_a_user_without_root_deploys_the_example(herd: Published) -> None:
    assert "Welcome" in herd.as_user(f"cd ~/.local/share/dockherd/shop; dockherd up; curl -fsS {SERVER}:8092; dockherd doctor; dockherd down").stdout


def test_the_firewall_is_opened_for_ipv6_and_saved(herd: Published) -> None:
    for rules in ("ip6tables -S INPUT", "cat /etc/iptables/rules.v6"):
        assert "--dport 7401 -j ACCEPT" in herd.server.run(rules).stdout
    herd.server.run("ip6tables-restore --test /etc/iptables/rules.v6")


def test_a_client_from_the_sources_deploys_the_example(herd: Published, clone: pathlib.Path, tmp_path: pathlib.Path) -> None:
    processes.run(["bash", "-c", script("client.md", "From the sources").replace("~", str(tmp_path))], cwd=clone, timeout=1800)
    program = tmp_path / ".local/bin/dockherd"
    assert "zmq" not in processes.run(["ldd", program]).stdout
    herd.laptop.put(program, "/opt")
    assert "Welcome" in herd.as_user(f"cd ~/.local/share/dockherd/shop; /opt/dockherd up; curl -fsS {SERVER}:8092; /opt/dockherd down").stdout
    assert "web1: has " in herd.as_user("curl -fsSo /tmp/SHA256SUMS $RELEASE/SHA256SUMS; /opt/dockherd host upgrade --release file:///tmp").stdout


def test_the_image_of_the_client_builds_and_deploys(herd: Published) -> None:
    herd.server.put(next(herd.files.glob("dockherd-client_*.tar")), "/root")
    assert "dockherd 0." in herd.server.run(script("client.md", "As an image"), timeout=300).stdout
    job = "cd /usr/share/dockherd/shop; echo FROM busybox >Dockerfile; sed -i 's/image: busybox/build: ./' compose.yaml; dockherd up"
    herd.server.run("docker run --rm -i -v /run/dockherd.sock:/run/dockherd.sock dockherd-client /usr/bin/env /bin/bash -e", stdin=job, timeout=300)
    assert "Welcome" in herd.as_user(f"curl -fsS {SERVER}:8092").stdout


def test_apt_verifies_and_installs_the_package(published: Published) -> None:
    published.laptop.write("/etc/apt/apt.conf.d/small", "APT::Install-Recommends false;\n")
    published.laptop.run(f"RELEASE={URL}\n" + script("client.md", "The apt repository"), timeout=600)
    published.laptop.run("/usr/bin/dockherd agent --help && rm /var/lib/apt/lists/203*")
    assert "sign" in published.fails_with_damaged("InRelease", "sudo apt-get update")


def test_needrestart_spares_only_the_proxy(herd: Published) -> None:
    """It reads its configuration as Perl, and looks each unit up in `override_rc`."""
    herd.server.run("apt-get -qq install --no-install-recommends needrestart", timeout=300)
    spared = """our %nrconf = (verbosity => 0); do "/etc/needrestart/needrestart.conf"; die $@ if $@; my $rules = $nrconf{override_rc};
                for my $unit (@ARGV) { print "$unit\\n" if grep { $unit =~ /$_/ && !$rules->{$_} } keys %$rules }"""
    assert herd.server.run(f"perl -e '{spared}' dockherd.service dockherd-net.service dockherd-proxy.service").stdout == "dockherd-proxy.service\n"
