"""Fixtures of the tests of jobs and clusters."""

import pathlib
from collections.abc import Iterator

import pytest

from docker_cli import Cli, asking
from working_herd import TOKENS, WorkingHerd, working_herd


@pytest.fixture(scope="module")
def workers() -> Iterator[WorkingHerd]:
    with working_herd(lostTaskAfter=20_000) as herd:
        yield herd


@pytest.fixture
def work(workers: WorkingHerd) -> WorkingHerd:
    workers.clear()
    return workers


def command_of(user: str, herd: WorkingHerd, home: pathlib.Path) -> Cli:
    dockherd = asking(herd.agents[-1], home)
    dockherd.environment["DOCKHERD_TOKEN"] = TOKENS[user]
    return dockherd


@pytest.fixture
def bob(work: WorkingHerd, tmp_path: pathlib.Path) -> Cli:
    return command_of("bob", work, tmp_path)
