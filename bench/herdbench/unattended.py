"""What a herd holds on to after hundreds of deploys, and what a host with 50 tasks costs at rest."""

import contextlib
import json
import pathlib
import sqlite3
import time
from collections.abc import Callable, Iterator

from herdlab import Lab, processes
from herdlab.host import Host
from herdlab.lab import herd_is_whole

from . import usage
from .bench import Bench
from .report import Row

MB = 1e6
OUR_PROGRAMS = ("dockherd", "dockherd-net", "haproxy")
DOCKER_PROGRAMS = ("dockerd", "containerd", "containerd-shim")
# BuildKit deletes its records of builds when they are 48 hours old, which these never become. It looks for them every two minutes.
SHORT_BUILD_HISTORY: dict[str, object] = {"builder": {"history": {"maxAge": "1s", "maxEntries": 20}}}
# 20,000 lines, as of an access log, with 2.5 MB in all.
CHATTY = "head -c 900000 /dev/urandom | base64 -w 60 | sed 's#^#GET /products/search?session= HTTP/1.1 200 Mozilla/5.0 (X11; Linux) #'; touch /ready; exec sleep 3600"


@contextlib.contextmanager
def herd_of(bench: Bench, count: int, daemon_settings: dict[str, object] | None = None) -> Iterator[tuple[list[Host], pathlib.Path, Callable[[dict[str, object]], None]]]:
    """The hosts, a project's folder, and a function that deploys services from it."""
    with Lab(binaries=bench.binaries, linked=True) as lab:
        hosts, folder = lab.up(count, daemon="containerd"), pathlib.Path(lab.directory)
        for host in hosts if daemon_settings else []:
            (host.directory / "etc-docker" / "daemon.json").write_text(json.dumps(daemon_settings))
            host.restart_dockerd()
        processes.run([bench.program("dockherd"), "keygen", folder / "herd.key"])
        agents = lab.start_agents(conf={"key": str(folder / "herd.key")})
        herd_is_whole(agents)
        project = folder / "shop"
        project.mkdir()

        def deploy(services: dict[str, object]) -> None:
            (project / "compose.yaml").write_text(json.dumps({"services": services}))
            processes.run([bench.program("dockherd"), "-H", agents[-1].url, "up", "-f", project / "compose.yaml"], timeout=600,
                          env={"HOME": str(folder), "PATH": "/usr/bin", "DOCKER_BUILDKIT": "1"})
        yield hosts, project, deploy


def pids_of(folder: pathlib.Path, programs: tuple[str, ...]) -> list[int]:
    return [pid for pid in processes.marked_pids(folder) if pathlib.Path(f"/proc/{pid}/comm").read_text().strip() in programs]


def disk_bytes(*paths: pathlib.Path) -> int:
    return int(processes.run(["du", "-scxB1", *paths], check=False).stdout.split()[-2])


def history_files(host: Host) -> list[pathlib.Path]:
    return list(host.agents[0].state_directory.glob("history.db*"))


def holdings(hosts: list[Host], folder: pathlib.Path, pause: int) -> dict[str, float]:
    time.sleep(pause)
    pids = pids_of(folder, OUR_PROGRAMS)
    return {"Docker's data": disk_bytes(*(host.directory / "data" for host in hosts)) / MB,
            "the agents' state and history": disk_bytes(*(host.agents[0].state_directory for host in hosts)) / MB,
            "private memory of our processes": sum(usage.memory(pid)[1] for pid in pids) / MB,
            "their descriptors": sum(len(list(pathlib.Path(f"/proc/{pid}/fd").iterdir())) for pid in pids)}


def run(bench: Bench) -> None:
    first, last = (13, 16) if bench.quick else (30, 300)
    web = {"build": ".", "command": ["sh", "-c", CHATTY], "stop_signal": "SIGKILL",
           "healthcheck": {"test": "test -e /ready", "interval": "250ms", "start_period": "1m"},
           "deploy": {"mode": "global", "update_config": {"monitor": "100ms", "parallelism": 0}}}
    figures = []
    with herd_of(bench, 2, SHORT_BUILD_HISTORY) as (hosts, project, deploy):
        for number in range(1, last + 1):
            (project / "Dockerfile").write_text(f"FROM busybox\nRUN head -c 1000000 /dev/urandom > /app-{number}")
            deploy({"web": web})
            if number in (first, last):
                figures.append(holdings(hosts, project.parent, 25 if bench.quick else 130))
    for what, early in figures[0].items():
        bench.report.add(Row(f"{what} on 2 hosts, after {last} deploys", figures[1][what], early, "" if "descriptors" in what else "MB", 1.1,
                             reference_name=f"after {first}"))


def fill_a_week(file: pathlib.Path) -> None:
    """Repeats the rows of one minute for a day, and those of one quarter of an hour for a week."""
    with contextlib.closing(sqlite3.connect(file)) as history, history:
        for step, count in ((60, 25 * 60), (900, (7 * 24 + 1) * 4)):
            (last,) = history.execute("SELECT max(time) FROM usage WHERE step = ?", (step,)).fetchone()
            rows = history.execute("SELECT * FROM usage WHERE step = ? AND time = ?", (step, last)).fetchall()
            history.executemany("INSERT OR IGNORE INTO usage VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
                                [(step, last - back * step, *row[2:]) for back in range(count, 0, -1) for row in rows])


def at_rest(bench: Bench) -> None:
    services: dict[str, object] = {f"app{number}": {"image": "busybox", "command": ["httpd", "-f", "-h", "/etc"], "stop_signal": "SIGKILL",
                                 "labels": {"dockherd.http": f"/app{number}", "dockherd.http.port": "80"}} for number in range(50)}
    seconds = 60 if bench.quick else 180
    with herd_of(bench, 1) as (hosts, project, deploy):
        def percent_of_a_cpu(*groups: tuple[str, ...]) -> list[float]:
            pids = [pids_of(project.parent, group) for group in groups]
            before = [sum(map(usage.cpu_seconds, each)) for each in pids]
            time.sleep(seconds)
            return [100 * (sum(map(usage.cpu_seconds, each)) - begin) / seconds for each, begin in zip(pids, before)]

        deploy(services)
        time.sleep(70)
        ours, docker = percent_of_a_cpu(OUR_PROGRAMS, DOCKER_PROGRAMS)
        resident = sum(usage.memory(pid)[0] for pid in pids_of(project.parent, OUR_PROGRAMS)) / MB
        hosts[0].agents[0].stop()
        (docker_alone,) = percent_of_a_cpu(DOCKER_PROGRAMS)
        fill_a_week(history_files(hosts[0])[0].with_name("history.db"))
        history = disk_bytes(*history_files(hosts[0])) / MB
    bench.report.add(Row("CPU at rest with 50 tasks and routes", ours + max(docker - docker_alone, 0), unit="% of a core", target=2,
                         note=f"our processes {ours:.2f}; Docker's {docker:.2f}, and {docker_alone:.2f} without the agent"))
    bench.report.add(Row("resident memory of the agent, the proxy, HAProxy and dockherd-net", resident, unit="MB", target=100))
    bench.report.add(Row("history with a week of usage", history, unit="MB", target=100))
