"""The page can be used by whoever has no mouse, little sight, or a small screen."""

import re

import pytest

from browser import Function
from herd import state_of
from herdlab import until

# Each with something that is there once the screen shows what it has.
SCREENS = {"herd": "job", "herd?by=image": "job", "containers": "job", "containers?by=project": "Without a project",
           "logs?q=name:shop": "1 line", "container/shop": "Environment",
           "container/shop?tab=logs": "1 line", "container/shop?tab=console": "leaves the console",
           "container/shop?tab=inspect": "HostConfig", "create?template=test": "container on 1 host.",
           "hosts": "Round trips", "images": "all 3 hosts", "networks": "bridge", "standbys": "No volume has a standby",
           "volumes": re.compile(r"^\d+ volume"),
           "events": "die", "timeline": "create container"}
TOO_WIDE = Function("""() => [...document.querySelectorAll("html, #main, .screen-body")]
    .filter(each => each.scrollWidth > each.clientWidth).map(each => each.outerHTML.slice(0, 80))""")


@pytest.mark.parametrize("scheme", ["dark", pytest.param("light", marks=pytest.mark.long)])  # Only the colours differ.
def test_every_screen_keeps_to_wcag_aa(scene, visit, scheme):
    page = visit(scene[1], color_scheme=scheme, reduced_motion="reduce")
    found = {}
    for screen, sign in SCREENS.items():
        page.go(screen)
        page.locator("main").get_by_text(sign).first().wait_for()
        found[screen] = page.breaches()
    page.go("herd")
    page.get_by_role("button", name="job, exited").click()
    found["menu"] = page.breaches()
    page.get_by_role("dialog").get_by_role("button", name="Remove").click()
    found["question"] = page.breaches()
    page.keyboard().press("Escape")
    page.button("Keys").click()
    found["keys"] = page.breaches()
    page.keyboard().press("Escape")
    page.go("networks")
    for button in ("Create", "Prune", "bridge"):
        page.button(button).click()
        page.get_by_role("dialog").wait_for()
        found[button] = page.breaches()
        page.keyboard().press("Escape")
    page.go("create")
    page.get_by_text("More").click()
    found["more"] = page.breaches()
    assert not any(found.values()), {name: each for name, each in found.items() if each}


def test_a_screen_of_360_pixels_is_wide_enough(scene, visit):
    page = visit(scene[1], viewport={"width": 360, "height": 740}, has_touch=True)
    found = {}
    for screen, sign in SCREENS.items():
        page.go(screen)
        page.locator("main").get_by_text(sign).first().wait_for()
        found[screen] = page.evaluate(TOO_WIDE)
    assert not any(found.values()), found


def test_everything_can_be_done_by_keys(scene, visit):
    page = visit(scene[1])
    count = sum(scene.counts())
    keys = page.keyboard()

    def tab_to(place):
        for _ in range(40):
            keys.press("Tab")
            if place.evaluate(Function("each => each === document.activeElement")):
                return
        raise AssertionError(f"Tab does not come to {place}")

    keys.press("g")
    keys.press("c")
    page.get_by_role("heading", name="Containers").wait_for()
    keys.press("/")
    keys.type("name:db")
    page.sees(f"1 of {count} containers")
    tab_to(page.row("db"))
    keys.press("Space")
    tab_to(page.get_by_role("toolbar").get_by_role("button", name="Stop", exact=True))
    keys.press("Enter")
    until(lambda: state_of(scene.hosts[1], "db")["Status"] == "exited", 30)
    page.row("db").get_by_text("Exited").wait_for()

    # The herd: arrows go from tile to tile, Enter shows the menu, Escape gives the focus back.
    keys.press("Escape")
    keys.press("g")
    keys.press("h")
    page.get_by_role("heading", name="Herd").wait_for()
    tab_to(page.get_by_role("group", name="Containers by host"))
    keys.press("ArrowRight")
    keys.press("ArrowRight")
    here = page.locator("[data-tile]:focus")
    name = here.get_attribute("aria-label").split(",")[0]
    keys.press("Enter")
    page.get_by_role("dialog", name=name).wait_for()
    keys.press("Escape")
    here.wait_for()
    keys.press("Enter")
    tab_to(page.get_by_role("dialog").get_by_role("button", name="Remove"))
    keys.press("Enter")
    tab_to(page.get_by_role("dialog", name=f"Remove {name}?").get_by_role("button", name="Remove"))
    keys.press("Enter")
    page.sees(f"{count - 1} containers")
    assert sum(scene.counts()) == count - 1
