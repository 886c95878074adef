"""The web page as somebody sees it who has opened it at a node."""

import re
import urllib.parse

from browser import HERE, Function

AXE = HERE / "node_modules/axe-core/axe.min.js"
WCAG_AA = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"]


class PageComplaints(AssertionError):
    """What the browser has complained of, and the test has not forgiven."""


class Page:
    """Has playwright's methods of a page, besides its own. What the browser complains of, and what is asked
    of others than the node, is found at the end."""

    def __init__(self, browser, node, screen="", token=None, **options):
        self._visit = browser.visit(**options)
        self._forgiven = []
        self.nodes = {node.url}  # A test that goes on at another node adds it.
        self.goto(f"{node.url}/ui/#/{screen}")
        if token:
            self.sign_in(token)

    def __getattr__(self, name):
        return getattr(self._visit.page(), name)

    # Ways ------------------------------------------------------------------------------------

    def sign_in(self, token):
        self.get_by_label("Token").fill(token)
        self.button("Sign in").click()

    def go(self, screen):
        """To what the address says behind "#/"; the page is not loaded again."""
        self.evaluate(Function("(to) => { location.hash = to; }"), f"#/{screen}")

    def button(self, name):
        return self.get_by_role("button", name=name, exact=True)

    def sees(self, text):
        """Waits until it is there."""
        self.get_by_text(text).first().wait_for()

    def row(self, name):
        """The row of a table that has something of this name in it."""
        return self.get_by_role("row").filter(has_text=name)

    # What it is like -------------------------------------------------------------------------

    def breaches(self):
        """What a person with a disability would stumble over: axe's rules for WCAG 2.2 AA."""
        self.evaluate(Function(f"() => {{ if (!window.axe) {{ {AXE.read_text()} }} }}"))
        found = self.evaluate(Function("(tags) => axe.run({ runOnly: tags }).then((run) => run.violations)"),
                              WCAG_AA)
        return [f"{each['id']}: {node['html'][:200]} {node['failureSummary'][:300]}"
                for each in found for node in each["nodes"]]

    def forgive(self, pattern):
        """A complaint of the browser that belongs to the test, as of a node that was killed."""
        self._forgiven.append(re.compile(pattern))

    def complaints(self):
        return [error for error in self._visit.errors()
                if not any(pattern.search(error) for pattern in self._forgiven)]

    def end(self):
        errors = self.complaints()
        strangers = [url for url in self._visit.requests() if self._is_stranger(url)]
        self._visit.context().close()
        if errors:
            raise PageComplaints(errors)
        assert not strangers, strangers

    def _is_stranger(self, url):
        parts = urllib.parse.urlsplit(url)
        node = f"{parts.scheme.replace('ws', 'http')}://{parts.netloc}"
        return node not in self.nodes and parts.scheme not in ("data", "blob")
