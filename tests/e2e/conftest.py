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
