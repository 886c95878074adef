"""One host of a lab: network, mount, UTS, IPC and PID namespaces with a first process."""

import json
import pathlib
import shutil
import signal
import subprocess
from typing import Any

from . import processes
from .agent import Agent
from .daemon import Dockerd, ask, daemon_of
from .disk import Disk
from .keeper import thaw_below
from .polling import until

# Runs as the child of tini, which is process 1 of the host. $1: state directory, $2: host name.
INIT = r"""
set -eu
mount --make-rshared /   # A peer group of its own: nothing gets out, rshared binds work inside.
mount -t tmpfs -o mode=755 tmpfs /run   # Own xtables lock, and none of the machine's sockets.
mkdir -p /run/lock /etc/docker "$1/etc-docker"
mount --bind "$1/etc-docker" /etc/docker   # An engine ID of its own.
# Names are refused at once: a resolver that does not answer costs tens of seconds a look-up.
echo 'nameserver 127.0.0.1' > "$1/resolv.conf"
target=$(readlink -m /etc/resolv.conf)
if [ -e "$target" ]; then mount --bind "$1/resolv.conf" "$target"
else mkdir -p "$(dirname "$target")"; cp "$1/resolv.conf" "$target"; fi
hostname "$2"
ip link set lo up
touch "$1/ready"
exec sleep infinity
"""


class Host:
    """Owned by a Lab. `kind` is one of daemon.kind_of(): what answers at /var/run/docker.sock."""

    def __init__(self, lab, number, kind):
        self.lab = lab
        self.number = number
        self.name = f"host{number}"
        self.directory = pathlib.Path(lab.directory) / f"h{number}"
        self.address = lab.network.address(number)
        self.environment = processes.clean_environment(lab.directory)
        self.kind = kind
        self.daemon = daemon_of(self)
        self.agents = []
        self.net_program = lab.program("dockherd-net")

    @property
    def init(self):
        """The host's first process, in the caller's numbering; None while it is off."""
        return processes.recall(self._init_file)

    @property
    def _init_file(self):
        return self.directory / "init.pid"

    @property
    def disk(self) -> Disk:
        """Holds the data of its daemon and the state of its agents."""
        assert self.lab.disks, "this needs Lab(disks=True)"
        return Disk(self.directory / "data")

    @property
    def net(self):
        return f"/proc/{self.init}/ns/net"

    # Power ------------------------------------------------------------------------------------

    def begin_on(self):
        """Boots the host as far as its namespaces."""
        self.directory.mkdir(parents=True, exist_ok=True)
        if self.lab.disks and not self.disk.folder.exists():
            self.disk.format()
        (self.directory / "ready").unlink(missing_ok=True)
        with open(self.directory / "console", "ab") as console:
            outer = subprocess.Popen(
                ["unshare", "--net", "--mount", "--uts", "--ipc", "--pid", "--fork",
                 "--mount-proc", "--propagation", "private", "--kill-child=KILL",
                 "tini", "-g", "--", "sh", "-c", INIT, "init", str(self.directory), self.name],
                env=self.environment, cwd="/", start_new_session=True,
                stdin=subprocess.DEVNULL, stdout=console, stderr=console)
        until(lambda: (self.directory / "ready").exists() or outer.poll() is not None, 30,
              what=f"{self.name} boots")
        init = processes.first_child(outer.pid)
        if init is None:
            raise RuntimeError((self.directory / "console").read_text())
        processes.remember(self._init_file, init)
        self.lab.network.plug(self.number, init, self.lab.static_neighbours)
        if self.lab.linked and isinstance(self.daemon, Dockerd):
            self.start_net(self.net_program)  # Before Docker, as in the package.
            self.start_proxy()
        if self.daemon:
            self.daemon.start()

    def finish_on(self):
        """Waits until the daemon of a host that begin_on() booted can be used."""
        if self.daemon:
            self.daemon.wait_until_up()

    def on(self):
        if self.init is not None:
            return
        self.begin_on()
        self.finish_on()

    def off(self):
        """A power cut: everything in the host ends at once, and its peers hear nothing. In a lab with disks it loses unsynced writes."""
        init = self.init
        if init is None:
            return
        self.lab.network.silence(self.number)
        if self.lab.disks:
            self.disk.lose_power()
        outer = processes.parent_of(init)
        processes.send_signal(init, signal.SIGKILL)

        def is_off() -> bool:
            thaw_below(f"{self.lab.directory.name}-h{self.number}")
            return not processes.is_running(init)

        until(is_off, 30, what=f"{self.name} goes off")
        if outer:
            until(lambda: not processes.is_running(outer), 30, what=f"{self.name} goes off")
        self._init_file.unlink(missing_ok=True)
        for agent in self.agents:
            agent.reap()
        self.lab.network.unplug(self.number)
        if self.lab.disks:
            self.disk.recover()

    def shut_down(self) -> None:
        """In systemd's order: the agent, the daemon, the disk."""
        for agent in self.agents:
            agent.stop()
        self.daemon.stop()
        self.disk.sync()
        self.off()

    def reinstall(self) -> None:
        """Leaves it off, with its name and address and an empty disk."""
        self.off()
        self.disk.format()
        shutil.rmtree(self.directory / "net-state", ignore_errors=True)

    def restore(self, snapshot: pathlib.Path) -> None:
        """Leaves it off, with its disk as it was at Disk.snapshot()."""
        self.off()
        self.disk.restore(snapshot)

    def pause(self):
        """Freezes every process of the host."""
        processes.freeze(*processes.in_pid_namespace(self.init))

    def resume(self):
        for pid in reversed(processes.in_pid_namespace(self.init)):
            processes.thaw(pid)

    # Cable ------------------------------------------------------------------------------------

    def cut(self):
        self.lab.network.cut(self.number)

    def heal(self):
        self.lab.network.heal(self.number)

    def limit(self, megabits: int | None) -> None:
        """What the host may send in a second; None: as much as it can."""
        self.run("tc", "qdisc", "del", "dev", "eth0", "root", check=False)
        if megabits:
            self.run("tc", "qdisc", "add", "dev", "eth0", "root", "tbf", "rate", f"{megabits}mbit",
                     "burst", "128k", "latency", "50ms")

    def set_mtu(self, mtu: int) -> None:
        """Of its link, at both ends."""
        self.lab.network.ip(f"link set port{self.number} mtu {mtu}")
        self.run("ip", "link", "set", "eth0", "mtu", str(mtu))

    def sent(self) -> int:
        """The bytes that it has sent so far."""
        counters = pathlib.Path(f"/proc/{self.init}/net/dev").read_text(encoding="ascii")
        return int(counters.partition("eth0:")[2].split()[8])

    def ignore(self, other):
        """A one-way partition: what `other` sends is dropped here."""
        self.run("iptables", "-I", "INPUT", "-s", other.address, "-j", "DROP")

    def listen_to(self, other):
        self.run("iptables", "-D", "INPUT", "-s", other.address, "-j", "DROP")

    # Commands ---------------------------------------------------------------------------------

    def _enter(self, command):
        return ["nsenter", "-t", str(self.init), "-m", "-u", "-i", "-n", "-p", "--",
                *map(str, command)]

    def run(self, *command, check=True, stdin=None, timeout=60):
        """Runs a command inside; returns a CompletedProcess with text output."""
        return processes.run(self._enter(command), stdin=stdin, check=check, timeout=timeout,
                             env=self.environment, cwd="/")

    def spawn(self, *command, log, more_environment=None, stdin=subprocess.DEVNULL, pass_fds=()):
        """Starts a long-lived command inside. Returns (Popen of the wrapper, pid of the command)."""
        with open(log, "ab") as output:
            wrapper = subprocess.Popen(
                self._enter(command), env={**self.environment, **(more_environment or {})},
                cwd="/", start_new_session=True, stdin=stdin, stdout=output, stderr=output, pass_fds=pass_fds)
        pid = processes.first_child(wrapper.pid)
        return wrapper, pid

    @property
    def docker_socket(self):
        return self.directory / "docker.sock"

    def docker(self, *arguments, check=True, timeout=60):
        """Debian's docker command against this host's daemon; returns its standard output."""
        return self._docker(arguments, check, timeout).stdout.strip()

    def _docker(self, arguments, check, timeout):
        command = ["/usr/bin/docker", "-H", f"unix://{self.docker_socket}", *map(str, arguments)]
        environment = {**self.environment, **self.daemon.for_clients}
        return processes.run(command, check=check, timeout=timeout, env=environment)

    def refusal(self, *arguments: object) -> str:
        """The message with which this host's own daemon refuses a docker command, with the line's end."""
        result = self._docker(arguments, check=False, timeout=60)
        message = result.stderr.removeprefix("Error response from daemon: ")
        assert result.returncode != 0 and message.strip(), result
        return message

    def container_address(self, container):
        """The container's IPv4 address on the host's default bridge; "" with --network none."""
        found = json.loads(self.docker("inspect", container))[0]
        return found["NetworkSettings"]["IPAddress"]

    def containers(self) -> list[dict[str, Any]]:
        """All that its daemon lists. Asked without the docker command, which takes fifty times as long."""
        status, body = ask(self.docker_socket, "GET", "/containers/json?all=1")
        assert status == 200, body
        return json.loads(body)

    def remove_containers(self):
        if ids := [entry["Id"] for entry in self.containers()]:
            self.docker("rm", "-f", *ids)

    # Daemon and agents ------------------------------------------------------------------------

    def crash_dockerd(self):
        self.daemon.crash()

    def restart_dockerd(self):
        if self.daemon.pid is not None:
            self.daemon.stop()
        self.daemon.start()
        self.daemon.wait_until_up()

    def start_net(self, program: pathlib.Path) -> None:
        """Starts dockherd-net, by which an agent connects this host's networks with other hosts', in place of
        one that runs."""
        socket, pid_file = "/run/dockherd-net.sock", self.directory / "net.pid"
        if running := processes.recall(pid_file):
            processes.send_signal(running, signal.SIGTERM)
            until(lambda: not processes.is_running(running), 30, what="dockherd-net ends")
            self.run("rm", "-f", socket)
        self.net_program = program
        state = self.directory / "net-state"
        state.mkdir(exist_ok=True)
        processes.remember(pid_file, self.spawn("env", f"STATE_DIRECTORY={state}", program, "--socket", socket,
                                                log=self.directory / "net.log")[1])
        until(lambda: self.run("test", "-S", socket, check=False).returncode == 0, 30,
              what=f"dockherd-net of {self.name}")

    @property
    def proxy(self) -> int | None:
        """The process that serves names and ports for the agent."""
        return processes.recall(self.directory / "proxy.pid")

    def start_proxy(self) -> None:
        """Does nothing where the lab's programs are those of a release that has none."""
        wrapper, pid = self.spawn(self.lab.program("dockherd"), "proxy", log=self.directory / "proxy.log")
        socket = pathlib.Path(f"/proc/{self.init}/root", "run/dockherd-proxy.sock")
        until(lambda: socket.exists() or wrapper.poll() is not None, 30, what=f"the proxy of {self.name}")
        if wrapper.poll() is None:
            processes.remember(self.directory / "proxy.pid", pid)

    def agent(self, **settings):
        """A new agent beside the daemon, not started yet. See Agent."""
        agent = Agent(self, **settings)
        self.agents.append(agent)
        return agent
