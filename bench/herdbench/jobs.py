"""Jobs on three hosts with two task slots each, beside Swarm mode on the same daemons."""

import itertools
import statistics
import time
from collections.abc import Callable

from working_herd import WorkingHerd, working_herd

from .bench import UNLIMITED, Bench, call
from .report import Row, interleave, medians
from .swarm import Swarm, service
from .waiting import until

TASKS, AT_ONCE, TASK_SECONDS = 60, 6, 2
Figures = dict[tuple[str, float], float]  # By what it is and its target.


def timed(action: Callable[[], object]) -> float:
    begin = time.monotonic()
    action()
    return time.monotonic() - begin


def report_medians(bench: Bench, measure: Callable[[], Figures]) -> None:
    rounds = [measure() for _ in range(bench.rounds)]
    for what, target in rounds[0]:
        seconds = [each[what, target] for each in rounds]
        bench.report.add(Row(what, statistics.median(seconds), unit="s", target=target, rounds={"herd": seconds}))


def empty_tasks(bench: Bench, herd: WorkingHerd) -> None:
    manager, numbers = Swarm(herd.hosts).hosts[0], itertools.count()

    def ours() -> float:
        seconds = timed(lambda: herd.action("run-job", "root", name="empty", image="busybox", cmd=["true"], network="host",
                                          array=f"1-{TASKS}", parallel=AT_ONCE))
        seconds += timed(lambda: herd.job("empty", "root", state="done"))
        herd.clear()
        return seconds

    def theirs() -> float:
        job = service(f"empty{next(numbers)}", 0, "host")
        job["Mode"] = {"ReplicatedJob": {"MaxConcurrent": AT_ONCE, "TotalCompletions": TASKS}}
        job["TaskTemplate"]["ContainerSpec"]["Command"] = ["true"]
        seconds = timed(lambda: call(manager, "POST", "/services/create", job))
        seconds += timed(lambda: until(lambda: call(manager, "GET", "/services?status=true")[0]["ServiceStatus"]["CompletedTasks"] == TASKS,
                                       300, "the swarm's job is done", interval=0.2))
        call(manager, "DELETE", f"/services/{job['Name']}")
        for host in herd.hosts:  # Swarm mode leaves the containers of a job.
            host.remove_containers()
        return seconds

    rounds = interleave(bench.rounds, {"herd": ours, "swarm": theirs})
    middle = medians(rounds)
    bench.report.add(Row(f"{TASKS} empty tasks, {AT_ONCE} at once", middle["herd"], middle["swarm"], "s", target=1.15,
                         reference_name="Swarm mode's replicated job", rounds=rounds))
    herd.everywhere("swarm", "leave", "--force")


def queue(herd: WorkingHerd) -> Figures:
    def submit(name: str, array: str, user: str = "bob") -> float:
        return timed(lambda: herd.run(name, f"sleep {TASK_SECONDS}", user, array=array, network="none"))

    figures = {("an array of 10,000: submit", 0.1): submit("many", "1-10000")}
    herd.job("many", running=AT_ONCE)
    figures["an array of 10,000: list", 0.05] = timed(lambda: herd.action("list-jobs"))
    figures[f"a second user has half of the slots, tasks of {TASK_SECONDS} s", 2 * TASK_SECONDS] = (
        submit("few", "1-10", "root") + timed(lambda: herd.job("few", "root", running=AT_ONCE // 2)))
    herd.action("delete-job", "root", name="few")
    herd.hosts[0].off()
    cut = time.monotonic()
    figures["the keeper's power cut: submit", 0.2] = submit("late", "1", "root")
    figures["the keeper's power cut: list", 0.2] = timed(lambda: herd.action("list-jobs"))
    herd.job("late", "root", waiting=0)
    figures["the keeper's power cut: the next task is handed out", 10] = time.monotonic() - cut
    herd.clear()
    return figures


def run(bench: Bench) -> None:
    with working_herd(binaries=bench.binaries, as_host_add=True, limits=UNLIMITED) as herd:
        herd.clear()
        empty_tasks(bench, herd)
        report_medians(bench, lambda: queue(herd))
