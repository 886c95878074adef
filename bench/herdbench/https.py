"""Requests by name beside other proxies, and how soon a new name is served."""

import contextlib
import functools
import http.client
import pathlib
import re
import socket
import ssl
import subprocess
import threading
import time
from collections.abc import Iterator

from herdlab import Lab, releases
from herdlab.agent import Agent
from herdlab.host import Host
from herdlab.lab import herd_is_whole
from herdlab.package_image import package_image
from pebble import Pebble

from .bench import UNLIMITED, Bench
from .entry import HAPROXY, SERVER, SERVER_IMAGE, call
from .report import Row, interleave, medians
from .waiting import until

BY_HAND = """
defaults
  mode http
  timeout connect 2s
  timeout client 1m
  timeout server 1m
frontend names
  bind :9180
  bind :9143 ssl crt {directory}/own.pem
  option forwardfor
  use_backend one if {{ req.hdr(host) -i one.example.org }}
  use_backend two if {{ req.hdr(host) -i two.example.org }}
backend one
  server first {first}:80
backend two
  server first {first}:80
  server second {second}:80
"""
CADDY = """
{{
  admin off
  auto_https off
  storage file_system {directory}/caddy
}}
(routes) {{
  @one host one.example.org
  @two host two.example.org
  reverse_proxy @one {first}:80
  reverse_proxy @two {first}:80 {second}:80
}}
:9280 {{
  import routes
}}
:9243 {{
  tls {directory}/own.pem {directory}/own.pem
  import routes
}}
"""
PORTS = {"http": {"entry": 80, "HAProxy set up by hand": 9180, "Debian's Caddy": 9280},
         "https": {"entry": 443, "HAProxy set up by hand": 9143, "Debian's Caddy": 9243}}
TARGETS = {"HAProxy set up by hand": 0.95, "Debian's Caddy": 1.5}
EARLIER = releases.RELEASES[3]
TURNS_PER_ROUND = 6  # For close comparisons, as single turns differ by a fifth.


def create(agent: Agent, host: Host, labels: dict[str, str]) -> str:
    """A web server on that host; returns its id."""
    return str(call(agent, "POST", "/containers/create", {
        "Image": SERVER_IMAGE, "Cmd": [HAPROXY, "-db", "-f", "/bench/server.cfg"], "Labels": labels, "Env": [f"constraint:node=={host.name}"],
        "HostConfig": {"NetworkMode": "shop", "Binds": [f"{host.lab.directory}:/bench:ro"]}})["Id"])


def start(agent: Agent, host: Host, labels: dict[str, str]) -> str:
    """Returns its address."""
    container = create(agent, host, labels)
    call(agent, "POST", f"/containers/{container}/start")
    return str(call(agent, "GET", f"/containers/{container}/json")["NetworkSettings"]["Networks"]["shop"]["IPAddress"])


def answers(host: Host, name: str, trusting: ssl.SSLContext | None = None) -> bool:
    client = http.client.HTTPConnection(host.address)
    try:
        client.sock = socket.create_connection((host.address, 443 if trusting else 80), 5)
        if trusting:
            client.sock = trusting.wrap_socket(client.sock, server_hostname=name)
        client.request("GET", "/", headers={"Host": name})
        return client.getresponse().status == 200
    except (OSError, http.client.HTTPException):
        return False
    finally:
        client.close()


def per_second(client: Host, url: str, name: str) -> float:
    said = client.run("wrk", "-t1", "-c16", "-d1s", "-H", f"Host: {name}", url).stdout
    rate = re.search(r"Requests/sec:\s*(\S+)", said)
    if not rate or "Non-2xx" in said or "Socket errors" in said:
        raise RuntimeError(f"{url}: {said}")
    return float(rate[1])


def compare(bench: Bench, front: Host, client: Host, scheme: str, name: str, what: str) -> None:
    for way, target in TARGETS.items():
        turns = bench.rounds * (TURNS_PER_ROUND if target < 1 and not bench.quick else 1)
        speeds = interleave(turns, {each: functools.partial(per_second, client, f"{scheme}://{front.address}:{PORTS[scheme][each]}/", name)
                                    for each in ("entry", way)})
        speed = medians(speeds)
        bench.report.add(Row(f"requests by {scheme.upper()} to {what}", speed["entry"], speed[way], "/s", target, more_is_better=True,
                             reference_name=way, rounds=speeds))


def time_to_serve(agent: Agent, hosts: list[Host], name: str, trusting: ssl.SSLContext | None) -> float:
    """From the call that starts its container."""
    container = create(agent, hosts[2], {"dockherd.http": name, "dockherd.http.certificate": "http" if trusting else "none"})
    begin = time.monotonic()
    call(agent, "POST", f"/containers/{container}/start")
    for host in hosts:
        until(lambda host=host: answers(host, name, trusting), 60)
    return time.monotonic() - begin


def one_more_name(bench: Bench, agent: Agent, hosts: list[Host]) -> None:
    start(agent, hosts[0], {"dockherd.http": ",".join(f"n{number}.example.org" for number in range(1000)), "dockherd.http.certificate": "none"})
    for host in hosts:
        until(lambda host=host: answers(host, "n999.example.org"), 60)
    seen: list[bool] = []
    done = threading.Event()

    def ask() -> None:
        while not done.wait(0.005):
            seen.append(answers(hosts[len(seen) % 3], f"n{len(seen) % 1000}.example.org"))

    asking = threading.Thread(target=ask)
    asking.start()
    try:
        times = [time_to_serve(agent, hosts, f"more{number}.example.org", None) for number in range(bench.rounds)]
    finally:
        done.set()
        asking.join()
    bench.report.add(Row("one more beside 1,000 names, from docker start until all hosts serve it", medians({"": times})[""], unit="s", target=1, rounds={"": times}))
    bench.report.add(Row("requests that are lost meanwhile", seen.count(False), unit="requests", target=0, note=f"of {len(seen)}"))


@contextlib.contextmanager
def herd_with_authority(binaries: pathlib.Path, size: int) -> Iterator[tuple[list[Host], list[Agent], Pebble]]:
    with Lab(binaries=binaries, linked=True) as lab, Pebble(f"{lab.network.base}.1", lab.directory / "pebble") as pebble:
        hosts, directory = lab.up(size), pathlib.Path(lab.directory)
        subprocess.run([lab.program("dockherd"), "keygen", directory / "herd.key"], check=True, capture_output=True)
        agents = lab.start_agents(conf={"limits": UNLIMITED, "key": str(directory / "herd.key"), **pebble.settings})
        herd_is_whole(agents)
        (directory / "server.cfg").write_text(SERVER)
        for host in hosts:
            host.daemon.load(package_image(SERVER_IMAGE, "haproxy"))
        call(agents[0], "POST", "/networks/create", {"Name": "shop"})
        yield hosts, agents, pebble


def compare_with_earlier_release(bench: Bench) -> None:
    """Both herds run at once and take many short turns, as separate runs differ by more than the releases do."""
    name = "one.example.org"
    with contextlib.ExitStack() as stack:
        herds = {}
        for version, binaries in {"ours": bench.binaries, EARLIER: releases.built(EARLIER) / "bin"}.items():
            herds[version], agents, pebble = stack.enter_context(herd_with_authority(binaries, 2))
            front = herds[version][0]
            pebble.point(name, front.address)
            start(agents[0], front, {"dockherd.http": name, "dockherd.http.redirect": "false"})
            until(functools.partial(answers, front, name, ssl.create_default_context(cafile=pebble.root)), 60)
        for scheme in PORTS:
            speeds = interleave(bench.rounds * TURNS_PER_ROUND, {version: functools.partial(per_second, client, f"{scheme}://{front.address}/", name)
                                                   for version, (front, client) in herds.items()})
            speed = medians(speeds)
            bench.report.add(Row(f"requests by {scheme.upper()} to a route without options", speed["ours"], speed[EARLIER], "/s", 1,
                                 more_is_better=True, reference_name=EARLIER, rounds=speeds))


def run(bench: Bench) -> None:
    if not bench.quick:
        compare_with_earlier_release(bench)
    with herd_with_authority(bench.binaries, 3) as (hosts, agents, pebble):
        directory = pathlib.Path(hosts[0].lab.directory)
        trusting = ssl.create_default_context(cafile=pebble.root)
        names = [f"new{number}.example.org" for number in range(bench.rounds)]
        for name in (*names, "one.example.org", "two.example.org"):
            pebble.point(name, hosts[1].address)
        times = [time_to_serve(agents[0], hosts, name, trusting) for name in names]
        bench.report.add(Row("from docker start until all hosts answer by HTTPS", medians({"": times})[""], unit="s", target=10, rounds={"": times}))

        # On the host in front, so that the tunnel does not take most of the time.
        first, second = (start(agents[0], hosts[1], {"dockherd.http": routes, "dockherd.http.redirect": "false"})
                         for routes in ("one.example.org,two.example.org", "two.example.org"))
        subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=own -keyout - >own.pem",
                       shell=True, cwd=directory, check=True, capture_output=True)
        for file, text, command in (("front.cfg", BY_HAND, (HAPROXY, "-db", "-f")), ("Caddyfile", CADDY, ("caddy", "run", "--config"))):
            (directory / file).write_text(text.format(directory=directory, first=first, second=second))
            hosts[1].spawn(*command, directory / file, log=directory / f"{file}.log",
                           more_environment={"XDG_CONFIG_HOME": str(directory), "XDG_DATA_HOME": str(directory)})
        until(lambda: answers(hosts[1], "one.example.org", trusting) and answers(hosts[1], "two.example.org", trusting), 60)
        for scheme in PORTS:
            compare(bench, hosts[1], hosts[2], scheme, "one.example.org", "one container")
            if not bench.quick:
                compare(bench, hosts[1], hosts[2], scheme, "two.example.org", "two containers")
        one_more_name(bench, agents[0], hosts)
