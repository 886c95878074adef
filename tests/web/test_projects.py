"""The first screen and a project's page."""

import pathlib
import re
from collections.abc import Callable

from page import Page
from swarming import Swarm
from test_everybody import TOO_WIDE
from working_herd import TOKENS, working_herd

FILE = """
x-quick: &quick
  image: busybox
  stop_signal: SIGKILL
  healthcheck: {{test: "true", interval: 300ms}}
  deploy: {{update_config: {{monitor: 500ms}}}}
services:
  web:
    <<: *quick
    command: [sh, -c, "echo '<b>version' {version}; exec httpd -f -h /etc"]
    environment: {{API_TOKEN: whispered}}
    labels: {{dockherd.http: shop.example.org, dockherd.http.port: 80}}
  db: {{<<: *quick, command: sleep 600, volumes: ["rows:/data"]}}
volumes: {{rows: {{labels: {{dockherd.standby: 1}}}}}}
"""
# Each with something that is there once the screen shows what it has.
SCREENS = {"": "protected by standby", "project/shop": "web-1", "project/shop?tab=releases": "Release 1", "project/shop?tab=logs": "<b>version 1",
           "project/shop?tab=variables": "API_TOKEN", "project/shop?tab=volumes": "Standby on", "project/shop?tab=timeline": "release 2 of shop succeeded",
           "timeline": "by root"}


def test_a_project_is_found_looked_at_and_rolled_back(tmp_path: pathlib.Path, visit: Callable[..., Page]) -> None:
    with working_herd(2, historyInterval=1000) as herd:
        swarm = Swarm(herd, tmp_path)
        for version in (1, 2):
            (tmp_path / "compose.yaml").write_text(FILE.format(version=version))
            swarm.dockherd()("up", "-p", "shop", "-f", tmp_path / "compose.yaml")
        page = visit(herd.agents[1], token=TOKENS["root"], reduced_motion="reduce")
        page.forgive("401|502|/herd/events")
        for text in ("http://shop.example.org", re.compile("^2$"), "protected by standby"):
            page.get_by_role("region", name="shop").get_by_text(text).wait_for()
        for meter in ("CPU", "Memory", "Disk"):
            page.get_by_role("meter", name=f"{meter} used on host1").wait_for()
        page.sees("No problems")

        for screen, sign in SCREENS.items():
            page.set_viewport_size({"width": 360, "height": 740})
            page.go(screen)
            page.locator("main").get_by_text(sign).first().wait_for()
            assert page.evaluate(TOO_WIDE) == [] and page.breaches() == [], screen
            assert "whispered" not in page.content()
        page.set_viewport_size({"width": 1440, "height": 900})

        page.go("containers")
        page.row("shop/web-1").wait_for()
        assert page.row("dockherd-").count() == 0
        page.get_by_label("Show helpers").check()
        page.row("dockherd-").first().wait_for()

        page.go("project/shop")
        page.get_by_role("figure", name=re.compile(r"^Memory: used [\d.]+ [KM]iB")).wait_for()
        page.go("project/shop?tab=releases")
        page.button("Roll back to 1").click()
        page.sees("web will be updated (command).")
        page.button("Roll back").click()
        page.get_by_role("heading", name="Release 3 current").wait_for()

        before = swarm.runs_on("shop_db", "*")[0]["ID"]
        page.go("project/shop")
        page.get_by_role("region", name="shop_db").get_by_role("button", name="Restart").click()
        page.get_by_role("dialog").get_by_role("button", name="Restart").click()
        swarm.update_ends("shop_db", "completed")
        assert swarm.runs_on("shop_db", "*")[0]["ID"] != before

        page.go("")
        herd.agents[0].kill()
        page.get_by_role("region", name="Problems").get_by_text(re.compile("^host1: lost")).wait_for()
        page.goto("about:blank")
