"""Databases under load lose their host at random moments, and start on their standby's copy."""

import pathlib
import random
import subprocess
import sys
import threading
import time
from collections.abc import Iterator

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "e2e"))

from herdlab import until  # noqa: E402
from herdlab.databases import DATABASES, Database  # noqa: E402
from herdlab.host import Host  # noqa: E402
from herdlab.package_image import package_image  # noqa: E402
from standby_herd import Standbys, standbys  # noqa: E402, F401
from working_herd import WorkingHerd, working_herd  # noqa: E402

INTERVAL = 2


@pytest.fixture
def standby_hosts() -> Iterator[WorkingHerd]:
    with working_herd(disks=True, lostTaskAfter=5_000) as herd:
        yield herd


class Load:
    """Notes when the database has acknowledged each row."""

    def __init__(self, host: Host, database: Database, first: int) -> None:
        self.acknowledged: list[tuple[float, int]] = []
        host.docker("exec", "-d", "db", "sh", "-c", database.load)
        self._client = subprocess.Popen(["docker", "-H", f"unix://{host.docker_socket}", "exec", "db", "sh", "-c", database.numbering(first)],
                                        stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        self._reader = threading.Thread(target=self._read)
        self._reader.start()

    def _read(self) -> None:
        for line in self._client.stdout or []:
            if line.strip().isdigit():
                self.acknowledged.append((time.monotonic(), int(line)))

    def last_before(self, moment: float) -> int:
        self._client.kill()
        self._client.wait()
        self._reader.join()
        return max((row for when, row in self.acknowledged if when < moment), default=0)


def rows_in(herd: Standbys, database: Database) -> int:
    """Waits until it answers. No row before the highest may be missing."""
    count, highest = map(int, until(lambda: herd.docker("exec", "db", "sh", "-c", database.count).text, 120, interval=0.1).split())
    assert count == highest
    return highest


@pytest.mark.parametrize("name, cuts", [("postgresql", 20), ("mariadb", 5), ("sqlite", 5), ("redis", 5)])
def test_it_starts_whole_and_has_all_rows_from_before_the_copy(standbys: Standbys, name: str, cuts: int) -> None:  # noqa: F811
    database, chance = DATABASES[name], random.Random()
    standbys.hosts["host1"].daemon.load(package_image(f"{name}:latest", *database.packages))
    standbys.hosts["host1"].disk.sync()
    standbys.docker("volume", "create", "--label", "dockherd.standby=1", "--label", f"dockherd.standby.interval={INTERVAL}s", "rows")
    standbys.docker("run", "-d", "--name", "db", "--init", "-e", "constraint:node==~host1", "-v", "rows:/data", name, "sh", "-ec", database.server)
    until(lambda: standbys.docker("exec", "db", "sh", "-c", database.prepare).code == 0, 120, interval=0.5)
    for _ in range(cuts):
        standbys.current("rows", seconds=300)  # A new standby needs the image.
        primary = standbys.hosts[standbys.volume("rows")["host"]]
        load = Load(primary, database, rows_in(standbys, database) + 1)
        _, copied = until(lambda: load.acknowledged, 30, what="it takes rows")[-1]
        standbys.current("rows")
        time.sleep(chance.uniform(0, 2 * INTERVAL))
        cut = time.monotonic()
        standbys.off(primary.name)

        decided = time.monotonic()
        moment = decided - standbys.herd.action("failover", "root", standbys.asked, name="rows")["age"]
        assert rows_in(standbys, database) >= max(load.last_before(moment), copied)
        print(f"{name}: the copy was {cut - moment:.1f} s old; it answered {time.monotonic() - decided:.1f} s after the decision")
        standbys.docker("exec", "db", "sh", "-c", database.check)
        standbys.repair()
        standbys.docker("volume", "rm", standbys.kept("rows")["name"])
