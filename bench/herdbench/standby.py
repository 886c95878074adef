"""Standby copies: the freeze and the bytes of a round, what a standby costs PostgreSQL, and the time of a failover."""

import hashlib
import os
import pathlib
import re
import statistics
import time
from typing import Any

from herdlab import Lab
from herdlab.databases import DATABASES, POSTGRES
from herdlab.host import Host
from herdlab.lab import herd_is_whole
from herdlab.package_image import package_image

from .bench import Bench
from .report import Row
from .waiting import until

PAGE = 8192
# Writes 21 pages a second to random places: 1 % of a GB in a minute. $1: the files, $2: the pages of each.
CHANGE = """awk "BEGIN { while (1) print int(rand() * $1), int(rand() * $2) }" | while read file page; do
    dd if=/dev/urandom of=/data/$((file / 1000))/$file bs=8k count=1 seek=$page conv=notrunc 2> /dev/null; usleep 46000; done"""


class Volumes:
    """Three hosts with the key of --key, if any. The volume `rows` begins on the first."""

    def __init__(self, lab: Lab, bench: Bench) -> None:
        self.hosts = {host.name: host for host in lab.up(3)}
        self.first = self.hosts["host1"]
        self.agents = lab.start_agents(conf=bench.key(lab))
        herd_is_whole(self.agents)

    def action(self, action: str, **fields: object) -> Any:
        reply = self.agents[-1].action(action, **fields)
        if reply.status != 200:
            raise RuntimeError(f"{action}: {reply.text}")
        return reply.json

    def label(self, standbys: int, interval: str) -> None:
        self.action("label-volume", name="rows", labels={"dockherd.standby": standbys, "dockherd.standby.interval": interval})

    def next_round(self) -> Any:
        def standby() -> Any:
            return next(iter(self.action("list-volumes", name="rows", sizes=False)["volumes"][0]["standbys"]), {"rounds": 0})
        before = standby()["rounds"]
        until(lambda: standby()["rounds"] > before, 600, "a round ends", interval=0.3)
        return standby()

    def is_current(self) -> bool:
        return [each["state"] for each in self.action("list-volumes", name="rows", sizes=False)["volumes"][0]["standbys"]] == ["current"]

    def remove(self) -> None:
        self.first.docker("rm", "-f", "db")
        # A volume that is removed at its own daemon would keep its standby.
        reply = self.agents[0].request("DELETE", "/volumes/rows", timeout=600)
        if reply.status != 204:
            raise RuntimeError(f"removing the volume: {reply.text}")
        until(lambda: not any(host.containers() for host in self.hosts.values()), 60, "the standby is gone", interval=0.2)


def cpu_seconds(host: Host) -> float:
    """Of its dockherd-carrier programs."""
    return sum(int(host.run("cut", "-d", " ", "-f1", f"/proc/{pid}/schedstat").stdout) for pid in host.run("pidof", "dockherd-carrier").stdout.split()) / 1e9


def measure_freeze(bench: Bench, herd: Volumes, files: int, pages: int) -> None:
    herd.first.docker("volume", "create", "rows")
    folder, noise = herd.first.directory / "data/volumes/rows/_data", os.urandom(min(pages, 128) * PAGE)
    for number in range(files):
        (folder / str(number // 1000)).mkdir(exist_ok=True)
        with open(folder / str(number // 1000) / str(number), "wb") as file:
            file.writelines([noise] * max(pages // 128, 1))
    settled = time.monotonic() + (0 if bench.quick else 31)
    herd.first.docker("run", "-d", "--name", "db", "-v", "rows:/data", "busybox", "sh", "-c", CHANGE, "change", files, pages)
    herd.label(1, "1s" if bench.quick else "3s")
    herd.next_round()
    time.sleep(max(settled - time.monotonic(), 0))
    herd.next_round()
    frozen = [herd.next_round()["frozen"] for _ in range(bench.rounds)]
    what = f"{files * pages * PAGE / 2**30:.2g} GB in {files:,} file{'s' * (files > 1)}"
    bench.report.add(Row(f"freeze, {what}", statistics.median(frozen), unit="s", target=0.5 if files * pages == 131_072 else None,
                         note=f"at most {max(frozen):.3f}"))
    if files == 1_024:
        herd.first.docker("pause", "db")
        time.sleep(0 if bench.quick else 31)
        herd.next_round()
        before, began = herd.next_round()["sent"], cpu_seconds(herd.first)
        bench.report.add(Row(f"a round at rest, {what}: bytes", herd.next_round()["sent"] - before, unit="B"))
        bench.report.add(Row("the same: processor time of the sender", (cpu_seconds(herd.first) - began) * 1000))
    herd.remove()


def blocks_of(copy: pathlib.Path) -> set[tuple[int, int, bytes]]:
    """By inode, so that a file that has only got a new name is not counted."""
    blocks = set()
    for path in filter(pathlib.Path.is_file, copy.rglob("*")):
        data, inode = path.read_bytes(), path.stat().st_ino
        blocks |= {(inode, at, hashlib.md5(data[at:at + 4096]).digest()) for at in range(0, len(data), 4096)}
    return blocks


def measure_postgresql(bench: Bench, herd: Volumes) -> None:
    database, seconds = DATABASES["postgresql"], 2 if bench.quick else 60
    herd.first.daemon.load(package_image("postgresql:latest", *database.packages))
    herd.first.docker("run", "-d", "--name", "db", "--init", "-e", f"SCALE={1 if bench.quick else 20}", "-v", "rows:/data", "postgresql",
                      "sh", "-ec", database.server.replace("128MB", "1GB"))
    until(lambda: "accept connections" in herd.first.run("docker", "-H", f"unix://{herd.first.docker_socket}", "logs", "db").stderr,
          120, "PostgreSQL answers", interval=0.5)
    herd.first.docker("exec", "db", "sh", "-c", database.prepare)

    def pgbench() -> float:
        return float(re.findall(r"tps = ([\d.]+)", herd.first.docker("exec", "db", "sh", "-c", f"{POSTGRES}pgbench -c 4 -T {seconds}", timeout=120))[0])

    rates: tuple[list[float], list[float]] = ([], [])
    # Without, with, with, without, and so on, so that a drift of the machine counts for both. The last is with a standby.
    for standbys in reversed([(1, 0, 0, 1)[turn % 4] for turn in range(2 * min(bench.rounds, 1 if bench.quick else 5))]):
        herd.label(standbys, "1s" if bench.quick else "30s")
        if standbys:
            until(herd.is_current, 600, "the standby has its copy and the image", interval=0.5)
        rates[standbys].append(pgbench())
    bench.report.add(Row("pgbench with a standby", statistics.mean(rates[1]), statistics.mean(rates[0]), "tps", 0.9, True, "without",
                         f"each run: {[[round(rate) for rate in each] for each in rates]}"))

    herd.first.docker("exec", "-d", "db", "sh", "-c", database.load)
    standby = herd.next_round()
    copy = next(herd.hosts[standby["host"]].directory.glob("data/volumes/*/_data/volumes"))
    before = blocks_of(copy)
    after = herd.next_round()
    herd.first.off()
    changed = len(blocks_of(copy) - before) * 4096
    bench.report.add(Row("sent in a round of pgbench", (after["sent"] - standby["sent"]) / 1e6, changed / 1e6, "MB", 1.5, False, "its changed blocks"))
    bench.report.add(Row("freeze in that round", after["frozen"], unit="s", note=f"{after['size'] / 1e6:.0f} MB"))

    new = herd.hosts[after["host"]]
    until(lambda: herd.action("list-volumes", name="rows", sizes=False)["missing"], 60, "its host is lost", interval=0.2)
    decided = time.monotonic()
    herd.action("failover", name="rows")
    until(lambda: any(each["Names"] == ["/db"] and each["State"] == "running" for each in new.containers()), 60, "it runs", interval=0.02)
    bench.report.add(Row("from a failover's decision until the container runs", time.monotonic() - decided, unit="s", target=5))
    until(lambda: new.docker("exec", "db", "sh", "-c", database.count, check=False), 300, "it answers", interval=0.1)
    bench.report.add(Row("until PostgreSQL has recovered and answers", time.monotonic() - decided, unit="s"))


def run(bench: Bench) -> None:
    sizes = [(1_024, 1)] if bench.quick else [(1, 131_072), (1_024, 128), (4, 131_072), (100_000, 1)]
    with Lab(binaries=bench.binaries, linked=bench.options.key) as lab:
        herd = Volumes(lab, bench)
        for files, pages in sizes:
            measure_freeze(bench, herd, files, pages)


def postgresql(bench: Bench) -> None:
    with Lab(binaries=bench.binaries, linked=bench.options.key) as lab:
        measure_postgresql(bench, Volumes(lab, bench))
