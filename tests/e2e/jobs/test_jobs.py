"""Jobs on real daemons, while nothing breaks."""

import json
import pathlib
import time

import pytest

from docker_cli import Cli
from herdlab import until
from working import bob, command_of, work, workers  # noqa: F401
from working_herd import TOKENS, WorkingHerd


@pytest.mark.main
def test_results_and_logs_outlive_their_containers_and_a_prune(work: WorkingHerd, bob: Cli, tmp_path: pathlib.Path) -> None:
    script = "echo says {n}; mkdir /out/deep; echo $((DOCKHERD_TASK * {n})) > '/out/deep/ä b'"
    run = bob("job", "run", "squares", "--image", "busybox", "--array", "1-6,10", "--results", "/out", "--wait", "--", "sh", "-c", script)
    assert run.text == "squares: done, 7 of 7 done"
    assert work.told("job-done")["name"] == "squares.bob"
    until(lambda: not work.everywhere("ps", "-aq"), 30, what="ended tasks are removed")
    work.everywhere("system", "prune", "-f")
    assert bob("job", "logs", "squares", 10).out == "says 10\n"
    bob("job", "fetch", "squares", tmp_path / "got")
    assert sorted(int(each.read_text()) for each in tmp_path.glob("got/*/deep/ä b")) == [1, 4, 9, 16, 25, 36, 100]
    assert (tmp_path / "got/3.log").read_text() == "says 3\n"
    (tmp_path / "got/3.log").write_text("earlier")
    bob("job", "fetch", "squares", tmp_path / "got")
    assert {each.name: each.read_text() for each in tmp_path.glob("got/[34].log*")} == {"3.log": "says 3\n", "3.log.old": "earlier", "4.log": "says 4\n"}
    assert "job rm squares" in bob("job", "run", "squares", "--image", "busybox", check=False).err
    bob("job", "rm", "squares")
    until(lambda: not work.everywhere("volume", "ls", "-q") + work.everywhere("ps", "-aq"), 30, what="nothing is left")


def test_failures_are_retried_and_told_with_code_and_last_lines(work: WorkingHerd, bob: Cli) -> None:
    work.run("flaky", "seq 30; echo try $DOCKHERD_ATTEMPT; [ $DOCKHERD_ATTEMPT = {n} ] || exit 255", array="1-3", retries=1)
    work.run("slow", "sleep 600", time="1s")
    work.run("next", "true", after="flaky")
    bob("job", "run", "typo", "--image", "busybox", "--retries", 5, "--", "pyhton")
    watched = bob("job", "watch", "flaky", check=False)
    assert watched.code == 1 and "2 of 3 done, 1 failed" in watched.out and "task 3, attempt 2" in watched.out
    assert "exit code 255" in watched.out and "| try 2" in watched.out
    assert bob("job", "logs", "flaky", "-n", 2).lines == ["30", "try 2"]
    assert work.job("slow", state="failed")["failures"][0]["reason"] == "exceeded its time limit of 1s"
    assert work.job("typo", state="failed", repeats=0)["failures"][0]["code"] == 127
    work.job("next", why="it comes after flaky (failed)")
    assert work.told("job-failed")["failed"] == 1
    work.run("wrong", "true", image="No Image")
    assert "invalid reference" in work.job("wrong", state="failed")["failures"][0]["reason"]
    assert bob("job", "retry", "flaky", "--wait", check=False).code == 1
    work.job("flaky", repeats=3, done=2)


def test_tasks_share_a_named_volume_wherever_its_contents_are(work: WorkingHerd) -> None:
    work.hosts[1].docker("run", "--rm", "-v", "given:/data", "busybox", "touch", "/data/input")
    work.run("reads", "test -e /data/input", "root", array="1-4", volumes=["given:/data"], network="none")
    work.run("writes", "touch /data/{n}", "root", array="1-4", volumes=["new:/data"], network="none")
    for name in ("reads", "writes"):
        work.job(name, "root", state="done", repeats=0)
    for name in ("given", "new"):
        (holder,) = [host for host in work.hosts if name in host.docker("volume", "ls", "-q").split()]
        holder.docker("volume", "rm", name)


def test_one_user_cannot_fill_the_herd_with_records(work: WorkingHerd) -> None:
    def submit(name: str, **fields: object) -> int:
        return work.ask().action("run-job", name=name, image="busybox", schedule="@yearly", **fields).status
    assert submit("sparse", array="0-19998:2") == 400
    assert [submit(f"large{number}", cmd="x" * 120_000) for number in range(4)] == [200, 200, 200, 409]
    work.run("other", "true", "quentin")


def test_a_full_herd_queues_by_priority_and_each_job_says_why(work: WorkingHerd, bob: Cli) -> None:
    work.run("many", "echo here; sleep 600", array="1-10000", network="none")
    work.job("many", running=6, waiting=9994, why="the hosts are full")
    until(lambda: bob("job", "logs", "many", 2).text == "here", 60, what="a running task has a log")
    until(lambda: len(work.everywhere("ps", "-q")) == 6, 60, what="all six run")
    assert len(work.everywhere("ps", "-aq")) == 6 and not work.everywhere("volume", "ls", "-q")
    work.run("low", "true")
    work.run("high", "sleep 600", array="1-6", priority=5, network="none")
    work.run("huge", "true", memory="900g")
    work.run("elsewhere", "true", host="host9")
    work.job("huge", why="host1, host2, host3: not enough memory")
    work.job("elsewhere", why="host1, host2, host3: constraint node==host9")
    bob("job", "cancel", "many")
    work.job("many", state="cancelled", failed=0)
    work.job("high", running=6)
    assert "low waiting the hosts are full" in bob("job", "ls", "--format", "{{.Name}} {{.State}} {{.Why}}").lines
    work.run("last", "true", after=["low"])
    work.run("unknown", "true", image="no-such-image")
    bob("job", "rm", "high")
    work.job("last", state="done")
    work.job("unknown", why="No such image")


def test_a_job_with_a_network_that_no_host_has_fails(work: WorkingHerd) -> None:
    work.run("typo", "true", "root", array="1-20", network="nosuch")
    assert "no host has the network nosuch" in str(work.job("typo", "root", state="failed"))


@pytest.mark.long  # Unit tests have the queue's order.
def test_the_second_user_gets_half_of_the_slots(work: WorkingHerd) -> None:
    work.run("sim", "sleep 2", array="1-1000", priority=100, network="none")
    work.job("sim", running=6)
    work.run("sim", "sleep 600", "root", array="1-10", network="none")
    before = work.job("sim")["done"]
    work.job("sim", "root", running=3)
    assert work.job("sim")["done"] <= before + 12
    until(lambda: work.job("sim")["done"] >= before + 9, 90, what="the first goes on", interval=0.3)
    assert work.job("sim", "root")["running"] == 3


def test_users_wait_at_their_quota_and_see_only_their_own(work: WorkingHerd) -> None:
    work.run("sim", "sleep 1", "quentin", array="1-5", network="none")
    assert work.job("sim", "quentin", why="the quota of quentin")["running"] <= 2
    assert work.action("list-jobs")["jobs"] == []
    for action in ("inspect-job", "job-logs", "job-files", "cancel-job", "retry-job", "delete-job"):
        assert work.ask().action(action, name="sim.quentin").status == 404
        assert work.ask("vera").action(action, name="sim.quentin").status == (200 if action in ("inspect-job", "job-logs") else 403)
    for field, value in (("volumes", ["/:/host"]), ("network", "host"), ("gpus", 1)):
        assert work.ask().action("run-job", name="out", image="busybox", **{field: value}).status == 403
    assert work.ask().action("work", step="take").status == 400
    work.job("sim", "quentin", state="done", repeats=0)


@pytest.mark.long  # Unit tests have the hours of a host.
def test_a_host_takes_nothing_outside_its_hours(work: WorkingHerd) -> None:
    other_day = time.strftime("%a", time.gmtime(time.time() + 3 * 86400))
    with work.settings(1, offer={"hours": other_day}):
        work.run("night", "true", host="host2")
        work.job("night", why=f"host2: it is offered only {other_day}")
        assert "offered only" in work.ask().action("create-container", image="busybox", host="host2").json["error"]
    work.repair()
    work.job("night", state="done")


def test_each_gpu_that_a_daemon_tells_of_is_given_once(work: WorkingHerd) -> None:
    work.run("train", "true", "root", gpus=3)
    work.lab.dockerd_flags = [f"--node-generic-resource=NVIDIA-GPU=GPU-{name}" for name in "ab"]
    work.hosts[1].restart_dockerd()
    work.lab.dockerd_flags = []
    work.repair()
    body = {"Image": "busybox", "Labels": {"dockherd.gpus": "own"},
            "HostConfig": {"DeviceRequests": [{"Count": 1, "Capabilities": [["gpu"]]}]}}
    for name in "ab":
        until(lambda: work.action("create-container", "root", name=f"gpu-{name}", body=body), 30, what="a GPU is free", interval=0.3)
        assert work.hosts[1].docker("inspect", "-f", "{{(index .HostConfig.DeviceRequests 0).DeviceIDs}}", f"gpu-{name}") == f"[GPU-{name}]"
    assert "0 of its 2 GPUs are free" in work.ask("root").action("create-container", body=body).json["error"]
    work.job("train", "root", why="host1, host2, host3: not enough GPUs")
    work.hosts[1].remove_containers()


def test_the_webhook_hears_of_a_container_that_fails(work: WorkingHerd) -> None:
    work.hosts[0].docker("run", "--rm", "--name", "shop", "busybox", "sh", "-c", "exit 3", check=False)
    assert work.told("container-failed")["text"] == "shop on host1 has ended with exit code 3"


def test_a_log_is_kept_whole_or_said_to_be_cut(work: WorkingHerd, bob: Cli, tmp_path: pathlib.Path) -> None:
    script = "yes $(printf %0999d 0) | head -n 13000 | cat -n"
    work.run("cut", script, network="none")
    bob("job", "run", "whole", "--image", "busybox", "--log-size", "all", "--wait", "--", "sh", "-c", script)
    work.job("cut", state="done")
    assert "its beginning may be missing" in bob("job", "fetch", "cut", tmp_path / "cut").err
    assert "its beginning may be missing" in bob("job", "logs", "cut", "-n", 1).err
    assert bob("job", "fetch", "whole", tmp_path / "whole").err == ""
    assert [int(line.split()[0]) for line in (tmp_path / "whole/1.log").read_text().splitlines()] == list(range(1, 13001))
    shown = bob("job", "logs", "whole")
    assert shown.lines[-1].split()[0] == "13000" and "the last 512 KiB" in shown.err


def test_the_herd_keeps_its_records_to_itself_and_a_prune_spares_what_jobs_need(work: WorkingHerd, bob: Cli, tmp_path: pathlib.Path) -> None:
    docker = Cli(work.agents[0], tmp_path)
    (tmp_path / "config.json").write_text(json.dumps({"HttpHeaders": {"Authorization": f"Bearer {TOKENS['root']}"}}))
    began = int(time.time())
    docker("tag", "busybox", "report")
    work.run("report", "true", image="report", schedule="@yearly")
    work.run("sum", "echo 3 > /out/sum", results="/out", network="none")
    host = work.job("sum", state="done") and next(each for each in work.hosts if "dockherd-job-" in each.docker("volume", "ls"))
    docker("volume", "create", "unused")
    assert docker("volume", "ls", "-q").lines == ["unused"]
    assert len(docker("volume", "ls", "-q", "--filter", "name=dockherd-job-").lines) >= 1
    assert [each["Name"] for each in work.ask("root")("GET", "/system/df").json["Volumes"]] == ["unused"]
    events = docker("events", "--since", began, "--until", int(time.time()) + 1, "--filter", "type=volume", "--format", "{{.Actor.ID}}").lines
    assert "unused" in events and not [each for each in events if each.startswith("dockherd-")]
    until(lambda: not work.everywhere("ps", "-aq"), 30, what="ended tasks are removed")
    docker("volume", "prune", "-f", *docker.named_volumes_too())
    assert "unused" not in work.everywhere("volume", "ls", "-q")
    drained = command_of("root", work, tmp_path)("drain", host.name, "--wait", check=False)
    work.action("register", "root", hostname=host.name)
    assert drained.code == 1 and "the results of the job sum.bob" in drained.err
    bob("job", "fetch", "sum", tmp_path / "got")
    assert (tmp_path / "got/1/sum").read_text() == "3\n"
    docker("image", "prune", "-af")
    left = work.everywhere("images", "--format", "{{.Repository}}")
    for each in work.hosts:
        each.docker("tag", "report", "busybox")
    assert left.count("report") == 3 and not work.everywhere("ps", "-aq")
