"""What answers at a host's Docker socket: a real dockerd, or the tests' fake one."""

import http.client
import json
import os
import pathlib
import signal
import socket
from typing import Any

from . import image, processes, recent
from .polling import until


class UnixConnection(http.client.HTTPConnection):
    """HTTP over a unix socket."""

    def __init__(self, path, timeout=30):
        super().__init__("docker", timeout=timeout)
        self._path = str(path)

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self._path)


def ask(path, method, target, body=None, headers=None, timeout=30):
    """One request; returns (status, body bytes)."""
    connection = UnixConnection(path, timeout)
    try:
        connection.request(method, target, body=body, headers=headers or {})
        response = connection.getresponse()
        return response.status, response.read()
    finally:
        connection.close()


class _Daemon:
    """Lifecycle: start(), wait_until_up(), then crash() or stop(), and start() again."""

    for_clients: dict[str, str] = {}  # What Debian's docker command needs in its environment.

    def __init__(self, host):
        self._host = host

    @property
    def _pid_file(self):
        return self._host.directory / "daemon.pid"

    @property
    def pid(self):
        """In the caller's numbering; None when it does not run."""
        return processes.recall(self._pid_file) if self._host.init else None

    def start(self):
        self._host.docker_socket.unlink(missing_ok=True)
        self._wrapper, pid = self._host.spawn(*self._command(),
                                              log=self._host.directory / "daemon.log",
                                              more_environment=self._environment())
        processes.remember(self._pid_file, pid)

    def wait_until_up(self, seconds=60):
        def answers():
            if self.pid is None:
                log = (self._host.directory / "daemon.log").read_text(errors="replace")
                raise RuntimeError(f"the daemon of {self._host.name} ended:\n{log[-3000:]}")
            return ask(self._host.docker_socket, "GET", "/_ping", timeout=2)[0] == 200

        until(answers, seconds, what=f"the daemon of {self._host.name} answers")

    def _end(self, number, seconds):
        pid = self.pid
        if pid is None:
            return
        processes.send_signal(pid, number)
        until(lambda: not processes.is_running(pid), seconds, what="the daemon ends")
        if getattr(self, "_wrapper", None):
            self._wrapper.wait(20)
        self._pid_file.unlink(missing_ok=True)

    def crash(self):
        self._end(signal.SIGKILL, 20)

    def stop(self):
        self._end(signal.SIGTERM, 30)

    def pause(self):
        processes.freeze(self.pid)

    def resume(self):
        processes.thaw(self.pid)

    def _environment(self):
        return {}

    def _command(self):
        raise NotImplementedError


class Dockerd(_Daemon):
    """This machine's dockerd on two unix sockets: the usual one inside the host, and one that the caller
    reaches through the file system."""

    def _command(self):
        # What it keeps in /run goes with a power cut, as it does on a real host.
        return ["dockerd", "--data-root", self._host.directory / "data", "--log-level", "warn",
                "-H", "unix:///run/docker.sock", "-H", f"unix://{self._host.docker_socket}",
                "--exec-opt", "native.cgroupdriver=cgroupfs",
                "--cgroup-parent", f"/{self._host.lab.directory.name}-h{self._host.number}",
                "--shutdown-timeout", "2", *self._host.lab.dockerd_flags]

    def _environment(self):
        # Swarm mode must not wait for a registry that is not there.
        return {"DOCKER_SERVICE_PREFER_OFFLINE_IMAGE": "1"}

    def path_of(self, path: object) -> str:
        """The path at which this daemon finds a file or folder of this machine, to mount it."""
        return str(path)

    def version(self) -> dict[str, Any]:
        return json.loads(ask(self._host.docker_socket, "GET", "/version")[1])

    def info(self) -> dict[str, Any]:
        return json.loads(ask(self._host.docker_socket, "GET", "/info")[1])

    @property
    def has_containerd_store(self) -> bool:
        return ["driver-type", "io.containerd.snapshotter.v1"] in self.info()["DriverStatus"]

    def fill_disk(self, folder: str = "") -> None:
        """Leaves 1 MB in a folder of its data until the host goes off; by default in that to which images are loaded."""
        folder = folder or ("containerd/daemon/io.containerd.content.v1.content" if self.has_containerd_store else "tmp")
        pid = self._host.run("pidof", "dockerd").stdout.strip()  # It may have mounts of its own.
        self._host.run("nsenter", "-t", pid, "-m", "mount", "-t", "tmpfs", "-o", "size=1m", "full",
                       self._host.directory / "data" / folder)
        if "containerd" in folder:  # It expects what it has made there at its start.
            self._host.run("nsenter", "-t", pid, "-m", "mkdir", self._host.directory / "data" / folder / "ingest")

    def load(self, archive: bytes) -> None:
        status, body = ask(self._host.docker_socket, "POST", "/images/load?quiet=1", body=archive, timeout=120)
        if status != 200 or b'"error"' in body:
            raise RuntimeError(f"the image could not be loaded: {status} {body!r}")

    def import_busybox(self):
        socket_path = self._host.docker_socket
        if ask(socket_path, "GET", "/images/busybox:latest/json")[0] == 200:
            return
        target = ("/images/create?fromSrc=-&repo=busybox&tag=latest"
                  "&changes=CMD%20%5B%22sleep%22%2C%223600%22%5D")
        status, body = ask(socket_path, "POST", target, body=image.busybox_tar(),
                           headers={"Content-Type": "application/x-tar"})
        if status != 200 or b'"error"' in body:
            raise RuntimeError(f"busybox could not be imported: {status} {body!r}")


class RecentDockerd(Dockerd):
    """Debian 13's, in a system of its own; see recent.py. `environment` is for dockerd."""

    environment: dict[str, str] = {}

    def path_of(self, path: object) -> str:
        return str(path) if str(path).startswith("/tmp/") else f"{recent.MACHINE}{path}"

    def _command(self):
        # Compiling the filter takes a seventh of a container's processor time.
        unconfined = ["--seccomp-profile=unconfined"] if os.environ.get("DOCKHERD_LAB_SECCOMP") == "off" else []
        return recent.entered(self._host.directory, "/", *super()._command(), *unconfined)

    def _environment(self):
        return {**super()._environment(), **self.environment}


class StrictDockerd(RecentDockerd):
    """The same, but it refuses old clients as Docker 29 does."""

    environment = {"DOCKER_MIN_API_VERSION": "1.44"}
    for_clients = {"DOCKER_API_VERSION": "1.44"}


class ContainerdDockerd(RecentDockerd):
    """The same with containerd's image store, as new installations have it."""

    def _command(self):
        settings = self._host.directory / "etc-docker" / "daemon.json"
        settings.parent.mkdir(exist_ok=True)
        given = json.loads(settings.read_text(encoding="utf-8")) if settings.exists() else {}
        settings.write_text(json.dumps({**given, "features": {"containerd-snapshotter": True}}), encoding="utf-8")
        return super()._command()


class GivenDockerd(RecentDockerd):
    """Any other dockerd, run in Debian 13's system. The programs beside it, such as containerd and runc, come
    before that system's own."""

    def _command(self):
        program = pathlib.Path(self.path_of(self._host.kind))
        search = f"PATH={program.parent}:{self._host.environment['PATH']}"
        return recent.entered(self._host.directory, "/", "env", search, program, *Dockerd._command(self)[1:])


class FakeDaemon(_Daemon):
    """The tests' fake_dockerd at the same two paths, by a symbolic link inside the host."""

    def _command(self):
        link = f"ln -sfn {self._host.docker_socket} /run/docker.sock && exec \"$@\""
        return ["sh", "-c", link, "fake", self._host.lab.program("fake_dockerd"),
                "--socket", self._host.docker_socket, "--name", self._host.name]

    def import_busybox(self):
        pass


# What a lab's hosts can have, besides the path of a dockerd.
KINDS: dict[str, type[_Daemon] | None] = {
    "containerd": ContainerdDockerd, "recent": RecentDockerd, "strict": StrictDockerd, "installed": Dockerd,
    "fake": FakeDaemon, "none": None}


def kind_of(name: str | None, default: str = "containerd") -> str:
    """A key of KINDS, or the absolute path of a dockerd. Without a name $DOCKHERD_LAB_DAEMON chooses."""
    name = name or os.environ.get("DOCKHERD_LAB_DAEMON") or default
    if name in KINDS:
        return name
    if os.path.isfile(name) and os.access(name, os.X_OK):
        return os.path.realpath(name)
    raise ValueError(f"no such daemon: {name}; expected the path of a dockerd, or one of {', '.join(KINDS)}")


def daemon_of(host: Any) -> _Daemon | None:
    make = KINDS.get(host.kind, GivenDockerd)
    return make(host) if make else None
