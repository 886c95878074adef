"""Fixtures of all tests that have a herd of real hosts; their conftest.py imports them."""

import pytest

from herd import Herd
from herdlab import Lab
from herdlab.debian import mirror
from registries import Registry
from working_herd import WorkingHerd

needs_old_docker = pytest.mark.skipif(mirror()[1] != "bookworm", reason="the daemon `installed` is an old one on Debian 12 only")


@pytest.fixture(scope="session")
def lab():
    with Lab(linked=True) as lab:
        yield lab


@pytest.fixture(scope="session")
def agent_settings():
    """What the agents of the shared herd have besides a lab's usual; for a conftest.py to replace."""
    return {}


@pytest.fixture(scope="session")
def shared_herd(lab, agent_settings):
    herd = Herd(lab, lab.up(3), **agent_settings)
    herd.repair()
    yield herd
    herd.stop()


@pytest.fixture
def whole_herd(shared_herd):
    """Three hosts, each with a real dockerd and an agent: whole, everything plugged in, and with
    whatever containers the last test left. For tests that make none and look at none."""
    if shared_herd.broken or not all(agent.alive for agent in shared_herd.agents):
        shared_herd.repair()
    return shared_herd


@pytest.fixture
def herd(whole_herd):
    """The same, without any container."""
    whole_herd.empty()
    return whole_herd


@pytest.fixture
def breakable_herd(herd):
    """The same, for tests that break it: it is repaired afterwards, and not before it is used."""
    herd.broken = True
    return herd


@pytest.fixture
def registry(tmp_path):
    """For hosts to pull from: those on which the test starts it."""
    found = Registry(tmp_path)
    yield found
    found.stop()


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    """Shows the end of each agent's log with a failure."""
    outcome = yield
    report = outcome.get_result()
    if report.when == "call" and report.failed:
        given = [getattr(each, "herd", each) for each in item.funcargs.values()]
        herds = [each for each in given if isinstance(each, (Herd, WorkingHerd))]
        for agent in herds[0].agents if herds else []:
            report.sections.append((f"log of {agent.name}", agent.log_text()[-2500:]))
