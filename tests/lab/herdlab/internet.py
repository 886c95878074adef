"""Hosts of a lab as they are on the Internet: with a single public address, or behind a router with NAT.

The lab's switch stands for the Internet. Its addresses are from 203.0.113.0/24, which is reserved for documentation, and
which nothing outside of the lab has a route to.
"""

from .host import Host


def public_address(host: Host) -> str:
    """Its own, or its router's."""
    return f"203.0.113.{10 + host.number}"


def make_public(host: Host) -> None:
    """Gives it one address, in a subnet of its own, as Hetzner and Google do."""
    host.address = public_address(host)
    host.run("ip", "-batch", "-", stdin=f"addr flush dev eth0\naddr add {host.address}/32 dev eth0\nroute add default dev eth0\n")


class Router:
    """Puts a host behind a NAT. It ends with the host. With `forwards` all that comes for its address goes to the host, as on
    AWS. Else the host can only call out, as at home."""

    def __init__(self, host: Host, forwards: bool = False) -> None:
        self._host = host
        self.address = public_address(host)
        host.address = f"192.168.{host.number}.2"
        host.run("sh", "-ec", "touch /run/router; unshare --net=/run/router true")
        host.run("ip", "-batch", "-", stdin="link set eth0 name wan netns /run/router\n"
                 "link add eth0 type veth peer name lan netns /run/router\n"
                 f"addr add {host.address}/24 brd + dev eth0\nlink set eth0 up\nroute add default via 192.168.{host.number}.1\n")
        self.run("ip", "-batch", "-", stdin=f"link set wan up\nlink set lan up\naddr add 192.168.{host.number}.1/24 dev lan\n"
                                            f"addr add {self.address}/24 dev wan\n")
        self.run("sysctl", "-qw", "net.ipv4.ip_forward=1")
        self.run("iptables", "-t", "nat", "-A", "POSTROUTING", "-o", "wan", "-j", "MASQUERADE")
        if forwards:
            self.run("iptables", "-t", "nat", "-A", "PREROUTING", "-i", "wan", "-j", "DNAT", "--to", host.address)
        else:
            self.run("iptables", "-A", "INPUT", "-j", "DROP")

    def run(self, *command: str, stdin: str | None = None) -> None:
        self._host.run("nsenter", "--net=/run/router", *command, stdin=stdin)

    def set_mtu(self, inside: int, outside: int) -> None:
        """Of the host's link, and of the line to the Internet, which the host does not see."""
        self._host.run("ip", "link", "set", "eth0", "mtu", str(inside))
        self.run("ip", "-batch", "-", stdin=f"link set lan mtu {inside}\nroute replace 203.0.113.0/24 dev wan mtu {outside}\n")

    def renumber(self, address: str) -> None:
        """The provider gives it another address."""
        self.run("ip", "-batch", "-", stdin=f"addr del {self.address}/24 dev wan\naddr add {address}/24 dev wan\n")
        self.address = address


def open_only(host: Host, udp_port: int, strangers: list[str]) -> None:
    """A provider's firewall: of what others than `strangers` send, only that port gets in, and word of packets that were too long."""
    passes = "".join(f"ip saddr {each} accept\n" for each in strangers)
    host.run("nft", "-f", "-", stdin="table ip provider {\nchain ingress {\ntype filter hook prerouting priority -350\n"
             f'iifname != "eth0" accept\n{passes}udp dport {udp_port} accept\nicmp type destination-unreachable accept\ndrop\n}}\n}}\n')
