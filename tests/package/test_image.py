"""The image of the agent, on a host with a real Docker daemon, by the page's commands."""

import re

import pytest

from herdlab import client, until
from pages import commands_of


def ask(host, path):
    return client.request("127.0.0.1", 8080, target=path, namespace=host.net)


def test_the_image_serves_the_daemon_whose_socket_it_is_given(host, made):
    load, run, *_ = commands_of("install-by-hand.md", "As a container")
    host.run("sh", "-c", f"cd {made['.tar'].parent} && {load} && {run}")
    until(lambda: ask(host, "/readyz").status == 200, 60, what="the agent in the container is ready")
    names = [entry["Names"] for entry in ask(host, "/containers/json").json]
    assert ["/dockherd", "/host1/dockherd"] in names
    assert host.docker("run", "--rm", "dockherd", "--version").startswith("dockherd ")
    host.docker("stop", "dockherd")
    assert host.docker("inspect", "-f", "{{.State.ExitCode}}", "dockherd") == "0", host.docker("logs", "dockherd")
    host.docker("rm", "dockherd")


def connected_networks(host):
    return host.run("ip", "-br", "link", "show", "type", "vxlan").stdout.splitlines()


@pytest.mark.long  # The test above runs the image, and test_three_hosts.py has a key, TLS and users.
def test_with_key_tls_and_users_it_is_the_packages_herd(host, made, tmp_path):
    """The page's way, with a folder of this test in place of the host's /etc."""
    load, run, copy, function, *again = commands_of("install-by-hand.md", "As a container")
    on_the_host = {"cp dockherd:/etc/dockherd /etc/": f"cp dockherd:/etc/dockherd {tmp_path}/",
                   "-v /etc/dockherd:": f"-v {tmp_path}/dockherd:", "cd /etc/dockherd": f"cd {tmp_path}/dockherd",
                   "--token-file ~/ann.token": "--token-file - < ~/ann.token",
                   # This kernel may have no WireGuard.
                   "--init ": "--init --device /dev/net/tun "}
    settings = [command for command in commands_of("install-by-hand.md", "Three hosts, one herd")
                if not re.match("chown|systemctl|for host|dockherd (nodes|doctor|context)", command)]
    context = next(command for command in commands_of("install-by-hand.md", "Three hosts, one herd") if "context" in command)
    wait = "until dockherd --herd https://localhost:8080 --tls-ca host.pem --token-file - nodes < ~/ann.token; do sleep 1; done"
    network = ("curl -sSf --cacert host.pem -H \"Authorization: Bearer $(cat ~/ann.token)\" -H 'Content-Type: application/json' "
               """-d '{"Name": "shop"}' https://localhost:8080/networks/create""")
    steps = [load, run, copy, function, *settings, *again, context, wait, network,
             "dockherd nodes --format '{{.Host}} {{.State}}'"]
    text = "\n".join(["set -e", f"export HOME={tmp_path}", f"cd {made['.tar'].parent}", *steps])
    for there, here in on_the_host.items():
        text = text.replace(there, here)
    # The context names hosts that are not here, too.
    text = text.replace("https://host1:8080,https://host2:8080,https://host3:8080", "https://localhost:8080")
    told = host.run("bash", "-c", text, timeout=120).stdout
    assert told.endswith("host1 in the pool\n"), told
    until(lambda: connected_networks(host), 60, what="the network is connected", interval=0.2)
    host.docker("rm", "-f", "dockherd", "dockherd-net")
