"""Applications do not notice an agent: no look-up, request or stream fails while it is away."""

import signal
import time
from collections.abc import Iterator

import pytest

from application import Application
from herdlab import processes, until
from herdlab.lab import herd_is_whole
from linked_herd import LinkedHerd

HANDOVER_SECONDS = 6  # By then nobody uses any more what an agent's predecessor has told.


@pytest.fixture(scope="module")
def herd(tmp_path_factory: pytest.TempPathFactory) -> Iterator[LinkedHerd]:
    made = LinkedHerd(tmp_path_factory.mktemp("away"), 2, key=True)
    yield made
    made.close()


@pytest.fixture(scope="module")
def application(herd: LinkedHerd) -> Iterator[Application]:
    with Application(herd, *herd.hosts) as running:
        yield running


def test_through_a_restart(herd: LinkedHerd, application: Application) -> None:
    for agent in herd.agents:
        assert agent.stop() == 0
        agent.start()
        herd_is_whole(herd.agents)
    application.goes_on()


@pytest.mark.long  # The test above has an agent that is away.
def test_through_a_kill_and_a_start_while_the_other_agent_is_dead(herd: LinkedHerd, application: Application) -> None:
    for agent in herd.agents:
        agent.kill()
    application.goes_on()
    herd.agents[0].start()
    time.sleep(HANDOVER_SECONDS)
    application.goes_on()
    herd.agents[1].start()
    herd_is_whole(herd.agents)


def test_through_an_upgrade_of_all_programs(herd: LinkedHerd, application: Application) -> None:
    """In the package's order."""
    near = herd.hosts[0]
    near.start_net(near.net_program)
    processes.send_signal(near.proxy, signal.SIGHUP)
    assert herd.agents[0].stop() == 0
    herd.agents[0].start()
    until(lambda: "resumed" in (near.directory / "proxy.log").read_text(), 10)
    herd_is_whole(herd.agents)
    application.goes_on()
    herd.serve(herd.hosts[1], "later", "-p", "9091:80")
    herd.finds("near", "http://later/", "later")
    until(lambda: near.run("curl", "-sm", "2", "http://localhost:9091/", check=False).stdout == "later\n", 20)
    application.goes_on()


@pytest.mark.long  # The tests before have an absence of seconds.
def test_through_ten_minutes_of_absence(herd: LinkedHerd, application: Application) -> None:
    herd.agents[0].kill()
    time.sleep(600)
    herd.agents[0].start()
    herd_is_whole(herd.agents)
    application.goes_on(150)
