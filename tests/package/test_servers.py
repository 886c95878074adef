"""docs/getting-started/install.md word for word: from a laptop, bare servers with Debian 12 and 13 become a herd with real Docker daemons."""

import dataclasses
import pathlib
from collections.abc import Iterator

import pytest

from herdlab import until
from herdlab.debian import mirror
from herdlab.host import Host
from later_package import newer
from pages import commands_of
from servers import NGINX, Server, laptop_with, new_ssh_key

pytestmark = pytest.mark.long  # It installs Docker three times. test_three_hosts.py makes a herd by hand.

# The tests have one network.
ADDRESSES = {"web1": "203.0.113.10", "web2": "203.0.113.11", "home-box": "203.0.113.12"}
OWN = mirror()[1]  # A package that was built on Debian 13 does not fit Debian 12.
# Without the history, which an agent writes every minute.
STATE = "find /etc/dockherd /var/lib/dockherd /etc/ufw -type f ! -name 'history.db*' -printf '%p %T@\\n' 2>&1 | sort; systemctl show dockherd -p MainPID"


@dataclasses.dataclass
class Site:
    laptop: Server
    servers: dict[str, Server]

    def follow(self, heading: str, part: slice = slice(None)) -> str:
        """Runs the commands below a heading of the page, and says yes to their question."""
        commands = [command.replace("198.51.100.7", ADDRESSES["web2"]) + (" --yes" if command.startswith("dockherd host") else "")
                    for command in commands_of("install.md", heading)[part]]
        return self.laptop.run("\n".join(["set -e", *commands]), timeout=600).stdout

    def page_at(self, name: str) -> str:
        return self.laptop.run(f"curl -sm 2 http://{ADDRESSES[name]}/", check=False).stdout


@pytest.fixture(scope="module")
def site(made: dict[str, pathlib.Path], host: Host, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    key = new_ssh_key(tmp_path_factory.mktemp("ssh"))
    laptop = laptop_with(made[".deb"], host, key)
    servers = {name: Server(host, name, suite, ADDRESSES[name], key) for name, suite in (("web1", OWN), ("web2", "trixie"), ("home-box", OWN))}
    servers["web2"].run("apt-get -qq update && apt-get -qq install ufw && sed -i 's/^IPV6=.*/IPV6=no/' /etc/default/ufw && "
                        "ufw logging off && ufw allow 22/tcp && ufw --force enable", timeout=300)
    yield Site(laptop, servers)
    host.docker("rm", "-fv", laptop.name, *servers, timeout=120)  # test_https_guide.py has a site on the same host.
    host.docker("network", "rm", "internet")


def test_without_a_yes_nothing_is_changed(site: Site) -> None:
    asked = site.laptop.run(f"dockherd host add root@{ADDRESSES['web2']}", check=False)
    assert asked.returncode == 2 and "install Docker" in asked.stdout and "ufw allow 7401/udp" in asked.stdout, asked
    assert site.servers["web2"].run("command -v dockerd dockherd", check=False).stdout == ""


@pytest.fixture(scope="module")
def herd(site: Site) -> Site:
    said = site.follow("Installing", slice(0, 2))
    assert "home-box: in the herd, and its containers reach all other hosts" in said, said
    site.laptop.run("export DOCKER_CONTEXT=herd; " + NGINX)
    site.follow("Installing", slice(2, 3))
    return site


def test_each_server_serves_the_container(herd: Site) -> None:
    for name in herd.servers:
        until(lambda name=name: herd.page_at(name) == "hello\n", 30, what=name, interval=0.5)


def test_ssh_brings_the_socket_for_old_docker_commands(herd: Site) -> None:
    forward, listing = commands_of("install.md", "Installing")[3:]
    assert "nginx" in herd.laptop.run(f"{forward} >/dev/null 2>&1 && {listing}").stdout


def test_doctor_finds_nothing_on_the_servers(herd: Site) -> None:
    for server in herd.servers.values():
        said = server.run("dockherd doctor", check=False).stdout
        assert "every host sees all others" in said and "problem" not in said, said


def test_a_repeat_changes_nothing(herd: Site) -> None:
    def state() -> set[str]:
        return {f"{name} {line}" for name, server in herd.servers.items() for line in server.run(STATE).stdout.splitlines()}

    before = state()
    assert herd.follow("Installing", slice(1, 2)).count("nothing to change") == 2
    assert state() == before


def test_a_certificate_is_renewed_and_served_before_it_expires(herd: Site) -> None:
    server = herd.servers["web1"]
    served = "openssl s_client -connect 127.0.0.1:8080 </dev/null 2>/dev/null | openssl x509 -noout -serial -ext extendedKeyUsage"
    before = server.run(served).stdout
    assert "Server Authentication" in before
    issued = server.run(f"openssl x509 -in /etc/dockherd/host.pem -noout -text -checkend {398 * 86400}", check=False).stdout
    assert "TLS Web Server Authentication" in issued and "will expire" in issued
    server.run("cd /etc/dockherd && openssl x509 -in host.pem -x509toreq -key host.key -copy_extensions copy -ext subjectAltName,extendedKeyUsage |"
               " openssl x509 -req -copy_extensions copy -CA ca.pem -CAkey ca.key -set_serial 1 -days 30 -out soon && cat soon >host.pem && rm soon")
    server.run("systemctl is-active dockherd-certificate.timer && systemctl start dockherd-certificate.service")
    until(lambda: server.run(served).stdout != before, 30, interval=0.5)
    server.run("openssl x509 -in /etc/dockherd/host.pem -noout -checkend 30000000")


def test_a_new_token_opens_every_host_by_tls(herd: Site) -> None:
    token = herd.follow("Users and settings", slice(0, 1)).strip()
    for address in (ADDRESSES[name] for name in herd.servers):
        ask = f"curl -so /dev/null -w '%{{http_code}}' --cacert /etc/dockherd/ca.pem https://{address}:8080/containers/json"
        assert [herd.servers["web1"].run(ask + more).stdout for more in ("", f" -H 'Authorization: Bearer {token}'")] == ["401", "200"]
    herd.follow("Users and settings", slice(1, 2))
    until(lambda: all("restarting" in server.journal() for server in herd.servers.values()), 30, interval=0.5)
    until(lambda: "warning" not in herd.follow("Users and settings", slice(2, None)), 60, what="doctor finds nothing", interval=1)


def test_a_user_with_sudo_drives_the_herd_by_ssh(herd: Site) -> None:
    typed = "echo through | dockherd --herd ssh://nobody.invalid,ssh://ubuntu@home-box exec -i $(dockherd ps -q) /bin/busybox cat"
    assert herd.laptop.run(typed).stdout == "through\n"


def test_no_request_fails_through_an_upgrade_and_a_mounted_socket_goes_on(herd: Site, made: dict[str, pathlib.Path], tmp_path: pathlib.Path) -> None:
    herd.laptop.run("docker --context herd run -d --name watcher -e constraint:node==web1 -v /run/dockherd.sock:/herd.sock nginx")
    herd.laptop.put(newer(made[".deb"], tmp_path), "/root")
    addresses = " ".join(ADDRESSES[name] for name in herd.servers)
    herd.laptop.run(f"setsid sh -c 'until [ -e stop ]; do for each in {addresses}; do curl -sm 5 $each || echo failed; done; sleep 0.05; done' "
                    ">requests 2>&1 &")
    try:
        assert herd.follow("Upgrades").count("back in the herd") == 3
    finally:
        answers = herd.laptop.run("touch stop; cat requests").stdout.split()
    assert set(answers) == {"hello"} and len(answers) > 30
    inside = "/proc/$(docker inspect -f '{{.State.Pid}}' watcher)/root"
    assert len(herd.servers["web1"].run(f"dockherd --herd unix://{inside}/herd.sock nodes -q").stdout.split()) == 3
    herd.laptop.run("docker --context herd rm -f watcher")
    assert "installing" not in herd.follow("Upgrades")
    back = f"dockherd host upgrade --yes web1 --package {made['.deb'].name}"
    refused = herd.laptop.run(back, check=False)
    assert refused.returncode == 1 and "is older than" in refused.stderr and "installing" not in refused.stdout, refused
    assert "back in the herd" in herd.laptop.run(back + " --allow-downgrade", timeout=300).stdout
    state = set(herd.servers["web1"].run("ls /var/lib/dockherd").stdout.split())
    assert {"state.db", "state.db.before-downgrade"} <= state and "downgrade" not in state


def test_a_host_that_is_removed_is_drained_and_keeps_no_key(herd: Site) -> None:
    herd.laptop.run("docker --context herd run -d --name guest -e constraint:node==~home-box nginx")
    leaving = herd.servers["home-box"]
    assert "guest" in leaving.run("docker ps").stdout
    assert "guest" in herd.laptop.run("dockherd host rm --dry-run home-box").stdout
    assert "guest" in leaving.run("docker ps").stdout
    herd.follow("Removing a host")
    assert leaving.run("docker ps -q; ls -d /etc/dockherd /var/lib/dockherd; nft list tables | grep dockherd", check=False).stdout == ""
    assert herd.laptop.run("dockherd nodes -q").stdout.split() == ["web1", "web2"]
    assert "guest" in herd.laptop.run("docker --context herd ps").stdout
    assert "home-box" not in herd.laptop.run("dockherd context show").stdout


def test_it_can_be_added_again_while_another_host_is_drained(herd: Site) -> None:
    herd.laptop.run("dockherd unregister web2")
    said = herd.laptop.run(f"dockherd host add --yes ubuntu@home-box root@{ADDRESSES['web2']}", timeout=600).stdout
    assert "home-box: in the herd, and its containers reach" in said and "web2: in the herd, but cordoned" in said, said


def test_a_host_that_is_away_is_listed_after_all_agents_have_restarted(herd: Site) -> None:
    herd.servers["home-box"].run("systemctl stop dockherd.socket dockherd")
    for name in ("web1", "web2"):
        herd.servers[name].run("systemctl restart dockherd")
    assert "home-box lost" in herd.laptop.run("dockherd nodes --format '{{.Host}} {{.State}}'", check=False).stdout
