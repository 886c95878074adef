"""A filled herd of each release is upgraded host by host. At each step all of it is there, through old agents
and new ones, and the mixed herd takes new work."""

import pathlib
import urllib.request

import pytest

from herdlab import Lab, until
from herdlab.agent import find_binaries
from herdlab.releases import RELEASES
from released_herd import PORT, ReleasedHerd


def running(herd: ReleasedHerd) -> dict[str, str]:
    """When each container that users have made was started, by its id, as the daemons say."""
    lines = [line.split() for host in herd.hosts for container in host.docker("ps", "-q").split()
             for line in [host.docker("inspect", "-f", "{{.Name}} {{.Id}} {{.State.StartedAt}}", container)]]
    return {identity: started for name, identity, started in lines if not name.startswith("/dockherd-")}


def page_at(address: str) -> bytes:
    with urllib.request.urlopen(f"http://{address}:{PORT}/", timeout=5) as answer:
        return answer.read()


def check_containers(herd: ReleasedHerd, at: int, before: dict[str, str]) -> None:
    docker, ann = herd.docker(at=at), herd.docker("ann", at)
    until(lambda: set(before) <= set(docker("ps", "-q", "--no-trunc").lines), 30)
    assert docker("exec", "writer", "cat", "/notes/note").text == "kept"
    assert "shop" in docker("network", "ls", "--format", "{{.Name}}").lines
    assert ann("exec", "anns", "echo", "mine").text == "mine" and ann("exec", "web", "true", check=False).code != 0
    assert docker("run", "--rm", "busybox", "echo", "new").text == "new"
    herd.action("create-container", at=at, template="test")


def check_work(herd: ReleasedHerd, at: int, jobs: dict[str, str], job: str) -> None:
    until(lambda: jobs.items() <= herd.job_states(at).items(), 30, what="the jobs are as before")
    until(lambda: herd.cluster_state(at) == "ready", 60, what="the cluster is ready")
    assert {node["hostname"]: node["in_pool"] for node in herd.action("list-nodes", at=at)["nodes"]} == {
        "host1": True, "host2": True, "host3": False}
    assert until(lambda: page_at(herd.hosts[at].address), 30) == b"shop\n"
    herd.action("run-job", "ann", at, name=job, cluster="lab", cmd="grep shared /files/note")
    until(lambda: herd.job_states(at)[job] == "done", 60, what=f"{job} is done")


def check_project(herd: ReleasedHerd, at: int, change: str) -> None:
    docker = herd.docker(at=at)
    until(lambda: docker("service", "ls", "--format", "{{.Name}} {{.Replicas}}").lines == ["blog_db 1/1"], 60)
    assert docker("exec", docker("ps", "-q", "-f", "name=blog_db").text, "cat", "/posts/all", "/run/secrets/password").lines == ["post", "sesame"]
    assert docker("secret", "ls", "--format", "{{.Name}}").lines == ["password"]
    docker("node", "update", "--label-add", f"change={change}", "host1")
    docker("secret", "create", "removed", "-", stdin=change)
    docker("secret", "rm", "removed")

    def has_standby() -> bool:
        (volume,) = herd.action("list-volumes", at=at, name="blog_posts", sizes=False)["volumes"]
        return volume["state"] == "available" and [each["state"] for each in volume["standbys"]] == ["current"]
    until(has_standby, 60)


def check_what_is_kept(herd: ReleasedHerd, today: pathlib.Path, folder: pathlib.Path) -> None:
    """By today's command, with the release's contexts."""
    assert herd.dockherd(program=today)("nodes", "-q").lines == ["host1", "host2", "host3"]
    if herd.format < 2:
        return
    ann = herd.dockherd("ann", today)
    assert "why" in ann("job", "logs", "broken").out
    ann("job", "fetch", "sums", folder)
    assert [path.read_text() for path in folder.rglob("sum")] == ["42\n"] * 3
    assert ann("ssh", "lab/node-2", "cat /files/note").text == "shared"
    assert herd.docker()("run", "--rm", "--network", "shop", "-e", "constraint:node==host1", "busybox",
                         "wget", "-qO-", "web").text == "shop"


@pytest.mark.parametrize("stored_format", RELEASES, ids=list(RELEASES.values()))
def test_a_filled_herd_is_upgraded_host_by_host(stored_format: int, tmp_path: pathlib.Path) -> None:
    with Lab() as lab:
        herd, has_work = ReleasedHerd(lab, stored_format), stored_format >= 2
        herd.fill()
        before = running(herd)
        jobs = herd.job_states() if has_work else {}
        if has_work:
            herd.interrupt_a_move()
        for index in range(3):
            herd.upgrade(index, find_binaries())
            versions = {node["agent_version"] for node in herd.action("list-nodes")["nodes"]}
            assert len(versions) == (2 if index < 2 else 1), versions
            for at in (0, 2):  # A new agent, and until the last step an old one.
                check_containers(herd, at, before)
                if has_work:
                    check_work(herd, at, jobs, f"step{index}-at{at}")
                if stored_format >= 3:
                    check_project(herd, at, f"step{index}-at{at}")
            assert before.items() <= running(herd).items(), "a container was stopped or restarted"
        check_what_is_kept(herd, find_binaries() / "dockherd", tmp_path / "results")
        if has_work:
            assert herd.hosts[0].docker("exec", "db", "stat", "-c", "%s", "/rows/all") == "12000000"
            assert not any(kind in host.docker("volume", "ls", "-q") for host in herd.hosts for kind in ("dockherd-move", "dockherd-card"))
        alerts = [each for each in herd.action("list-problems", resolved=True)["problems"] if each["severity"] != "hint"]
        if stored_format == 2:  # That release's networks do have too large an MTU, which is listed after 20 s.
            alerts = [each for each in alerts if (each["kind"], each["subject"]) != ("network-failing", "MTU")]
        assert not alerts, "the upgrade has raised an alert"
        herd.hosts[1].off()
        until(lambda: "guarded" in herd.hosts[0].docker("ps") + herd.hosts[2].docker("ps"), 60,
              what="the container that asks for it is rescheduled")
        assert [herd.agents[at].stop() for at in (0, 2)] == [0, 0]


def test_a_herd_keeps_its_records_through_a_downgrade_and_the_next_upgrade() -> None:
    with Lab() as lab:
        herd = ReleasedHerd(lab, 3)
        herd.fill()
        for step, is_downgrade in enumerate((False, True, False)):
            jobs = herd.job_states()
            for index in range(3):
                if is_downgrade:
                    herd.prepare_downgrade(index)
                herd.upgrade(index, herd.release / "bin" if is_downgrade else find_binaries())
            for agent in herd.agents:  # So that no record survives only in memory.
                agent.kill()
            for agent in herd.agents:
                agent.start()
            herd.wait_until_whole()
            check_work(herd, 0, jobs, f"step{step}")
            check_project(herd, 0, f"step{step}")


def test_a_project_of_the_last_release_gets_releases_without_a_restart(tmp_path: pathlib.Path) -> None:
    def deploy(word: str, program: pathlib.Path | None) -> int:
        (tmp_path / "word").write_text(word)
        return int(herd.dockherd(program=program)("up", tmp_path / "shop.yaml", check=False, timeout=300).code)

    def words() -> list[str]:
        return [host.docker("exec", container, "cat", "/word") for host in herd.hosts for container in host.docker("ps", "-qf", "name=shop_app").split()]

    (tmp_path / "shop.yaml").write_text("""
services:
  app:
    image: busybox
    init: true
    command: sh -c 'grep -v bad /run/secrets/word > /word && exec sleep 3600'
    secrets: [word]
    deploy: {mode: global, update_config: {parallelism: 0}}
secrets: {word: {file: word}}""")
    today = find_binaries() / "dockherd"
    with Lab() as lab:
        herd = ReleasedHerd(lab, 3)
        assert deploy("one", None) == 0
        assert "dockherd host upgrade" in herd.dockherd(program=today)("up", tmp_path / "shop.yaml", check=False).err
        before = running(herd)
        herd.upgrade(0, find_binaries())
        assert deploy("one", today) == 0 and running(herd) == before
        assert herd.dockherd(program=today)("releases", "shop", "-q").lines == ["1"]
        for word, code in (("two", 0), ("bad", 1)):
            assert deploy(word, today) == code
            until(lambda: words() == ["two"] * 3, 60, interval=1)
        for index in (1, 2):
            herd.upgrade(index, find_binaries())
        assert deploy("three", None) == 0
        until(lambda: words() == ["three"] * 3, 60, interval=1)
        herd.dockherd(program=today)("rollback", "shop", 1)
        until(lambda: words() == ["one"] * 3, 60, interval=1)
