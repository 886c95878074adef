"""The logs of earlier tasks, a week of usage, and the timeline, on real daemons."""

import json
import pathlib
import urllib.error
import urllib.request
from collections.abc import Iterator
from typing import Any

import pytest

from herdlab import until
from swarming import Swarm
from working_herd import working_herd

FILE = """
services:
  web:
    image: busybox
    command: [sh, -c, "trap 'echo bye {version}; exit 0' TERM; echo hello {version}; echo warned {version} >&2; {script} & wait $$!"]
    healthcheck: {{test: "true", interval: 300ms}}
    deploy: {{update_config: {{monitor: 500ms}}}}
    {more}
"""
# /cgi-bin/fail answers with 500, after some work.
SERVER = r"mkdir -p /w/cgi-bin; echo ok > /w/index.html; printf '#!/bin/sh\\nseq 200000 | md5sum >&2; echo Status: 500 No; echo' > /w/cgi-bin/fail; " \
         "chmod +x /w/cgi-bin/fail; httpd -f -h /w"


@pytest.fixture(scope="module")
def swarm(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Swarm]:
    with working_herd(2, historyInterval=1000) as herd:
        swarm = Swarm(herd, tmp_path_factory.mktemp("history"))
        swarm.docker("swarm", "init")
        yield swarm


def deploy(swarm: Swarm, folder: pathlib.Path, project: str, version: int, script: str = "sleep 600", more: str = "", user: str = "root") -> int:
    (folder / "compose.yaml").write_text(FILE.format(version=version, script=script, more=more))
    return int(swarm.dockherd(user)("up", "-p", project, "-f", folder / "compose.yaml", check=False).code)


def words(text: str) -> list[str]:
    """The lines, without the names of their tasks."""
    return [line.rpartition("| ")[2].strip() for line in text.splitlines()]


@pytest.mark.sanitized
def test_logs_and_the_timeline_reach_across_releases_and_restarts(swarm: Swarm, tmp_path: pathlib.Path) -> None:
    dockherd = swarm.dockherd("bob")
    assert [deploy(swarm, tmp_path, "shop", version, user="bob") for version in (1, 2)] == [0, 0]
    dockherd("scale", "shop/web=0")
    until(lambda: not swarm.containers(), 30)
    for agent in swarm.herd.agents:
        agent.stop()
        swarm.herd.repair()
    assert deploy(swarm, tmp_path, "shop", 3, user="bob") == 0
    lines = ["hello 1", "bye 1", "hello 2", "bye 2", "hello 3"]
    assert "the services of the project shop are: web" in dockherd("logs", "--since", "1d", "shop/wbe", check=False).err
    merged = dockherd("logs", "-t", "--since", "1d", "shop/web").out
    assert words(merged) == sorted(words(merged)) and sorted(line.split(" ", 1)[1] for line in words(merged)) == sorted(lines)
    assert words(dockherd("logs", "shop/web").out) == ["hello 3"]
    served = swarm.docker("service", "logs", "shop-bob_web")
    assert words(served.out) == lines and words(served.err) == ["warned 1", "warned 2", "warned 3"]
    assert served.out.startswith("shop-bob_web.1.")
    (config,) = {line for host in swarm.hosts for name in host.docker("ps", "-q").split()
                 for line in host.docker("inspect", "-f", "{{json .HostConfig.LogConfig.Config}}", name).splitlines()}
    assert json.loads(config) == {"max-file": "3", "max-size": "10m"}

    kept = swarm.herd.action("list-logs", "vera", name="shop-bob")["logs"][0]
    assert [swarm.herd.ask(user)("GET", f"/tasks/{kept['task']}/logs?stdout=1").status for user in ("bob", "vera", "ann", "mona")] == [200, 200, 404, 403]
    dockherd("down", "shop")
    until(lambda: sorted(words(dockherd("logs", "--since", "1d", "shop").out)) == sorted([*lines, "bye 3"]), 20)

    events = dockherd("timeline", "shop", "--format", "{{.User}}|{{.Event}}").lines
    assert events[:3] == ["bob|release 1 of shop-bob started: web: created", "|release 1 of shop-bob succeeded",
                          "bob|release 2 of shop-bob started: web: updated (command)"], events
    assert "bob|scale service shop-bob/web to 0" in events and "bob|remove project shop-bob" in events, events
    assert "shop" not in swarm.dockherd("ann")("timeline").out


@pytest.mark.long  # The test above has the logs of replaced tasks.
def test_the_logs_of_failed_tasks_of_terminals_and_of_moved_tasks_are_kept(swarm: Swarm, tmp_path: pathlib.Path) -> None:
    dockherd = swarm.dockherd()
    assert deploy(swarm, tmp_path, "blog", 1, more="tty: true") == 0
    assert deploy(swarm, tmp_path, "blog", 2, script="exit 3") == 1
    assert deploy(swarm, tmp_path, "blog", 3, script="seq 50000; sleep 600") == 0
    (task,) = swarm.runs_on("blog_web", "*")
    dockherd("drain", task["host"], "--wait")
    dockherd("uncordon", task["host"])
    until(lambda: words(dockherd("logs", "--since", "1h", "blog/web").out).count("50000") == 2, 30)
    for lines in (words(dockherd("logs", "--since", "1h", "blog/web").out), words(swarm.docker("service", "logs", "--since", "1h", "blog_web").out)):
        assert lines[:2] == ["hello 1", "warned 1"] and "hello 2" in lines and "bye 3" in lines
        assert [lines.count(line) for line in ("10000", "25000")] == [1, 2]
    assert "release 2 of blog failed: web" in dockherd("timeline", "blog").out
    dockherd("down", "blog")
    long_lines = "head -c 150000000 /dev/zero | tr -c a a | fold -w 10000; echo; echo the end; sleep 600"
    assert deploy(swarm, tmp_path, "blog", 4, script=long_lines, more="logging: {options: {max-size: 500m}}") == 0
    until(lambda: "the end" in dockherd("logs", "--tail", "1", "blog/web").out, 60, interval=0.5)
    dockherd("restart", "blog/web")
    lines = words(swarm.docker("service", "logs", "--since", "1h", "blog_web").out)
    assert lines[0] == "hello 1" and "the end" in lines
    assert "restart service blog/web" in dockherd("timeline", "blog").out
    dockherd("down", "blog")


@pytest.mark.long  # The first test has the logs of tasks that are gone.
def test_a_log_is_complete_while_docker_removes_an_old_container(swarm: Swarm, tmp_path: pathlib.Path) -> None:
    slow_to_remove = "mkdir /many; cd /many; seq 100000 | xargs touch; echo filled; sleep 600"
    assert deploy(swarm, tmp_path, "slow", 1, script=slow_to_remove) == 0
    until(lambda: "filled" in swarm.docker("service", "logs", "slow_web").out, 120, interval=0.5)
    (old,) = swarm.herd.everywhere("ps", "-q", "--filter", "name=slow_web")
    swarm.docker("service", "update", "-d", "--args", "sleep 600", "slow_web")
    dockherd = swarm.dockherd()
    seen = set()

    def is_removed() -> bool:
        for log in (swarm.docker("service", "logs", "slow_web", check=False), dockherd("logs", "--since", "1h", "slow/web", check=False)):
            seen.add((log.code, words(log.out).count("filled")))
        dockherd("logs", "slow/web")  # Without --since, it leaves a removed container out.
        return old not in swarm.herd.everywhere("ps", "-aq")

    until(is_removed, 120, backoff=0)
    assert seen == {(0, 1)}
    dockherd("down", "slow")


def test_usage_is_recorded_for_hosts_and_services(swarm: Swarm, tmp_path: pathlib.Path) -> None:
    assert deploy(swarm, tmp_path, "site", 1, script=SERVER, more="labels: {dockherd.http: site.test, dockherd.http.port: 80}") == 0

    def status(host: Any, path: str) -> int:
        try:
            with urllib.request.urlopen(urllib.request.Request(f"http://{host.address}{path}", headers={"Host": "site.test"}), timeout=10) as answer:
                return int(answer.status)
        except urllib.error.HTTPError as error:
            return error.code

    def totals(user: str = "mona", **subject: Any) -> dict[str, float]:
        points = swarm.herd.action("list-usage", user, since="1h", **subject)["points"]
        return {key: sum(point[key] for point in points) for key in ("cpus", "memory_bytes", "disk_used_bytes", "requests", "errors")}

    for host in swarm.hosts:
        until(lambda: status(host, "/") == 200, 30)
    until(lambda: totals(name="site")["requests"] >= 2, 30)
    assert [status(host, "/cgi-bin/fail") for host in swarm.hosts for _ in range(5)] == [500] * 10
    until(lambda: totals(name="site", service="web")["errors"] >= 10, 30)
    service, host = totals(name="site"), totals(hostname="host1")
    assert 0 < service["cpus"] < host["cpus"] and 0 < service["memory_bytes"] < host["memory_bytes"] and host["disk_used_bytes"] > 0
    assert 5 <= host["errors"] < service["errors"] < service["requests"] < 20
    assert not any(totals("bob", service="site_web").values())
    assert sum(map(int, swarm.dockherd()("usage", "site/web", "--since", "7d", "--format", "{{.Errors}}").lines)) == service["errors"]
    swarm.dockherd()("down", "site")


@pytest.mark.long  # The first test has kept logs while all hosts are there.
def test_a_log_says_that_the_part_on_a_lost_host_is_missing(tmp_path: pathlib.Path) -> None:
    with working_herd(3) as herd:
        swarm = Swarm(herd, tmp_path)
        swarm.docker("swarm", "init")
        swarm.create("web", "--constraint", "node.hostname==host3")
        swarm.runs_on("web", "host3")
        swarm.docker("service", "update", "-d", "--constraint-rm", "node.hostname==host3", "--constraint-add", "node.hostname==host1", "web")
        swarm.runs_on("web", "host1")
        swarm.docker = swarm.docker_of("root", at=0)

        def tasks_with_container() -> int:
            tasks = json.loads(swarm.docker("inspect", "--type", "task", *swarm.docker("service", "ps", "-q", "web").lines).out)
            return sum("ContainerStatus" in task["Status"] for task in tasks)
        until(lambda: tasks_with_container() == 1, 30, what="host1 knows that the old container is gone")
        swarm.docker("service", "logs", "--since", "1h", "web")
        herd.hosts[2].off()
        until(lambda: "incomplete log stream: host3" in swarm.docker("service", "logs", "--since", "1h", "web", check=False).err, 30)
        swarm.docker("service", "logs", "web")
