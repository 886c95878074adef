import os
import pathlib
import sys

import pytest

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE))
sys.path.insert(0, str(HERE.parent / "lab"))

from herdlab import Lab  # noqa: E402
from herdlab.agent import find_binaries  # noqa: E402
from machine import GROUPS, Machine  # noqa: E402
from packages import packaged  # noqa: E402
from system_root import archive_for  # noqa: E402


@pytest.fixture(scope="session")
def made():
    """The files that scripts/package makes of the agent under test, by how their names end."""
    return packaged(find_binaries(), "image")


@pytest.fixture(scope="session")
def host():
    """A host of the lab with a real Docker daemon."""
    with Lab() as lab:
        yield lab.up(1)[0]


@pytest.fixture(scope="session")
def bare_machines(made, host):
    """Makes Debian systems that run, with a Docker daemon each and without the package, which lies in
    root's home. Takes what Machine does."""
    if not os.path.isdir(GROUPS):
        pytest.skip(f"systemd in a container needs {GROUPS}")
    host.docker("import", archive_for(made[".deb"]), "system", timeout=120)

    def make(*name_and_network):
        machine = Machine(host, find_binaries() / "fake_dockerd", *name_and_network)
        machine.put(made[".deb"], "/root")
        return machine

    return make


@pytest.fixture(scope="session")
def bare_machine(bare_machines):
    return bare_machines()


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    """Shows what the agent's unit wrote with a failure."""
    outcome = yield
    report = outcome.get_result()
    machine = getattr(item, "funcargs", {}).get("machine")
    if machine and report.when == "call" and report.failed:
        report.sections.append(("journal of dockherd", machine.journal()[-4000:]))
