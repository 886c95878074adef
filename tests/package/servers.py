"""Bare servers as people rent them: systemd and sshd, without Docker. Each is a container of a lab's daemon. A folder in it
stands for Debian's mirror."""

import hashlib
import pathlib
import tempfile

from herdlab import processes
from herdlab.cache import cached
from herdlab.debian import bootstrap, mirror
from herdlab.host import Host
from machine import System

BARE = ("systemd-sysv", "dbus", "openssh-server", "sudo", "iproute2", "procps", "curl")
# What is installed later, with all that it needs.
AVAILABLE = ("needrestart", "docker.io", "haproxy", "lego", "restic", "nftables", "wireguard-tools", "wireguard-go", "libczmq4", "libsqlite3-0", "libzmq5", "netbase",
             "ca-certificates", "openssl", "ufw", "firewalld", "busybox-static", "bind9-dnsutils")
# $1: the system, $2: the archive to be written; the others are packages.
STOCK = """
system=$1 archive=$2; shift 2
cp /etc/resolv.conf /etc/hosts "$system/etc/"
chroot "$system" sh -ec 'apt-get -qq update; apt-get -qq install --download-only --no-install-recommends "$@"' stock "$@"
cd "$system"
mkdir srv/mirror
mv var/cache/apt/archives/*.deb srv/mirror
(cd srv/mirror && dpkg-scanpackages . >Packages)
rm -rf var/lib/apt/lists/* var/cache/apt/*.bin etc/apt/sources.list.d/*
echo 'deb [trusted=yes] file:/srv/mirror ./' >etc/apt/sources.list
echo force-unsafe-io >etc/dpkg/dpkg.cfg.d/tests
tar -cf "$archive" .
"""
# Docker has given the container its own part of each hierarchy, to be read only.
FOR_DOCKER = """
mount -o remount,rw /proc/sys
for group in /sys/fs/cgroup/*/; do mount -o remount,bind,rw "$group" 2>/dev/null || true; done
mount --make-rshared /
mountpoint -q /dev/net/tun || chmod 666 /dev/net/tun
mkdir -p /etc/docker /etc/systemd/system/{docker,containerd}.service.d
echo '{"exec-opts": ["native.cgroupdriver=cgroupfs"], "default-cgroupns-mode": "private", "cgroup-parent": "PARENT"}' >/etc/docker/daemon.json
printf '[Service]\\nLimitNOFILE=%s\\nLimitNPROC=\\nLimitCORE=\\nOOMScoreAdjust=0\\n' "$(ulimit -Hn)" |
  tee /etc/systemd/system/{docker,containerd}.service.d/tests.conf >/dev/null
"""
# Makes an image that stands for nginx.
NGINX = ("mkdir -p image/bin && cp /bin/busybox image/bin && echo hello >image/index.html && "
         "tar -C image -c . | docker import -c 'CMD [\"/bin/busybox\", \"httpd\", \"-f\", \"-h\", \"/\"]' - nginx")


def archive_of(suite: str) -> pathlib.Path:
    packages = (*AVAILABLE, *(() if suite == "bookworm" else ("docker-cli",)))
    name = hashlib.sha256(f"{mirror()[0]} {BARE} {packages} {STOCK}".encode()).hexdigest()[:12]

    def make(archive: pathlib.Path) -> None:
        with tempfile.TemporaryDirectory(dir=archive.parent) as folder:
            system = pathlib.Path(folder, "system")
            bootstrap(suite, BARE, system)
            processes.run(["sh", "-euc", STOCK, "stock", system, archive, *packages], timeout=1200)

    return cached(f"lab/server-{suite}-{name}.tar", make)


class Server(System):
    """`suite`: Debian's name of its release. Root and the user `ubuntu`, who has sudo, log in with `key`."""

    def __init__(self, host: Host, name: str, suite: str, address: str, key: pathlib.Path) -> None:
        if not host.docker("images", "-q", suite):
            host.docker("import", archive_of(suite), suite, timeout=300)
        self.address = address
        super().__init__(host, name, suite, "--network", "internet", "--ip", address, "-v", "/var/lib/docker",
                         "--security-opt", "apparmor=unconfined")
        self.run(FOR_DOCKER.replace("PARENT", f"/{pathlib.Path(host.lab.directory).name}-h{host.number}/{name}"))  # The lab removes it.
        self.run("useradd -m ubuntu && echo 'ubuntu ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ubuntu && key=$(cat) && "
                 'for home in /root /home/ubuntu; do mkdir -p $home/.ssh && echo "$key" >$home/.ssh/authorized_keys; done && '
                 "systemctl start ssh", stdin=key.with_suffix(".pub").read_text())


def new_ssh_key(directory: pathlib.Path) -> pathlib.Path:
    processes.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", directory / "id_ed25519"])
    return directory / "id_ed25519"


def laptop_with(package: pathlib.Path, host: Host, key: pathlib.Path) -> Server:
    """The user's own machine, with that package and the docker command. It also makes the servers' network."""
    host.docker("network", "create", "--subnet", "203.0.113.0/24", "internet")
    laptop = Server(host, "laptop", "trixie", "203.0.113.20", key)
    laptop.write(".ssh/id_ed25519", key.read_text())
    laptop.put(package, "/root")
    laptop.run("chmod 600 .ssh/id_ed25519 && echo 'StrictHostKeyChecking accept-new' >.ssh/config && apt-get -qq update && "
               "apt-get -qq install --no-install-recommends ./dockherd_*.deb docker-cli busybox-static", timeout=300)
    return laptop
