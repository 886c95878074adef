"""A herd in which containers move, and what tests look at afterwards."""

import contextlib
import json
import pathlib
from collections.abc import Iterator
from typing import Any

import pytest

from docker_cli import Cli, asking
from herd import Herd
from herdlab import Lab, until
from herdlab.host import Host


class Moving:
    """Containers begin on `old`. Commands ask the third host."""

    def __init__(self, herd: Herd, directory: pathlib.Path) -> None:
        self.herd = herd
        self.old, self.new, self.third = herd.hosts
        self.docker = Cli(herd[2], directory)
        self.dockherd = asking(herd[2], directory)

    def run(self, name: str, *options: str, script: str = "exec sleep 3600") -> None:
        self.docker("run", "-d", "--name", name, "-e", "constraint:node==~host1", "--stop-signal", "KILL", *options,
                    "busybox", "sh", "-c", script)

    def shell(self, name: str, script: str) -> str:
        return self.docker("exec", name, "sh", "-ec", script).text

    def inspect(self, name: str) -> dict[str, Any]:
        return json.loads(self.docker("inspect", name).out)[0]

    def row(self, name: str) -> dict[str, Any]:
        rows = self.herd[0].action("list-moves", hostname=self.old.name).json["moves"]
        return {row["name"]: row for row in rows}[name]

    def warnings(self) -> dict[str, str]:
        return dict(line.split(" ", 1) for line in self.dockherd("warnings", "--format", "{{.Name}} {{.Text}}").lines)

    @contextlib.contextmanager
    def settings(self, **conf: object) -> Iterator[None]:
        """The old host's agent has them meanwhile."""
        agent, before = self.herd[0], self.herd[0].conf
        assert agent.stop() == 0
        agent.conf = {**before, **conf}
        try:
            self.herd.repair()
            yield
        finally:
            agent.conf = before
            assert not agent.stop()

    def comes_to(self, *wanted: list[str]) -> None:
        """Waits until no move has a record, and compares each host's containers."""
        until(lambda: not any("dockherd-move" in host.docker("volume", "ls", "-q") for host in self.herd.hosts), 90,
              what="all moves are over", interval=0.3)
        assert tuple(containers(host) for host in self.herd.hosts) == wanted


def containers(host: Host) -> list[str]:
    return sorted(host.docker("ps", "-a", "--format", "{{.Names}} {{.State}}").splitlines())


@pytest.fixture(scope="module")
def three() -> Iterator[Herd]:
    with Lab(linked=True) as lab:
        herd = Herd(lab, lab.up(3), conf={"diskInterval": 1000})
        yield herd
        herd.stop()


@pytest.fixture
def moving(three: Herd, tmp_path: pathlib.Path) -> Moving:
    three.repair()
    three.strip()
    three.empty()
    three.hosts[0].limit(None)
    return Moving(three, tmp_path)
