"""What a release offers still works: its own end-to-end tests pass with today's programs."""

import os
import pathlib
import sys

import pytest

from herdlab import processes
from herdlab.agent import find_binaries
from herdlab.releases import RELEASES, built

# Tests of a release that today's programs are meant to fail, each with the reason.
OUTDATED: dict[str, dict[str, str]] = {
    "3a5604a": {},
    "4737167": {},
}


@pytest.mark.parametrize("commit", RELEASES.values())
def test_the_tests_of_a_release_pass(commit: str) -> None:
    checkout: pathlib.Path = built(commit)
    left_out = [f"--deselect=tests/e2e/{test}" for test in OUTDATED[commit]]
    # With this PATH they find one docker command, and run once.
    environment = {**os.environ, "DOCKHERD_BIN": str(find_binaries()), "PATH": "/usr/sbin:/usr/bin:/sbin:/bin"}

    def run(*options: str) -> tuple[int, str]:
        ended = processes.run([sys.executable, "-m", "pytest", "-q", "--tb=short", "--show-capture=no", *left_out,
                               *options, "tests/e2e"], cwd=checkout, env=environment, check=False, timeout=3400)
        print(ended.stdout)
        return ended.returncode, ended.stdout

    code, said = run("--cache-clear", "-n", "3", "--dist", "loadfile")
    if code == pytest.ExitCode.TESTS_FAILED:  # As in their own run, a busy machine is given a second try.
        code, said = run("--last-failed")
        assert "skipped" not in said.splitlines()[-1], said[-6000:]
    assert code == 0, said[-6000:]
