"""The screen of standbys, through the loss of a volume's host."""

import pathlib
from collections.abc import Callable

from herdlab import until
from page import Page
from standby_herd import Standbys, running
from working_herd import TOKENS, working_herd


def test_a_failover_says_what_it_loses_and_starts_the_container_on_the_copy(visit: Callable[..., Page], tmp_path: pathlib.Path) -> None:
    with working_herd() as herd:
        standbys = Standbys(herd, tmp_path)
        standbys.write("db")
        [standby] = standbys.current("db")
        page = visit(herd.agents[-1], "standbys", token=TOKENS["root"])
        page.forgive("401")
        card = page.get_by_role("region", name="db", exact=True)
        card.get_by_text(f"Standby on {standby}").wait_for()
        card.get_by_role("button", name="Fail over…").click()
        page.sees("Nothing is lost")
        page.button("Back").click()

        page.forgive("status of 50[24]")  # The host is asked before all know that it is lost.
        standbys.off("host1")
        card.get_by_text("its host host1 does not answer").wait_for()
        assert page.breaches() == []
        card.get_by_role("button", name="Fail over…").click()
        page.sees("Everything written since then is lost")
        page.get_by_role("dialog").get_by_role("button", name="Fail over").click()
        until(lambda: running(standbys.hosts[standby]) == ["db"], 60, what="it runs on the copy")
        card.get_by_text(f"on {standby} ·").wait_for()
        page.goto("about:blank")
