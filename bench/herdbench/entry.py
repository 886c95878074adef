"""Requests to a container of another host: by this host's entry, and by a HAProxy that is set up by hand for it."""

import json
import pathlib
import time

from herdlab import Lab
from herdlab.host import Host
from herdlab.lab import herd_is_whole
from herdlab.package_image import package_image

from .bench import UNLIMITED, Bench
from .report import Row, interleave, medians
from .waiting import until

HAPROXY = "/usr/sbin/haproxy"
PUBLISHED = 9090
# What is asked for -> the entry's port, and that of the HAProxy by hand.
PORTS = {"a published port": (PUBLISHED, 9191), "a name on the web": (80, 9192)}
NAME = "localhost"  # What http_load asks for.
SERVER_IMAGE = "haproxy:latest"  # A fast web server, which both ways share.
SERVER = """
defaults
  mode http
  timeout client 1m
frontend answer
  bind :80
  http-request return status 200 content-type text/plain string "answer"
"""
IN_FRONT = """
defaults
  mode tcp
  timeout connect 2s
  timeout client 1m
  timeout server 1m
listen front
  bind :9191
  server container {address}:80
frontend names
  mode http
  bind :9192
  option forwardfor
  use_backend shop if {{ req.hdr(host) -i localhost }}
backend shop
  mode http
  server container {address}:80
"""


def call(agent, method, target, body=None):
    reply = agent.request(method, target, body and json.dumps(body), {"Content-Type": "application/json"})
    if reply.status >= 300:
        raise RuntimeError(f"{method} {target}: {reply}")
    return reply.json if reply.text else None


def serve(agent, host, directory):
    """A published web server on that host; returns its address in the network."""
    (directory / "server.cfg").write_text(SERVER)
    host.daemon.load(package_image(SERVER_IMAGE, "haproxy"))
    call(agent, "POST", "/networks/create", {"Name": "shop"})
    container = call(agent, "POST", "/containers/create?name=web", {
        "Image": SERVER_IMAGE, "Cmd": [HAPROXY, "-db", "-f", "/bench/server.cfg"],
        "Labels": {"dockherd.http": NAME}, "Env": [f"constraint:node=={host.name}"],
        "ExposedPorts": {"80/tcp": {}},
        "HostConfig": {"NetworkMode": "shop", "Binds": [f"{directory}:/bench:ro"],
                       "PortBindings": {"80/tcp": [{"HostPort": str(PUBLISHED)}]}}})["Id"]
    call(agent, "POST", f"/containers/{container}/start")
    told = call(agent, "GET", f"/containers/{container}/json")
    return told["NetworkSettings"]["Networks"]["shop"]["IPAddress"]


def run(bench):
    with Lab(binaries=bench.binaries, linked=True) as lab:
        hosts = lab.up(3)
        agents = lab.start_agents(conf={"limits": UNLIMITED, **bench.key(lab)})
        herd_is_whole(agents)
        directory = pathlib.Path(lab.directory)
        address = serve(agents[0], hosts[0], directory)
        front = directory / "front.cfg"
        front.write_text(IN_FRONT.format(address=address))
        hosts[1].spawn(HAPROXY, "-db", "-f", front, log=directory / "front.log")
        for what, (entry, by_hand) in PORTS.items():
            compare(bench, hosts[1], hosts[2], what, {"entry": entry, "by hand": by_hand})


def compare(bench: Bench, front: Host, client: Host, what: str, ways: dict[str, int]) -> None:
    for port in ways.values():
        until(lambda port=port: front.run("curl", "-sf", "-H", f"Host: {NAME}", f"http://localhost:{port}/",
                                          check=False).stdout == "answer", 30)
    time.sleep(1)
    requests = 5_000 if bench.quick else 50_000
    results = interleave(bench.rounds, {
        name: lambda port=port: bench.load.run("ask", [f"tcp:{front.address}:{port}"], "--path", "/",
                                               "--clients", 16, "--requests", requests, net=client.net)
        for name, port in ways.items()})
    speeds = {name: [each["per_second"] for each in rounds] for name, rounds in results.items()}
    speed = medians(speeds)
    bench.report.add(Row(f"requests to {what} of another host", speed["entry"], speed["by hand"], "/s", 0.9,
                         more_is_better=True, reference_name="HAProxy set up by hand on that host", rounds=speeds))
