"""Moves: how long a container stands still, the requests that a drain loses against Swarm mode's, and a hundred moves."""

import itertools
import time
from collections.abc import Callable
from typing import Any

from herd import strip
from herdlab import Lab
from herdlab.agent import Agent
from herdlab.host import Host
from herdlab.lab import herd_is_whole

from .bench import Bench, call
from .report import Row, interleave, medians
from .swarm import Swarm
from .waiting import until

PAGES = 122_070  # Of 8 KiB: 1 GB, in one file. Twenty a second are 1 % a minute.
WRITER = f"""
[ -e /data/rows ] || {{ head -c 20000000 /dev/urandom > /changes; dd if=/dev/urandom of=/data/rows bs=8k count={PAGES}; sync; }}
while usleep 48000; do
  dd if=/dev/urandom of=/data/rows bs=8k count=1 seek=$(((RANDOM * 32768 + RANDOM) % {PAGES})) conv=notrunc status=none
  cat /proc/uptime >> /data/beats
done
"""
SERVER = ("busybox", "sh", "-c", "echo shop > /tmp/index.html; exec httpd -f -p 80 -h /tmp")
CLIENT = "for i in $(seq 20000); do timeout 2 wget -qO- http://web/ 2>/dev/null || echo lost; usleep 10000; done"


def carry_out(agent: Agent, action: str, **fields: Any) -> None:
    ids = {move["id"] for move in agent.action(action, **fields).json["moves"]}

    def unfinished() -> list[dict[str, Any]]:
        return [move for move in agent.action("list-moves").json["moves"] if move["id"] in ids and move["state"] != "moved"]

    until(lambda: all(move["state"] == "failed" for move in unfinished()), 900, interval=0.5)
    if unfinished():
        raise RuntimeError(f"not moved: {unfinished()}")


def standstill(bench: Bench, agents: list[Agent]) -> None:
    """The longest gap between two writes, as the container itself notes it."""
    old, new = agents[0].host, agents[1].host
    old.docker("run", "-d", "--name", "db", "-v", "rows:/data", "--stop-signal", "KILL", "busybox", "sh", "-c", WRITER)
    until(lambda: "beats" in old.docker("exec", "db", "ls", "/data"), 120, interval=1)
    targets = itertools.cycle([new, old])

    def gap(precopy: bool) -> float:
        target = next(targets)
        carry_out(agents[2], "move-container", id="db", to=target.name, precopy=precopy)
        lines = target.docker("exec", "db", "sh", "-c", "cat /data/beats; rm /data/beats").splitlines()
        return max(later - earlier for earlier, later in itertools.pairwise(float(line.split()[0]) for line in lines))

    for host in (old, new):
        host.limit(1000)
    gaps = interleave(bench.rounds, {"ahead": lambda: gap(True), "after": lambda: gap(False)})
    bench.report.add(Row("standstill with 20 MB of changes and a 1 GB volume, at 1 Gbit/s", medians(gaps)["ahead"],
                         medians(gaps)["after"], "s", 0.15, reference_name="all copied after the stop", rounds=gaps))
    for host in (old, new):
        host.limit(None)
        strip(host.docker_socket)


def hundred(bench: Bench, agents: list[Agent]) -> None:
    """The first drain warms the agents up."""
    hosts = [agent.host for agent in agents]
    memory = []
    for count in (10, 100):
        bench.until_known(agents, bench.created(hosts[0], count, start=True))
        carry_out(agents[2], "drain", hostname=hosts[0].name, parallel=8)
        counts = [len(call(host, "GET", "/containers/json")) for host in hosts[1:]]
        agents[0].action("register")
        for host in hosts:
            strip(host.docker_socket)
        memory.append(sum(agent.resident_bytes() for agent in agents) / 1e6)
    bench.report.add(Row("memory of three agents after 100 moves", memory[1], memory[0], "MB", 1.1, reference_name="after 10"))
    bench.report.add(Row("difference of the hosts' counts after them", max(counts) - min(counts), unit="", target=1))


def lost_during(host: Host, daemon: str, network: str, drain: Callable[[], object]) -> int:
    """A container asks the copies by their common name. Swarm mode's virtual addresses would need the kernel's IPVS."""
    client = host.run("docker", "-H", daemon, "run", "-d", "--init", "-e", f"constraint:node=={host.name}", "--network", network,
                      "busybox", "sh", "-c", CLIENT).stdout.strip()
    until(lambda: host.docker("logs", client).split()[-50:] == ["shop"] * 50, 60, "all copies answer", interval=0.5)
    before = len(host.docker("logs", client).split())
    drain()
    time.sleep(3)
    answers = host.docker("logs", client).split()[before:]
    host.docker("rm", "-f", client)
    return answers.count("lost")


def drain_by_herd(agents: list[Agent]) -> int:
    drained, asked = agents[1], agents[2]
    drained.action("register")
    asked.request("POST", "/networks/create", '{"Name": "shop"}', {"Content-Type": "application/json"})
    for _ in range(10):
        drained.host.docker("run", "-d", "--init", "--network", "shop", "--network-alias", "web", *SERVER)
    lost = lost_during(asked.host, f"tcp://{asked.address}:{asked.port}", "shop",
                       lambda: carry_out(asked, "drain", hostname=drained.name))
    for agent in agents:
        agent.host.remove_containers()
    return lost


def drain_by_swarm(hosts: list[Host]) -> int:
    manager, drained, asked = hosts

    def make(availability: str, *which: Host) -> None:
        for host in which:
            manager.docker("node", "update", "--availability", availability, call(host, "GET", "/info")["Swarm"]["NodeID"])

    def running(*which: Host) -> int:
        return sum(len(host.docker("ps", "-q", "--filter", "name=web").split()) for host in which)

    def drain() -> None:
        make("drain", drained)
        until(lambda: (running(drained), running(manager, asked)) == (0, 10), 120, interval=0.5)

    make("active", drained)
    make("pause", manager, asked)
    manager.docker("service", "create", "--name", "web", "--replicas", 10, "--init", "--update-order", "start-first",
                   "--network", "mesh", "--endpoint-mode", "dnsrr", *SERVER, timeout=120)
    make("active", manager, asked)
    lost = lost_during(asked, f"unix://{asked.docker_socket}", "mesh", drain)
    manager.docker("service", "rm", "web")
    until(lambda: running(*hosts) == 0, 60)
    return lost


def run(bench: Bench) -> None:
    with Lab(binaries=bench.binaries, linked=True) as lab:
        lab.up(3)
        agents = lab.start_agents(conf=bench.key(lab))
        herd_is_whole(agents)
        standstill(bench, agents)
        hundred(bench, agents)


def drains(bench: Bench) -> None:
    with Lab(binaries=bench.binaries, linked=True) as lab:
        hosts = lab.up(3)
        agents = lab.start_agents(conf=bench.key(lab))
        herd_is_whole(agents)
        lost = {"herd": [drain_by_herd(agents) for _ in range(bench.rounds)]}
        what = "requests lost while a host with ten web servers is drained"
        bench.report.add(Row(f"{what}, in all rounds", sum(lost["herd"]), unit="", target=0))
        for agent in agents:
            agent.stop()
        Swarm(hosts)
        hosts[0].docker("network", "create", "-d", "overlay", "--attachable", "mesh")
        lost["swarm"] = [drain_by_swarm(hosts) for _ in range(bench.rounds)]
        bench.report.add(Row(what, medians(lost)["herd"], medians(lost)["swarm"], "", 0,
                             reference_name="Swarm mode's drain", rounds=lost))
