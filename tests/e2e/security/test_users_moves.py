"""Moves in a herd with a key and users: who may move what."""

from collections.abc import Iterator
from typing import Any

import pytest

from access import GuardedHerd
from herd import knows
from herdlab import Lab, until

ANYWHERE = ["constraint:node==~host1-guarded"]


@pytest.fixture(scope="module")
def guarded() -> Iterator[GuardedHerd]:
    with Lab() as lab:
        herd = GuardedHerd(lab, lab.up(2), offer={"owner": "bob"})
        yield herd
        assert herd.stop() == [0, 0]


def moves(herd: GuardedHerd, user: str) -> dict[str, dict[str, Any]]:
    return {row["id"]: row for row in herd.ask(user).action("list-moves").json["moves"]}


def move(herd: GuardedHerd, user: str, *names: str) -> list[str]:
    """Their errors. The second host is asked, which hears of a new name a moment after the first has answered."""
    until(lambda: all(knows(herd.root(1), name) for name in names), 60)
    replies = [herd.ask(user, 1).action("move-container", id=name) for name in names]
    assert all(reply.status == 200 for reply in replies), replies
    ids = [reply.json["moves"][0]["id"] for reply in replies]
    until(lambda: all(moves(herd, user)[each]["state"] in ("moved", "failed") for each in ids), 60, interval=0.2)
    return [moves(herd, user)[each]["error"] for each in ids]


def test_operators_move_their_own_containers_only(guarded: GuardedHerd) -> None:
    made = guarded.create("ann", "db", Env=ANYWHERE, HostConfig={"Binds": ["rows:/data"]})
    guarded.ask("ann").action("start-container", id="db")
    guarded.hosts[0].docker("exec", "db", "sh", "-c", "echo kept > /data/note")
    for action in ("move-container", "update-container"):
        hidden, absent = (guarded.ask("quentin", 1).action(action, id=name) for name in ("db", "nobody"))
        assert hidden.status == 404 and hidden.text == absent.text.replace("nobody", "db")
        assert guarded.ask("vera").action(action, id="db").status == 403
    assert move(guarded, "ann", "db") == [""]
    assert guarded.hosts[1].docker("exec", "db", "cat", "/data/note") == "kept" and "db" in guarded.ask("ann").names()
    assert made in moves(guarded, "vera") and made not in moves(guarded, "quentin")


def test_rights_that_an_admin_has_given_do_not_travel_with_an_operator(guarded: GuardedHerd) -> None:
    guarded.create("root", "given", Env=ANYWHERE, Labels={"dockherd.owner": "ann"}, HostConfig={"PidMode": "host"})
    assert "PidMode" in move(guarded, "ann", "given")[0]
    assert move(guarded, "root", "given") == [""] and "given" in guarded.ask("ann").names()


def test_a_full_quota_permits_moves_and_nothing_more(guarded: GuardedHerd) -> None:
    for name in ("one", "two"):
        guarded.create("quentin", name, Env=ANYWHERE, HostConfig={"Memory": 32 << 20})
    assert move(guarded, "quentin", "one", "two") == ["", ""]
    assert guarded.ask("quentin").create(Memory=8 << 20).status == 403
    guarded.create("root", "three", Labels={"dockherd.owner": "quentin"})
    assert "more than the quota" in move(guarded, "quentin", "one")[0]


def test_a_host_is_switched_by_its_owner(guarded: GuardedHerd) -> None:
    for action, in_pool in (("switch-off", False), ("switch-on", True)):
        assert guarded.ask("ann", 1).action(action, hostname="host1-guarded").status == 403
        assert guarded.ask("bob", 1).action(action, hostname="host1-guarded").status == 200
        assert guarded.root(1).action("list-nodes").json["nodes"][0]["in_pool"] == in_pool
