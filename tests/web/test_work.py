"""The screens of services, jobs and clusters, and a workspace with Debian's Jupyter."""

import re
import subprocess
from collections.abc import Callable, Iterator

import pytest

from browser import Function
from herdlab import until
from herdlab.package_image import package_image
from page import Page
from working_herd import TOKENS, WorkingHerd, working_herd

Visit = Callable[..., Page]


@pytest.fixture(scope="module")
def work() -> Iterator[WorkingHerd]:
    with working_herd(2) as herd:
        yield herd


def fill_in(page: Page, button: str, fields: dict[str, str]) -> None:
    if page.get_by_role("dialog").count() == 0:
        page.button(button).click()
    dialog = page.get_by_role("dialog")
    for label, text in fields.items():
        dialog.get_by_label(label, exact=True).fill(text)
    dialog.get_by_role("button", name=button).click()


def test_a_job_is_run_fails_and_is_run_again(work: WorkingHerd, visit: Visit) -> None:
    page = visit(work.agents[1], "jobs", token=TOKENS["bob"])
    page.forgive("40[01]")
    fill_in(page, "Run a job", {"Name": "sim", "Image": "busybox", "Command": "echo '<b>{n}'; exit {n}", "Tasks": "many"})
    page.sees("array must be")
    fill_in(page, "Run a job", {"Tasks": "0,3"})
    page.get_by_text("1 failed task").click()
    work.run("next", "true", after="sim")
    for text in ("exit code 3", "<b>3", "1 of 2 done", "Waits: it comes after sim (failed)"):
        page.sees(text)
    assert page.breaches() == []
    work.told("job-failed")
    work.listener.heard.clear()
    page.button("Run again").click()
    assert work.told("job-failed")["failures"][0]["attempt"]["serial"] == 3
    page.get_by_role("link", name="sim", exact=True).click()
    page.get_by_label("Task", exact=True).fill("0")
    page.sees("<b>0")
    assert page.breaches() == []


@pytest.mark.long  # The end-to-end tests have clusters, and the test above the screen of work.
def test_a_cell_runs_in_the_workspace_of_a_cluster(work: WorkingHerd, visit: Visit) -> None:
    work.hosts[0].daemon.load(package_image("python:latest", "jupyter-notebook"))
    work.action("create-cluster", name="lab", image="python", share="/files", workspace=True, host="host1", expire="8h")
    page = visit(work.agents[1], "clusters", token=TOKENS["bob"])
    page.forgive("40[13]")
    work.cluster("lab", "ready")
    fill_in(page, "Scale", {"Members": "2"})
    page.get_by_role("link", name="node-2").wait_for()
    page.button("Open workspace").click()
    page.sees("dockherd cluster open lab")
    assert page.breaches() == []
    assert [work.ask(user).action("open-cluster", name="lab.bob").status for user in ("ann", "vera")] == [404, 403]
    assert "token" in work.ask("root").action("save-node", name="lab.bob", node="workspace-1", image="saved").json["error"]

    work.hosts[0].docker("exec", "node-1.lab.bob", "sh", "-c", """echo 6 > /files/number
        echo '{"cells": [], "metadata": {}, "nbformat": 4, "nbformat_minor": 2}' > /files/a.ipynb""")
    with subprocess.Popen([work.agents[1].program, "cluster", "open", "lab", "--herd", work.agents[1].url], text=True,
                          env={"DOCKHERD_TOKEN": TOKENS["bob"]}, stdout=subprocess.PIPE) as door:
        try:
            assert door.stdout
            url = door.stdout.readline().strip()
            parts = re.fullmatch(r"(http://lab-\w+\.localhost:\d+)/\?token=(\w+)", url)
            assert parts, url
            origin, token = parts.groups()
            assert page.complaints() == []
            page.forgive(".")  # From here on they are Jupyter's.
            page.nodes.add(origin)
            page.goto(origin)
            page.sees("Password or token")
            page.goto(url)
            page.sees("a.ipynb")
            page.goto(f"{origin}/notebooks/a.ipynb")
            page.wait_for_function(Function("() => window.Jupyter?.notebook?.kernel?.info_reply?.status"), None, timeout=90_000)
            page.locator(".CodeMirror").first().click()
            page.locator(".CodeMirror textarea").first().fill("int(open('number').read()) * 7007")
            page.locator(".CodeMirror textarea").first().press("Shift+Enter")
            page.sees("42042")
            page.goto("about:blank")
        finally:
            door.kill()
    for part in ("json", "logs?stdout=1&stderr=1", "top"):
        seen = work.ask("vera")("GET", f"/containers/workspace-1.lab.bob/{part}")
        assert seen.status == 200 and token not in seen.text


def test_a_compose_file_is_planned_deployed_edited_and_rolled_back(work: WorkingHerd, visit: Visit) -> None:
    file = ("services:\n  web:\n    image: busybox\n    init: true\n    command: sh -c 'echo release $$RELEASE; exec sleep 600'\n"
            "    deploy: {update_config: {monitor: 1s}}\n    environment: {DB_PASSWORD: whispered, RELEASE: 1}\n")
    page = visit(work.agents[1], "services", token=TOKENS["ann"])
    page.forgive("40[014]")
    page.sees("0 of 20 containers")
    page.get_by_role("link", name="Deploy a Compose file").click()
    page.get_by_label("Project").fill("shop")
    page.get_by_label("Compose file").fill(file.replace("init", "inti"))
    page.button("Show the plan").click()
    page.sees("services.web.inti is not a valid key")
    for release, step in (("1", "create web"), ("2", "update web: environment RELEASE")):
        page.get_by_label("Compose file").fill(file.replace("RELEASE: 1", f"RELEASE: {release}"))
        page.button("Show the plan").click()
        page.sees(step)
        assert page.breaches() == []
        page.button("Deploy").click()
        page.get_by_role("heading", name="web ready").wait_for()
        if release == "1":
            page.get_by_role("link", name="Edit").click()
            until(lambda: page.get_by_label("Compose file").input_value() == file, 30)
    assert page.breaches() == []
    fill_in(page, "Roll back", {})
    page.sees("rollback completed")
    fill_in(page, "Scale", {"Replicas": "2"})
    page.sees("2 of 2 running")
    page.get_by_role("link", name="Logs", exact=True).click()
    page.sees("release 1")
    page.go("services")
    page.get_by_role("link", name="web-2").click()
    page.button("Show DB_PASSWORD").wait_for()
    assert "whispered" not in page.content()
    page.button("Show DB_PASSWORD").click()
    page.sees("whispered")

    monitor = visit(work.agents[1], "services", token=TOKENS["mona"])
    monitor.forgive("401")
    monitor.sees("owned by ann")
    monitor.get_by_role("link", name="web-2").click()
    monitor.sees("Labels")
    assert monitor.get_by_role("link", name="Inspect").count() == 0
