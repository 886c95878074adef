"""500 services with 5,000 tasks on fake hosts: how long their list takes, and what they cost at rest."""

import json
import time
from typing import Any

from herdlab import client

from .bench import Bench
from .pack import Pack
from .report import Row
from .waiting import until

REPLICAS = 10
LIST = "/services?status=1"


def run(bench: Bench) -> None:
    hosts, services = (5, 50) if bench.quick else (25, 500)
    with Pack(bench, "dockherd", hosts, 0) as pack:
        port = pack.port_of(pack.names[-1])

        def ask(method: str, target: str, body: object = None) -> Any:
            reply = client.request("127.0.0.1", port, method, target, None if body is None else json.dumps(body),
                                   {"Content-Type": "application/json"}, pack.net, 120)
            if reply.status >= 400:
                raise RuntimeError(f"{method} {target}: {reply}")
            return reply.json

        def stored() -> set[str]:
            """These agents have no state directory, so each version of a record is a volume of its own."""
            return {name + each["Name"] for name in pack.names for each in pack.volumes_of(name)}

        ask("POST", "/swarm/init", {})
        for number in range(services):
            ask("POST", "/services/create", {"Name": f"s{number}", "TaskTemplate": {"ContainerSpec": {"Image": "busybox", "Args": ["sleep", "3600"]}},
                                             "Mode": {"Replicated": {"Replicas": REPLICAS}}})
        until(lambda: sum(each["ServiceStatus"]["RunningTasks"] for each in ask("GET", LIST)) == services * REPLICAS,
              900, "all tasks run", interval=1)
        time.sleep(5 if bench.quick else 70)  # Until no container's status counts seconds any more.
        listed = bench.load.run("ask", [f"tcp:127.0.0.1:{port}"], "--path", LIST, "--requests", 20, "--warm-up", 1, net=pack.net)
        seconds = 5 if bench.quick else 300
        before, used = stored(), pack.cpu_seconds()
        time.sleep(seconds)
        share, written = (pack.cpu_seconds() - used) / seconds / hosts * 100, stored() - before
    what = f"{services} services with {services * REPLICAS} tasks on {hosts} hosts"
    bench.report.add(Row(f"the list of {what}, p50", listed["p50_us"] / 1000, unit="ms", target=100))
    bench.report.add(Row("processor of an agent while they are at rest", share, unit="% of a core", target=1))
    bench.report.add(Row(f"replicas of records written in {seconds} s of that", len(written), unit="", target=0))
