"""Deploys of an application with 20 services, beside `docker stack deploy` at Swarm mode; and the list of many projects."""

import contextlib
import json
import pathlib
import re
import socket
import statistics
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from herdlab import Lab, client, processes
from herdlab.host import Host
from herdlab.lab import herd_is_whole
from herdlab.network import entered
from herdlab.recent import RecentClient

from .bench import UNLIMITED, Bench
from .pack import Pack
from .report import Row
from .services import CALLER, SERVER, running
from .swarm import Swarm
from .waiting import until

ROUND_TRIP_SECONDS = 0.05


def compose_file(folder: pathlib.Path, services: int, version: int) -> pathlib.Path:
    """A web service with three replicas, a service that keeps calling it, and idle ones. Each of those has an image of its own."""
    def service(image: str, script: str, **deploy: object) -> dict[str, object]:
        deploy["endpoint_mode"] = "dnsrr"
        return {"image": image, "command": ["sh", "-c", script.replace("$", "$$")], "deploy": deploy}

    idle = {f"idle{number}": service(f"app{number}", "trap 'exit 0' TERM; sleep 3600 & wait") for number in range(services - 2)}
    web = service("busybox", SERVER, replicas=3, update_config={"order": "start-first"})
    caller = service("busybox", CALLER) | {"stop_signal": "SIGKILL"}
    web |= {"environment": {"RELEASE": str(version)},
            "healthcheck": {"test": ["CMD", "wget", "-qO-", "http://127.0.0.1/"], "interval": "1s"}}
    file = folder / "compose.yaml"
    file.write_text(json.dumps({"services": {"web": web, "caller": caller, **idle}}))
    return file


@contextlib.contextmanager
def distant(address: str, port: int, requests: list[bytes]) -> Iterator[str]:
    """The URL of a relay that adds the round trip's time to each request and each new connection, and notes the requests."""
    def forward(source: socket.socket, sink: socket.socket, is_request: bool) -> None:
        with contextlib.suppress(OSError):
            while piece := source.recv(1 << 20):
                if is_request and (line := re.match(rb"(GET|POST|DELETE) \S+", piece)):
                    requests.append(line[0])
                    time.sleep(ROUND_TRIP_SECONDS)
                sink.sendall(piece)
            sink.shutdown(socket.SHUT_WR)

    def serve() -> None:
        with contextlib.suppress(OSError):
            while True:
                client = listener.accept()[0]
                time.sleep(ROUND_TRIP_SECONDS)
                server = socket.create_connection((address, port))
                for source, sink in ((client, server), (server, client)):
                    sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                    threading.Thread(target=forward, args=(source, sink, source is client), daemon=True).start()

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=serve, daemon=True).start()
        yield f"http://127.0.0.1:{listener.getsockname()[1]}"


def seconds_of(work: Callable[[], object]) -> float:
    begin = time.monotonic()
    work()
    return time.monotonic() - begin


def lost_requests(hosts: list[Host]) -> int:
    host = next(each for each in hosts if running([each], "shop_caller"))
    return list(host.docker("logs", running([host], "shop_caller")[0]["Id"]).split()).count("lost")


def hosts_with_images(lab: Lab) -> list[Host]:
    hosts: list[Host] = lab.up(3)
    for host in hosts:
        for number in range(18):
            host.docker("tag", "busybox", f"app{number}")
    return hosts


def measure_herd(bench: Bench, rounds: int) -> dict[str, list[float]]:
    with Lab(binaries=bench.binaries, linked=True) as lab:
        hosts, folder = hosts_with_images(lab), pathlib.Path(lab.directory)
        processes.run([bench.program("dockherd"), "keygen", folder / "herd.key"])
        agents = lab.start_agents(conf={"limits": UNLIMITED, "key": str(folder / "herd.key")})
        herd_is_whole(agents)
        processes.prefer(processes.marked_pids(lab.directory), bench.nice)
        requests: list[bytes] = []
        figures: dict[str, list[float]] = {key: [] for key in ("requests", "unchanged", "change", "rollback")}
        with distant(agents[1].address, agents[1].port, requests) as url:
            def dockherd(*arguments: object) -> float:
                requests.clear()
                return seconds_of(lambda: processes.run([bench.program("dockherd"), "-H", url, *map(str, arguments)], timeout=600))

            for services in (3, 20):
                up = ("up", "-p", "shop", "-f", compose_file(folder, services, 0))
                dockherd(*up)
                figures["unchanged"] = [dockherd(*up) for _ in range(bench.rounds)]
                figures["requests"].append(len(requests))
            before = lost_requests(hosts)
            for version in range(1, rounds + 1):
                figures["change"].append(dockherd("up", "-p", "shop", "-f", compose_file(folder, 20, version)))
                figures["rollback"].append(dockherd("rollback", "shop"))
        return {**figures, "lost": [lost_requests(hosts) - before]}


def measure_swarm(bench: Bench, rounds: int) -> tuple[list[float], int]:
    with Lab(binaries=bench.binaries) as lab:
        hosts, folder = hosts_with_images(lab), pathlib.Path(lab.directory)
        Swarm(hosts).make_all_managers()
        processes.prefer(processes.marked_pids(lab.directory), bench.nice)
        docker = RecentClient(folder, f"unix://{hosts[1].docker_socket}")

        def deploy(version: int, detach: str = "false") -> float:
            file = compose_file(folder, 20, version)
            return seconds_of(lambda: docker("stack", "deploy", f"--detach={detach}", "--resolve-image=never", "-c", file, "shop", timeout=900))

        deploy(0, "true")
        until(lambda: ["(healthy)" in each["Status"] for each in running(hosts, "shop_web")] == [True] * 3 and running(hosts, "shop_caller"), 300, "the shop runs", interval=1)
        time.sleep(15)
        before = lost_requests(hosts)
        return [deploy(version) for version in range(1, rounds + 1)], lost_requests(hosts) - before


def run(bench: Bench) -> None:
    rounds = 1 if bench.quick else bench.rounds
    ours, (theirs, lost_by_swarm) = measure_herd(bench, rounds), measure_swarm(bench, rounds)
    middle = {key: statistics.median(values) for key, values in ours.items()}
    bench.report.add(Row("up with nothing changed, 20 services, 50 ms away", middle["unchanged"], unit="s", target=1, rounds={"herd": ours["unchanged"]}))
    bench.report.add(Row("its requests", ours["requests"][1], ours["requests"][0], "", 1, reference_name="3 services"))
    for key, what in (("change", "a changed variable, until the command ends"), ("rollback", "rollback")):
        bench.report.add(Row(what, middle[key], statistics.median(theirs), "s", 0.5, reference_name="docker stack deploy --detach=false",
                             rounds={"herd": ours[key], "swarm": theirs}))
    bench.report.add(Row("requests lost meanwhile", ours["lost"][0], unit="", target=0, note=f"Swarm mode: {lost_by_swarm}"))


def many_projects(bench: Bench) -> None:
    projects, releases = (20, 3) if bench.quick else (200, 10)
    with Pack(bench, "dockherd", 3, 0) as pack:
        port = pack.port_of(pack.names[-1])

        def ask(method: str, target: str, body: object = None) -> Any:
            reply = client.request("127.0.0.1", port, method, target, None if body is None else json.dumps(body),
                                   {"Content-Type": "application/json"}, pack.net, 120)
            if reply.status >= 400:
                raise RuntimeError(f"{method} {target}: {reply}")
            return reply.json

        for version in range(1, releases + 1):
            for name in (f"p{number}" for number in range(projects)):
                spec = {"Name": f"{name}_web", "Labels": {"com.docker.stack.namespace": name},
                        "TaskTemplate": {"ContainerSpec": {"Image": "busybox", "Env": [f"RELEASE={version}"]}}}
                ask("POST", f"/projects/{name}/releases", {"services": [{"spec": spec}]})
            for number in range(projects):
                until(lambda: ask("GET", f"/projects/p{number}")["current"] == version, 300, "the release serves", interval=0.5)
        command = [bench.program("dockherd"), "-H", f"127.0.0.1:{port}", "ls"]
        with entered(pack.net):
            times = [1000 * seconds_of(lambda: processes.run(command)) for _ in range(4 * bench.rounds)]
    bench.report.add(Row(f"ls of {projects} projects with {releases} releases each", statistics.median(times), target=100, rounds={"herd": times}))
