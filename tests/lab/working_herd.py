"""A herd with a key, users and a webhook, for jobs and clusters."""

import contextlib
import hashlib
import http.server
import json
import pathlib
import subprocess
import threading
from collections.abc import Iterator
from typing import Any

from access import Asked
from herdlab import Lab, until
from herdlab.lab import settings_of_host_add

USERS: dict[str, dict[str, Any]] = {
    "root": {"role": "admin"},
    "mona": {"role": "monitor"},
    "vera": {"role": "viewer"},
    "ann": {"role": "operator", "quota": {"containers": 20, "cpus": 4, "memory": "8g", "images": "12m"}},
    "bob": {"role": "operator"},
    "dora": {"role": "operator", "allow": {"domains": ["*.users.example.org"]}},
    "quentin": {"role": "operator", "quota": {"containers": 2}},
}
TOKENS = {name: "dht_" + name.ljust(43, "x") for name in USERS}


class Listener(http.server.ThreadingHTTPServer):
    """Keeps the bodies that the webhook, or a task's wget, posts to it."""

    def __init__(self, address: str) -> None:
        heard: list[Any] = []

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                heard.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
                self.send_response_only(200)
                self.end_headers()

        super().__init__((address, 0), Handler)
        self.heard = heard
        self.url = f"http://{address}:{self.server_port}/"
        threading.Thread(target=self.serve_forever, daemon=True).start()


class WorkingHerd:
    """host1 is the keeper. Requests go to the last host."""

    def __init__(self, lab: Lab, hosts: int, holds_sockets: bool = False, as_host_add: bool = False, **conf: object) -> None:
        self.lab = lab
        self.hosts = lab.up(hosts)
        self.listener = Listener(self.hosts[0].address.rpartition(".")[0] + ".1")
        key, users = (pathlib.Path(lab.directory) / name for name in ("herd.key", "users.json"))
        subprocess.run([lab.program("dockherd"), "keygen", key], check=True, capture_output=True)
        users.touch(0o600)
        users.write_text(json.dumps({"users": {
            name: {**user, "tokens": [{"id": "t1", "sha256": hashlib.sha256(TOKENS[name].encode()).hexdigest()}]}
            for name, user in USERS.items()}}))
        self.agents = [host.agent(conf={"key": str(key), "users": str(users), "webhook": self.listener.url, "taskSlots": 2,
                                        "taskTimeout": 8000, **conf}, cluster=settings_of_host_add(self.hosts) if as_host_add else None)
                       for host in self.hosts]
        for agent in self.agents if holds_sockets else []:
            agent.hold_sockets()
        self.repair()

    def ask(self, user: str = "bob", at: int = -1) -> Asked:
        return Asked(self.agents[at], TOKENS[user])

    def action(self, action: str, user: str = "bob", at: int = -1, **fields: object) -> Any:
        reply = self.ask(user, at).action(action, **fields)
        assert reply.status == 200, reply
        return reply.json

    def run(self, name: str, script: str, user: str = "bob", **fields: Any) -> None:
        self.action("run-job", user, -1, name=name, cmd=script, **{"image": "busybox", **fields})

    def job(self, name: str, user: str = "bob", **wanted: object) -> Any:
        """Waits until it has these members; of a text, a part is enough."""
        def reached() -> Any:
            job = self.action("inspect-job", user, name=name)
            assert all(value in job[key] if isinstance(value, str) else value == job[key] for key, value in wanted.items()), job
            return job
        return until(reached, 60, what=f"{name} has {wanted}", interval=0.2)

    def cluster(self, name: str, state: str, user: str = "bob") -> Any:
        def reached() -> Any:
            cluster = self.action("list-clusters", user, name=name)["clusters"][0]
            assert cluster["state"] == state, (cluster["state"], cluster["missing"])
            return cluster
        return until(reached, 61, what=f"{name} is {state}", interval=0.3)

    def told(self, event: str, seconds: float = 60) -> Any:
        return until(lambda: [each for each in self.listener.heard if isinstance(each, dict) and each["event"] == event], seconds,
                     what=f"the webhook hears {event}", interval=0.2)[-1]

    def everywhere(self, *arguments: str) -> list[str]:
        return sorted(line for host in self.hosts for line in host.docker(*arguments).splitlines())

    def repair(self) -> None:
        self.lab.rejoin()
        for host, agent in zip(self.hosts, self.agents):
            host.on()
            host.resume()
            if host.daemon.pid is None:
                host.restart_dockerd()
            if not agent.alive:
                agent.start()
        until(lambda: all([node["state"] for node in self.action("list-nodes", at=at)["nodes"]] == ["in the pool"] * len(self.hosts)
                          for at in range(len(self.hosts))), 60, what="the herd is whole", interval=0.1)

    def clear(self) -> None:
        self.repair()
        for kind in ("cluster", "job"):
            while left := self.action(f"list-{kind}s", "root")[f"{kind}s"]:
                assert self.action(f"delete-{kind}", "root", name=left[0]["name"]) == {"waits_for": []}
        self.listener.heard.clear()

    @contextlib.contextmanager
    def settings(self, at: int, **conf: object) -> Iterator[None]:
        agent, before = self.agents[at], self.agents[at].conf
        assert agent.stop() == 0
        agent.conf = {**before, **conf}
        try:
            self.repair()
            yield
        finally:
            agent.conf = before
            assert agent.stop() == 0


@contextlib.contextmanager
def working_herd(hosts: int = 3, binaries: pathlib.Path | None = None, holds_sockets: bool = False,
                 disks: bool = False, as_host_add: bool = False, **conf: object) -> Iterator[WorkingHerd]:
    with Lab(binaries=binaries, linked=True, disks=disks) as lab:
        herd = WorkingHerd(lab, hosts, holds_sockets, as_host_add, **conf)
        yield herd
        assert not any([agent.stop() for agent in herd.agents if agent.alive]), [each.log_text()[-3000:] for each in herd.agents]
        herd.listener.shutdown()
