"""Machines with Debian's own kernel, under qemu's emulation. They are on a bridge in a host of a lab, and have no way out."""

import hashlib
import pathlib
import subprocess
import tempfile

from herdlab import processes, until
from herdlab.cache import cached
from herdlab.debian import bootstrap, mirror
from herdlab.host import Host

# Emulated, a machine would take a quarter of an hour to install these.
PACKAGES = ("linux-image-amd64", "zstd", "systemd-sysv", "udev", "dbus", "apparmor", "systemd-resolved", "openssh-server", "iproute2",
            "procps", "curl", "docker.io", "haproxy", "lego", "nftables", "wireguard-tools", "libczmq4", "libsqlite3-0", "netbase", "ca-certificates",
            "busybox-static", "restic", "bind9-dnsutils", "tzdata", "firewalld")
# $1: the system, $2: the folder for kernel, initrd, disk and key; the others are packages.
PREPARE = """
system=$1 made=$2; shift 2
mount -t proc proc "$system/proc"; mount --rbind /dev "$system/dev"
cd "$system"
cp /etc/resolv.conf /etc/hosts etc/
mkdir -p etc/initramfs-tools/conf.d root/.ssh "$made"
echo MODULES=list >etc/initramfs-tools/conf.d/small
printf '%s\\n' virtio_pci virtio_blk ext4 crc32c_generic >etc/initramfs-tools/modules
printf '#!/bin/sh\\nexit 101\\n' >usr/sbin/policy-rc.d; chmod 755 usr/sbin/policy-rc.d
DEBIAN_FRONTEND=noninteractive chroot . sh -ec 'apt-get -qq update
  apt-get -qq install --no-install-recommends -o Dpkg::Options::=--force-unsafe-io -o Dpkg::Options::=--force-confold "$@"
  apt-get clean; systemctl enable systemd-networkd; systemctl disable firewalld haproxy' prepare "$@"
umount --lazy proc dev
rm -rf usr/sbin/policy-rc.d var/lib/apt/lists/* etc/hostname etc/apt/sources.list var/lib/dbus/machine-id
: >etc/machine-id
echo '127.0.0.1 localhost' >etc/hosts
echo '/dev/vda / ext4 defaults 0 1' >etc/fstab
for n in 1 2; do
  printf '[Match]\\nMACAddress=52:54:00:00:00:0%s\\n[Network]\\nAddress=10.99.0.1%s/24\\nGateway=10.99.0.1\\n' $n $n \\
    >etc/systemd/network/machine$n.network
done
ssh-keygen -q -t ed25519 -N '' -C tests -f "$made/key"; cp "$made/key.pub" root/.ssh/authorized_keys
cp boot/vmlinuz-* "$made/kernel"; cp boot/initrd.img-* "$made/initrd"
mkfs.ext4 -q -d . "$made/disk" 6G
"""


def prepared() -> pathlib.Path:
    suite = mirror()[1]
    packages = (*PACKAGES, *(() if suite == "bookworm" else ("docker-cli",)))

    def make(folder: pathlib.Path) -> None:
        with tempfile.TemporaryDirectory(dir=folder.parent) as work:
            bootstrap(suite, ["ca-certificates"], pathlib.Path(work, "system"))
            processes.run(["unshare", "--mount", "--propagation", "private", "sh", "-euc", PREPARE, "prepare", f"{work}/system", folder,
                           *packages], timeout=1800)

    return cached(f"lab/machine-{suite}-{hashlib.sha256(f'{packages} {PREPARE}'.encode()).hexdigest()[:12]}", make)


class VirtualMachine:
    """Number 1 or 2. It boots in the background, and ends with `host`. There the program `ssh` in the host's directory logs in."""

    def __init__(self, host: Host, number: int) -> None:
        self.host, self.name, self.address = host, f"vm{number}", f"10.99.0.1{number}"
        made, disk = prepared(), host.directory / f"{self.name}.qcow2"
        if number == 1:
            host.run("ip", "-batch", "-", stdin="link add machines up type bridge\naddress add 10.99.0.1/24 dev machines\n")
            (host.directory / "ssh").write_text(
                f'#!/bin/sh\nexec /usr/bin/ssh -F none -i {made}/key -o ConnectTimeout=60 -o KexAlgorithms=curve25519-sha256 -o LogLevel=error '
                f'-o StrictHostKeyChecking=accept-new -o UserKnownHostsFile={host.directory}/known_hosts "$@"\n')
            (host.directory / "ssh").chmod(0o755)
        host.run("ip", "-batch", "-", stdin=f"tuntap add {self.name} mode tap\nlink set {self.name} master machines up\n")
        host.run("qemu-img", "create", "-q", "-f", "qcow2", "-F", "raw", "-b", made / "disk", disk)
        host.spawn("qemu-system-x86_64", "-accel", "tcg", "-m", "1536", "-nodefaults", "-display", "none", "-serial", "stdio",
                   "-kernel", made / "kernel", "-initrd", made / "initrd", "-append", f"root=/dev/vda rw console=ttyS0 systemd.hostname={self.name}",
                   "-drive", f"file={disk},if=virtio,cache=unsafe", "-device", "virtio-rng-pci",
                   "-netdev", f"tap,id=link,ifname={self.name},script=no,downscript=no",
                   "-device", f"virtio-net-pci,netdev=link,mac=52:54:00:00:00:0{number},romfile=", log=host.directory / f"{self.name}.log")

    def run(self, command: str, check: bool = True) -> subprocess.CompletedProcess[str]:
        ended: subprocess.CompletedProcess[str] = self.host.run(self.host.directory / "ssh", f"root@{self.address}", command, check=check, timeout=600)
        return ended

    def wait_until_booted(self) -> None:
        until(lambda: self.run("systemctl is-system-running --wait", check=False).stdout in ("running\n", "degraded\n"), 900,
              what=f"{self.name} boots", interval=3)
