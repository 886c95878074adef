"""What is done on the page is done in the herd, and the page says what became of it."""

import hashlib
import itertools
import json
import re

import pytest

from browser import Function
from herd import state_of
from herdlab import until
from registries import pulled


def choose(page, container, action):
    """An entry of the menu of a tile."""
    page.get_by_role("button", name=re.compile(f"^{container}, ")).click()
    page.get_by_role("dialog", name=container).get_by_role("button", name=action, exact=True).click()


@pytest.mark.main
def test_a_container_of_another_host_is_stopped_started_restarted_and_removed(herd, visit):
    herd.create_on(0, "web")
    host = herd.hosts[0]
    page = visit(herd[1])
    choose(page, "web", "Stop")
    until(lambda: state_of(host, "web")["Status"] == "exited", 30)
    page.get_by_role("button", name=re.compile("^web, exited")).wait_for()
    choose(page, "web", "Start")
    until(lambda: state_of(host, "web")["Running"], 30)
    page.get_by_role("button", name=re.compile("^web, running")).wait_for()
    before = state_of(host, "web")["StartedAt"]
    choose(page, "web", "Restart")
    until(lambda: state_of(host, "web")["Running"] and state_of(host, "web")["StartedAt"] != before, 30)
    choose(page, "web", "Remove")
    question = page.get_by_role("dialog", name="Remove web?")
    question.get_by_role("button", name="Cancel").click()
    assert herd.counts() == [1, 0, 0]
    choose(page, "web", "Remove")
    question.get_by_role("button", name="Remove").click()
    until(lambda: herd.counts() == [0, 0, 0], 30)
    page.sees("No containers yet")


def test_a_bulk_tells_of_each_container_what_became_of_it(herd, visit):
    for index in range(3):
        herd.create_on(index, f"good-{index}", start=False)
    herd.hosts[1].docker("create", "--network", "none", "--name", "bad", "busybox", "/nowhere")
    page = visit(herd[0], "containers")
    page.forgive("status of 400")  # What the node says of the one that cannot start.
    page.row("bad").wait_for()
    page.get_by_label("Select all that are shown").check()
    page.sees("4 selected")
    page.get_by_role("toolbar").get_by_role("button", name="Start", exact=True).click()
    job = page.get_by_role("region", name="Starting 4 containers")
    job.get_by_text("3 started, 1 failed").wait_for()
    failed = job.get_by_role("listitem").filter(has_text="failed")
    assert "bad" in failed.inner_text() and "/nowhere" in failed.inner_text()
    assert all(state_of(host, f"good-{index}")["Running"] for index, host in enumerate(herd.hosts))


def test_containers_are_created_where_the_preview_says(herd, visit):
    herd.create_on(0, "one-more")
    page = visit(herd[1], "create")
    page.get_by_role("combobox", name="Template").select_option("test")
    page.get_by_label("How many").fill("5")
    page.get_by_label("Name", exact=True).fill("shop-{n}")
    page.get_by_label("Labels").fill("app=shop")
    plan = page.get_by_role("region", name="Where they would go")
    plan.get_by_text("5 containers on 3 hosts.").wait_for()
    preview = plan.get_by_role("listitem").all_inner_texts()
    assert sorted(int(re.search(r"\+(\d)", text)[1]) for text in preview) == [1, 2, 2], preview
    assert "+1" in next(text for text in preview if "host1" in text), preview
    assert herd.counts() == [1, 0, 0]
    page.button("Create 5 containers").click()
    page.sees("5 of 5 created")
    assert herd.counts() == [2, 2, 2]
    page.get_by_role("link", name="Show them").click()
    page.sees("5 of 6 containers")
    assert len(herd.list(herd[0], filters={"label": ["app=shop"]})) == 5


def test_a_web_server_is_published_from_an_image_with_limits_on_the_host_that_is_chosen(herd, visit):
    for host in herd.hosts:
        host.docker("network", "create", "shop")
    page = visit(herd[0], "create")
    page.get_by_role("radio", name="Image").check()
    page.get_by_role("combobox", name="Image").fill("busybox")
    page.get_by_label("Name", exact=True).fill("site")
    page.get_by_label("Command").fill("echo hello > /www/index.html; exec httpd -f -p 80 -h /www")
    page.get_by_text("More").click()
    page.get_by_label("Ports").fill("80:web")
    page.button("Create 1 container").click()
    page.get_by_role("alert").get_by_text("ports are numbers").wait_for()
    for field, value in {"Ports": "8017:80", "Volumes": "pages:/www", "Memory": "64m", "CPUs": "0.5"}.items():
        page.get_by_label(field).fill(value)
    for field, value in {"Restart": "on-failure", "Network": "shop", "Host": "host2"}.items():
        page.get_by_role("combobox", name=field).select_option(value)
    page.get_by_label("Times at most").fill("3")
    page.get_by_role("region", name="Where they would go").get_by_text("1 container on 1 host.").wait_for()
    page.button("Create 1 container").click()
    page.sees("1 of 1 created")
    site = json.loads(herd.hosts[1].docker("inspect", "site"))[0]
    limits = site["HostConfig"]
    assert (limits["Memory"], limits["NanoCpus"]) == (64 << 20, 500_000_000)
    assert limits["RestartPolicy"] == {"Name": "on-failure", "MaximumRetryCount": 3}
    assert [mount["Name"] for mount in site["Mounts"]] == ["pages"] and list(site["NetworkSettings"]["Networks"]) == ["shop"]
    url = f"http://{herd.hosts[1].address}:8017/"
    until(lambda: herd.hosts[0].run("busybox", "wget", "-qO-", url, check=False).stdout.strip() == "hello", 30, "the published port answers")
    herd.empty()
    herd.strip()


def test_a_host_is_taken_out_of_the_pool_and_put_back(breakable_herd, visit):
    herd = breakable_herd
    page = visit(herd[0], "hosts")
    page.button("Cordon host2").click()
    page.button("Uncordon host2").wait_for()
    assert herd[2].nodes()["host2"]["in_pool"] is False
    reply = herd[2].action("create-container", template="test", instances=4)
    assert reply.status == 200 and herd.counts() == [2, 0, 2]
    page.button("Uncordon host2").click()
    page.button("Cordon host2").wait_for()
    assert herd[2].nodes()["host2"]["in_pool"] is True


def test_a_host_is_drained_after_a_look_at_the_plan(breakable_herd, visit) -> None:
    herd = breakable_herd
    herd.create_on(0, "web")
    herd.hosts[0].docker("run", "-d", "--rm", "--name", "brief", "busybox")
    page = visit(herd[1], "hosts")
    page.row("host1").first().get_by_text("2 running").wait_for()
    page.button("Drain host1").click()
    page.get_by_role("dialog").get_by_role("combobox").select_option("host3")
    page.sees("goes to host3 without interruption")
    page.sees("stays: it is removed when it stops")
    assert herd.counts() == [2, 0, 0]
    page.get_by_role("dialog").get_by_role("button", name="Drain").click()
    page.button("Uncordon host1").wait_for()
    page.sees("1 moved")
    assert herd.counts() == [1, 0, 1]


@pytest.mark.long  # The test above has a plan that is shown and carried out.
def test_the_herd_is_rebalanced_and_a_container_updated(herd, visit):
    for name in ("web", "api"):
        herd.create_on(0, name)
    page = visit(herd[1], "hosts")
    page.row("host1").first().get_by_text("2 running").wait_for()
    page.button("Rebalance").click()
    page.sees("goes to host2 without interruption")
    page.get_by_role("dialog").get_by_role("button", name="Rebalance").click()
    page.get_by_text("moved", exact=True).wait_for()
    assert herd.counts() == [1, 1, 0]
    page.go("containers")
    page.button("Actions for web").click()
    page.button("Update").click()
    page.sees("has the current busybox")
    page.get_by_role("dialog").get_by_role("textbox").fill("busybox:latest")
    page.sees("gets busybox:latest without interruption")
    page.get_by_role("dialog").get_by_role("button", name="Update").click()
    page.get_by_text("updated", exact=True).wait_for()
    assert herd[1].get("/containers/web/json").json["Config"]["Image"] == "busybox:latest"


def test_a_containers_page_has_its_warnings(herd, visit):
    made = herd.hosts[0].docker("create", "-l", "dockherd.disk=much", "busybox")
    visit(herd[1], f"container/{made}").sees("dockherd.disk must be a size")


def test_an_image_is_pulled_onto_the_hosts_that_lack_it(herd, registry, visit):
    name = pulled("shop/cart:v1")
    for host in herd.hosts:
        registry.start(host, "shop/cart:v1")
    herd.hosts[0].docker("pull", name)
    page = visit(herd[1], "images")
    row = page.row(name)
    row.get_by_text("all but host2, host3").wait_for()
    page.row("busybox:latest").get_by_text("all 3 hosts").wait_for()
    page.button(f"Pull onto all: {name}").click()
    row.get_by_text("all 3 hosts").wait_for()
    assert all(host.docker("images", "-q", name) for host in herd.hosts)
    herd.strip()


def test_a_console_takes_what_is_typed_and_follows_the_window(herd, visit):
    herd.create_on(0, "web")
    page = visit(herd[1], "container/web?tab=console")
    page.sees("leaves the console")
    screen = page.locator(".xterm-rows")
    numbers = itertools.count()

    def size():
        """Rows and columns, as a program in the container sees them."""
        number = next(numbers)
        page.keyboard().type(f"echo size {number} is $(stty size)\n")
        seen = until(lambda: re.search(rf"size {number} is (\d+) (\d+)", screen.inner_text()), 30)
        return int(seen[1]), int(seen[2])

    rows, columns = size()
    page.set_viewport_size({"width": 800, "height": 500})
    until(lambda: size()[0] < rows and size()[1] < columns, 30, "the terminal is smaller")
    page.keyboard().type("exit 7\n")
    page.sees("exit code 7")


def test_more_can_be_pasted_into_a_console_than_a_message_may_have(herd, visit):
    herd.create_on(0, "web")
    page = visit(herd[1], "container/web?tab=console")
    page.sees("leaves the console")
    lines = 15_000
    page.keyboard().type(f"stty -echo; echo rea''dy; head -n {lines} | md5sum\n")
    screen = page.locator(".xterm-rows")
    screen.get_by_text("ready", exact=True).wait_for()
    line = 50 * "ä" + "\n"
    page.evaluate(Function("""(text) => {
        const data = new DataTransfer();
        data.setData("text/plain", text);
        const paste = new ClipboardEvent("paste", { clipboardData: data, bubbles: true });
        document.activeElement.dispatchEvent(paste);
    }"""), lines * line)
    screen.get_by_text(hashlib.md5((lines * line).encode()).hexdigest()).wait_for()


def test_the_containers_of_a_project_stand_together_with_their_logs(herd, visit):
    for index, service in enumerate(("web", "db")):
        herd.hosts[index].docker(
            "run", "-d", "--network", "none", "--name", f"shop-{service}-1", "--label", "com.docker.compose.project=shop",
            "busybox", "sh", "-c", f"printf '\\033[31m{service} fails\\033[0m once\\n'; sleep 2; echo {service} works; sleep 900")
    herd.create_on(2, "alone")
    page = visit(herd[2], "containers?by=project")
    shop = page.get_by_role("region", name="shop", exact=True)
    shop.get_by_text("2 running").wait_for()
    assert shop.get_by_text("alone").count() == 0
    shop.get_by_role("link", name="Logs").click()
    log = page.get_by_role("log")
    for service in ("web", "db"):
        line = log.locator(".log-line").filter(has_text=f"{service} works")
        line.get_by_text(f"shop-{service}-1").wait_for()
    red = log.get_by_text("web fails", exact=True).evaluate(Function("each => getComputedStyle(each).color"))
    plain = log.get_by_text("web works", exact=True).evaluate(Function("each => getComputedStyle(each).color"))
    assert red != plain
    page.get_by_role("list", name="Containers").get_by_role("button", name="shop-db-1").click()
    log.get_by_text("db works").wait_for(state="hidden")
    assert log.get_by_text("web works").count() == 1


def test_a_log_is_live_and_can_be_searched(herd, visit):
    herd.hosts[0].docker("run", "-d", "--network", "none", "--name", "web", "busybox", "sh", "-c",
                         "mkfifo /in; echo ready; while :; do cat /in; done")
    page = visit(herd[1], "container/web?tab=logs")
    log = page.get_by_role("log")
    log.get_by_text("ready").wait_for()
    herd.hosts[0].docker("exec", "web", "sh", "-c", "for n in 1 2 3; do echo order $n; done > /in")
    log.get_by_text("order 3").wait_for()
    page.get_by_label("Search the log").fill("ORDER 2")
    page.sees("1 of 4 lines")
    log.get_by_text("ready").wait_for(state="hidden")
    assert log.locator("mark").inner_text() == "order 2"
