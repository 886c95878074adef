"""docs/getting-started/from-swarm.md: a stack and its data move from real Swarm mode to a herd on the same hosts."""

import pathlib
import urllib.request

import pytest

from herdlab import until
from swarming import Swarm
from working_herd import working_herd

STACK = """
version: "3.8"
services:
  web:
    image: busybox
    command: [sh, -c, "mkdir -p /w; until wget -qO /w/index.html db/starts; do sleep 1; done; exec httpd -f -h /w"]
    init: true
    ports: [{target: 80, published: 9480, mode: host}]
    deploy: {endpoint_mode: dnsrr, placement: {constraints: [node.hostname==host1, node.role==manager]}}
  db:
    image: busybox
    command: [sh, -c, "cat /run/secrets/password >> /data/starts; exec httpd -f -h /data"]
    init: true
    secrets: [password]
    volumes: ["data:/data"]
    deploy: {endpoint_mode: dnsrr, placement: {constraints: [node.labels.disk==fast]}}
secrets:
  password: {external: true}
volumes:
  data:
"""


@pytest.mark.long  # test_swarm_differential.py has the commands.
def test_a_stack_moves_with_its_data_and_outlives_the_swarm(tmp_path: pathlib.Path) -> None:
    (stack := tmp_path / "stack.yml").write_text(STACK)
    (password := tmp_path / "password").write_text("sesame\n")
    with working_herd(2) as herd:
        ours, (manager, worker) = Swarm(herd, tmp_path), herd.hosts

        def database_starts() -> int:
            with urllib.request.urlopen(f"http://{manager.address}:9480/", timeout=2) as answer:
                return int(answer.read().count(b"sesame"))

        manager.docker("swarm", "init", "--advertise-addr", manager.address)
        worker.docker("swarm", "join", "--token", manager.docker("swarm", "join-token", "-q", "worker").strip(), manager.address)
        manager.docker("secret", "create", "password", str(password))
        manager.docker("node", "update", "--label-add", "disk=fast", worker.name)
        manager.docker("stack", "deploy", "--resolve-image=never", "-c", str(stack), "shop")
        until(lambda: database_starts() == 1, 90, interval=0.5)

        ours.docker("swarm", "init")
        ours.docker("secret", "create", "password", password)
        for host in herd.hosts:  # So only its volume decides where the database runs.
            ours.docker("node", "update", "--label-add", "disk=fast", host.name)
        assert database_starts() == 1
        manager.docker("stack", "rm", "shop")
        until(lambda: "shop" not in ours.docker("ps", "-a").out + ours.docker("network", "ls").out, 90, interval=1)
        ours.dockherd()("up", "-f", stack, "-p", "shop")
        until(lambda: database_starts() == 2, 60, interval=0.5)

        for host in (worker, manager):
            host.docker("swarm", "leave", "--force")
        ours.dockherd()("restart", "shop/web")
        until(lambda: database_starts() == 2, 60, interval=0.5)
        ours.runs_on("shop_db", worker.name)
