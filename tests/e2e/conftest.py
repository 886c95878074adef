import pathlib
import sys

import pytest

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE))
sys.path.insert(0, str(HERE.parent / "lab"))

from docker_cli import Cli, each_program  # noqa: E402
from herd_fixtures import (  # noqa: E402, F401
    agent_settings, breakable_herd, herd, lab, pytest_runtest_makereport, registry, shared_herd, whole_herd)


@pytest.fixture(params=each_program())
def docker(request, herd, tmp_path):
    """Each docker command of programs(), in a herd without containers, images, networks and volumes of other
    tests. It asks the agent of the second host: to a container on(herd.hosts[0]) that is a stranger.
    """
    herd.strip()
    return Cli(herd[1], tmp_path, request.param)


@pytest.fixture
def one_docker(herd, tmp_path):
    """The same with one docker command only, where others can make no difference."""
    herd.strip()
    return Cli(herd[1], tmp_path)


# A file stays on one lab, so one of these that began last would leave the other labs idle.
SLOWEST_FILES = ("test_moving_faults.py", "test_linked_networks.py", "test_services.py", "test_up.py", "test_pages.py", "test_standby.py",
                 "test_docker_streams.py", "test_docker_faults.py", "test_moving.py", "test_updates.py", "test_slow_daemons.py",
                 "test_service_faults.py", "test_routes.py", "test_mixed_docker.py")
SLOWEST_WITH_LONG_TESTS = ("test_standby_faults.py", "test_problems.py", "test_accidents.py", "test_backups.py")


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    first = SLOWEST_WITH_LONG_TESTS if config.option.markexpr in ("", "long") else ()
    places = {name: place for place, name in enumerate(first + SLOWEST_FILES)}
    items.sort(key=lambda item: places.get(item.path.name, len(places)))
