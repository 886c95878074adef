"""An image of one host is copied to the others over slow links: to five against one, and with its base there."""

import time

from herd import strip
from herdlab import Lab
from herdlab.agent import Agent
from herdlab.image import image_archive, random_layer
from herdlab.lab import herd_is_whole

from .bench import Bench
from .report import Row, interleave, medians

MEGABITS = 60
IMAGE, NEW_LAYER = 63_000_000, 10_000_000


def copy(agents: list[Agent], targets: int, name: str, *layers: bytes) -> tuple[float, int]:
    """From the first host to so many others; returns the seconds, and the bytes that it has sent."""
    source = agents[0]
    for number, agent in enumerate(agents):
        agent.action("register" if number <= targets else "unregister")
    source.host.daemon.load(image_archive(name, *layers))
    begin, before = time.monotonic(), source.host.sent()
    reply = source.request("POST", f"/images/copy?name={name}", timeout=300)
    if len(reply.json["Loaded"]) != targets:
        raise RuntimeError(f"not copied: {reply}")
    return time.monotonic() - begin, source.host.sent() - before


def run(bench: Bench) -> None:
    with Lab(binaries=bench.binaries) as lab:
        hosts = lab.up(6)
        agents = lab.start_agents(conf=bench.key(lab))
        herd_is_whole(agents)
        for host in hosts:
            host.limit(MEGABITS)
        base = random_layer(IMAGE)

        def onto(targets: int) -> float:
            for host in hosts:
                strip(host.docker_socket)
            return copy(agents, targets, "base:1", base)[0]

        times = interleave(bench.rounds, {"one": lambda: onto(1), "five": lambda: onto(5)})
        middle = medians(times)
        bench.report.add(Row("63 MB image at 60 Mbit/s onto 5 hosts", middle["five"], middle["one"], "s", 1.4,
                             reference_name="onto one", rounds=times))
        sent = {"sent": [copy(agents, 1, f"shop:{number}", base, random_layer(NEW_LAYER, "new"))[1] / 1e6
                         for number in range(bench.rounds)]}
        bench.report.add(Row("sent for an image whose base is there", medians(sent)["sent"], NEW_LAYER / 1e6, "MB", 1.1,
                             reference_name="its new layer", rounds=sent))
