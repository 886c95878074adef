"""docs/guides/host-loss.md word for word, on three servers with systemd. One loses its network, and one is shut down."""

import pathlib

import pytest

from herdlab import until
from herdlab.host import Host
from herdlab.network import entered
from name_server import name_server
from pages import script
from servers import NGINX
from test_servers import ADDRESSES, Site, site  # noqa: F401
from working_herd import Listener

pytestmark = pytest.mark.long  # It installs Docker three times. e2e/ingress/test_lost_host_traffic.py has the same without the package.

GATEWAY = "203.0.113.1"


def test_a_site_from_the_guide_survives_its_first_host(site: Site, host: Host, tmp_path: pathlib.Path) -> None:
    def run(commands: str) -> str:
        return str(site.laptop.run(commands, timeout=900).stdout)

    def follow(heading: str, before: str = "") -> str:
        return run(before + script("host-loss.md", heading))

    def resolves_to(*names: str) -> bool:
        return dns.resolve("shop.example.org") == [ADDRESSES[name] for name in names]

    site.follow("Installing", slice(0, 2))
    run("export DOCKER_CONTEXT=herd; " + NGINX)
    follow("Web servers and a database")
    assert "200 OK" in follow("With a load balancer or DNS health checks")
    with entered(host.net):
        provider = Listener(GATEWAY)
    follow("Your own hook")
    run(f"for hook in dns floating-ip; do API_TOKEN=t API_URL={provider.url} sh $hook-hook 192.0.2.1 192.0.2.2; done")
    assert provider.heard == [{"addresses": ["192.0.2.1", "192.0.2.2"]}, {"server": "192.0.2.1"}]
    provider.shutdown()

    with name_server(GATEWAY, tmp_path / "bind", 53, host.net) as dns:
        follow("With DNS updates", f"TSIG_SECRET={dns.key.rpartition(':')[2]}\n")
        until(lambda: resolves_to(*ADDRESSES), 60, interval=0.5)
        until(lambda: " old" in run("dockherd volume ls"), 120, what="the standby has a copy", interval=2)
        home = dict(line.split() for line in run("dockherd volume ls --format '{{.Name}} {{.Host}}'").splitlines())["shop_db"]
        no_ssh = "INPUT -p tcp --dport 22 -j REJECT --reject-with tcp-reset"
        site.servers[home].run(f"iptables -I {no_ssh}")
        assert "run: dockherd failover shop_db" in run(f"dockherd host rm --force --dry-run {home}")
        site.servers[home].run(f"iptables -D {no_ssh}")
        task = site.servers["web1"].run("docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' $(docker ps -qf name=shop_web)")
        client = site.servers["web2"]  # It has a firewall.
        client.run(f"systemd-run -u reader nsenter -n -t $(docker inspect -f '{{{{.State.Pid}}}}' $(docker ps -qf name=shop_web)) "
                   f"bash -c 'cat </dev/tcp/{task.stdout.strip()}/80 2>/run/read'; sleep 1")
        site.servers["web1"].run("iptables -t raw -I PREROUTING -i eth0 -j DROP; iptables -t raw -I OUTPUT -o eth0 -j DROP")
        until(lambda: resolves_to("web2", "home-box"), 60, interval=0.5)
        until(lambda: "reset by peer" in client.run("cat /run/read").stdout, 60, interval=1)
        until(lambda: [follow("Your own commands").count(f"shop_{name}.") for name in ("web", "db", "worker")] == [3, 1, 1], 180, interval=5)
        for name in ("web2", "home-box"):
            assert run(f"curl -fsS -H 'Host: shop.example.org' {ADDRESSES[name]}") == "hello\n"
        site.servers["home-box"].run("systemctl poweroff", check=False)
        until(lambda: resolves_to("web2"), 40, what="the shutdown runs the hook", interval=0.5)
