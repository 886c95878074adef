"""Users are offered what their role may do, and the node refuses them the rest, too."""

import json
import re
import signal
import subprocess
import types
from typing import Any

import pytest

from browser import Function
from herdlab import processes, until

ASK = Function("""async ([body, token]) => (await fetch("../", {
    method: "POST", headers: { Authorization: `Bearer ${token}` }, body: JSON.stringify(body) })).status""")
CONTAINER, HOST = {"action": "start-container", "id": "web"}, {"action": "register", "hostname": "host2-guarded"}


@pytest.fixture
def web(guarded):
    """With a container that each of the users sees."""
    guarded.create("ann", "web")
    return guarded


def test_a_stranger_is_asked_for_his_token_and_told_when_it_is_nobodys(web, visit):
    page = visit(web.agents[0], "hosts")
    page.forgive("401")
    page.sign_in("dht_" + 64 * "0")
    page.sees("No user of this herd has this token.")
    page.sign_in(web.tokens["vera"])
    page.get_by_role("heading", name="Hosts").wait_for()
    page.reload()
    page.get_by_role("heading", name="Hosts").wait_for()
    page.button("Sign out").click()
    page.get_by_label("Token").wait_for()
    assert "host1" not in page.locator("body").inner_text()


def test_dockherd_ui_opens_the_page_signed_in(web: Any, visit: Any) -> None:
    command = [web.program, "--herd", web.agents[0].url, "ui", "--no-browser"]
    with subprocess.Popen(command, env={"DOCKHERD_TOKEN": web.tokens["ann"]}, stdout=subprocess.PIPE, text=True) as relay:
        try:
            assert relay.stdout
            origin, _, screen = relay.stdout.readline().strip().partition("/ui/#/")
            page = visit(types.SimpleNamespace(url=origin), screen)
            page.go("containers")
            page.button("Actions for web").click()
            page.get_by_role("dialog").get_by_role("button", name="Start", exact=True).click()
            until(lambda: web.ask("ann")("GET", "/containers/web/json").json["State"]["Running"], 30)
            page.goto("about:blank")
        finally:
            relay.terminate()


def test_the_next_user_of_a_tab_sees_nothing_of_the_last_one_s(web, visit):
    page = visit(web.agents[0], "containers", token=web.tokens["ann"])
    page.forgive("401")
    page.button("Actions for web").click()
    page.get_by_role("dialog").get_by_role("button", name="Start", exact=True).click()
    job = page.get_by_role("region", name="Starting web")
    job.wait_for()
    page.button("Sign out").click()
    page.sign_in(web.tokens["vera"])
    page.row("web").wait_for()
    assert job.count() == 0


def test_a_host_that_refuses_the_user_says_so_instead_of_being_empty(web, visit):
    known = web.users.read_text()
    users = json.loads(known)
    del users["users"]["ann"]
    try:
        web.users.write_text(json.dumps(users))
        processes.send_signal(web.agents[1].pid, signal.SIGHUP)
        page = visit(web.agents[0], token=web.tokens["ann"])
        page.forgive("status of 401")
        column = page.get_by_role("region", name="host2-guarded", exact=True)
        column.get_by_text(re.compile("does not list its containers: .*ann")).wait_for()
        page.go("containers")
        page.get_by_role("alert").get_by_text("host2-guarded").wait_for()
        page.row("web").wait_for()
        # What that host refuses signs nobody out here.
        assert page.evaluate(ASK, [{"action": "whoami"}, web.tokens["ann"]]) == 200
        page.go("images")
        page.row("busybox").wait_for()
    finally:
        web.users.write_text(known)
        web.read_again()
    page.go("containers")
    page.get_by_role("alert").wait_for(state="hidden", timeout=90_000)
    page.row("web").wait_for()


@pytest.mark.parametrize("user, changes, manages", [
    ("vera", False, False), ("ann", True, False), ("root", True, True)], ids=["viewer", "operator", "admin"])
def test_a_role_is_offered_what_it_may_do_and_refused_the_rest(web, visit, user, changes, manages):
    page = visit(web.agents[1], "container/web", token=web.tokens[user])
    page.forgive("status of 40[13]|status of 504")
    page.get_by_role("link", name="Logs").wait_for()
    offered = [page.button("Start"), page.button("Remove"), page.get_by_role("link", name="Console"),
               page.get_by_role("link", name="Create")]
    page.sees("Created on")
    until(lambda: [each.count() for each in offered] == [int(changes)] * len(offered), what="what the role may do")
    page.go("containers")
    page.row("web").wait_for()
    assert page.get_by_role("checkbox").count() == (2 if changes else 0)
    page.go("images")
    page.row("busybox").wait_for()
    assert (page.get_by_role("button", name="Pull onto all:").count() > 0) == changes
    for screen in ("volumes", "networks"):
        page.go(screen)
        page.sees(re.compile(rf"^\d+ {screen[:-1]}"))
        assert (page.button("Create").count() > 0) == changes
        assert (page.button("Prune").count() > 0) == manages
        assert page.get_by_role("button", name="Remove").count() == 0  # What each daemon has stays.
    page.go("hosts")
    page.row("host2-guarded").first().wait_for()
    assert page.get_by_role("button", name="Cordon").count() == (2 if manages else 0)

    # As if the page had offered it.
    token = web.tokens[user]
    assert (page.evaluate(ASK, [CONTAINER, token]) != 403) == changes
    assert (page.evaluate(ASK, [HOST, token]) != 403) == manages
