"""What containers cannot show: the units on Debian's kernel, with its WireGuard, cgroup v2 and AppArmor; firewalld; and a boot.
Run it on a machine that has nothing else to do."""

import dataclasses
import re
from collections.abc import Iterator

import pytest

from herdlab import Lab, until
from herdlab.agent import find_binaries
from herdlab.host import Host
from packages import packaged
from virtual_machines import VirtualMachine

HERD = "docker -H unix:///run/dockherd.sock"
IMAGE = "mkdir -p image/bin && cp /bin/busybox image/bin && echo hello >image/index.html && tar -C image -c . | docker import - busybox"
NFTABLES = ("flush ruleset; table inet wall { chain incoming { type filter hook input priority 0; policy drop; "
            "ct state established,related accept; iifname lo accept; tcp dport 22 accept; }; }")


@dataclasses.dataclass
class Site:
    """The first machine has nftables and a web server, the second firewalld and a client."""
    laptop: Host
    first: VirtualMachine
    second: VirtualMachine

    def dockherd(self, *arguments: object, check: bool = True) -> str:
        own = self.laptop.directory
        return str(self.laptop.run("env", f"HOME={own}", f"PATH={own}:/usr/bin:/bin", self.laptop.lab.program("dockherd"), *arguments,
                                   check=check, timeout=1800).stdout)

    def wait_until_served(self) -> None:
        until(lambda: self.second.run("docker exec client /bin/busybox timeout 20 /bin/busybox wget -qO- http://web/", check=False).stdout
              == "hello\n", 300, what="by name", interval=2)
        until(lambda: self.laptop.run("curl", "-sm", "10", f"http://{self.second.address}:9090/", check=False).stdout == "hello\n", 300,
              what="by the other host's port", interval=2)


@pytest.fixture(scope="module")
def site() -> Iterator[Site]:
    package = packaged(find_binaries())[".deb"]
    with Lab() as lab:
        laptop = lab.up(1, daemon="none")[0]
        made = Site(laptop, VirtualMachine(laptop, 1), VirtualMachine(laptop, 2))
        for machine in (made.first, made.second):
            machine.wait_until_booted()
            machine.run(IMAGE)
        made.first.run(f"echo '{NFTABLES}' >/etc/nftables.conf && systemctl enable --now nftables && systemctl restart docker")
        made.second.run("systemctl enable --now firewalld && firewall-cmd --state && systemctl restart docker")
        said = made.dockherd("host", "add", "--yes", "--package", package, f"root@{made.first.address}", f"root@{made.second.address}")
        assert "nft 'insert rule inet wall incoming" in said and "firewall-cmd" in said and "vm2: in the herd, and its containers reach" in said
        run = f"{HERD} run -d --init --restart always --network shop"
        made.first.run(f"{HERD} network create shop && "
                       f"{run} -e constraint:node==vm1 --name web -p 9090:80 busybox /bin/busybox httpd -f -h / && "
                       f"{run} -e constraint:node==vm2 --name client --memory 64m busybox /bin/busybox sleep 3600")
        yield made


def test_the_herd_works_by_the_kernels_wireguard_and_with_cgroup_v2(site: Site) -> None:
    site.wait_until_served()
    assert "wireguard" in site.first.run("ip -d link show dockherd0").stdout.split()
    assert site.second.run("docker exec client /bin/busybox cat /sys/fs/cgroup/memory.max").stdout == f"{64 << 20}\n"


def test_a_service_sees_the_addresses_of_its_callers_and_clients(site: Site) -> None:
    site.first.run(f"{HERD} swarm init && {HERD} service create -d --no-resolve-image --init --name logging --network shop -p 9091:80 "
                   "--constraint node.hostname==vm2 busybox /bin/busybox httpd -vf -h /")
    until(lambda: site.second.run("docker exec client /bin/busybox timeout 20 /bin/busybox wget -qO- http://logging/", check=False).stdout, 300, interval=2)
    caller = site.second.run("docker inspect -f '{{.NetworkSettings.Networks.shop.IPAddress}}' client").stdout.strip()

    def logged_addresses() -> set[str]:
        for machine in (site.first, site.second):
            site.laptop.run("curl", "-sm", "10", f"http://{machine.address}:9091/", check=False)
        return set(re.findall(r"\d+\.\d+\.\d+\.\d+", site.first.run(f"{HERD} service logs --raw logging 2>&1").stdout))

    # A new port is served through the proxy until dockherd-net has added its rule for local tasks.
    until(lambda: logged_addresses() == {caller, "10.99.0.1", "192.0.0.8"}, 120, interval=2)
    site.first.run(f"{HERD} service rm logging")


def test_names_and_ports_outlive_the_agent_and_a_reload_of_firewalld(site: Site) -> None:
    site.second.run("systemctl stop dockherd.socket dockherd.service && firewall-cmd --reload")
    try:
        site.wait_until_served()
    finally:
        site.second.run("systemctl start dockherd.socket dockherd.service")


def test_all_is_back_after_a_boot(site: Site) -> None:
    for machine in (site.first, site.second):
        before = machine.run("cat /proc/sys/kernel/random/boot_id; systemctl reboot", check=False).stdout
        until(lambda machine=machine, before=before: machine.run("cat /proc/sys/kernel/random/boot_id", check=False).stdout not in ("", before),
              900, what=f"{machine.name} boots", interval=3)
    site.wait_until_served()
    said = site.dockherd("doctor", check=False)
    assert "every host sees all others" in said and "problem" not in said, said


def test_bridge_netfilter_is_loaded_without_filtering_other_bridges(site: Site) -> None:
    """The machine has an old Docker, so a script gives the version of a new one."""
    site.first.run("mkdir new && printf '#!/bin/sh\\necho Docker version 28.0.1, build 1' >new/dockerd && chmod +x new/dockerd")
    for path, expected in (("$PWD/new:$PATH", "0"), ("$PATH", "1")):
        loading = f"rmmod br_netfilter && PATH={path} $(dpkg -L dockherd | grep load-bridge-netfilter)"
        assert site.first.run(f"{loading} && sysctl -n net.bridge.bridge-nf-call-iptables").stdout.strip() == expected
