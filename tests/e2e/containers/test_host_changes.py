"""Hosts are filled, and switched off and on."""

import pytest

from herdlab import until
from moving_herd import Moving, containers, moving, three  # noqa: F401


def fill(moving: Moving, name: str, count: int, *options: str) -> None:
    for number in range(count):
        moving.old.docker("run", "-d", "--name", f"{name}{number}", "--network", "none", "--stop-signal", "KILL", *options,
                          "busybox")
    until(lambda: len(moving.herd.list(moving.herd[2])) == sum(moving.herd.counts()), 20)


def is_in_pool(moving: Moving) -> bool:
    return moving.herd[2].nodes()["host1"]["in_pool"]


@pytest.mark.long  # test_moving.py moves containers, and unit tests check the plan.
def test_a_rebalance_shows_its_plan_and_interrupts_only_when_allowed(moving: Moving) -> None:
    fill(moving, "web", 3)
    fill(moving, "db", 3, "-v", "/data")
    assert len(moving.dockherd("rebalance", "--dry-run", "--moves", 2).lines) == 1 + 2
    assert moving.herd.counts() == [6, 0, 0]
    moving.dockherd("rebalance")
    assert containers(moving.old) == ["db0 running", "db1 running", "db2 running"]
    assert "is stopped for about" in moving.dockherd("rebalance", "--interrupt").out
    assert moving.herd.counts() == [2, 2, 2]
    assert "no move would" in moving.dockherd("rebalance").err


@pytest.mark.long  # The test before has a rebalance, and the unit tests of rebalance_plan the tolerance.
def test_the_herd_rebalances_by_itself_within_its_tolerance(moving: Moving) -> None:
    fill(moving, "web", 4)
    with moving.settings(rebalance={"interval": 1000, "moves": 1, "tolerance": 2}):
        until(lambda: moving.herd.counts() == [2, 1, 1], 60)
        assert moving.herd[0].log_text().count("rebalancing moves=1") == 2


def test_guests_stay_stopped_over_a_prune_and_a_power_cut_until_the_host_is_on(moving: Moving) -> None:
    fill(moving, "guest", 2, "--restart", "always")
    fill(moving, "own", 1, "--restart", "always", "-l", "dockherd.resident")
    moving.old.docker("create", "--name", "idle", "busybox")
    off = ["guest0 exited", "guest1 exited", "idle created", "own0 running"]
    moving.dockherd("off", "host1", "--guests", "stop")
    until(lambda: containers(moving.old) == off, 30)
    moving.old.docker("volume", "prune", "-f")
    moving.old.off()
    moving.old.on()
    moving.herd[0].start()
    moving.herd.wait_until_whole()
    until(lambda: containers(moving.old) == off and not is_in_pool(moving), 30)
    moving.dockherd("on", "host1")
    until(lambda: containers(moving.old) == ["guest0 running", "guest1 running", "idle created", "own0 running"], 30)
    assert is_in_pool(moving)


@pytest.mark.long  # The test above has the off switch.
def test_guests_are_kept_or_moved_and_the_next_agent_takes_no_new_ones(moving: Moving) -> None:
    fill(moving, "guest", 1)
    fill(moving, "own", 1, "-l", "dockherd.resident")
    moving.dockherd("off", "host1")
    assert containers(moving.old) == ["guest0 running", "own0 running"] and not is_in_pool(moving)
    moving.dockherd("off", "host1", "--guests", "move")
    moving.herd[0].kill()
    moving.herd[0].start()
    assert "cordoned" in moving.herd[0].action("create-container", image="busybox", host="host1").text
    assert containers(moving.old) == ["own0 running"]


def test_a_stop_of_the_agent_moves_containers_only_when_asked_for(moving: Moving) -> None:
    fill(moving, "web", 2)
    with moving.settings(drainOnStop=50_000):
        assert moving.herd.counts() == [2, 0, 0]
    assert moving.herd.counts() == [0, 1, 1] and moving.old.docker("volume", "ls", "-q") == ""
