"""One herd-wide network: TCP between containers of two hosts against the hosts themselves and against
Swarm mode's overlay on the same hosts, and with a key against a bare WireGuard tunnel; names against Docker's own; how soon a new container is found."""

import json
import pathlib
import time
from typing import Any

from herdlab import Lab, processes
from herdlab.agent import Agent
from herdlab.host import Host
from herdlab.lab import herd_is_whole

from .bench import UNLIMITED, Bench, call
from .report import Row, interleave, medians
from .swarm import Swarm
from .waiting import until

PROGRAM = pathlib.Path(__file__).with_name("two_ends.py")
PYTHON = "/usr/bin/python3"
PORT = 5201
DOCKERS_NAMES = "127.0.0.11"


class End:
    """A host, or a container on it."""

    def __init__(self, host, container=None, network=None):
        self.host = host
        self._enter = []
        self.address = host.address
        if container:
            told = call(host, "GET", f"/containers/{container}/json")
            self.address = told["NetworkSettings"]["Networks"][network]["IPAddress"]
            # The daemon tells it in the numbering of its host, where the command runs, too.
            self._enter = ["nsenter", "-t", told["State"]["Pid"], "-n"]

    def serve(self, directory):
        self.host.spawn(*self._enter, PYTHON, PROGRAM, "serve", PORT, log=directory / "served.log")

    def run(self, *arguments):
        ended = self.host.run(*self._enter, PYTHON, PROGRAM, *arguments, timeout=120)
        return json.loads(ended.stdout)


def container(host, name, network, **host_config):
    body = {"Image": "busybox", "Cmd": ["sleep", "3600"], "StopSignal": "SIGKILL",
            "HostConfig": {"NetworkMode": network, **host_config}}
    identifier = call(host, "POST", f"/containers/create?name={name}", body)["Id"]
    call(host, "POST", f"/containers/{identifier}/start")
    return identifier


def herds_container(agent, host, name):
    """By the herd, so that it asks the agent for names."""
    body = {"Image": "busybox", "Cmd": ["sleep", "3600"], "StopSignal": "SIGKILL",
            "HostConfig": {"NetworkMode": "shop"}, "Env": [f"constraint:node=={host.name}"]}
    reply = agent.request("POST", f"/containers/create?name={name}", json.dumps(body),
                          {"Content-Type": "application/json"})
    if reply.status != 201:
        raise RuntimeError(f"no container: {reply}")
    agent.request("POST", f"/containers/{reply.json['Id']}/start")
    return reply.json["Id"]


def make_network(agent: Agent) -> None:
    made = agent.request("POST", "/networks/create", json.dumps({"Name": "shop"}), {"Content-Type": "application/json"})
    if made.status != 201:
        raise RuntimeError(f"no network: {made}")


def run(bench):
    with Lab(binaries=bench.binaries, linked=True) as lab:
        hosts = lab.up(3)
        agents = lab.start_agents(conf={"limits": UNLIMITED})
        herd_is_whole(agents)
        Swarm(hosts)
        call(hosts[0], "POST", "/networks/create", {"Name": "overlay", "Driver": "overlay", "Attachable": True})
        make_network(agents[0])
        ways = {"hosts": (End(hosts[0]), End(hosts[1]))}
        for network in ("shop", "overlay"):
            ends = []
            for host in hosts[:2]:
                name = f"{network}-{host.name}"
                identifier = (herds_container(agents[0], host, name) if network == "shop"
                              else container(host, name, network))
                ends.append(End(host, identifier, network))
            ways[network] = tuple(ends)
        serve(bench, lab, ways)
        compare_ways(bench, transfers(bench, ways))
        compare_without_bridge_filter(bench, hosts, ways)
        compare_names(bench, ways["shop"][0])
        until_found(bench, hosts, agents)


def bare_tunnel(hosts: list[Host]) -> tuple[End, ...]:
    """WireGuard between two hosts, set up by hand; in user space where the kernel has none, as the herd's is."""
    ends = [End(host) for host in hosts]
    for number, end in enumerate(ends, 1):
        end.address = f"192.0.2.{number}"
        end.host.run("sh", "-ec", "ip link add bare type wireguard || wireguard-go bare; "
                     "wg genkey | wg set bare private-key /dev/stdin listen-port 51820; "
                     f"ip address add {end.address}/24 dev bare; ip link set bare up")
    for end, other in zip(ends, reversed(ends)):
        end.host.run("wg", "set", "bare", "peer", other.host.run("wg", "show", "bare", "public-key").stdout.strip(),
                     "endpoint", f"{other.host.address}:51820", "allowed-ips", other.address)
    return tuple(ends)


def encrypted(bench: Bench) -> None:
    """In a herd as `host add` makes it: as fast as the processors allow, and as fast as a line allows."""
    with Lab(binaries=bench.binaries, linked=True) as lab:
        hosts = lab.up(2)
        key = pathlib.Path(lab.directory, "herd.key")
        processes.run([bench.program("dockherd"), "keygen", key])
        listed = json.dumps([f"{host.name}={host.address}" for host in hosts])
        agents = lab.start_agents(conf={"key": str(key)}, cluster=f"tunnel: {{hosts: {listed}}}\n")
        herd_is_whole(agents)
        make_network(agents[0])
        ways = {"bare": bare_tunnel(hosts),
                "shop": tuple(End(host, herds_container(agents[0], host, host.name), "shop") for host in hosts)}
        serve(bench, lab, ways)
        for megabits, what in ((None, "TCP between containers of two hosts, with a key"), (100, "the same at 100 Mbit/s")):
            hosts[0].limit(megabits)
            speeds = speeds_in(transfers(bench, ways))
            speed = medians(speeds)
            bench.report.add(Row(what, speed["shop"], speed["bare"], "MB/s", 0.85, more_is_better=True,
                                 reference_name="a bare WireGuard tunnel", rounds=speeds))


def serve(bench: Bench, lab: Lab, ways: dict[str, tuple[End, ...]]) -> None:
    for _, target in ways.values():
        target.serve(pathlib.Path(lab.directory))
    time.sleep(1)
    processes.prefer(processes.marked_pids(lab.directory), bench.nice)


def speeds_in(results: dict[str, list[dict[str, float]]]) -> dict[str, list[float]]:
    return {name: [each["bytes"] / 1e6 for each in rounds] for name, rounds in results.items()}


def transfers(bench: Bench, ways: dict[str, tuple[End, ...]]) -> Any:
    seconds = 1 if bench.quick else 3
    return interleave(bench.rounds, {
        name: lambda ends=ends: ends[0].run("ask", ends[1].address, PORT, seconds)
        for name, ends in ways.items()})


def compare_ways(bench, results):
    speeds = speeds_in(results)
    trips = {name: [each["round_trip"] * 1e3 for each in rounds] for name, rounds in results.items()}
    speed, trip = medians(speeds), medians(trips)
    bench.report.add(Row("TCP between containers of two hosts", speed["shop"], speed["hosts"], "MB/s", 0.8,
                         more_is_better=True, reference_name="host to host", rounds=speeds))
    bench.report.add(Row("the same", speed["shop"], speed["overlay"], "MB/s", 1, more_is_better=True,
                         reference_name="Swarm mode's overlay", rounds=speeds))
    bench.report.add(Row("added to a question and its answer", trip["shop"] - trip["hosts"], unit="ms", target=0.1,
                         note=f"host to host {trip['hosts']:.3f} ms, overlay {trip['overlay']:.3f} ms", rounds=trips))


def compare_without_bridge_filter(bench: Bench, hosts: list[Host], ways: dict[str, tuple[End, ...]]) -> None:
    """br_netfilter sends the frames of a host's bridges through its firewall. Docker 28 loads it only for Swarm mode, for networks
    with `icc=false`, and without its userland proxy. Swarm mode's bridges are in namespaces of their own, which this leaves alone."""
    for host in hosts:
        host.run("sysctl", "--ignore", "net.bridge.bridge-nf-call-iptables=0")
    speeds = speeds_in(transfers(bench, {name: ways[name] for name in ("shop", "overlay")}))
    speed = medians(speeds)
    bench.report.add(Row("TCP between containers of two hosts, without br_netfilter", speed["shop"], speed["overlay"], "MB/s", 1,
                         more_is_better=True, reference_name="Swarm mode's overlay", rounds=speeds))


def compare_names(bench, asker):
    """A name on another host is asked of the agent by way of Docker's own server. dnsmasq in the agent's
    place shows what that way costs."""
    host = asker.host
    host.spawn("dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--bind-interfaces",
               f"--listen-address={host.address}", "--host-record=far,192.0.2.1", log=host.directory / "names.log")
    plain = End(host, container(host, "plain", "shop", Dns=[host.address]), "shop")
    times = interleave(bench.rounds, {
        name: lambda end=end, wanted=wanted: end.run("look", DOCKERS_NAMES, wanted, 200)["look_up"] * 1e3
        for name, end, wanted in (("other", asker, "shop-host2"), ("local", asker, "shop-host1"),
                                  ("dnsmasq", plain, "far"))})
    middle = medians(times)
    bench.report.add(Row("a name of another host's container", middle["other"], middle["local"], "ms", 2,
                         reference_name="Docker's own, of a container beside it", rounds=times,
                         note=f"dnsmasq behind Docker's {middle['dnsmasq']:.3f} ms"))


def until_found(bench, hosts, agents):
    """From the start's answer until the name resolves on all other hosts."""
    askers = [End(host, herds_container(agents[0], host, f"asker-{host.name}"), "shop") for host in hosts[1:]]
    rounds = []
    for number in range(bench.rounds):
        name = f"new{number}"
        container(hosts[0], name, "shop")
        begin = time.monotonic()
        for asker in askers:
            until(lambda asker=asker, name=name: resolves(asker, name), 30, f"{name} is found", interval=0.01)
        rounds.append(time.monotonic() - begin)
    middle = medians({"found": rounds})["found"]
    bench.report.add(Row("a new container's name resolves on all hosts", middle, unit="s", target=0.5,
                         note="with the start of a program for each look", rounds={"found": rounds}))


def resolves(asker, name):
    try:
        return asker.run("look", DOCKERS_NAMES, name, 1)["look_up"] > 0
    except Exception:  # pylint: disable=broad-exception-caught
        return False
