"""Hosts with a firewall: the herd's rules come back, the host's own rules hold, and doctor says what is dropped."""

import json
import select
import socket
from collections.abc import Iterator

import pytest

from herdlab import until
from herdlab.host import Host
from linked_herd import ECHO, LinkedHerd, machines_programs

# What the hosts need of each other, and nothing of what happens inside of one.
BETWEEN_HOSTS = {"udp": "5670, 7401", "tcp": "8080, 7400-7409"}
NFTABLES = ("table inet filter {\nchain input {\ntype filter hook input priority 0; policy drop\n"
            'ct state established,related accept\niifname "lo" accept\n'
            + "".join(f"{protocol} dport {{ {ports} }} accept\n" for protocol, ports in BETWEEN_HOSTS.items()) + "}\n}\n")
UFW = ("cp -a /etc/ufw /run/ufw && mount --bind /run/ufw /etc/ufw && sed -i 's/^LOGLEVEL=.*/LOGLEVEL=off/' /etc/ufw/ufw.conf && "
       "sed -i '/-m rt /d; /-m hl /d' /etc/ufw/before6.rules && "  # Not every kernel has these matches.
       "sed 's/^IPT_SYSCTL=.*//' /etc/default/ufw > /run/ufw.default && mount --bind /run/ufw.default /etc/default/ufw && "
       + "".join(f"ufw allow {ports.replace(' ', '').replace('-', ':')}/{protocol} && " for protocol, ports in BETWEEN_HOSTS.items())
       + "ufw --force enable")


@pytest.fixture(scope="module")
def herd(tmp_path_factory: pytest.TempPathFactory) -> Iterator[LinkedHerd]:
    """The first host has the servers; the second has a client, and the firewall."""
    directory = tmp_path_factory.mktemp("firewalls")
    made = LinkedHerd(directory, 2, key=True, conf={"agentsPort": 7400}, cluster="bus: {ports: 7401-7409}\n")
    made.docker("network", "create", "shop")
    made.serve(made.hosts[0], "web", "-p", "9090:80", "-l", "dockherd.http=shop.example.org")
    made.run(made.hosts[0], "echo", "-p", "9053:53/udp", *machines_programs(made.hosts[0]), command=("/usr/bin/python3", "-c", ECHO))
    made.serve(made.hosts[1], "client")
    until(lambda: works(made) == ALL, 30)
    yield made
    made.close()


ALL = {"out", "in", "port", "name", "datagram"}


def get(host: Host, url: str, *options: str) -> str:
    return host.run("curl", "-sm", "1", *options, url, check=False).stdout.strip()


def is_echoed(address: str, port: int) -> bool:
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sender:
        sender.sendto(b"ping", (address, port))
        return bool(select.select([sender], [], [], 0.5)[0]) and sender.recv(99) == b"ping back"


def works(herd: LinkedHerd) -> set[str]:
    first, second = herd.hosts
    tried = {"datagram": is_echoed(second.address, 9053), "out": herd.fetch("client", "http://web/", 1) == "web", "in": herd.fetch("web", "http://client/", 1) == "client",
             "port": get(first, f"http://{second.address}:9090/") == "web",
             "name": get(first, f"http://{second.address}/", "-H", "Host: shop.example.org") == "web"}
    return {what for what, does in tried.items() if does}


def firewall_advice(herd: LinkedHerd) -> list[tuple[str, str]]:
    said = herd.hosts[0].run(herd.lab.program("dockherd"), "doctor", "--format", "json", check=False).stdout
    return [(row["Text"], row["Advice"].partition(": ")[2]) for row in map(json.loads, said.splitlines()) if row["Check"] == "firewall"]


@pytest.mark.parametrize("rule, closed", [
    ("-i eth0 ! -s 192.0.2.0/24 -j DROP", {"port", "name", "datagram"}),
    ("-i eth0 -p tcp -m conntrack --ctorigdstport 9090 -j REJECT", {"port"}),
    ("-i eth0 -o br-+ -p tcp -d WEB --dport 80 -j DROP", {"port"}),
    ("-i eth0 -p udp --dport 53 -j DROP", {"datagram"}),
])
def test_a_rule_in_docker_user_holds_for_other_hosts_ports(herd: LinkedHerd, rule: str, closed: set[str]) -> None:
    second = herd.hosts[1]
    words = rule.replace("WEB", herd.address("web")).split()
    second.run("iptables", "-I", "DOCKER-USER", *words)
    try:
        until(lambda: "DOCKHERD-PORTS" in second.run("iptables", "-t", "mangle", "-S", "INPUT").stdout, 10)
        until(lambda: works(herd) == ALL - closed, 20)
    finally:
        second.run("iptables", "-D", "DOCKER-USER", *words)
    until(lambda: "DOCKHERD-PORTS" not in second.run("iptables", "-t", "mangle", "-S", "INPUT").stdout, 10)


@pytest.mark.long  # Unit tests have what doctor reads from a firewall.
@pytest.mark.parametrize("program", ["nftables", pytest.param("ufw", marks=pytest.mark.long)])  # nftables has the same steps.
def test_doctor_names_what_the_firewall_drops_and_its_commands_let_it_in(herd: LinkedHerd, program: str) -> None:
    second = herd.hosts[1]
    if program == "ufw":
        second.run("sh", "-c", UFW)
    else:
        second.run("nft", "-f", "-", stdin=NFTABLES)
    try:
        assert not works(herd) & {"out", "port", "name"}
        taken = set()

        def mended() -> bool:
            for text, commands in firewall_advice(herd):
                if text.startswith(f"{program} on host2 drops") and commands not in taken:
                    taken.add(commands)
                    second.run("sh", "-c", commands)
            return works(herd) == ALL

        until(mended, 90, interval=1)
    finally:
        second.run("sh", "-c", "ufw disable" if program == "ufw" else "nft delete table inet filter")


def test_a_table_that_is_flushed_just_after_its_change_comes_back(herd: LinkedHerd) -> None:
    second = herd.hosts[1]
    flushing = ('#!/bin/sh\n[ "$1" = -f ] || exec /run/nft "$@"\nrules=$(cat)\necho "$rules" | /run/nft "$@" || exit\n'
                'case $rules in *dockherd_names*) rm /run/flush 2>/dev/null && /run/nft delete table inet dockherd_names;; esac\nexit 0\n')
    second.run("sh", "-c", 'cp /usr/sbin/nft /run/nft && printf %s "$0" > /run/flushing && chmod +x /run/flushing && '
               "touch /run/flush && mount --bind /run/flushing /usr/sbin/nft", flushing)
    try:
        herd.docker("network", "create", "blog")
        herd.run(second, "blog", network="blog")
        until(lambda: second.run("test", "-e", "/run/flush", check=False).returncode != 0, 30)
        until(lambda: herd.fetch("client", "http://web/") == "web", 20)
    finally:
        second.run("umount", "--lazy", "/usr/sbin/nft")


def test_the_rules_come_back_after_a_flush_also_without_an_agent(herd: LinkedHerd) -> None:
    second = herd.hosts[1]
    ours = {line for line in second.run("nft", "list", "tables").stdout.splitlines() if "dockherd" in line}
    herd.agents[1].kill()
    second.run("nft", "flush", "ruleset")
    until(lambda: set(second.run("nft", "list", "tables").stdout.splitlines()) >= ours, 10)
    assert second.docker("exec", "client", "timeout", "5", "wget", "-qO-", "http://web/") == "web"
    assert get(herd.hosts[0], f"http://{second.address}:9090/") == "web"
    herd.agents[1].start()
    until(lambda: any(text.startswith("Docker's own firewall rules on host2") for text, _ in firewall_advice(herd)), 30, interval=0.5)
