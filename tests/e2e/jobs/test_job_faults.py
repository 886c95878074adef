"""Jobs while agents, daemons and hosts fail. Each task tells the test when it runs."""

import calendar
import json
import time

import pytest

from herdlab import until
from working import work, workers  # noqa: F401
from working_herd import WorkingHerd

pytestmark = pytest.mark.sanitized


def run_counted(work: WorkingHerd, tasks: int, then: str = "true", name: str = "count", **fields: object) -> None:
    work.run(name, f"wget -qO- --post-data {{n}} {work.listener.url} && {then}", "root", array=f"1-{tasks}", network="host", **fields)


def runs(work: WorkingHerd) -> list[int]:
    return sorted(each for each in work.listener.heard if isinstance(each, int))


@pytest.mark.long  # The simulation has this fault: each_task_runs_once_for_many_seeds.
def test_each_task_runs_once_while_an_agent_is_killed_every_second(work: WorkingHerd) -> None:
    run_counted(work, 60)
    for second in range(60):
        agent = work.agents[second % 3]
        agent.kill()
        agent.start()
        time.sleep(1)
        if len(runs(work)) >= 60:
            break
    assert len(runs(work)) > 12
    work.job("count", "root", state="done", repeats=0)
    assert runs(work) == list(range(1, 61))
    until(lambda: not work.everywhere("ps", "-aq"), 60, what="no container is left")


def test_a_killed_daemon_costs_only_the_tasks_that_it_ran(work: WorkingHerd) -> None:
    run_counted(work, 12, "sleep 4")
    until(lambda: len(runs(work)) >= 6, 60, what="six run")
    work.hosts[0].crash_dockerd()
    interrupted = {each["task"] for each in work.job("count", "root")["attempts"] if each["host"] == "host1"}
    work.agents[1].kill()
    work.repair()
    assert work.job("count", "root", state="done")["repeats"] <= 2
    assert {task for task in range(1, 13) if runs(work).count(task) != 1} <= interrupted


@pytest.mark.long  # test_jobs has a prune.
def test_prunes_lose_nothing_and_repeat_nothing(work: WorkingHerd) -> None:
    run_counted(work, 24)
    pruned = []

    def prune() -> bool:
        for host in work.hosts:  # With containerd's store, a prune fails when another removes a container meanwhile.
            pruned.append("Total reclaimed space" in host.docker("system", "prune", "-f", "--volumes", check=False))
        return len(runs(work)) >= 18
    until(prune, 120, what="tasks run between prunes", interval=0.3)
    work.job("count", "root", state="done")
    assert runs(work) == list(range(1, 25)) and sum(pruned) > len(pruned) / 2
    work.told("job-done")
    for host in work.hosts:
        host.docker("volume", "rm", "-f", *host.docker("volume", "ls", "-q").split(), check=False)
    # An operator can create a volume with such a label, but not with the herd as its owner.
    record = {"key": "job/forged.root", "stamp": {"term": 1}, "hosts": ["host1"], "body": {"name": "forged.root", "owner": "root", "id": "0" * 12}}
    for host in work.hosts:
        host.docker("volume", "create", "--label", "dockherd.card=" + json.dumps({"key": record["key"], "card": record}), "dockherd-card-forged")
    for agent in work.agents:
        agent.kill()
    work.repair()
    work.job("count", "root", done=24)
    assert [job["name"] for job in work.action("list-jobs", "root")["jobs"]] == ["count"]
    work.everywhere("volume", "rm", "dockherd-card-forged")


@pytest.mark.long  # The simulation loses the leader, too: each_task_runs_once_for_many_seeds.
def test_work_and_a_schedule_go_on_without_the_leaders_host(work: WorkingHerd) -> None:
    work.run("tick", "true", schedule="* * * * *", host="host3")
    first = work.job("tick")["created"] // 60 + 1
    work.run("held", "[ $DOCKHERD_ATTEMPT = 2 ] || sleep 600", host="host1", lost="hold")
    work.run("moved", "[ $DOCKHERD_ATTEMPT = 2 ] || sleep 600", env=["constraint:node!=host3"], array="1-3")
    until(lambda: len(work.everywhere("ps", "-qf", "name=held|moved")) == 4, 60, what="host1 and host2 are full")
    assert work.action("list-jobs")["keeper"] == "host1"
    work.hosts[0].off()
    work.run("after", "true")
    work.job("after", state="done")
    assert work.told("host-lost")["host"] == "host1"
    work.job("moved", repeats=1, waiting=1)
    work.job("held", repeats=0, why="task 1 is on host1, which is away")
    work.repair()
    work.job("held", state="done", repeats=1)
    work.job("moved", done=1)

    work.lab.split(work.hosts[:1], work.hosts[1:])
    until(lambda: "away" in work.action("inspect-job", at=0, name="tick")["why"], 60, what="host1 is alone", interval=0.3)
    assert work.ask(at=0).action("run-job", name="alone", image="busybox").status == 503
    last = int(time.time()) // 60 + 1
    until(lambda: time.time() >= last * 60, 61, what="the next minute begins", backoff=0)
    work.job(time.strftime("tick-%Y%m%d-%H%M", time.gmtime(last * 60)), state="done")
    for agent in work.agents:
        agent.kill()
    work.repair()
    work.action("cancel-job", name="tick")
    fired = [calendar.timegm(time.strptime(job["name"], "tick-%Y%m%d-%H%M")) // 60
             for job in work.action("list-jobs", at=0)["jobs"] if job["name"].startswith("tick-")]
    assert fired == list(range(first, last + 1))
