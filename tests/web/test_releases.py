"""Deploys from the web UI that fail, or are likely to be mistakes."""

from collections.abc import Callable, Iterator

import pytest

from page import Page
from working_herd import TOKENS, WorkingHerd, working_herd

pytestmark = pytest.mark.long  # test_work.py deploys a good release.

FILE = """services:
  db:
    image: busybox
    init: true
    command: sh -c '{script}'
    volumes: [rows:/data]
    deploy: {{replicas: {replicas}, update_config: {{monitor: 2s}}}}
volumes: {{rows: null}}
"""


@pytest.fixture(scope="module")
def work() -> Iterator[WorkingHerd]:
    with working_herd(1) as herd:
        yield herd


def show_plan(page: Page, script: str, replicas: int = 1) -> None:
    page.get_by_label("Compose file").fill(FILE.format(script=script, replicas=replicas))
    page.button("Show the plan").click()
    page.sees("Plan for shop")


def test_a_failed_release_shows_its_log_and_a_risk_is_named_first(work: WorkingHerd, visit: Callable[..., Page]) -> None:
    page = visit(work.agents[0], "deploy", token=TOKENS["root"])
    page.forgive("40[14]")
    page.get_by_label("Project").fill("shop")
    show_plan(page, "exec sleep 600")
    page.button("Deploy").click()
    page.get_by_role("link", name="Edit").wait_for()
    work.hosts[0].pause()
    try:
        page.get_by_role("link", name="Edit").click()
        page.get_by_role("heading", name="Edit shop").wait_for()
        assert not page.get_by_label("Compose file").is_editable(), "the stored file will replace what is typed now"
    finally:
        work.hosts[0].resume()

    show_plan(page, "echo \"<b>no such\" \"table</b>\"; exit 3")
    page.button("Deploy").click()
    page.sees("Release 2 has failed, and was rolled back.")
    page.sees("<b>no such table</b>")

    show_plan(page, "exec sleep 600", replicas=2)
    page.get_by_role("alert").get_by_text("shop_rows").wait_for()
    page.button("Deploy anyway").wait_for()
    assert page.breaches() == []
    page.go("services")
    page.sees("1 of 1 running")
