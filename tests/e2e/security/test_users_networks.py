"""Networks over all hosts in a herd with users: each has their own, and reaches no others."""

import pytest

from access import GuardedHerd
from herdlab import Lab, until
from linked_herd import SERVE


@pytest.fixture(scope="module")
def guarded():
    with Lab(linked=True) as lab:
        herd = GuardedHerd(lab, lab.up(2))
        yield herd
        assert herd.stop() == [0, 0]


def run(herd, user, name, host, *command, network):
    """A container on that host; returns its id."""
    container = herd.create(user, name, host=host, HostConfig={"NetworkMode": network}, Cmd=list(command))
    assert herd.ask(user)("POST", f"/containers/{container}/start").status == 204
    return container


def fetches(host, container, url):
    """What a container gets; nothing when it gets no answer."""
    return host.docker("exec", container, "sh", "-c", f"timeout 3 wget -qO- {url} || true")


def connects(host, container, address, port):
    return host.docker("exec", container, "sh", "-c",
                       f"timeout 3 nc {address} {port} </dev/null >/dev/null 2>&1 && echo yes || true") == "yes"


def test_users_see_and_reach_their_own_networks_only(guarded):
    first, second = guarded.hosts
    names = {"ann": "anns", "bob": "bobs", "root": "roots"}
    for user, network in names.items():
        reply = guarded.ask(user)("POST", "/networks/create", {"Name": network})
        assert reply.status == 201 and not reply.json.get("Warning"), reply
    ann = guarded.ask("ann", 1)
    seen = {each["Name"] for each in ann("GET", "/networks").json}
    assert "anns" in seen and not seen & {"bobs", "roots"}
    assert ann("GET", "/networks/bobs").status == 404
    refused = ann("POST", "/containers/create", {"Image": "busybox", "HostConfig": {"NetworkMode": "bobs"}})
    assert refused.status in (403, 404), refused

    webs, clients = {}, {}
    for user, network in names.items():
        webs[user] = run(guarded, user, f"{user}-web", 0, "sh", "-c", SERVE, user, network=network)
        clients[user] = run(guarded, user, f"{user}-client", 1, "sleep", "3600", network=network)
    for user, client in clients.items():
        until(lambda user=user, client=client: fetches(second, client, f"http://{user}-web/") == user, 60,
              what=f"{user}'s containers reach each other")
    mine = ann("GET", f"/containers/{clients['ann']}/json").json["Id"]
    assert ann("POST", "/networks/bobs/connect", {"Container": mine}).status == 404

    for user in ("bob", "root"):
        told = guarded.ask(user)("GET", f"/containers/{webs[user]}/json").json
        address = told["NetworkSettings"]["Networks"][names[user]]["IPAddress"]
        assert fetches(second, clients[user], f"http://{address}/") == user
        assert fetches(second, clients["ann"], f"http://{address}/") == ""
        assert fetches(second, clients["ann"], f"http://{user}-web/") == ""

    for host in guarded.hosts:
        agent = guarded.agents[guarded.hosts.index(host)]
        assert connects(second, clients["root"], host.address, agent.port), "an admin's container may"
        assert not connects(second, clients["ann"], host.address, agent.port)
