"""What the page says and does when nodes are lost."""

import re

from browser import Function
from herdlab import LoopbackHerd, until

GONE = "ERR_|Failed to load|WebSocket"  # The browser's own words for a node that does not answer.


def test_when_its_node_is_killed_the_page_goes_on_at_another_and_returns(guarded, visit):
    guarded.create("ann", "web", host=1)
    killed, other = guarded.agents[0], guarded.agents[1]
    pages = [visit(killed, "containers?q=web", token=guarded.tokens["ann"]) for _ in range(2)]
    moving, staying = pages
    for page in pages:
        page.forgive(GONE)
        page.row("web").wait_for()
    killed.kill()
    for page in pages:
        page.get_by_role("alert").get_by_text("has not answered since").wait_for()
        page.row("web").wait_for()  # How it was is still to be seen.
    moving.nodes.add(other.url)
    moving.get_by_role("alert").get_by_role("link", name=other.name).click()
    until(lambda: moving.url().startswith(other.url), 30, "the page of the other node")
    moving.row("web").wait_for()  # Signed in, at the same screen.
    assert moving.get_by_label("Search containers").input_value() == "web"
    assert "dht_" not in moving.url()

    staying.go("images")
    staying.get_by_role("heading", name="Images").wait_for()
    killed.start()
    staying.get_by_role("alert").wait_for(state="hidden")
    staying.row("busybox:latest").wait_for()
    staying.go("containers")
    guarded.create("ann", "web-2", host=1, through=1)
    staying.row("web-2").wait_for()


def test_nobody_is_sent_to_his_own_machine_when_other_nodes_serve_theirs_alone(visit):
    with LoopbackHerd(2) as herd:
        killed, other = herd.agents
        page = visit(killed, "hosts")
        page.forgive(GONE)
        page.row(other.name).get_by_text("listen only on localhost").wait_for()
        killed.kill()
        banner = page.get_by_role("alert")
        banner.get_by_text("serve the web UI only on localhost").wait_for()
        assert banner.get_by_role("link").count() == 0


def test_a_lost_host_stays_on_the_page_with_what_it_had(breakable_herd, visit):
    herd = breakable_herd
    herd.create_on(2, "far")
    page = visit(herd[0])
    page.forgive("status of 50[24]")  # The host is asked before all know that it is lost.
    tile = page.get_by_role("button", name=re.compile("^far, running"))
    tile.wait_for()
    herd.hosts[2].off()
    column = page.get_by_role("region", name="host3", exact=True)
    column.get_by_text(re.compile("lost")).wait_for()
    page.get_by_role("alert").get_by_text("host3 is lost").wait_for()
    later = visit(herd[0])  # By somebody who has not seen the host before.
    later.forgive("status of 50[24]")  # Its agent is back before its daemon is.
    later.get_by_role("button", name=re.compile("^far, .*not answering")).wait_for()
    page.get_by_role("button", name=re.compile("^far, .*not answering")).click()
    menu = page.get_by_role("dialog", name="far")
    menu.get_by_text("does not answer").wait_for()
    assert menu.get_by_role("button", name="Stop").count() == 0
    page.keyboard().press("Escape")
    herd.hosts[2].on()
    herd[2].start()
    until(lambda: "lost" not in column.inner_text(), 60, "the host is back")


def test_a_console_and_a_log_outlive_their_host_s_agent(breakable_herd, visit):
    herd = breakable_herd
    herd.hosts[0].docker("run", "-d", "--network", "none", "--name", "web", "busybox", "sh", "-c",
                         "n=0; while :; do echo line $((n=n+1)); sleep 0.1; done")
    console, log = [visit(herd[1], f"container/web?tab={tab}") for tab in ("console", "logs")]
    for page in (console, log):
        page.forgive("status of 50[234]|ERR_")
    console.sees("leaves the console")
    console.keyboard().type("answer=42\n")
    lines = log.get_by_role("log").locator(".log-line > span")
    lines.get_by_text("line 2", exact=True).wait_for()
    herd[0].pause()
    console.sees("does not answer; it was")
    herd[0].resume()
    console.get_by_text("does not answer; it was").wait_for(state="hidden")
    console.keyboard().type("echo still $answer\n")
    console.locator(".xterm-rows").get_by_text("still 42").wait_for()

    herd[0].kill()
    herd[0].start()
    written = len(herd.hosts[0].docker("logs", "web").splitlines())
    lines.get_by_text(f"line {written + 1}", exact=True).wait_for()
    told = [int(text.split()[1]) for text in lines.all_text_contents()]  # Lines out of view have no inner text.
    assert told == list(range(1, len(told) + 1))


def test_an_open_page_whose_agent_was_upgraded_says_that_it_must_be_loaded_again(herd, visit):
    herd.create_on(0, "web")
    page = visit(herd[1])
    page.forgive("ERR_FAILED")
    page.route(re.compile("/assets/"), Function("route => route.abort()"))
    for tab in ("", "?tab=console"):
        page.go(f"container/web{tab}")
        page.sees("Load the page again.")


def test_a_tab_opened_in_the_background_leaves_the_connections_to_others(whole_herd, visit):
    page = visit(whole_herd[0])
    hide = "Object.defineProperty(document, 'hidden', { value: true, writable: true })"
    page.add_init_script(content=hide)
    page.reload()
    page.sees("Asking the herd")
    assert page.evaluate(Function("() => performance.getEntriesByType('resource').filter(each => "
                                  "!each.name.includes('/ui/')).length")) == 0
    page.evaluate(Function("() => { document.hidden = false; document.dispatchEvent(new Event('visibilitychange')); }"))
    page.sees("on 3 hosts")
