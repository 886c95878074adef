"""A herd of a released version, with a key and users, filled with what users keep."""

import json
import pathlib
from typing import Any

from docker_cli import Cli
from herdlab import Lab, processes, until
from herdlab.agent import Agent
from herdlab.releases import RELEASES, built

WEB_SERVER = "mkdir -p /w; echo shop > /w/index.html; exec httpd -f -p 80 -h /w"
PORT = 9480
LATER = "0 0 1 1 *"  # A schedule that no test lives to see.
PROJECT = """
services:
  db: {image: busybox, command: [sh, -c, "echo post >> /posts/all; exec sleep 3600"], init: true, volumes: ["posts:/posts"], secrets: [password]}
volumes:
  posts: {labels: {dockherd.standby: "1", dockherd.standby.interval: 2s}}
secrets:
  password: {external: true}
"""


class ReleasedHerd:
    """Three hosts. Key, users and contexts are created by the release's own command, and stay as they are.
    `stored_format` is a key of RELEASES: 1 has containers, networks and volumes, 2 also jobs and clusters, and 3 also
    projects, secrets and standbys."""

    def __init__(self, lab: Lab, stored_format: int) -> None:
        self.format = stored_format
        self.release = built(RELEASES[stored_format])
        self.program = self.release / "bin" / "dockherd"
        self.directory = pathlib.Path(lab.directory)
        self.hosts = lab.up(3)
        key, users = self.directory / "herd.key", self.directory / "users.json"
        processes.run([self.program, "keygen", key])
        self.tokens = {
            name: processes.run([self.program, "token", "add", name, "--role", role, "--users", users]).stdout.strip()
            for name, role in (("root", "admin"), ("ann", "operator"))}
        conf = {"key": str(key), "users": str(users), "templates": str(self.release / "templates")}
        if stored_format >= 2:
            for host in self.hosts:
                host.start_net(self.release / "bin" / "dockherd-net")
        self.agents: list[Agent] = lab.start_agents(conf=conf, program=self.program)
        for name, token in self.tokens.items():
            self.home_of(name).mkdir()
            (self.home_of(name) / "config.json").write_text(json.dumps({"HttpHeaders": {"Authorization": f"Bearer {token}"}}))
            self.dockherd(name)("context", "create", "lab", "--herd", ",".join(agent.url for agent in self.agents),
                                "--token-file", "-", stdin=token)
        self.wait_until_whole()

    def home_of(self, user: str) -> pathlib.Path:
        return self.directory / f"home-{user}"

    def dockherd(self, user: str = "root", program: pathlib.Path | None = None) -> Cli:
        """Finds the herd by the user's context. By default it is the release's command."""
        return Cli(self.agents[0], self.home_of(user), str(program or self.program))

    def docker(self, user: str = "root", at: int = 0) -> Cli:
        return Cli(self.agents[at], self.home_of(user))

    def action(self, action: str, user: str = "root", at: int = 0, **fields: object) -> Any:
        reply = self.agents[at].request("POST", "/", json.dumps({"action": action, **fields}),
                                        {"Authorization": f"Bearer {self.tokens[user]}"})
        assert reply.status == 200, reply
        return reply.json

    def wait_until_whole(self) -> None:
        def states(at: int) -> list[bool]:
            return [node["state"].endswith("the pool") for node in self.action("list-nodes", at=at)["nodes"]]

        until(lambda: all(states(at) == [True] * 3 for at in range(3)), 60, what="the herd is whole")

    def job_states(self, at: int = 0) -> dict[str, str]:
        return {job["name"]: job["state"] for job in self.action("list-jobs", "ann", at)["jobs"]}

    def cluster_state(self, at: int = 0) -> str:
        return self.action("list-clusters", "ann", at, name="lab")["clusters"][0]["state"]

    def fill(self) -> None:
        docker = self.docker()
        docker("network", "create", "shop")
        docker("volume", "create", "notes")
        docker("run", "-d", "--name", "web", "--network", "shop", "-p", f"{PORT}:80", "-e", "constraint:node==host2",
               "busybox", "sh", "-c", WEB_SERVER)
        docker("run", "-d", "--name", "writer", "-v", "notes:/notes", "busybox", "sh", "-c",
               "echo kept > /notes/note; exec sleep 3600")
        docker("run", "-d", "--name", "guarded", "-e", "reschedule:on-node-failure", "-e", "constraint:node==~host2",
               "busybox", "sleep", "3600")
        self.docker("ann")("run", "-d", "--name", "anns", "busybox", "sleep", "3600")
        self.action("create-container", template="test", instances=3)
        if self.format >= 2:
            self._fill_with_work()
        if self.format >= 3:
            docker("swarm", "init")
            docker("secret", "create", "password", "-", stdin="sesame")
            (self.directory / "compose.yaml").write_text(PROJECT)
            self.dockherd()("up", "-f", self.directory / "compose.yaml", "-p", "blog")

    def _fill_with_work(self) -> None:
        def submit(name: str, script: str, **fields: object) -> None:
            self.action("run-job", "ann", 0, name=name, image="busybox", cmd=script, **fields)

        self.dockherd("ann")("cluster", "create", "lab", "--image", "busybox", "-n", 2, "--share", "/files", "--wait")
        self.dockherd("ann")("ssh", "lab/node-1", "echo shared > /files/note")
        submit("sums", "echo done; echo 42 > /out/sum", array="1-3", results="/out")
        submit("broken", "echo why; exit 3")
        submit("waiter", "true", after=["broken"])
        submit("nightly", "true", schedule=LATER)
        until(lambda: {"sums": "done", "broken": "failed"}.items() <= self.job_states().items(), 90)
        self.action("switch-off", hostname="host3")

    def interrupt_a_move(self) -> None:
        """The agent of host1 is killed while it copies a volume to host2, and stays down."""
        self.docker()("run", "-d", "--name", "db", "-v", "rows:/rows", "--restart", "always", "--stop-signal", "KILL",
                      "-e", "constraint:node==~host1", "busybox", "sleep", "3600")
        self.docker()("exec", "db", "sh", "-c", "head -c 12000000 /dev/urandom > /rows/all; sync")
        self.hosts[0].limit(8)
        self.action("move-container", id="db", to="host2", precopy=False)
        until(lambda: self.action("list-moves", hostname="host1")["moves"][0]["bytes"] > 0, 60)
        self.agents[0].kill()
        self.hosts[0].limit(None)

    def upgrade(self, index: int, binaries: pathlib.Path) -> None:
        """As the package does it: both programs are replaced and restarted."""
        agent = self.agents[index]
        assert not agent.stop(), agent.log_text()[-3000:]
        self.hosts[index].start_net(binaries / "dockherd-net")
        (agent.state_directory / "downgrade").unlink(missing_ok=True)
        agent.program = binaries / "dockherd"
        agent.start()
        self.wait_until_whole()

    def prepare_downgrade(self, index: int) -> None:
        """As the package's prerm does it."""
        agent = self.agents[index]
        (agent.state_directory / "downgrade").touch()
        agent.stop()
        agent.start()
        until(lambda: not (agent.state_directory / "state.db").exists(), 60, what="the records are in labels")
