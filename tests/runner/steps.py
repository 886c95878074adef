"""The kinds of steps: a build, a GoogleTest program, a run of pytest, any other command. Each gives a row."""

import os
import pathlib
import tempfile
import time

from . import reports
from .programs import NONE, ROOT, Command, Environment, call, run
from .tally import Row

SANITIZER_OPTIONS = {
    "ASAN_OPTIONS": "detect_stack_use_after_return=1:strict_string_checks=1",
    "UBSAN_OPTIONS": "print_stacktrace=1",
}
SECOND_TRY_LIMIT = 900


class BuildFailed(Exception):
    """What is in the build folder now may be old, and must not be tested."""


def built(preset: str) -> pathlib.Path:
    return ROOT / "build" / preset


def build(preset: str, *targets: str, purpose: str) -> Row:
    begin = time.monotonic()
    code = call(["bash", "scripts/build", preset, *targets])  # Shown as it goes: it may take long.
    if code != 0:
        raise BuildFailed(f"scripts/build {preset}: exit {code}")
    return Row(f"build {preset}: {purpose}", time.monotonic() - begin)


def command(name: str, words: Command, limit: float, environment: Environment = NONE) -> Row:
    """Counts as one test."""
    code, seconds = run(name, words, limit, environment)
    return reports.row_of(name, code, seconds, [reports.Case(name, "passed")] if code == 0 else [])


def gtest(name: str, program: pathlib.Path, *options: str, limit: float = 1200, environment: Environment = NONE) -> Row:
    with tempfile.TemporaryDirectory() as folder:
        report = pathlib.Path(folder, "report.json")
        code, seconds = run(name, [program, f"--gtest_output=json:{report}", *options], limit,
                            {**SANITIZER_OPTIONS, **environment})
        return reports.row_of(name, code, seconds, reports.gtest_cases(report))


def _pytest(name: str, options: Command, limit: float, environment: Environment,
            as_root: bool) -> tuple[Row, list[reports.Case] | None]:
    sudo = ["sudo", "-E"] if as_root and os.geteuid() != 0 else []
    with tempfile.TemporaryDirectory() as folder:
        report = pathlib.Path(folder, "report.xml")
        code, seconds = run(name, [*sudo, "/usr/bin/python3", "-m", "pytest", "-q", "-p", "no:cacheprovider",
                                   f"--junitxml={report}", "--durations=30", *options], limit, environment)
        cases = reports.pytest_cases(report)
    return reports.row_of(name, code, seconds, cases), cases


def pytest(name: str, *options: str, limit: float, environment: Environment = NONE) -> Row:
    return _pytest(name, options, limit, environment, as_root=False)[0]


def pytest_on_hosts(name: str, *options: str, limit: float, environment: Environment = NONE) -> Row:
    """As root. Tests on real daemons can fail for a busy machine, so those that fail are tried once more."""
    environment = {**SANITIZER_OPTIONS, **environment}
    first, cases = _pytest(name, options, limit, environment, as_root=True)
    failed = [case.name for case in cases or [] if case.outcome == "failed"]
    if first.failed != failed or not reports.may_try_again(cases):
        return first
    print(f"     {name}: once more, by themselves: {' '.join(failed)}", flush=True)
    return reports.after_second_try(first, *_pytest(f"{name}-again", failed, SECOND_TRY_LIMIT, environment, as_root=True))
