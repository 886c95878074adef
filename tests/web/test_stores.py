"""Volumes, networks and what nobody uses: seen, made and taken away on the page as on the daemons."""

import json
import re

import pytest

from herdlab import until
from herdlab.daemon import ask


@pytest.fixture
def stores(herd):
    """A herd that has no volume, network or image but those that hosts begin with, before and after."""
    herd.strip()
    yield herd
    herd.empty()
    herd.strip()


def inspect(host, path):
    status, body = ask(host.docker_socket, "GET", path)
    return json.loads(body) if status == 200 else None


def have(herd, path):
    return [host.name for host in herd.hosts if inspect(host, path)]


ALL = ["host1", "host2", "host3"]


def test_a_volume_is_made_shown_with_its_containers_and_removed(stores, visit):
    page = visit(stores[0], "volumes")
    page.sees("No volumes yet")
    page.button("Create").click()
    form = page.get_by_role("dialog", name="Create a volume")
    form.get_by_label("Name").fill("a/b")
    form.get_by_role("button", name="Create").click()
    form.get_by_role("alert").get_by_text("the first is a letter or a digit").wait_for()
    form.get_by_label("Name").fill("data")
    form.get_by_label("Contents on").select_option("host2")
    form.get_by_role("button", name="Create").click()
    row = page.row("data")
    row.get_by_text("all 3 hosts").wait_for()
    assert have(stores, "/volumes/data") == ALL
    stores.hosts[1].docker("run", "-d", "--network", "none", "--name", "db", "-v", "data:/data", "busybox", "sleep", "99")
    row.get_by_role("link", name="1", exact=True).click()
    page.sees("1 of 1 container")
    page.go("volumes")
    page.button("data").click()
    details = page.get_by_role("dialog", name="data")
    details.get_by_role("definition").get_by_text("host2", exact=True).wait_for()
    details.get_by_role("link", name="db").wait_for()
    details.get_by_role("button", name="Remove").click()
    question = page.get_by_role("dialog", name="Remove volume data?")
    question.get_by_text("db uses it").wait_for()
    assert question.get_by_role("button", name="Remove").is_disabled()
    stores.hosts[1].docker("rm", "-f", "db")
    question.get_by_text("with all its data").wait_for()
    question.get_by_role("button", name="Remove").click()
    page.sees("No volumes yet")
    assert have(stores, "/volumes/data") == []


def test_a_network_that_a_host_refuses_is_said_with_the_host_and_the_next_try_works(stores, visit):
    page = visit(stores[1], "networks")
    page.forgive("status of [45]")
    stores.hosts[2].docker("network", "create", "--subnet", "172.30.0.0/16", "taken")
    page.row("taken").get_by_text("host3").wait_for()
    page.button("Create").click()
    form = page.get_by_role("dialog", name="Create a network")
    form.get_by_label("Name").fill("shop")
    form.get_by_label("Subnet").fill("172.30.0.0/16")
    form.get_by_role("button", name="Create").click()
    form.get_by_role("alert").get_by_text(re.compile("host3.*overlap")).wait_for()
    assert have(stores, "/networks/shop") == []
    form.get_by_label("Subnet").fill("172.31.0.0/16")
    form.get_by_role("button", name="Create").click()
    row = page.row("shop")
    row.get_by_text("172.31.0.0/16").wait_for()
    until(lambda: have(stores, "/networks/shop") == ALL, 30, "all hosts have the network")
    stores.hosts[0].docker("run", "-d", "--network", "shop", "--name", "web", "busybox", "sleep", "99")
    row.get_by_role("link", name="1", exact=True).wait_for()
    stores.hosts[0].docker("network", "disconnect", "shop", "web")
    row.get_by_role("link", name="1", exact=True).wait_for(state="hidden")
    page.button("Remove shop").click()
    page.get_by_role("dialog").get_by_role("button", name="Remove").click()
    row.wait_for(state="hidden")
    until(lambda: have(stores, "/networks/shop") == [], 30, "no host has the network")


def test_a_network_over_all_hosts_is_told_from_others_and_says_how_containers_are_found(stores, visit):
    stores.hosts[2].docker("network", "create", "own")
    made = stores[0].request("POST", "/networks/create", json.dumps({"Name": "shop"}), {"Content-Type": "application/json"})
    assert made.status == 201, made
    page = visit(stores[1], "networks")
    page.row("shop").get_by_role("cell", name="all hosts", exact=True).wait_for()
    page.row("own").get_by_role("cell", name="each host for itself").wait_for()
    body = {"Image": "busybox", "Cmd": ["sleep", "99"], "HostConfig": {"NetworkMode": "shop"},
            "Labels": {"com.docker.compose.service": "store"},
            "NetworkingConfig": {"EndpointsConfig": {"shop": {"Aliases": ["db", "files"]}}}}
    _, index = stores.create(body=body, name="shop-db-1", start=True)
    page.button("shop").click()
    details = page.get_by_role("dialog", name="shop")
    for host, cidr in stores[0].get("/networks/shop").json["Ranges"].items():
        details.get_by_role("definition").get_by_text(f"{cidr} on {host}").wait_for()
    entry = details.get_by_role("listitem").filter(has_text="also found as db, files, store")
    address = inspect(stores.hosts[index], "/containers/shop-db-1/json")["NetworkSettings"]["Networks"]["shop"]["IPAddress"]
    entry.get_by_text(address, exact=True).wait_for()
    entry.get_by_text(stores.hosts[index].name, exact=True).wait_for()
    entry.get_by_role("link", name="shop-db-1").click()
    page.get_by_role("heading", name="shop-db-1", exact=True).wait_for()


def prune(page, kind, shares, named_too=False):
    """Says first what would go from which host; `shares`: host -> how many."""
    page.go(kind)
    page.button("Prune").click()
    question = page.get_by_role("dialog", name=f"Prune {kind}")
    if named_too:
        question.get_by_role("radio", name="All unused").check()

    def told():
        rows = question.get_by_role("row").all_inner_texts()[1:]
        return {text.split()[0]: int(text.split()[1]) for text in rows}

    until(lambda: told() == shares, 30, f"the question names what goes, {shares}")
    question.get_by_role("button", name="Remove").click()
    job = page.get_by_role("region", name=f"Pruning {kind}")
    job.get_by_role("listitem").first().get_by_text("done").wait_for()
    return job


def test_a_prune_says_what_goes_and_what_has_gone_from_each_host(stores, visit):
    first, second, third = stores.hosts
    first.docker("run", "--network", "none", "--name", "job", "busybox", "sh", "-c", "head -c 3000000 /dev/zero > /file")
    second.docker("create", "--network", "none", "--name", "new", "busybox")
    second.docker("run", "-d", "--network", "none", "--name", "db", "-v", "used:/data", "busybox", "sleep", "99")
    for host in (second, third):
        host.docker("volume", "create", "left")
    third.docker("network", "create", "idle")
    third.docker("run", "--name", "change", "--network", "none", "busybox", "touch", "/file")
    older = third.docker("commit", "change")
    third.docker("commit", "--message", "newer", "change", "shop:1")
    third.docker("rm", "change")
    page = visit(stores[0])

    job = prune(page, "containers", {"host1": 1, "host2": 1})
    job.get_by_role("listitem").filter(has_text="host1").get_by_text(re.compile(r"1 removed, 2\.8[67] MiB freed")).wait_for()
    job.get_by_role("listitem").filter(has_text="host2").get_by_text("1 removed").wait_for()
    assert stores.counts() == [0, 1, 0]
    # Docker before 23 makes no difference between named volumes and others, and the page offers no choice.
    prune(page, "volumes", {"host2": 1, "host3": 1}, named_too=int(first.daemon.version()["Version"].split(".")[0]) >= 23)
    assert have(stores, "/volumes/left") == [] and have(stores, "/volumes/used") == ["host2"]
    prune(page, "networks", {"host3": 1})
    assert have(stores, "/networks/idle") == []
    prune(page, "images", {"host3": 1})
    assert have(stores, f"/images/{older}/json") == []
    assert have(stores, "/images/shop:1/json") == ["host3"] and have(stores, "/images/busybox/json") == ALL
