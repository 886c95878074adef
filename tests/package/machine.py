"""A Debian machine with systemd as its first process, in a container of a lab's daemon."""

import pathlib

from herdlab import processes, until
from herdlab.host import Host

# By the kernel's numbers: what systemd needs to give services namespaces, limits and users.
CAPABILITIES = {12: "NET_ADMIN", 19: "SYS_PTRACE", 21: "SYS_ADMIN", 23: "SYS_NICE",
                24: "SYS_RESOURCE"}
# systemd keeps its groups in this hierarchy and needs no other.
GROUPS = "/sys/fs/cgroup/systemd"
BOOT = ("--stop-signal", "SIGRTMIN+3", "--security-opt", "seccomp=unconfined",
        "--tmpfs", "/run", "--tmpfs", "/run/lock", "--tmpfs", "/tmp", "-v", f"{GROUPS}:{GROUPS}:rw",
        "--device", "/dev/net/tun", "--sysctl", "net.ipv6.conf.default.disable_ipv6=0",
        "-e", "SYSTEMD_PROC_CMDLINE=systemd.unified_cgroup_hierarchy=0 "
              "systemd.legacy_systemd_cgroup_controller=1")
# systemd would mount the controllers of cgroup v1 that this machine has not. Every process of the machine is then in a
# hierarchy that other daemons cannot find, and their containers have no stats. So it sees only those that are mounted.
INIT = "awk '$2 != 0' /proc/cgroups >/run/cgroups; mount --bind /run/cgroups /proc/cgroups; exec /sbin/init"
# A daemon without containers of its own, at the usual place.
DOCKER_UNIT = """
[Service]
ExecStart=/usr/local/bin/fake_dockerd --socket /run/docker.sock --name machine --containers 2
Group=docker
UMask=0007
[Install]
WantedBy=multi-user.target
"""
# Sanitizers look for leaks at the end, by calls that the unit forbids.
SANITIZED = "[Service]\nEnvironment=ASAN_OPTIONS=detect_leaks=0\n"


def capabilities():
    """Those of CAPABILITIES that this machine can give."""
    with open("/proc/self/status", encoding="utf-8") as file:
        bounding = next(int(line.split()[1], 16) for line in file if line.startswith("CapBnd"))
    return [f"--cap-add={name}" for number, name in CAPABILITIES.items() if bounding >> number & 1]


class System:
    """A container of `host` that has booted from `image` when this returns. It ends with its host."""

    def __init__(self, host: Host, name: str, image: str, *options: str) -> None:
        self._host = host
        self.name = name
        host.docker("run", "-d", "--name", name, "--hostname", name, *options, *BOOT, *capabilities(), image, "sh", "-ec", INIT)
        until(lambda: self.run("systemctl is-system-running", check=False).stdout.strip()
              in ("running", "degraded"), 60, what="the machine boots", interval=0.2)

    def run(self, command, check=True, timeout=60, stdin=None):
        """Runs a line of shell as root, in root's home; returns a CompletedProcess."""
        interactive = ["-i"] if stdin is not None else []
        return processes.run(
            ["/usr/bin/docker", "-H", f"unix://{self._host.docker_socket}", "exec", *interactive,
             "-w", "/root", "-e", "DEBIAN_FRONTEND=noninteractive", self.name, "bash", "-c", command],
            stdin=stdin, check=check, timeout=timeout, env=self._host.environment)

    def put(self, source, target):
        self._host.docker("cp", source, f"{self.name}:{target}")

    def write(self, path, text):
        self.run(f"mkdir -p {pathlib.PurePath(path).parent} && cat > {path}", stdin=text)

    def service(self, name):
        """A property of the agent's unit, as systemctl names it."""
        return self.run(f"systemctl show dockherd --value -p {name}").stdout.strip()

    def journal(self):
        return self.run("journalctl --no-pager -o cat -u dockherd", check=False).stdout


class Machine(System):
    """Of the image "system", with a fake Docker daemon. On a `network` others find it by its name."""

    def __init__(self, host, fake_dockerd, name="machine", network="bridge"):
        super().__init__(host, name, "system", "--network", network)
        self.put(fake_dockerd, "/usr/local/bin/fake_dockerd")
        self.write("/etc/systemd/system/docker.service", DOCKER_UNIT)
        self.write("/etc/systemd/system/dockherd.service.d/test.conf", SANITIZED)
        self.run("groupadd --system docker && systemctl enable --now docker")
