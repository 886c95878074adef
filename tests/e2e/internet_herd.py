"""A herd of rented servers and machines at home, with a key, users and one UDP port between its hosts."""

import json
import pathlib
import subprocess
from typing import Any

from docker_cli import Cli, Outcome
from herdlab import Lab, until
from herdlab.agent import Agent
from herdlab.host import Host
from herdlab.internet import Router, make_public, open_only, public_address
from linked_herd import LinkedHerd


class InternetHerd(LinkedHerd):
    """host1 has a /32 address, host2 is behind a provider's NAT, host3 and host4 are in two homes. `stranger` is a client
    on the Internet. Commands go to the Unix socket of host2's agent."""

    def __init__(self, directory: pathlib.Path) -> None:
        self.lab = Lab(linked=True)
        self.hosts = self.lab.up(4)
        self.stranger = self.lab.up(1, daemon="none")[0]
        self.directory = directory
        make_public(self.stranger)
        make_public(self.hosts[0])
        self.routers = {host.name: Router(host, forwards=host.number == 2) for host in self.hosts[1:]}
        self.routers["host2"].set_mtu(1460, 1500)  # Google's.
        self.routers["host3"].set_mtu(1500, 1400)  # A mobile line.
        for host in self.hosts:
            open_only(host, 7401, [self.stranger.address])
        subprocess.run([self.lab.program("dockherd"), "keygen", directory / "herd.key"], check=True, capture_output=True)
        (directory / "users.json").write_text('{"users": {}}')
        (directory / "users.json").chmod(0o600)
        listed = [f"{host.name}={public_address(host)}" for host in self.hosts[:2]] + [host.name for host in self.hosts[2:]]
        self.agents = [self._agent_of(host, f"tunnel: {{hosts: {json.dumps(listed)}}}\n") for host in self.hosts]
        for agent in self.agents:
            agent.begin()
        self.wait_until_whole()
        self.docker = Cli(self.agents[1], directory)
        self.docker.environment["DOCKER_HOST"] = self.socket_of(self.hosts[1])

    def _agent_of(self, host: Host, cluster: str) -> Agent:
        (host.directory / "state").mkdir()
        return host.agent(address="127.0.0.1", arguments=(), cluster=cluster, conf={
            "key": str(self.directory / "herd.key"), "users": str(self.directory / "users.json"),
            "socket": "herd.sock", "stateDirectory": "state"})

    @staticmethod
    def socket_of(host: Host) -> str:
        return f"unix://{host.directory}/herd.sock"

    def dockherd(self, *arguments: object, at: Host | None = None, check: bool = True) -> Outcome:
        host = at or self.hosts[1]
        ended = host.run(self.lab.program("dockherd"), "--herd", self.socket_of(host), *arguments, check=check)
        return Outcome(ended.returncode, ended.stdout, ended.stderr)

    def rows(self, *arguments: object) -> list[Any]:
        return [json.loads(line) for line in self.dockherd(*arguments, "--format", "json", check=False).lines]

    def wait_until_whole(self, seconds: int = 60) -> None:
        for host in self.hosts:
            until(lambda host=host: sum(line.endswith("the pool") for line in self.dockherd(
                "nodes", "--format", "{{.State}}", at=host, check=False).lines) == len(self.hosts), seconds,
                what=f"{host.name} sees all hosts", interval=0.3)
