"""Writes docs/pictures: the page in Chromium, with the herd of shop.py behind it."""

import pathlib
import re
import subprocess
import sys
import tempfile
import time

HERE = pathlib.Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent / "lab"), str(HERE.parent / "e2e")]

import shop  # noqa: E402
from browser import Browser  # noqa: E402
from herdlab import Lab  # noqa: E402
from herdlab.agent import ROOT  # noqa: E402
from page import Page  # noqa: E402
from routed_herd import routed_herd  # noqa: E402
from working_herd import TOKENS  # noqa: E402

FOLDER = ROOT / "docs" / "pictures"
MOST_BYTES = 150 * 1024
CHART_SECONDS = 60


def whole_herd(page):
    page.get_by_role("button", name=re.compile("^api-5, unhealthy")).wait_for()


def selection(page):
    page.get_by_label("Search containers").fill("label:tier=api")
    page.sees("7 of ")
    for name in ("api-2", "api-3", "api-4"):
        page.get_by_label(f"Select {name}").check()


def charts(page):
    time.sleep(CHART_SECONDS)


def shell(page):
    page.sees("leaves the console")
    page.keyboard().type("ps -o pid,vsz,args | head -5; free -m; uptime\n")
    page.locator(".xterm-rows").get_by_text("load average").wait_for()


def plan(page):
    page.get_by_label("How many").fill("6")
    page.get_by_label("Name", exact=True).fill("spring-sale-{n}")
    page.get_by_label("Environment").fill("THEME=spring\nCACHE_SECONDS=60")
    page.sees("6 containers on 3 hosts.")


def round_trips(page):
    page.get_by_role("row").nth(3).wait_for()
    time.sleep(CHART_SECONDS)  # They have forgotten how busy this machine was when all began.


def overview(page: Page) -> None:
    page.forgive("401")
    page.set_viewport_size({"width": 1440, "height": 770})
    page.sees("protected by standby")
    page.sees("1 problem")


def project(page: Page) -> None:
    page.forgive("401")
    page.sees("postgres:16")
    time.sleep(2)


def certificates(page: Page) -> None:
    page.forgive("401")
    page.sees("certificate until")


def copies(page: Page) -> None:
    page.forgive("401")
    page.set_viewport_size({"width": 1440, "height": 660})
    page.get_by_text("s old").nth(1).wait_for()
    page.get_by_text("there is no secret").wait_for(state="hidden")


# File -> (screen, colour scheme, what makes it ready).
PICTURES = {
    "herd": ("herd", "light", whole_herd),
    "containers": ("containers", "light", selection),
    "container": ("container/web-1", "light", charts),
    "console": ("container/api-1?tab=console", "dark", shell),
    "create": ("create?template=web", "light", plan),
    "hosts": ("hosts", "dark", round_trips),
    "overview": ("", "light", overview),
    "project": ("project/shop", "light", project),
    "routes": ("routes", "light", certificates),
    "standbys": ("standbys", "light", copies),
}
OF_PROJECTS = ("overview", "project", "routes", "standbys")  # These are of a herd with a key, users and an ACME authority.


def take(browser, node, name, token=None):
    screen, scheme, prepare = PICTURES[name]
    page = Page(browser, node, screen, token, viewport={"width": 1440, "height": 900}, color_scheme=scheme)
    prepare(page)
    time.sleep(1)  # What fades in has done so.
    path = FOLDER / f"{name}.png"
    page.screenshot(path=str(path))
    page.end()
    subprocess.run(["pngquant", "--force", "--ext", ".png", "--speed", "1", "--strip", path], check=True)
    size = path.stat().st_size
    print(f"{path.relative_to(ROOT)}: {size // 1024} KiB", flush=True)
    assert size < MOST_BYTES, "too large for a document"


def main():
    FOLDER.mkdir(parents=True, exist_ok=True)
    wanted = sys.argv[1:] or list(PICTURES)
    if names := [name for name in wanted if name not in OF_PROJECTS]:
        with Lab() as lab, Browser() as browser:
            agents = shop.start(lab)
            shop.fill(agents)
            agents[0].action("unregister", hostname=shop.HOSTS[3])
            for name in names:
                take(browser, agents[0], name)
    if names := [name for name in wanted if name in OF_PROJECTS]:
        with tempfile.TemporaryDirectory() as folder, routed_herd(pathlib.Path(folder)) as routed, Browser() as browser:
            shop.deploy(routed, pathlib.Path(folder))
            shop.trade(routed, pathlib.Path(folder), minutes=5)
            for name in names:
                take(browser, routed.herd.agents[0], name, TOKENS["root"])


if __name__ == "__main__":
    main()
