"""A project of five services over three hosts, asked without a pause while it is scaled and updated, and while a
host is pulled out."""

import json
import os
import signal
import subprocess
import time

import pytest

from herdlab import until
from linked_herd import LinkedHerd

COMPOSE = "/usr/bin/docker-compose"

SERVE = "sh -c 'mkdir -p /w; echo {} > /w/index.html; exec httpd -f -p 80 -h /w'"
PROJECT = {
    "version": "3.7",
    "services": {
        "web": {"image": "busybox", "command": SERVE.format("shop"), "labels": {"dockherd.http": "shop.example.org"},
                "environment": {"RELEASE": "${RELEASE}"}, "stop_signal": "SIGKILL", "depends_on": ["api"]},
        "api": {"image": "busybox", "command": SERVE.format("answer"), "stop_signal": "SIGKILL",
                "ports": ["9300:80"]},
        "db": {"image": "busybox", "command": SERVE.format("rows"), "volumes": ["data:/data"]},
        "cache": {"image": "busybox", "command": "sleep 3600"},
        "worker": {"image": "busybox", "command": "sleep 3600"},
    },
    "volumes": {"data": {}},
}

# Asks by a new connection each time, as many clients would, and writes when and whether it was answered.
ASK = """
import http.client, os, threading, time
def ask():
    while True:
        begin = time.time()
        try:
            connection = http.client.HTTPConnection('127.0.0.1', 80, timeout=30)
            connection.request('GET', '/', headers={'Host': 'shop.example.org'})
            answer = connection.getresponse()
            said = f'{answer.status} ' + ' '.join(answer.read().decode().split())
        except Exception as error:
            said = repr(error)
        os.write(1, f'{begin} {said}\\n'.encode())
        time.sleep(0.02)
for _ in range(4):
    threading.Thread(target=ask).start()
"""


class Asking:
    """Requests at one host's entry, and what was answered to those of each phase."""

    def __init__(self, host, directory):
        self.log = directory / "asked"
        _, self.process = host.spawn("python3", "-c", ASK, log=self.log)

    def stop(self):
        os.kill(self.process, signal.SIGTERM)

    def during(self, begin, end):
        """How many were answered, and what became of the others."""
        lines = [line.split(" ", 1) for line in self.log.read_text().splitlines()]
        said = [text for moment, text in lines if begin <= float(moment) <= end]
        return said.count("200 shop"), [text for text in said if text != "200 shop"]


def compose_containers(linked, service):
    return linked.docker("ps", "-q", "--filter", f"label=com.docker.compose.service={service}").out.split()


@pytest.fixture(scope="module")
def linked(tmp_path_factory):
    herd = LinkedHerd(tmp_path_factory.mktemp("shop"))
    yield herd
    herd.close()


@pytest.mark.long  # test_linked_networks.py and test_ingress.py have its events one by one.
def test_clients_do_not_notice_what_happens_to_a_project(linked, tmp_path):
    directory = tmp_path / "shop"
    directory.mkdir()
    (directory / "docker-compose.yml").write_text(json.dumps(PROJECT))
    hosts, asking = linked.hosts, None

    def compose(*arguments, release="1"):
        began = time.time()
        ended = subprocess.run([COMPOSE, *arguments], cwd=directory, text=True, capture_output=True, timeout=90,
                               env={**linked.docker.environment, "RELEASE": release}, check=False)
        assert ended.returncode == 0, ended
        time.sleep(1)
        return began, time.time()

    compose("up", "-d", "--scale", "web=3")
    try:
        asking = Asking(hosts[0], tmp_path)
        until(lambda: asking.during(0, time.time())[0] > 20, 20)
        moments = {"scaled": compose("up", "-d", "--scale", "web=5")}
        # New ones first: Compose itself would stop all copies at once.
        old = compose_containers(linked, "web")
        began, _ = compose("up", "-d", "--no-recreate", "--scale", "web=10", release="2")
        linked.docker("rm", "-f", *old)
        moments["updated"] = (began, time.time())
        began = time.time()
        # The entry's host stays; what belongs to the project's data is beside it or is not asked for.
        hosts[2].cut()
        until(lambda: linked.agents[0].nodes()[hosts[2].name]["state"] == "lost", 30)
        time.sleep(10)
        moments["a host pulled out"] = (began, time.time())
        counts = {phase: asking.during(*moment) for phase, moment in moments.items()}
        print(counts)
        assert all(answered > 100 for answered, _ in counts.values()), counts
        assert not counts["scaled"][1]
        assert len(counts["updated"][1]) + len(counts["a host pulled out"][1]) <= 5, counts
    finally:
        if asking:
            asking.stop()
        hosts[2].heal()
    until(lambda: linked.agents[0].nodes()[hosts[2].name]["state"] == "in the pool", 60)
    compose("down", "-v")
