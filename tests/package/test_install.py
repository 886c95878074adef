"""The package on a machine: installed, broken, changed, upgraded and removed, by the pages' commands."""

import json
import re

import pytest

from herdlab import until
from herdlab.agent import ROOT
from later_package import newer
from pages import script

# What the system itself writes in the meantime, and what dpkg remembers.
NOT_OURS = r"^/(var/(lib/(dpkg|apt|systemd)|log|cache|backups)|root|run|tmp|proc|sys|dev)/|^/etc/[a-z]+-$|^/etc/\.pwd\.lock$"


def files(machine):
    names = machine.run("find / -xdev").stdout.splitlines()
    return {name for name in names if not re.search(NOT_OURS, name)}


@pytest.fixture(scope="module")
def before(bare_machine):
    """What there is on the machine without the package."""
    users = bare_machine.run("cat /etc/passwd /etc/group").stdout
    return files(bare_machine), users


@pytest.fixture(scope="module")
def installed(bare_machine, before):
    bare_machine.run(script("install-by-hand.md", "The package"))
    return bare_machine


@pytest.fixture
def machine(installed):
    """With the package, and an agent that serves."""
    installed.run("systemctl start docker dockherd")
    until(lambda: ready(installed), 60, what="the agent is ready", interval=0.2)
    return installed


def ready(machine):
    return machine.run("curl -sf localhost:8080/readyz", check=False).returncode == 0


def listening(machine):
    """Addresses at which the agent can be reached: "127.0.0.1:8080"."""
    lines = machine.run("ss -H -lntup").stdout.splitlines()
    return {line.split()[4] for line in lines if "dockherd" in line}


def starts_again(machine, how):
    """Whether another agent is ready after this one was ended."""
    first = machine.service("MainPID")
    machine.run(how.format(pid=first))
    until(lambda: machine.service("MainPID") not in ("0", first) and ready(machine)
          and machine.service("ActiveState") == "active", 60, interval=0.2, what="another agent runs")
    return True


def test_the_agent_runs_at_once_and_only_this_machine_reaches_it(machine):
    assert machine.service("ActiveState") == "active"
    assert machine.service("StatusText") == "1 host, 2 containers here"
    assert machine.run("systemctl is-enabled dockherd").stdout.strip() == "enabled"
    found = listening(machine)
    assert "127.0.0.1:8080" in found
    assert all(address.startswith("127.") for address in found), found


def test_it_has_a_user_of_its_own_and_nothing_that_it_does_not_need(machine):
    status = machine.run(f"cat /proc/{machine.service('MainPID')}/status").stdout
    fields = dict(line.split(":\t", 1) for line in status.splitlines())
    assert fields["Uid"].split()[0] == machine.run("id -u dockherd").stdout.strip()
    assert fields["CapBnd"] == fields["CapEff"] == "0" * 16
    assert fields["NoNewPrivs"] == "1" and fields["Seccomp"] == "2"


def test_the_units_are_correct_and_the_exposure_is_as_the_page_says(machine):
    checked = machine.run("systemd-analyze verify --man=no dockherd.service dockherd-net.service dockherd-net.socket")
    assert checked.stdout + checked.stderr == ""
    figure = re.search(r"exposure level for dockherd.service: ([\d.]+)",
                       machine.run("systemd-analyze security --no-pager dockherd").stdout)[1]
    assert float(figure) < 2
    assert f"exposure of {figure} " in (ROOT / "docs/getting-started/install-by-hand.md").read_text(encoding="utf-8")


def test_killed_it_is_started_again(machine):
    assert starts_again(machine, "kill -9 {pid}")


def test_frozen_it_is_ended_and_started_again(machine):
    assert starts_again(machine, "kill -STOP {pid}")
    assert "watchdog" in machine.journal().lower()


def test_without_a_daemon_it_starts_and_says_so_and_goes_on_when_there_is_one(machine):
    # One that cannot be started: the unit wants it, and would have it start.
    machine.run("chmod -x /usr/local/bin/fake_dockerd && systemctl stop docker && systemctl restart dockherd")
    try:
        assert machine.service("ActiveState") == "active" and not ready(machine)
        assert "no Docker daemon here" in machine.service("StatusText")
    finally:
        machine.run("chmod +x /usr/local/bin/fake_dockerd && systemctl start docker")
    until(lambda: ready(machine) and "2 containers" in machine.service("StatusText"), 60, interval=0.2)


@pytest.fixture(scope="module")
def with_key(installed):
    installed.run("cd /etc/dockherd && dockherd keygen && chown dockherd herd.key && systemctl restart dockherd")


def test_with_a_key_other_agents_reach_it_and_clients_do_not(machine, with_key):
    ports = {address.rsplit(":")[-1] for address in listening(machine) if not address.startswith("127.")}
    assert ports == {"5670", "7400", "7401"}


def test_with_a_key_it_has_its_networks_connected(machine, with_key):
    """Its log tells of a change only. Besides changes it looks when a daemon comes back."""
    machine.run("systemctl stop dockherd-net.socket && systemctl restart dockherd")
    until(lambda: "networks are host-local" in machine.journal(), 60, interval=0.2)
    machine.run("systemctl start dockherd-net.socket && systemctl restart docker")
    until(lambda: "networks are connected" in machine.journal(), 60, interval=0.2)
    assert machine.run("systemctl is-active dockherd-net.service").stdout == "active\n"


def test_it_runs_haproxy_for_names_on_the_web(machine, with_key):
    """In its unit, which lets it do little. The daemon is a fake one, so no container answers."""
    body = json.dumps({"Image": "busybox", "Labels": {"dockherd.http": "shop.example.org"}})
    machine.run(f"curl -sf -H 'Content-Type: application/json' -d '{body}' 'localhost:8080/containers/create?name=shop' "
                "&& curl -sf -X POST localhost:8080/containers/shop/start")

    def answers(name):
        return machine.run(f"curl -sm 2 -o /dev/null -w '%{{http_code}}' -H 'Host: {name}' localhost", check=False).stdout

    until(lambda: answers("shop.example.org") == "503", 60, interval=0.2)
    assert answers("other.example.org") == "404"
    machine.run("curl -sf -X DELETE 'localhost:8080/containers/shop?force=1'")


# As the agent asks; see programs/net/requests.hpp.
ASK = """
use Socket;
socket(my $net, AF_UNIX, SOCK_SEQPACKET, 0);
connect($net, sockaddr_un("/run/dockherd-net.sock")) or die "$!\\n";
for (@ARGV) { send($net, $_, 0); recv($net, my $answer, 65536, 0); print "$answer\\n"; }
"""
BRIDGE = "br-0123456789ab"
INSIDE = "fd64:6f63:6b68::"
REQUESTS = ("tunnel 7401", f"tunnel-hosts 7401 {'A' * 43}=@192.0.2.1", f"connect {BRIDGE} 8388608 7402 {INSIDE}1 {INSIDE}2",
            "names udp 192.0.2.129", "names tcp 192.0.2.129", "list")


def ask_net(machine, *requests, user="dockherd"):
    """What dockherd-net answers to a user's requests."""
    words = " ".join(f"'{request}'" for request in requests)
    return machine.run(f"runuser -u {user} -- perl -e '{ASK}' {words}", check=False).stdout.splitlines()


@pytest.fixture
def connected(machine):
    """A network is connected with another host, by all that there is for it. Returns the answers."""
    # udev does this on real hosts. The agent is the container's own, unless it is mounted from outside.
    machine.run("mountpoint -q /dev/net/tun || chmod 666 /dev/net/tun")
    machine.run(f"ip link add {BRIDGE} type bridge && ip address add 192.0.2.129/25 dev {BRIDGE}")
    yield ask_net(machine, *REQUESTS)
    machine.run(f"ip link delete {BRIDGE}")


def links(machine):
    """The links that dockherd-net has made, with their numbers: one that is made anew has another."""
    return set(re.findall(r"^(\d+: (?:dv|dockherd)\w+)", machine.run("ip link").stdout, re.MULTILINE))


def test_dockherd_net_may_do_what_it_is_for(machine, connected):
    assert [answer.split()[0] for answer in connected] == ["ok"] * len(REQUESTS), connected
    assert connected[-1] == "ok 8388608"
    assert ask_net(machine, "list", user="nobody") == []


def test_dockherd_net_has_a_user_of_its_own_and_only_capabilities_for_the_network(machine, connected):
    process = machine.run("systemctl show dockherd-net --value -p MainPID").stdout.strip()
    status = machine.run(f"cat /proc/{process}/status").stdout
    fields = dict(line.split(":\t", 1) for line in status.splitlines())
    user, group = machine.run("id -u dockherd-net; id -g dockherd-net").stdout.split()
    assert (fields["Uid"].split()[0], fields["Groups"].split()) == (user, [group])
    assert int(fields["CapBnd"], 16) == int(fields["CapEff"], 16) == 0b11 << 12  # NET_ADMIN and NET_RAW
    assert fields["NoNewPrivs"] == "1" and fields["Seccomp"] == "2"


def test_networks_stay_connected_while_the_programs_restart(machine, connected):
    before = links(machine)
    assert len(before) == 2
    machine.run("systemctl restart dockherd-net dockherd")
    assert ask_net(machine, "tunnel 7401")[0] == connected[0], "its key is the same"
    assert links(machine) == before


def add_user(machine, name):
    """Returns the token."""
    return machine.run(f"cd /etc/dockherd && dockherd token add {name} --role admin && chown dockherd users.json"
                       ).stdout.strip()


def status_for(machine, token):
    return machine.run("curl -s -o /dev/null -w '%{http_code}' localhost:8080/containers/json "
                       f"-H 'Authorization: Bearer {token}'").stdout


def test_a_reload_is_done_when_the_command_returns(machine, with_key):
    ann = add_user(machine, "ann")
    machine.run("""sed -i 's|// "users"|"users"|' /etc/dockherd/conf.json && systemctl restart dockherd""")
    until(lambda: status_for(machine, ann) == "200", 60, interval=0.2)
    bob = add_user(machine, "bob")
    assert status_for(machine, bob) == "401"
    first = machine.service("MainPID")
    machine.run(script("troubleshooting.md", "Troubleshooting"))
    machine.run(script("install-by-hand.md", "After a change"))
    assert status_for(machine, bob) == "200"
    assert (machine.service("MainPID"), machine.service("ActiveState")) == (first, "active")


def test_an_upgrade_keeps_changed_settings_and_runs_the_new_agent(machine, made, tmp_path):
    machine.run("""sed -i '1i // Mine.' /etc/dockherd/conf.json""")
    first = machine.service("MainPID")
    machine.run("rm dockherd_*.deb")
    machine.put(newer(made[".deb"], tmp_path), "/root")
    machine.run(script("install-by-hand.md", "Upgrades"))
    assert machine.service("MainPID") not in ("0", first) and machine.service("ActiveState") == "active"
    assert machine.run("head -1 /etc/dockherd/conf.json").stdout == "// Mine.\n"
    assert machine.run("head -1 /etc/dockherd/cluster.yaml").stdout == "# Later.\n"


def test_removed_it_leaves_its_settings_and_purged_nothing_but_the_containers(machine, before, connected):
    there, users = before
    assert links(machine)
    machine.run("apt-get remove --yes dockherd")
    assert not listening(machine) and not links(machine)
    assert "dockherd" not in machine.run("nft list tables; ps -eo user:20,args; ls /run").stdout
    left = files(machine) - there
    assert {"/etc/dockherd/conf.json", "/etc/needrestart/conf.d/dockherd.conf"} <= left
    # Whether it starts at boot is a setting, too, and so is what was set for the whole herd.
    assert {name for name in left if not name.startswith(("/etc/dockherd", "/etc/needrestart", "/etc/systemd/"))} | {"/var/lib/dockherd/history.db"} == {
        "/var/lib/dockherd", "/var/lib/dockherd/state.db", "/var/lib/dockherd/state.db-wal", "/var/lib/dockherd/history.db"}
    machine.run(script("install-by-hand.md", "Removal"))
    assert files(machine) == there
    assert machine.run("cat /etc/passwd /etc/group").stdout == users
    containers = "curl -s --unix-socket /run/docker.sock http://docker/containers/json"
    assert len(json.loads(machine.run(containers).stdout)) == 2
