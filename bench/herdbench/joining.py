"""From three bare servers to a herd, by `dockherd host add`. The packages come from a folder on each server."""

import pathlib
import statistics
import sys
import time

from herdlab import Lab
from herdlab.agent import ROOT
from herdlab.debian import mirror

from .bench import Bench
from .report import Row

sys.path.append(str(ROOT / "tests" / "package"))
from packages import packaged  # noqa: E402
from servers import Server, laptop_with, new_ssh_key  # noqa: E402

DOCKER = "apt-get -qq update && apt-get -qq install docker.io && (command -v docker || apt-get -qq install docker-cli)"


def seconds_for(bench: Bench, package: pathlib.Path, command: str) -> float:
    """Of a command on the user's machine, in which $SERVERS are new servers."""
    with Lab(binaries=bench.binaries) as lab:
        host, key = lab.up(1)[0], new_ssh_key(pathlib.Path(lab.directory))
        laptop = laptop_with(package, host, key)
        servers = [Server(host, f"web{number}", mirror()[1], f"203.0.113.1{number}", key) for number in (1, 2, 3)]
        begin = time.monotonic()
        laptop.run(f"set -e; SERVERS='{' '.join(f'root@{each.address}' for each in servers)}'; {command}", timeout=1200)
        return time.monotonic() - begin


def run(bench: Bench) -> None:
    package = packaged(bench.binaries)[".deb"]
    commands = {"herd": "dockherd host add --yes $SERVERS",
                "docker": f"for each in $SERVERS; do ssh $each 'export DEBIAN_FRONTEND=noninteractive; {DOCKER}'; done"}
    rounds: dict[str, list[float]] = {name: [] for name in commands}
    for _ in range(min(bench.rounds, 3)):
        for name, command in commands.items():
            rounds[name].append(seconds_for(bench, package, command))
    bench.report.add(Row("from three bare servers to a herd whose containers reach each other", statistics.median(rounds["herd"]),
                         statistics.median(rounds["docker"]), "s", reference_name="installing Docker on them by ssh", rounds=rounds))
