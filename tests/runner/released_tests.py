"""What a release offers still works: its own end-to-end tests, in its own lab, pass with today's programs."""

import pathlib

from . import steps
from .tally import Row

# Tests of a release that today's programs are meant to fail, each with the reason.
OUTDATED: dict[str, dict[str, str]] = {
    "3a5604a": {},
    "4737167": {},
}


def run(commit: str, checkout: pathlib.Path, programs: pathlib.Path) -> Row:
    left_out = [f"--deselect=tests/e2e/{test}" for test in OUTDATED[commit]]
    # With this PATH they find one docker command, and run once.
    environment = {"DOCKHERD_BIN": str(programs), "PATH": "/usr/sbin:/usr/bin:/sbin:/bin"}
    return steps.pytest_on_hosts(f"long-tests-of-{commit}", "-n", "4", "--dist", "loadfile", *left_out, "tests/e2e",
                                 limit=3600, environment=environment, checkout=checkout)
