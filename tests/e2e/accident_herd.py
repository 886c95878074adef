"""A herd whose hosts have disks of their own, and a shop on it: a web server, and a database that is being written to."""

import contextlib
import json
import pathlib
import time
import urllib.request
from collections.abc import Iterator

from herdlab import Lab, processes, until
from herdlab.agent import Agent
from herdlab.host import Host
from standby_herd import Standbys
from working_herd import WorkingHerd

PORT = 9380
SHOP = """
services:
  web:
    image: busybox
    command: [sh, -c, "{crash}mkdir -p /w; echo {version} > /w/index.html; exec httpd -f -p 80 -h /w"]
    stop_signal: SIGKILL
    ports: ["{port}:80"]
  db:
    image: {image}
    command: [sh, -c, "trap 'exit 0' TERM; touch /db/rows; while :; do echo write >> /db/log; usleep 200000; done"]
    volumes: ["rows:/db"]
volumes:
  rows:
    labels: {labels}
"""


class Shop(Standbys):
    def __init__(self, herd: WorkingHerd, home: pathlib.Path) -> None:
        super().__init__(herd, home)
        self.labels = {"dockherd.standby": "1", "dockherd.standby.interval": "1s"} if len(self.hosts) > 1 else {}
        self.image = "busybox"
        self.version = 0
        self._last_row = 0
        self.docker("swarm", "init")

    def agent(self, name: str) -> Agent:
        return self.hosts[name].agents[0]

    def deploy(self, *options: str) -> None:
        """Deploys the next version of the web server."""
        self.version += 1
        self.dockherd(*self.up_command(self.version), *options)

    def up_command(self, version: int, is_broken: bool = False) -> list[object]:
        file = self.home / f"version{version}" / "compose.yaml"
        file.parent.mkdir(exist_ok=True)
        file.write_text(SHOP.format(version=version, port=PORT, image=self.image, labels=json.dumps(self.labels), crash="exit 3; " if is_broken else ""))
        return ["up", "-f", file, "-p", "shop"]

    def runs_one_release(self) -> bool:
        """Asserts that no release is in progress, and that the only web server is that of the current version."""
        releases = self.herd.action("list-releases", "root", name="shop")["releases"]
        assert releases[-1]["state"] not in ("deploying", "rolling back"), releases[-1]
        commands = [each["Command"] for host in self.hosts.values() for each in host.containers() if "shop_web" in "".join(each["Names"])]
        assert len(commands) == 1 and f"echo {self.version} " in commands[0] and "exit 3" not in commands[0], commands
        return True

    def open_on(self, name: str) -> None:
        """Deploys both services on that host."""
        others = [other for other in self.hosts if other != name]
        for other in others:
            self.dockherd("cordon", other)
        self.deploy()
        for other in others:
            self.dockherd("uncordon", other)

    def databases(self) -> list[tuple[Host, str]]:
        """The running containers of the database, as the daemons list them."""
        found = []
        for host in self.hosts.values():
            with contextlib.suppress(OSError):
                found += [(host, each["Id"]) for each in host.containers() if "shop_db" in "".join(each["Names"]) and each["State"] == "running"]
        return found

    def query(self, script: str) -> str:
        ((host, container),) = self.databases()
        for _ in range(10):  # The daemon refuses while a round has frozen the container.
            result = processes.run(["docker", "-H", f"unix://{host.docker_socket}", "exec", container, "sh", "-ec", script], check=False)
            if "paused" not in result.stdout + result.stderr:
                break
        assert result.returncode == 0, result
        return str(result.stdout.strip())

    def insert(self) -> int:
        """Adds a row, and returns its number once it is on the primary's disk."""
        self._last_row += 1
        self.query(f"echo {self._last_row} >> /db/rows; sync /db/rows /db")
        return self._last_row

    def insert_and_copy(self) -> int:
        row = self.insert()
        self.current("shop_rows")
        return row

    def rows_on_disks(self) -> set[int]:
        """In volumes, standby copies and whatever has been kept under other names."""
        rows: set[int] = set()
        for host in self.hosts.values():
            for file in (host.directory / "data" / "volumes").glob("*/_data/**/rows"):
                rows.update(int(word) for word in file.read_text().split() if word.isdigit())
        return rows

    def serves(self, row: int | None = None) -> bool:
        """Asserts that every host that is up serves the current version, and that one database runs, with that row."""
        for name in self.hosts.keys() - self.away:
            with urllib.request.urlopen(f"http://{self.hosts[name].address}:{PORT}/", timeout=2) as answer:
                assert int(answer.read()) == self.version
        assert len(self.databases()) == 1
        assert row is None or str(row) in self.query("cat /db/rows").split()
        return True

    def until_it_serves(self, row: int | None = None) -> None:
        until(lambda: self.serves(row), 90, what="the shop serves", interval=0.3)

    def doctor(self) -> str:
        return self.dockherd("doctor", "--format", "{{.Verdict}}: {{.Text}} {{.Advice}}", check=False).out

    def until_doctor_says(self, text: str) -> None:
        def says() -> bool:
            said = self.doctor()
            assert text in said, said
            return True
        until(says, 60, what=f"doctor says {text!r}", interval=0.5)

    def boot_unplugged(self, name: str) -> None:
        self.hosts[name].on()
        self.hosts[name].cut()
        self.agent(name).start()

    def boot_with_late_network(self, name: str) -> None:
        self.boot_unplugged(name)
        time.sleep(8)
        self.repair()

    def damage_database(self, name: str) -> None:
        """Its agent must not be running."""
        for file in self.agent(name).state_directory.glob("state.db*"):
            with open(file, "r+b") as opened:
                opened.write(b"\xff" * 16384)


@contextlib.contextmanager
def shop_herd(hosts: int, home: pathlib.Path, as_host_add: bool = False) -> Iterator[Shop]:
    with Lab(linked=True, disks=True) as lab:
        herd = WorkingHerd(lab, hosts, as_host_add=as_host_add)
        try:
            yield Shop(herd, home)
        except BaseException:
            for agent in herd.agents:
                print(f"--- {agent.name}\n{agent.log_text()[-5000:]}")
            raise
        finally:
            herd.listener.shutdown()
        assert not any([agent.stop() for agent in herd.agents])
