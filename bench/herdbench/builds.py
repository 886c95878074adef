"""How long `docker build` by BuildKit takes through an agent that does not build, against the builder's own
daemon: with the builder alone in the pool, and with a second host that gets the image."""

import itertools
import time

from herdlab import Lab
from herdlab.lab import herd_is_whole
from herdlab.recent import RecentClient

from .report import Row, interleave, medians

DOCKERFILE = "FROM busybox\nARG NUMBER\nRUN echo $NUMBER > /made\nRUN dd if=/dev/urandom of=/data bs=1M count=8\n"


def run(bench):
    with Lab(binaries=bench.binaries) as lab:
        builder, other = lab.up(2, daemon="recent")
        agents = lab.start_agents(conf=bench.key(lab))
        herd_is_whole(agents)
        (builder.directory / "Dockerfile").write_text(DOCKERFILE, encoding="utf-8")
        numbers = itertools.count()

        def build(address):
            docker = RecentClient(builder.directory, address)

            def measure():
                begin = time.monotonic()
                docker("build", "-q", "--build-arg", f"NUMBER={next(numbers)}", "-t", "app", ".")
                return 1000 * (time.monotonic() - begin)

            return measure

        daemon = build(f"unix://{builder.docker_socket}")
        herd = build(f"tcp://{agents[1].address}:8080")
        for what, in_pool, target in (("alone", False, 1.1), ("and onto a second host", True, None)):
            agents[0].action("register" if in_pool else "unregister", hostname=other.name)
            daemon(), herd()
            rounds = interleave(bench.rounds, {"daemon": daemon, "herd": herd})
            middle = medians(rounds)
            bench.report.add(Row(f"build through a non-owner, {what}", middle["herd"], middle["daemon"], "ms",
                                 target, False, "the daemon's own socket", rounds=rounds))
