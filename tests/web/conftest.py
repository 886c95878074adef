import pathlib
import sys

import pytest

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE))
sys.path.insert(0, str(HERE.parent / "lab"))
sys.path.append(str(HERE.parent / "e2e"))

from access import GuardedHerd  # noqa: E402
from browser import Browser  # noqa: E402
from herd_fixtures import (  # noqa: E402, F401
    breakable_herd, herd, lab, pytest_runtest_makereport, registry, shared_herd, whole_herd)
from page import Page  # noqa: E402

PICTURES = HERE.parents[1] / "build" / "test-logs" / "web"


@pytest.fixture(scope="session")
def browser():
    with Browser(program="/usr/bin/chromium-headless-shell") as browser:
        yield browser


@pytest.fixture(scope="session")
def agent_settings():
    """Nobody here asks what becomes of a daemon that is too slow, and a busy machine makes them so."""
    return {"conf": {"taskTimeout": 20_000}}


@pytest.fixture(scope="module")
def scene(shared_herd):
    """Containers on all hosts and in several states, for the tests of a module to look at."""
    if shared_herd.broken:
        shared_herd.repair()
    shared_herd.empty()
    reply = shared_herd[0].action("create-container", template="test", instances=4, name="web-{n}", start=True,
                                labels={"app": "shop"})
    assert reply.status == 200, reply
    first, second, third = shared_herd.hosts
    work = "n=0; while [ $n -lt 9000 ]; do n=$((n+1)); done; sleep 0.1"
    first.docker("run", "-d", "--name", "shop", "--memory", "64m", "--label", "app=cart", "--env", "COLOUR=blue",
                 "--publish", "8017:80", "busybox", "sh", "-c", f"echo begin; while :; do {work}; done")
    shared_herd.create_on(1, "db")
    long = "-".join(["a-name-as-long-as-some-programs-make-them"] * 2)
    second.docker("create", "--network", "none", "--name", long, "busybox")
    third.docker("run", "--network", "none", "--name", "job", "busybox", "false", check=False)
    return shared_herd


@pytest.fixture(scope="session")
def guarded_herd(lab, shared_herd):
    """Agents beside the first two of the shared herd, which ask who calls."""
    # dockherd-net is the shared herd's: a tunnel of this one would take the port of its networks.
    herd = GuardedHerd(lab, shared_herd.hosts[:2], networkSocket="/run/none.sock")
    yield herd
    assert set(herd.stop()) == {0}, herd.logs()[-3000:]


@pytest.fixture
def guarded(guarded_herd):
    for agent in guarded_herd.agents:
        if not agent.alive:
            agent.start()
    guarded_herd.empty()
    return guarded_herd


@pytest.fixture
def visit(browser):
    """Opens the page at a node, as somebody new: visit(agent, "hosts", token=…). See Page."""
    pages = []

    def begin(*arguments, **options):
        pages.append(Page(browser, *arguments, **options))
        return pages[-1]

    begin.pages = pages
    yield begin
    for page in pages:
        page.end()


def pytest_exception_interact(node, report):
    """What was to be seen when a test failed."""
    visit = getattr(node, "funcargs", {}).get("visit")
    for number, page in enumerate(visit.pages if visit and report.when == "call" else []):
        PICTURES.mkdir(parents=True, exist_ok=True)
        picture = PICTURES / f"{node.name}-{number}.png"
        page.screenshot(path=str(picture))
        report.sections.append((f"the page, {picture}", "\n".join(page.complaints())))
