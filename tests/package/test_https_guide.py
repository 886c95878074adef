"""docs/guides/https.md word for word: three bare servers get an application with HTTPS, which is then updated. Pebble is the authority."""

import pathlib

import pytest

from herdlab import until
from herdlab.host import Host
from pages import commands_of
from pebble import Pebble
from servers import NGINX
from test_servers import ADDRESSES, Site, site  # noqa: F401

pytestmark = pytest.mark.long  # It installs Docker three times. e2e/ingress/test_https.py has the same without the package.

HEADING = "From three servers to HTTPS"


def test_the_guide_leads_to_https_and_its_update_loses_no_request(site: Site, host: Host, tmp_path: pathlib.Path) -> None:
    def run(commands: list[str]) -> str:
        return str(site.laptop.run("\n".join(["set -e", "export CURL_CA_BUNDLE=$HOME/root.pem", *commands]), timeout=900).stdout)

    add, *commands = commands_of("https.md", HEADING)
    update = commands.index("echo 'second version' > html/index.html")
    run([add.replace("198.51.100.7", ADDRESSES["web2"]) + " --yes", "export DOCKER_CONTEXT=herd",
         NGINX.replace('"-h", "/"', '"-h", "/usr/share/nginx/html"')])
    with Pebble(f"{host.lab.network.base}.1", tmp_path / "pebble") as pebble:
        # Pebble does not reach the servers' network, but the host that has it.
        host.spawn("busybox", "nc", "-ll", "-p", "80", "-e", "busybox", "nc", ADDRESSES["web2"], "80", log=tmp_path / "relay.log")
        pebble.point("shop.example.org", host.address)
        for server in site.servers.values():
            server.run("cat >/etc/pebble.pem; chmod 644 /etc/pebble.pem", stdin=pathlib.Path(pebble.settings["acmeCa"]).read_text())
        site.laptop.write("root.pem", pebble.root.read_text())
        run([f"echo {ADDRESSES['home-box']} shop.example.org >>/etc/hosts", "dockherd config set acmeCa /etc/pebble.pem",
             f"dockherd config set acmeDirectory {pebble.settings['acmeDirectory']}"])
        assert "first version" in run(commands[:update])
        asks = [f"curl -sSm 5 --resolve shop.example.org:443:{address} https://shop.example.org" for address in ADDRESSES.values()]
        until(lambda: run([f"{ask} || true" for ask in asks]) == "first version\n" * 3, 30, interval=0.5)
        run([f"setsid sh -c 'until [ -e stop ]; do {'; '.join(asks)}; sleep 0.05; done' >requests 2>&1 &"])
        try:
            said = run(["cd shop", *commands[update:]])
        finally:
            answers = run(["touch stop; cat requests"]).splitlines()
        assert "second version" in said and "until 20" in said, said
        assert set(answers) == {"first version", "second version"} and pebble.orders() == 1
