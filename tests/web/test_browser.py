"""The tests' browser itself."""

import threading
from collections.abc import Callable

from browser import Function
from herd import Herd
from herdlab import Lab
from page import Page


def test_labs_that_come_and_go_beside_it_break_no_request(whole_herd: Herd, visit: Callable[..., Page]) -> None:
    def come_and_go() -> None:
        for _ in range(3):
            Lab().close()

    page = visit(whole_herd[0])
    others = threading.Thread(target=come_and_go)
    others.start()
    # Of many at once most wait for a connection, and those are what a change of the network breaks.
    ask = Function("() => Promise.all([...Array(40).keys()].map(n => fetch(`/_ping?${n}`).then(r => r.ok, () => false)))")
    answered = page.evaluate(ask)
    while others.is_alive():
        answered += page.evaluate(ask)
    assert all(answered)
