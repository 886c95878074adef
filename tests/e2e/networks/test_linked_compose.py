"""A compose project that uses all hosts: an ordinary file, no word about hosts in it."""

import subprocess

import pytest

from herdlab import until
from linked_herd import LinkedHerd

COMPOSE = "/usr/bin/docker-compose"

PROJECT = """
version: "3.7"
services:
  db:
    image: busybox
    stop_signal: SIGKILL
    command: sh -c 'mkdir -p /w; echo rows > /w/index.html; exec httpd -f -p 80 -h /w'
    volumes: ["data:/data"]
  web:
    image: busybox
    stop_signal: SIGKILL
    command: sh -c 'mkdir -p /w; hostname > /w/index.html; exec httpd -f -p 80 -h /w'
    depends_on: [db]
  worker:
    image: busybox
    stop_signal: SIGKILL
    command: sleep 3600
volumes:
  data: {}
"""


@pytest.fixture(scope="module")
def linked(tmp_path_factory):
    herd = LinkedHerd(tmp_path_factory.mktemp("compose"))
    yield herd
    herd.close()


@pytest.fixture
def compose(linked, tmp_path):
    linked.strip()
    directory = tmp_path / "shop"
    directory.mkdir()
    (directory / "docker-compose.yml").write_text(PROJECT)

    def call(*arguments):
        ended = subprocess.run([COMPOSE, *arguments], cwd=directory, env=linked.docker.environment, text=True,
                               capture_output=True, timeout=300, check=False)
        assert ended.returncode == 0, ended
        return ended.stdout + ended.stderr

    return call


def hosts_of(linked, service):
    return [index for index, host in enumerate(linked.hosts)
            for _ in host.docker("ps", "-q", "--filter", f"label=com.docker.compose.service={service}").split()]


def reason(linked: LinkedHerd, name: str) -> str:
    return linked.docker("inspect", "-f", '{{index .Config.Labels "dockherd.placed"}}', name).text


def test_a_project_goes_on_at_another_host_when_its_own_is_full(linked: LinkedHerd) -> None:
    linked.strip()
    linked.docker("network", "create", "big_default")
    cpus = linked.hosts[0].docker("info", "-f", "{{.NCPU}}")
    for service in ("db", "web"):
        linked.docker("run", "-d", "--name", service, "--network", "big_default", "--cpus", cpus,
                      "-l", "com.docker.compose.project=big", "-l", f"com.docker.compose.service={service}", "busybox")
    (home,), (other,) = hosts_of(linked, "db"), hosts_of(linked, "web")
    assert home != other
    assert reason(linked, "db") == "near the rest of the project big"
    assert reason(linked, "web").lower().startswith(f"not {linked.hosts[home].name}: cpus")


@pytest.mark.long  # test_linked_networks.py has one name for containers of all hosts.
def test_copies_of_a_service_go_to_all_hosts_and_are_one_name(linked, compose):
    compose("up", "-d", "--scale", "web=3")
    assert sorted(hosts_of(linked, "web")) == [0, 1, 2]
    assert hosts_of(linked, "db") == hosts_of(linked, "worker"), "what belongs together stays together"
    names = {name.replace("-", "_"): name for name in linked.docker("ps", "--format", "{{.Names}}").lines}  # Compose 2 has hyphens.
    reasons = [reason(linked, names[f"shop_web_{number}"]) for number in (1, 2, 3)]
    assert reasons.count("apart from the other copies of web") >= 2, reasons
    assert "volume shop_data is on" in reason(linked, names["shop_db_1"])
    worker = linked.docker("ps", "-q", "--filter", "label=com.docker.compose.service=worker").text
    until(lambda: len(linked.resolve(worker, "web")) == 3, 30)
    linked.finds(worker, "http://db/", "rows")
    said = compose("up", "-d", "--scale", "web=3")
    assert "changed" not in said and "Recreating" not in said, said
    compose("up", "-d", "--force-recreate", "--scale", "web=2")
    until(lambda: len(linked.resolve(linked.docker(
        "ps", "-q", "--filter", "label=com.docker.compose.service=worker").text, "web")) == 2, 30)
    compose("down")
    assert "shop_default" not in linked.docker("network", "ls").text
