"""A herd as `host add` sets it up, with the address hook, and what its visitors see. For tests and benchmarks of a host's loss."""

import base64
import contextlib
import http.client
import json
import pathlib
import socket
from collections.abc import Iterator
from typing import Any

from herdlab import until
from herdlab.agent import ROOT
from herdlab.host import Host
from herdlab.network import entered
from name_server import NameServer, name_server
from working_herd import WorkingHerd, working_herd

NAME = "shop.example.org"
HEALTH = "/.well-known/dockherd/health"
HOOK = ROOT / "packaging" / "nsupdate-hook"
# The page is the name of its host. Port 7 sends that name too, and then echoes.
SERVER = """mkdir -p /w; echo $NODE > /w/index.html; httpd -p 80 -h /w; exec nc -ll -p 7 -e sh -c 'echo $NODE; exec cat'"""
ROUTE = {"dockherd.http": NAME, "dockherd.http.port": "80"}


def visit(host: Host, path: str = "/", timeout: float = 5) -> tuple[int, str]:
    """Asks from inside the host, so that it may be cut off. The status is 0 without an answer."""
    client = http.client.HTTPConnection(host.address, timeout=timeout)
    try:
        with entered(host.net):
            client.connect()
        client.request("GET", path, headers={"Host": NAME})
        response = client.getresponse()
        return response.status, response.read().decode().strip()
    except (OSError, http.client.HTTPException) as error:
        return 0, repr(error)
    finally:
        client.close()


class VisitedHerd:
    def __init__(self, herd: WorkingHerd, dns: NameServer) -> None:
        self.herd, self.hosts, self.dns = herd, herd.hosts, dns
        self.call("POST", "/swarm/init", {})
        self.call("POST", "/networks/create", {"Name": "shop", "Driver": "overlay", "Attachable": True})
        self.set_hook_variables(dns.variables(NAME))

    def call(self, method: str, target: str, body: object = None) -> Any:
        """At the first host that has an agent."""
        at = next(number for number, agent in enumerate(self.herd.agents) if agent.alive)
        reply = self.herd.ask("root", at)(method, target, body)
        assert reply.status < 300, reply
        return reply.json if reply.text else None

    def set_hook_variables(self, variables: dict[str, str]) -> None:
        for secret in self.call("GET", "/secrets"):
            self.call("DELETE", f"/secrets/{secret['ID']}")
        text = "".join(f"{name}={value}\r\n" for name, value in variables.items())
        self.call("POST", "/secrets/create", {"Name": "dockherd-address-hook", "Data": base64.b64encode(text.encode()).decode()})

    def create(self, name: str, hosts: list[Host], labels: dict[str, str] | None = None, ports: dict[int, int] | None = None,
               **container: object) -> None:
        """A service with a task on each of these hosts. Afterwards its tasks may run anywhere."""
        spec: dict[str, object] = {
            "Image": "busybox", "Command": ["sh", "-c", SERVER], "StopSignal": "SIGKILL", "Env": ["NODE={{.Node.Hostname}}"], **container}
        elsewhere = [f"node.hostname!={host.name}" for host in self.hosts if host not in hosts]
        self.call("POST", "/services/create", {
            "Name": name, "Labels": labels or {}, "Mode": {"Replicated": {"Replicas": len(hosts)}},
            "EndpointSpec": {"Ports": [{"PublishedPort": outside, "TargetPort": inside} for outside, inside in (ports or {}).items()]},
            "TaskTemplate": {"ContainerSpec": spec, "Networks": [{"Target": "shop"}], "Placement": {"Constraints": elsewhere}}})
        until(lambda: self.running(name) == sorted(host.name for host in hosts), 90, what=f"{name} runs", interval=0.1)
        if elsewhere:
            self.change(name, Placement={})

    def change(self, name: str, **template: object) -> None:
        service = self.call("GET", f"/services/{name}")
        service["Spec"]["TaskTemplate"] |= template
        self.call("POST", f"/services/{name}/update?version={service['Version']['Index']}", service["Spec"])

    def containers(self, service: str) -> list[tuple[Host, str]]:
        """The running ones, as the daemons list them."""
        return [(host, each["Id"]) for host in self.hosts if host.init and host.daemon.pid for each in host.containers()
                if each["State"] == "running" and each["Labels"].get("com.docker.swarm.service.name") == service]

    def running(self, service: str) -> list[str]:
        return [host.name for host, _ in self.containers(service)]

    def inspect(self, service: str, host: Host) -> Any:
        return json.loads(host.docker("inspect", dict(self.containers(service))[host]))[0]

    def network_of(self, service: str, host: Host) -> str:
        """The network namespace of its task on that host."""
        return str(pathlib.Path(f"/proc/{host.init}/root", f"proc/{self.inspect(service, host)['State']['Pid']}/ns/net"))

    def virtual_ip(self, service: str) -> str:
        return str(self.call("GET", f"/services/{service}")["Endpoint"]["VirtualIPs"][-1]["Addr"].partition("/")[0])

    def resolves_to(self, hosts: list[Host]) -> bool:
        return self.dns.resolve(NAME) == [host.address for host in hosts]

    def clear(self) -> None:
        self.herd.repair()
        for service in self.call("GET", "/services"):
            self.call("DELETE", f"/services/{service['ID']}")
        until(lambda: not any("com.docker.swarm.task.id" in each["Labels"] for host in self.hosts for each in host.containers()),
              90, what="no task is left", interval=0.2)


def echo_connection(address: str, port: int, server: Host, network: str = "/proc/self/ns/net") -> socket.socket:
    """Connects from that network namespace until the task on `server` answers."""
    def attempt() -> socket.socket | None:
        with entered(network):
            connection = socket.create_connection((address, port), 3)
        if connection.recv(99).decode().strip() == server.name:
            return connection
        connection.close()
        return None
    connection: socket.socket = until(attempt, 60, what=f"{address}:{port} leads to {server.name}", backoff=0)
    return connection


@contextlib.contextmanager
def visited_herd(hosts: int = 3, binaries: pathlib.Path | None = None) -> Iterator[VisitedHerd]:
    with working_herd(hosts, binaries, as_host_add=True, addressHook=str(HOOK), taskTimeout=2500) as herd:
        with name_server(f"{herd.lab.network.base}.1", herd.lab.directory / "bind") as dns:
            yield VisitedHerd(herd, dns)
