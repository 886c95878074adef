"""Services when hosts are lost or drained, and the herd's key is changed."""

import pathlib
import subprocess

import pytest

from herdlab import throughout, until
from swarming import Swarm, initialized, swarm  # noqa: F401

pytestmark = pytest.mark.sanitized


def test_a_lost_host_s_tasks_run_elsewhere_but_one_with_a_volume_waits(swarm: Swarm) -> None:
    swarm.hosts[0].docker("run", "--rm", "--network", "none", "-v", "rows:/data", "busybox", "sh", "-c", "echo kept > /data/row")
    swarm.create("web", "--replicas", 3)
    swarm.runs_on("web", "host1", "host2", "host3")
    swarm.docker("secret", "create", "key", "-", stdin="word")
    swarm.create("db", "--mount", "type=volume,src=rows,dst=/data", "--secret", "key")
    swarm.runs_on("db", "host1")

    swarm.hosts[0].off()
    swarm.tells("db", "it waits for host1, which is lost and has its volumes")
    until(lambda: "host1" not in {task["host"] for task in swarm.tasks("web")}, 60)
    swarm.runs_on("web", "*", "*", "*")
    swarm.docker("service", "scale", "-d", "db=0")
    swarm.docker("service", "scale", "-d", "db=1")
    throughout(lambda: not any("db." in host.docker("ps", "-a") for host in swarm.hosts[1:]), 2, interval=0.5)

    swarm.herd.repair()
    until(lambda: swarm.shell(swarm.runs_on("db", "host1")[0], "cat /data/row /run/secrets/key").split() == ["kept", "word"], 60)
    until(lambda: len(swarm.containers()) == 4, 60, interval=0.3)


@pytest.mark.long  # test_moving.py moves a container with its volumes.
def test_a_drain_takes_a_task_s_volume_and_secrets_along(swarm: Swarm) -> None:
    swarm.docker("secret", "create", "key", "-", stdin="word")
    swarm.create("db", "--mount", "type=volume,src=moved,dst=/data", "--secret", "key", "--update-monitor", "1s")
    (task,) = swarm.runs_on("db", "*")
    swarm.shell(task, "echo kept > /data/row")
    swarm.docker("node", "update", "--availability", "drain", task["host"])
    try:
        until(lambda: swarm.runs_on("db", "*")[0]["host"] != task["host"], 90, interval=0.3)
        swarm.update("db", "--env-add", "RELEASE=2")
        swarm.update_ends("db", "completed")
    finally:
        swarm.docker("node", "update", "--availability", "active", task["host"])
    assert swarm.shell(swarm.runs_on("db", "*")[0], "cat /data/row /run/secrets/key; echo $RELEASE").split() == ["kept", "word2"]
    until(lambda: len(swarm.containers()) == 1, 60, interval=0.3)


@pytest.mark.long  # tests/unit/trust/sealed_data_test.cpp has the same steps.
def test_secrets_stay_readable_through_a_change_of_the_key(swarm: Swarm, tmp_path: pathlib.Path) -> None:
    swarm.docker("secret", "create", "key", "-", stdin="word")
    old, new = swarm.herd.agents[0].conf["key"], str(tmp_path / "new.key")
    subprocess.run([swarm.herd.lab.program("dockherd"), "keygen", new], check=True, capture_output=True)
    for keys in ([old, new], [new, old], new):
        for agent in swarm.herd.agents:
            assert agent.stop() == 0
            agent.conf = {**agent.conf, "key": keys}
            agent.start()
            if keys != new:
                swarm.herd.repair()
    swarm.herd.repair()
    swarm.create("app", "--secret", "key")
    assert swarm.shell(swarm.runs_on("app", "*")[0], "cat /run/secrets/key") == "word"
