"""The screen of routes, and a route in a browser that trusts the authority of the herd's certificates."""

import pathlib
import subprocess
from collections.abc import Callable

import pytest

from browser import Browser, Function
from page import Page
from routed_herd import routed_herd
from working_herd import TOKENS

CHAT = Function("""() => Promise.all([
  new Promise((done) => { new EventSource("/events").onmessage = () => done("an event"); }),
  performance.getEntriesByType("navigation")[0].nextHopProtocol, location.protocol])""")


def fingerprint_of(pem: bytes) -> str:
    """Of a certificate's public key, as Chromium takes it."""
    script = "openssl x509 -pubkey -noout | openssl pkey -pubin -outform der | openssl dgst -sha256 -binary | base64"
    return subprocess.run(script, shell=True, input=pem, capture_output=True, check=True).stdout.decode().strip()


@pytest.mark.long  # e2e/ingress/test_https.py has a failed order without the browser.
def test_a_failed_order_is_shown_and_tried_again_and_then_a_browser_gets_https(visit: Callable[..., Page], tmp_path: pathlib.Path) -> None:
    with routed_herd(tmp_path) as routed:
        routed.serve(routed.hosts[0], "shop", "shop.example.org", sticky="true")
        page = visit(routed.herd.agents[1], "routes", token=TOKENS["root"])
        page.forgive("401")
        for text in ("It is tried again at", "ready on host1", "sticky: true"):
            page.sees(text)
        assert page.breaches() == []
        routed.pebble.point("shop.example.org", routed.hosts[2].address)
        page.button("Try again now").click()
        page.sees("certificate until")
        assert page.get_by_role("link", name="Open").get_attribute("href") == "https://shop.example.org"
        page.get_by_role("link", name="shop", exact=True).click()
        page.get_by_role("link", name="shop.example.org").wait_for()
        page.goto("about:blank")

        routed.everywhere("http://shop.example.org/", 308)
        flags = [f"--host-resolver-rules=MAP shop.example.org {routed.hosts[1].address}",
                 f"--ignore-certificate-errors-spki-list={fingerprint_of(routed.pebble.intermediate)}"]
        with Browser(program="/usr/bin/chromium-headless-shell", flags=flags) as browser:
            shop = browser.visit().page()
            shop.goto("http://shop.example.org/")
            assert shop.evaluate(CHAT) == ["an event", "h2", "https:"]
