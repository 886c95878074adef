"""What records cost on one real host, beside release 902a8ba, which kept them in labels."""

import base64
import dataclasses
import json
import pathlib
import statistics
import time
from typing import Any

from herdlab import Lab, processes, releases

from .bench import UNLIMITED, Bench
from .report import Row
from .usage import memory
from .waiting import until

EARLIER = "902a8ba"


@dataclasses.dataclass
class Costs:
    write_ms: float
    ready_seconds: float
    megabytes: float
    changes_at_rest: int


def measure(binaries: pathlib.Path, records: int, rest_seconds: int) -> Costs:
    """A fifth of the records are services without tasks, and the others are configs and secrets of 1 KB."""
    with Lab(binaries=binaries) as lab:
        lab.up(1)
        processes.run([binaries / "dockherd", "keygen", lab.directory / "herd.key"])
        (agent,) = lab.start_agents(conf={"key": str(lab.directory / "herd.key"), "limits": UNLIMITED})

        def ask(method: str, target: str, body: object = None) -> Any:
            reply = agent.request(method, target, None if body is None else json.dumps(body), {"Content-Type": "application/json"}, 120)
            if reply.status >= 400:
                raise RuntimeError(f"{method} {target}: {reply}")
            return reply.json

        def last_writes() -> tuple[int, ...]:
            return tuple(sorted(file.stat().st_mtime_ns for file in agent.state_directory.glob("state.db*")))

        def is_at_rest() -> bool:
            """After its start, an agent writes each record once."""
            before = last_writes()
            time.sleep(8)
            return last_writes() == before

        ask("POST", "/swarm/init", {})
        writes = []
        for number in range(records - records // 5):
            begin = time.monotonic()
            ask("POST", ("/configs/create", "/secrets/create")[number % 2], {"Name": f"c{number}", "Data": base64.b64encode(b"x" * 1000).decode()})
            writes.append(time.monotonic() - begin)
        for number in range(records // 5):
            ask("POST", "/services/create", {"Name": f"s{number}", "TaskTemplate": {"ContainerSpec": {"Image": "busybox"}},
                                             "Mode": {"Replicated": {"Replicas": 0}}})
        agent.stop()
        begin = time.monotonic()
        agent.start()
        until(lambda: agent.get("/info", 120).json["Swarm"]["LocalNodeState"] == "active", 300, "its records are loaded", interval=0.05)
        ready = time.monotonic() - begin
        until(is_at_rest, 600, "its records are confirmed")
        states = set()
        for _ in range(rest_seconds + 1):
            states.add(last_writes())
            time.sleep(1)
        return Costs(statistics.median(writes[:200]) * 1000, ready, memory(agent.pid)[0] / 1e6, len(states) - 1)


def run(bench: Bench) -> None:
    records, rest_seconds = (500, 5) if bench.quick else (5000, 330)
    ours, earlier = measure(bench.binaries, records, rest_seconds), measure(releases.built(EARLIER) / "bin", records, 0)
    bench.report.add(Row("creating a record, p50 of the first 200", ours.write_ms, earlier.write_ms, "ms", 1, reference_name=EARLIER))
    bench.report.add(Row(f"from the agent's start until {records} records are loaded", ours.ready_seconds, unit="s", target=2,
                         note=f"{EARLIER}: {earlier.ready_seconds:.2f} s"))
    bench.report.add(Row(f"its resident memory, more than {EARLIER}'s", ours.megabytes - earlier.megabytes, unit="MB", target=10,
                         note=f"{ours.megabytes:.0f} MB and {earlier.megabytes:.0f} MB"))
    bench.report.add(Row(f"seconds with a write to the database, of {rest_seconds} at rest", ours.changes_at_rest, unit="", target=0))
