"""A herd of real hosts with dockherd-net, so that networks lead from host to host."""

import json
import subprocess

from docker_cli import Cli, on
from herd import strip
from herdlab import Lab, until
from herdlab.host import Host
from herdlab.lab import herd_is_whole

SERVE = "mkdir -p /w; echo $0 > /w/index.html; exec httpd -f -p 80 -h /w"
ECHO = "import socket; s = socket.socket(2, 2); s.bind(('', 53))\n" \
       "while True: data, client = s.recvfrom(99); s.sendto(data + b' back', client)"



def machines_programs(host: Host) -> list[str]:
    """Options of `docker run` by which a container on that host has this machine's programs, with their glibc."""
    return [f"-v={host.daemon.path_of(source)}:{target}:ro"
            for source, target in (("/usr", "/usr"), ("/usr/lib", "/lib"), ("/usr/lib64", "/lib64"))]


class LinkedHerd:
    """`key`: the herd has one, and what its containers say between hosts is encrypted. `conf`: more
    for the agents' conf.json."""

    def __init__(self, directory, count=3, key=False, conf=None, cluster=None):
        self.lab = Lab(linked=True)
        self.hosts = self.lab.up(count)
        conf = {"networkPort": 7401, **(conf or {})}
        if key:
            file = directory / "herd.key"
            subprocess.run([self.lab.program("dockherd"), "keygen", file], check=True,
                           capture_output=True)
            conf["key"] = str(file)
        self.agents = self.lab.start_agents(conf=conf, cluster=cluster)
        herd_is_whole(self.agents)
        self.docker = Cli(self.agents[1], directory)

    def close(self):
        codes = [agent.stop() for agent in self.agents if agent.alive]
        self.lab.close()
        assert codes == [0] * len(codes)

    def strip(self):
        for host in self.hosts:
            strip(host.docker_socket)

    def run(self, host, name, *arguments, network="shop", command=("sleep", "3600")):
        """A container on that host; returns its address in the network."""
        self.docker("run", "-d", *on(host), "--network", network, "--name", name, *arguments,
                    "busybox", *command)
        return self.address(name, network)

    def serve(self, host, name, *arguments, network="shop"):
        """A web server whose page is its name."""
        return self.run(host, name, *arguments, network=network, command=("sh", "-c", SERVE, name))

    def address(self, name, network="shop"):
        told = json.loads(self.docker("inspect", name).out)[0]
        return told["NetworkSettings"]["Networks"][network]["IPAddress"]

    def fetch(self, name, url, seconds=3):
        """What a container gets from a URL; nothing when it gets no answer."""
        ended = self.docker("exec", name, "timeout", seconds, "wget", "-qO-", url, check=False)
        return ended.text if ended.code == 0 else None

    def finds(self, name, url, page, seconds=30):
        until(lambda: self.fetch(name, url) == page, seconds, what=f"{name} gets {url}")

    def resolve(self, name, wanted):
        """The addresses that a container finds for a name, sorted."""
        ended = self.docker("exec", name, "nslookup", "-type=a", wanted, check=False)
        answer = ended.out.partition("Name:")[2]
        return sorted(line.split()[-1] for line in answer.splitlines() if "Address" in line)
