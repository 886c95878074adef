"""The same services by the same calls, at a herd and at Swarm mode with three managers: how soon 30 tasks
run, a rolling update under load, and a power cut of the leader."""

import contextlib
import json
import time
from collections.abc import Callable, Iterator
from typing import Any

from herdlab import Lab, processes
from herdlab.host import Host
from herdlab.lab import herd_is_whole

from .bench import UNLIMITED, Bench, call
from .report import Row, interleave, medians
from .swarm import Swarm, service
from .waiting import until

# It ends at once at SIGTERM, also in the middle of a request. /cgi-bin/slow takes two seconds.
SERVER = r"""mkdir -p /w/cgi-bin; echo ok > /w/index.html
printf '#!/bin/sh\nsleep 2; echo; echo ok' > /w/cgi-bin/slow; chmod +x /w/cgi-bin/slow
trap 'exit 0' TERM; httpd -p 80 -h /w; sleep 3600 & wait"""
# Each request looks the name up, and writes a line.
CALLER = """for path in / /cgi-bin/slow /cgi-bin/slow /cgi-bin/slow /cgi-bin/slow; do
while true; do timeout 10 wget -qO- http://web$path 2>/dev/null | grep ok || echo lost; sleep 0.1; done & done; wait"""
Ask = Callable[..., Any]


def running(hosts: list[Host], name: str) -> list[Any]:
    """The containers of a service, as the daemons have them."""
    wanted = json.dumps({"label": [f"com.docker.swarm.service.name={name}"]}, separators=(",", ":"))
    return [each for host in hosts for each in call(host, "GET", f"/containers/json?filters={wanted}")]


def seconds_until(condition: Callable[[], bool], begin: float, what: str) -> float:
    until(condition, 300, what, interval=0.1)
    return time.monotonic() - begin


def remove(ask: Ask, hosts: list[Host], name: str) -> None:
    ask("DELETE", f"/services/{name}")
    until(lambda: not any(name + "." in each["Names"][0] for host in hosts for each in call(host, "GET", "/containers/json?all=1")),
          120, f"{name} is removed", interval=0.3)
    time.sleep(1)


def start(ask: Ask, hosts: list[Host]) -> float:
    begin = time.monotonic()
    ask("POST", "/services/create", service("many", 30, "host"))
    seconds = seconds_until(lambda: len(running(hosts, "many")) == 30, begin, "30 tasks run")
    remove(ask, hosts, "many")
    return seconds


def update(ask: Ask, hosts: list[Host]) -> tuple[float, int]:
    """Seconds until only new tasks run, and the requests lost meanwhile."""
    spec = service("web", 10, "mesh", "any")
    spec |= {"UpdateConfig": {"Parallelism": 1, "Order": "start-first"}, "EndpointSpec": {"Mode": "dnsrr"}}
    container = spec["TaskTemplate"]["ContainerSpec"] = {
        "Image": "busybox", "Command": ["sh", "-c", SERVER], "Labels": {"release": "1"},
        "Healthcheck": {"Test": ["CMD", "wget", "-qO-", "http://127.0.0.1/"], "Interval": 10**9}}
    ask("POST", "/services/create", spec)

    def all_are(release: str) -> bool:
        return [(each["Labels"]["release"], "(healthy)" in each["Status"]) for each in running(hosts, "web")] == [(release, True)] * 10

    until(lambda: all_are("1"), 120, "ten tasks are healthy", interval=0.3)
    caller = service("caller", 1, "mesh")
    caller["TaskTemplate"]["ContainerSpec"]["Command"] = ["sh", "-c", CALLER]
    caller["EndpointSpec"] = {"Mode": "dnsrr"}
    ask("POST", "/services/create", caller)
    host = until(lambda: next((each for each in hosts if running([each], "caller")), None), 60, "the caller runs", interval=0.3)
    time.sleep(3)

    def answers() -> list[str]:
        return list(host.docker("logs", running([host], "caller")[0]["Id"]).split())

    before = len(answers())
    container["Labels"] = {"release": "2"}
    begin = time.monotonic()
    ask("POST", f"/services/web/update?version={ask('GET', '/services/web')['Version']['Index']}", spec)
    seconds = seconds_until(lambda: all_are("2"), begin, "the update has ended")
    during = answers()[before:]
    if "ok" not in during:
        raise RuntimeError("no request was answered during the update")
    remove(ask, hosts, "caller")
    remove(ask, hosts, "web")
    return seconds, during.count("lost")


def power_cut(ask: Ask, hosts: list[Host], leader: Host) -> float:
    ask("POST", "/services/create", service("kept", 12, "host", "any"))
    until(lambda: len(running(hosts, "kept")) == 12 and running([leader], "kept"), 60, "12 tasks run", interval=0.3)
    time.sleep(3)
    begin = time.monotonic()
    leader.off()
    survivors = [host for host in hosts if host is not leader]
    return seconds_until(lambda: len(running(survivors, "kept")) == 12, begin, "12 tasks run again")


@contextlib.contextmanager
def three_hosts(bench: Bench, is_herd: bool) -> Iterator[tuple[Ask, list[Host], Callable[[], Host]]]:
    """A herd with a key, or a swarm: its API, its hosts, and which one leads."""
    with Lab(binaries=bench.binaries, linked=is_herd) as lab:
        hosts = lab.up(3)
        if is_herd:
            processes.run([bench.program("dockherd"), "keygen", key := f"{lab.directory}/herd.key"])
            agents = lab.start_agents(conf={"limits": UNLIMITED, "key": key})
            herd_is_whole(agents)
        else:
            swarm = Swarm(hosts)
            swarm.make_all_managers()

        def ask(method: str, target: str, body: object = None) -> Any:
            if not is_herd:
                return call(hosts[1], method, target, body)
            reply = agents[1].request(method, target, None if body is None else json.dumps(body), {"Content-Type": "application/json"})
            if reply.status >= 400:
                raise RuntimeError(f"{method} {target}: {reply}")
            return reply.json if reply.text else None

        if is_herd:
            ask("POST", "/swarm/init", {})
        processes.prefer(processes.marked_pids(lab.directory), bench.nice)
        yield ask, hosts, lambda: hosts[0] if is_herd else swarm.leader()


def starts(bench: Bench) -> None:
    """The two take turns, as the difference is smaller than that between one minute and the next."""
    with three_hosts(bench, True) as (herd, herd_hosts, _), three_hosts(bench, False) as (swarm, swarm_hosts, _):
        rounds = interleave(1 if bench.quick else 3 * bench.rounds, {"herd": lambda: start(herd, herd_hosts), "swarm": lambda: start(swarm, swarm_hosts)})
    middle = medians(rounds)
    bench.report.add(Row("a service of 30 tasks, from the call until all run", middle["herd"], middle["swarm"], "s", 1,
                         reference_name="Swarm mode", rounds=rounds))


def measure(bench: Bench, is_herd: bool) -> dict[str, list[float]]:
    with three_hosts(bench, is_herd) as (ask, hosts, leader):
        ask("POST", "/networks/create", {"Name": "mesh", "Driver": "overlay"})
        updates = [update(ask, hosts) for _ in range(1 if bench.quick else bench.rounds)]
        return {"update": [seconds for seconds, _ in updates], "lost": [lost for _, lost in updates],
                "cut": [power_cut(ask, hosts, leader())]}


def run(bench: Bench) -> None:
    ours, theirs = measure(bench, True), measure(bench, False)
    for key, what, target in (("update", "a rolling update of 10 tasks under load", 0.7),
                              ("cut", "from a power cut of the leader until all 12 tasks run", 0.2)):
        rounds = {"herd": ours[key], "swarm": theirs[key]}
        middle = medians(rounds)
        bench.report.add(Row(what, middle["herd"], middle["swarm"], "s", target, reference_name="Swarm mode", rounds=rounds))
    bench.report.add(Row("requests lost in those updates", sum(ours["lost"]), unit="", target=0,
                         note=f"Swarm mode: {sum(theirs['lost'])}"))
