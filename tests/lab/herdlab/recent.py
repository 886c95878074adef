"""Debian 13's Docker beside this machine's older one: a system of its own, which daemons of hosts and
clients enter. It is created by debootstrap when it is first needed, and kept in the cache."""

import functools
import hashlib
import os
import pathlib

from . import processes
from .cache import cached
from .debian import bootstrap, mirror

SUITE = os.environ.get("DOCKHERD_LAB_SUITE", "trixie")
PACKAGES = ("ca-certificates", "iproute2", "iptables", "procps", "kmod", "docker.io", "docker-cli",
            "docker-buildx", "docker-compose", "restic")
MACHINE = "/machine"  # Where that system has this machine's files.
# $1: the system, $2: a folder that is to be seen there at its own path, $3: where to work. What follows is run.
ENTER = f"""
system=$1 shared=$2 where=$3; shift 3
mount --bind "$system" "$system"; mount --make-private "$system"; cd "$system"
mkdir -p old .{MACHINE}
mount -t proc proc proc; mount --rbind /sys sys; mount --rbind /dev dev; mount --rbind /run run
mount --bind -o ro / .{MACHINE}; mount --rbind /tmp tmp; mkdir -p ".$shared"; mount --rbind "$shared" ".$shared"
[ -e "$shared/resolv.conf" ] || echo 'nameserver 127.0.0.1' > "$shared/resolv.conf"
mount --bind "$shared/resolv.conf" etc/resolv.conf
[ ! -d "$shared/etc-docker" ] || {{ mkdir -p etc/docker; mount --bind "$shared/etc-docker" etc/docker; }}
pivot_root . old; umount --lazy /old; mount --make-rshared /
cd "$where"; exec "$@"
"""


@functools.cache
def system() -> pathlib.Path:
    """The folder of the system."""
    url, _ = mirror()
    name = hashlib.sha256(f"{url} {PACKAGES}".encode()).hexdigest()[:12]
    return cached(f"lab/{SUITE}-{name}", lambda folder: bootstrap(SUITE, PACKAGES, folder))


def entered(shared, where, *command):
    """The command as one that runs in the system, in a mount namespace of its own. `shared` is a folder
    that it sees at the same path, as Path."""
    return ["unshare", "--mount", "--propagation", "private", "sh", "-euc", ENTER, "enter",
            str(system()), str(shared), str(where), *map(str, command)]


class RecentClient:
    """Debian 13's docker command with buildx and compose, asking the address given. Its files are below
    `directory`, which it sees at that path."""

    def __init__(self, directory, docker_host):
        self.directory = pathlib.Path(directory)
        self._environment = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": str(self.directory),
                             "LANG": "C.UTF-8", "DOCKER_HOST": docker_host}

    def __call__(self, *arguments, where=".", check=True, stdin=None, timeout=180, **environment):
        """`docker ARGUMENTS` in a folder of the directory; returns a CompletedProcess with text."""
        return self._run(where, ["docker", *arguments], stdin=stdin, check=check, timeout=timeout,
                         env={**self._environment, **environment})

    def shell(self, script, where=".", timeout=180):
        """What the script writes, run by that system's sh."""
        return self._run(where, ["sh", "-c", script], check=True, timeout=timeout,
                         env=self._environment).stdout

    def _run(self, where, command, **settings):
        return processes.run(entered(self.directory, self.directory / where, *command), cwd="/", **settings)
