"""A herd with a key, users and a webhook whose volumes have standbys, and a writer by which a copy shows whether it is of one moment."""

import contextlib
import pathlib
import time
from collections.abc import Iterator
from typing import Any

import pytest

from docker_cli import Cli, Outcome
from herdlab import until
from herdlab.host import Host
from working import command_of
from working_herd import TOKENS, WorkingHerd, working_herd

# Appends a number to /a/rows and then to /b/rows. In a copy of one moment the first has as many lines as the second, or one more.
# Each start is noted with what it has found.
WRITER = """touch /a/rows /b/rows; echo $(wc -l < /a/rows) $(wc -l < /b/rows) >> /a/starts; cp /a/rows /b/rows
trap exit TERM; while :; do echo row >> /a/rows; usleep 20000; echo row >> /b/rows; done"""
OFTEN = {"dockherd.standby": "1", "dockherd.standby.interval": "1s"}


class Standbys:
    """Commands are an admin's, and ask the last host that is on."""

    def __init__(self, herd: WorkingHerd, home: pathlib.Path) -> None:
        self.herd, self.home = herd, home
        self.hosts = {host.name: host for host in herd.hosts}
        self.away: set[str] = set()

    @property
    def asked(self) -> int:
        return max(index for index, host in enumerate(self.herd.hosts) if host.name not in self.away)

    def command(self, user: str = "root") -> Cli:
        command = command_of(user, self.herd, self.home)
        agent = self.herd.agents[self.asked]
        command.environment["DOCKHERD_HOST"] = f"{agent.address}:{agent.port}"
        return command

    def dockherd(self, *arguments: object, check: bool = True, user: str = "root") -> Outcome:
        return self.command(user)(*arguments, check=check)

    def docker_command(self, user: str = "root") -> Cli:
        (self.home / "config.json").write_text(f'{{"HttpHeaders": {{"Authorization": "Bearer {TOKENS[user]}"}}}}')
        return Cli(self.herd.agents[self.asked], self.home)

    def docker(self, *arguments: object, check: bool = True, user: str = "root", stdin: str | None = None) -> Outcome:
        return self.docker_command(user)(*arguments, check=check, stdin=stdin)

    def write(self, name: str, *options: str, on: str = "host1", user: str = "root", **labels: str) -> None:
        """Runs the WRITER on the volumes NAME, which has the labels, and NAME-log."""
        self.docker("volume", "create", *(f"--label={key}={text}" for key, text in {**OFTEN, **labels}.items()), name, user=user)
        self.docker("run", "-d", "--name", name, "-e", f"constraint:node==~{on}", "-v", f"{name}:/a", "-v", f"{name}-log:/b", *options,
                    "busybox", "sh", "-c", WRITER, user=user)

    def volumes(self, user: str = "root") -> dict[str, Any]:
        return {row["name"]: row for row in self.herd.action("list-volumes", user, self.asked, sizes=False)["volumes"]}

    def volume(self, name: str) -> Any:
        return self.herd.action("list-volumes", "root", self.asked, name=name, sizes=False)["volumes"][0]

    def current(self, name: str, count: int = 1, seconds: float = 60) -> list[str]:
        """Waits until so many standbys, and no others, have a copy of a moment after this call. Returns their hosts."""
        began = time.monotonic()

        def copied() -> list[str]:
            waited, row = time.monotonic() - began, self.volume(name)
            assert len(row["standbys"]) == count and row["state"] == "available", row
            assert all(each["state"] == "current" and each["age"] < waited for each in row["standbys"]), row
            return [each["host"] for each in row["standbys"]]
        return until(copied, seconds, what=f"{name} has {count} standbys", interval=0.3)

    def starts(self, container: str) -> list[tuple[int, int]]:
        """The lines that the WRITER has found at each start. Fails unless they are of one moment."""
        found = [tuple(map(int, line.split())) for line in self.docker("exec", container, "cat", "/a/starts").lines]
        assert all(first - second in (0, 1) for first, second in found), found
        return [(first, second) for first, second in found]

    def rows(self, container: str) -> int:
        return int(self.docker("exec", container, "sh", "-c", "wc -l < /a/rows").text)

    @contextlib.contextmanager
    def cordoned(self, name: str) -> Iterator[None]:
        """Uncordons the host after a failure too, because the next tests share the herd."""
        self.dockherd("cordon", name)
        try:
            yield
        finally:
            self.dockherd("uncordon", name)

    def off(self, name: str) -> None:
        self.hosts[name].off()
        self.until_lost(name)

    def until_lost(self, name: str) -> None:
        """A host that is only "not answering" may still run, so a failover is refused. After a short cut, that can last a while."""
        self.away.add(name)
        until(lambda: all(node["hostname"] != name or node["state"] == "lost"
                          for node in self.herd.action("list-nodes", "root", self.asked)["nodes"]), 90, what=f"{name} is lost", interval=0.2)

    def repair(self) -> None:
        for host in self.herd.hosts:
            host.on()
            host.heal()
            host.limit(None)
        self.herd.repair()
        self.away.clear()

    def kept(self, name: str) -> Any:
        """Waits for the volume that has what an old host had in NAME."""
        return until(lambda: [row for row in self.volumes().values() if row.get("kept") == name], 60, what=f"{name} is kept", interval=0.3)[0]

    def clear(self) -> None:
        """Removes all as a user would. Nothing of the standbys may be left then."""
        self.repair()
        until(lambda: not any(row.get("former") for row in self.volumes().values()), 60, what="no failover is open", interval=0.3)
        self.herd.clear()
        for project in self.dockherd("ls", "-q").lines:
            self.dockherd("down", project)
        if users := [name for name in self.docker("ps", "-a", "--format", "{{.Names}}").lines if "dockherd-" not in name]:
            self.docker("rm", "-f", *users)
        if names := list(self.volumes()):
            self.docker("volume", "rm", "-f", *names)  # One that has just been removed may still be listed.

        def is_clean() -> bool:
            left = self.herd.everywhere("ps", "-a", "--format", "{{.Names}}:{{.State}}")
            left += [name for name in self.herd.everywhere("volume", "ls", "-q") if "dockherd-storage" in name]
            assert not left + list(self.volumes()), (left, self.volumes())
            return True
        until(is_clean, 120, what="no helper and no copy is left", interval=0.3)  # A scheduled backup may still be running.


def running(host: Host) -> list[str]:
    return [name for name in host.docker("ps", "--format", "{{.Names}}").splitlines() if not name.startswith("dockherd-")]


def beside_the_daemon(host: Host) -> list[str]:
    """The beginning of a command that sees and changes the daemon's mounts."""
    return ["nsenter", "-t", host.run("pidof", "dockerd").stdout.strip(), "-m"]


def read_volume(host: Host, volume: str, path: str) -> str:
    return host.docker("run", "--rm", "--network", "none", "-v", f"{volume}:/v:ro", "busybox", "cat", f"/v/{path}")


@pytest.fixture(scope="module")
def standby_hosts() -> Iterator[WorkingHerd]:
    with working_herd(lostTaskAfter=5_000) as herd:
        yield herd


@pytest.fixture
def standbys(standby_hosts: WorkingHerd, tmp_path: pathlib.Path) -> Iterator[Standbys]:
    herd = Standbys(standby_hosts, tmp_path)
    yield herd
    herd.clear()
