"""Each screen shows what the daemons themselves say, and goes on doing so."""

import json
import re

from browser import Function
from herdlab import until
from herdlab.daemon import ask


def said_by_daemons(herd):
    """Name -> (host, state), over all hosts."""
    found = {}
    for host in herd.hosts:
        for each in json.loads(ask(host.docker_socket, "GET", "/containers/json?all=1")[1]):
            found[each["Names"][0].strip("/")] = (host.name, each["State"])
    return found


def tiles(page, herd):
    found = {}
    for host in herd.hosts:
        column = page.get_by_role("region", name=host.name, exact=True)
        labels = column.locator("[data-tile]").evaluate_all(Function("all => all.map(tile => tile.ariaLabel)"))
        found |= {label.split(", ")[0]: (host.name, label.split(", ")[1]) for label in labels}
    return found


def test_the_herd_is_a_tile_for_each_container_under_its_host_as_they_come_and_go(scene, visit):
    page = visit(scene[1])
    until(lambda: tiles(page, scene) == said_by_daemons(scene), 30, "the tiles are the daemons' containers")
    scene.create_on(0, "newcomer")
    scene.hosts[0].docker("rename", "newcomer", "settled")
    scene.hosts[1].docker("pause", "db")
    scene.create_on(2, "passing")
    until(lambda: "passing" in tiles(page, scene), 30, "a tile comes")
    scene.hosts[2].docker("rm", "-f", "passing")
    truth = said_by_daemons(scene)
    assert truth["settled"] == ("host1", "running") and truth["db"] == ("host2", "paused")
    until(lambda: tiles(page, scene) == truth, 30, "the tiles follow")


def test_the_table_of_containers_has_all_hosts_and_what_is_searched(scene, visit):
    page = visit(scene[1], "containers")

    def rows():
        texts = page.locator("tbody [data-row]").evaluate_all(Function(
            "all => all.map(row => [row.querySelector('a').title, row.cells[2].textContent])"))
        return dict(texts)

    truth = {name: host for name, (host, _) in said_by_daemons(scene).items()}
    until(lambda: rows() == truth, 30, "the rows are the daemons' containers")
    search = page.get_by_label("Search containers")
    search.fill("state:exited")
    until(lambda: rows() == {"job": "host3"}, what="the search for a state")
    search.fill("app=shop host:host2")
    there = {name: host for name, host in truth.items() if name.startswith("web") and host == "host2"}
    until(lambda: rows() == there, what="the search for a label and a host")
    page.sees(f"{len(there)} of {len(truth)} containers")


def test_a_container_is_shown_with_its_limits_labels_and_what_it_uses(scene, visit):
    page = visit(scene[1], "container/shop")
    page.get_by_role("heading", name="shop", exact=True).wait_for()
    for fact in ("at most 64 MiB", "cart", "blue", f"{scene.hosts[0].address}:8017"):
        page.sees(fact)
    page.get_by_role("figure", name=re.compile(r"^CPU: used (?!0 )[\d.]+ %")).wait_for()
    page.get_by_role("figure", name=re.compile(r"^Memory: used [\d.]+ [KM]iB")).wait_for()


def test_a_log_and_charts_say_that_they_wait_instead_of_being_empty(scene, visit):
    page = visit(scene[1])
    page.route(re.compile(r"/(logs|stats)\?"), Function(
        "route => new Promise(resolve => setTimeout(resolve, 4000)).then(() => route.continue()).catch(() => {})"))
    page.go("container/shop?tab=logs")
    log = page.get_by_role("log")
    log.get_by_text("Loading…").wait_for()
    assert log.get_by_text("Nothing has been written").count() == 0
    log.get_by_text("begin").wait_for()
    page.go("container/shop")
    cpu = page.get_by_role("figure", name=re.compile("^CPU"))
    cpu.get_by_text("Measuring…").wait_for()
    cpu.get_by_text("Measuring…").wait_for(state="hidden")
    page.go("container/db?tab=logs")
    log.get_by_text("Nothing has been written").wait_for()


def test_what_containers_use_is_in_the_table_and_beside_their_hosts(scene, visit):
    page = visit(scene[1], "containers?sort=cpus")
    row = page.locator("[data-row='0']")
    row.filter(has_text="shop").locator(".col-cpus").get_by_text(re.compile(r"^(?!0 )[\d.]+ %")).wait_for()
    row.locator(".col-memory").get_by_text(re.compile(r"[KM]iB")).wait_for()
    page.go("hosts")
    used = page.row("host1").locator(".col-cpus").get_by_text(re.compile(r"^CPUs (?!0 )[\d.]+ of"))
    used.wait_for()


def test_names_that_begin_alike_are_told_apart(scene, visit):
    host = scene.hosts[0]
    names = [f"{'-'.join(['customer-portal-production'] * 4)}-{number}-worker" for number in (1, 2)]
    for name in names:
        host.docker("create", "--network", "none", "--name", name, "busybox")
    for width in (1440, 360):
        page = visit(scene[1], viewport={"width": width, "height": 800})
        for screen in ("herd", "containers?q=portal"):
            page.go(screen)
            shown = page.locator(".tile-name, .col-name a > [aria-hidden]").filter(has_text="worker")
            until(lambda: shown.count() == 2, 30, f"both on {screen}")
            texts = shown.all_inner_texts()
            assert texts[0] != texts[1], texts
            cut = shown.evaluate_all(Function("all => all.filter(each => each.scrollWidth > each.clientWidth + 1 && "
                                              "getComputedStyle(each).display !== 'inline').length"))
            assert cut == 0, texts
    host.docker("rm", *names)


def test_hosts_are_shown_with_what_their_daemons_say_of_them(scene, visit):
    page = visit(scene[1], "hosts")
    for host in scene.hosts:
        told = json.loads(ask(host.docker_socket, "GET", "/info")[1])
        row = page.row(f"{host.address}:8080")
        row.get_by_role("link", name=str(told["Containers"]), exact=True).wait_for()
        words = row.inner_text()
        assert f"{told['ContainersRunning']} running" in words, words
        assert f"of {told['NCPU']}" in words, words
        assert told["ServerVersion"].split("+")[0] in words, words
        assert told["KernelVersion"] in words and told["OperatingSystem"] in words, words
        assert "schedulable" in words, words


def test_events_of_all_hosts_appear_as_they_happen_and_can_be_told_apart(scene, visit):
    page = visit(scene[1], "events")
    scene.create_on(0, "told-first")
    scene.create_on(2, "told-last")
    scene.hosts[2].docker("kill", "told-last")
    page.row("told-last").filter(has_text="die").get_by_text("exit code 137").wait_for()
    page.row("told-first").filter(has_text="start").get_by_text("host1", exact=True).wait_for()
    page.get_by_label("Search events").fill("told host3 kill")
    until(lambda: page.locator("tbody tr").count() == 1, what="the search leaves one event")
    page.get_by_label("Search events").fill("")
    page.get_by_role("radio", name="Networks").check()
    until(lambda: page.row("told").count() == 0, what="containers are no networks")
