"""A host loses power: how long until what has to go on runs on the others, against Swarm mode's
replicas on the same hosts, hit by the same power cut."""

import time

from herdlab import processes
from herdlab.lab import herd_is_whole

from .bench import SLEEPER, call
from .freshness import Events
from .report import Row, medians
from .swarm import herd_and_swarm, service
from .waiting import until

EACH = 4  # Containers of each kind on every host.
RESCHEDULED = {"com.docker.swarm.reschedule-policies": '["on-node-failure"]'}


def run(bench):
    with herd_and_swarm(bench) as (lab, hosts, agents, swarm):
        swarm.make_all_managers()
        rounds = {"herd": [], "swarm": []}
        for number in range(min(bench.rounds, 3) if bench.quick else bench.rounds):
            fill(hosts, agents, f"round{number}")
            lost = next(host for host in hosts[1:] if host is not swarm.leader())
            seconds = power_cut(hosts, lost)
            for kind, value in seconds.items():
                rounds[kind].append(value)
            lost.on()
            agents[hosts.index(lost)].start()
            processes.prefer(processes.marked_pids(lab.directory), bench.nice)
            swarm.until_whole()
            herd_is_whole(agents, 30)
            clear(hosts, f"round{number}")
    middle = medians(rounds)
    bench.report.add(Row(f"the {EACH} containers of a host without power run elsewhere", middle["herd"],
                         middle["swarm"], "s", 0.3, reference_name="Swarm mode's replicas, a worker's "
                         "power cut", rounds=rounds))


def fill(hosts, agents, name):
    call(hosts[0], "POST", "/services/create", service(name, EACH * len(hosts), "host", "any"))
    reply = agents[0].action("create-container", body=dict(SLEEPER, Labels=RESCHEDULED), start=True,
                           instances=EACH * len(hosts), name=name + "-{n}", timeout_seconds=60)
    if reply.status != 200:
        raise RuntimeError(f"the herd did not create its containers: {reply}")
    until(lambda: all(len(running(host)) == 2 * EACH for host in hosts), 60, "all containers run")
    time.sleep(3)  # The other agents get to know what they would have to make.


def running(host):
    return call(host, "GET", "/containers/json")


def is_of_swarm(host, identifier):
    labels = call(host, "GET", f"/containers/{identifier}/json")["Config"]["Labels"]
    return "com.docker.swarm.service.name" in labels


def power_cut(hosts, lost):
    """Seconds from the cut until the last replacement has started, of each kind."""
    survivors = [host for host in hosts if host is not lost]
    events = {host.name: Events(host) for host in survivors}
    time.sleep(0.2)
    begin = time.monotonic()
    lost.off()
    kinds = {}  # Container -> whose it is: asked for once each.

    def starts(kind):
        found = []
        for host in survivors:
            for (identifier, action), when in list(events[host.name].times.items()):
                if action != "start" or when < begin:
                    continue
                if identifier not in kinds:
                    kinds[identifier] = "swarm" if is_of_swarm(host, identifier) else "herd"
                if kinds[identifier] == kind:
                    found.append(when)
        return found

    seconds = {}
    for kind in ("herd", "swarm"):
        until(lambda kind=kind: len(starts(kind)) >= EACH, 180, f"containers of the {kind} run again")
        seconds[kind] = max(starts(kind)) - begin
    for each in events.values():
        each.close()
    return seconds


def clear(hosts, name):
    call(hosts[0], "DELETE", f"/services/{name}")

    def empty():
        left = [(host, each["Id"]) for host in hosts
                for each in call(host, "GET", "/containers/json?all=1")]
        for host, identifier in left:
            try:
                call(host, "DELETE", f"/containers/{identifier}?force=1")
            except RuntimeError:
                continue  # Swarm mode removes it already.
        return not left

    until(empty, 60, "no container is left", interval=0.3)
    time.sleep(1)
