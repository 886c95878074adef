"""What people type gives the same through a node of a herd as at one plain daemon."""

import functools
import re
from concurrent.futures import ThreadPoolExecutor

import pytest

from docker_batteries import HEAD, SCRIPTS, commands_of, plain
from herd import Herd, strip
from herdlab import Lab
from herdlab.daemon import ask, kind_of
from herdlab.recent import RecentClient

# What is meant to differ: what it is, what both are read as, and why.
MEANT = [
    (r" on <host>", "", "the status tells where a container is"),
    (r", (::|\[::\]):\d+->\d+/tcp| \[::\]:\d+->\d+/tcp,?|^\d+/tcp -> \[::\]:\d+$", "",
     "a port is shown once, at the host's address"),
    (r"Error when allocating new name: ", "", "who has the name is known before a daemon is asked"),
    (r"<host>: (error while removing)", r"\1", "an error of one host names it"),
    (r" \(dockherd needs only.*", "", "swarm's calls say that no host has to join"),
]
# Compose tells what it does at once in any order.
PROGRESS = re.compile(r"^ ?(Container|Network|Volume) ")


@pytest.fixture(scope="module")
def lab():
    """Of this file alone: others name the hosts of the shared one."""
    with Lab() as own:
        yield own


@pytest.fixture(scope="module")
def herd_and_plain(lab):
    # The scripts need a daemon as new as their client.
    plain_host, *hosts = lab.up(3, daemon="recent" if kind_of(None) == "installed" else None)
    status, saved = ask(plain_host.docker_socket, "GET", "/images/busybox:latest/get")
    assert status == 200
    for host in hosts:  # One image, as from a registry.
        status, said = ask(host.docker_socket, "POST", "/images/load", saved)
        assert status == 200, said
    herd = Herd(lab, hosts, cluster="herd: battery\n")
    herd.repair()
    yield herd, plain_host
    herd.stop()


def said_by(lab, docker_host, script, name):
    """Each command of the script with its lines."""
    client = RecentClient(lab.directory, docker_host)
    (lab.directory / name).mkdir(exist_ok=True)
    # Both sides run at once, so each has its own contexts and builders.
    own_config = f"export DOCKER_CONFIG={lab.directory}/{name}_config\n"
    return commands_of(client.shell(own_config + HEAD + script, where=name, timeout=600))


def compare_script(lab, herd, host, name: str) -> tuple[list[str], set[str]]:
    """The commands whose answers differ, and the reasons of MEANT that some command has shown."""
    herd.empty()
    herd.strip()
    strip(host.docker_socket)
    asked = herd[1]
    with ThreadPoolExecutor(2) as pool:
        at_daemon = pool.submit(said_by, lab, f"unix://{host.docker_socket}", SCRIPTS[name], "plain")
        at_herd = pool.submit(said_by, lab, f"tcp://{asked.address}:{asked.port}", SCRIPTS[name], "herd")
    words = [(rf"\b{re.escape(each.name)}\b", "<host>") for each in [host, *herd.hosts]]
    words.append((rf"{re.escape(str(lab.directory))}/\w+/", "<folder>/"))
    words += [(rf"\b{re.escape(each.address)}\b", "0.0.0.0") for each in herd.hosts]
    met = set()

    def meant(lines):
        read = []
        for line in lines:
            line = plain(line, words)
            for pattern, instead, reason in MEANT:
                line, times = re.subn(pattern, instead, line)
                met.update([reason] * times)
            read += [line] if line else []
        return sorted(read) if any(map(PROGRESS.match, read)) else read

    report = []
    for (command, expected), (_, said) in zip(at_daemon.result(), at_herd.result(), strict=True):
        if meant(expected) != meant(said):
            report.append("\n".join([f"$ {command}", "  daemon:", *expected, "  herd:", *said]))
    return report, met


@pytest.fixture(scope="module")
def outcome_of(lab, herd_and_plain):
    """compare_script() by the script's name, once for all tests that ask."""
    return functools.cache(functools.partial(compare_script, lab, *herd_and_plain))


# For the other scripts the full run has test_docker_differential.py and test_docker_compose.py.
@pytest.mark.parametrize("name", [name if name == "containers" else pytest.param(name, marks=pytest.mark.long) for name in SCRIPTS])
def test_a_herd_is_one_daemon_to_those_who_type(outcome_of, name):
    report, _ = outcome_of(name)
    assert not report, "\n\n" + "\n\n".join(report)


@pytest.mark.long  # It needs all scripts.
def test_every_difference_is_still_one(outcome_of):
    assert {reason for name in SCRIPTS for reason in outcome_of(name)[1]} == {reason for _, _, reason in MEANT}
