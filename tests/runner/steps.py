"""The kinds of steps: a build, a GoogleTest program, a run of pytest, any other command. Each gives a row."""

import os
import pathlib
import tempfile
import time

from . import reports
from .programs import NONE, ROOT, Command, Environment, call, log_of, run, run_together
from .tally import Row

SANITIZER_OPTIONS = {
    "ASAN_OPTIONS": "detect_stack_use_after_return=1:strict_string_checks=1",
    "UBSAN_OPTIONS": "print_stacktrace=1",
}
# Docker's programs then collect garbage less often, and have no spinning threads. Each saves a tenth of the processor time of a container's start.
GO_OPTIONS = {"GOGC": "400", "GOMAXPROCS": "1"}
SECOND_TRY_LIMIT = 900
THIS_CHECKOUT = pathlib.Path(".")  # Programs are started in it.
SOME_TESTS_FAILED = 1  # An exit code of pytest.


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


def install(group: str) -> None:
    if call(["bash", "scripts/install-packages", group]) != 0:
        raise BuildFailed(f"scripts/install-packages {group} has failed")


def command(name: str, words: Command, limit: float, environment: Environment = NONE) -> Row:
    """Counts as one test."""
    code, seconds = run(name, words, limit, environment)
    return reports.row_of(name, code, seconds, [reports.Case(name, "passed")] if code == 0 else [])


def gtest(name: str, program: pathlib.Path, *options: str, limit: float = 1200, environment: Environment = NONE,
          shards: int = 1) -> Row:
    """`shards` processes run at once, each with its share of the tests."""
    with tempfile.TemporaryDirectory() as folder:
        files = [pathlib.Path(folder, f"{shard}.json") for shard in range(shards)]
        commands = [["env", f"GTEST_TOTAL_SHARDS={shards}", f"GTEST_SHARD_INDEX={shard}", program,
                     f"--gtest_output=json:{file}", *options] for shard, file in enumerate(files)]
        code, seconds = run_together(name, commands, limit, {**SANITIZER_OPTIONS, **environment})
        cases = reports.gtest_cases(files)
    # The end of the log, which has been shown, names the failed tests but not their assertions.
    for case in [case for case in cases or [] if case.outcome == "failed"][:5]:
        print(f"{case.name}: {case.text[:2000]}", flush=True)
    row = reports.row_of(name, code, seconds, cases)
    if cases is None:
        row.failed += reports.gtest_failures_in(log_of(name).read_text(errors="replace"))
    return row


def _pytest(name: str, options: Command, limit: float, environment: Environment,
            as_root: bool, checkout: pathlib.Path = THIS_CHECKOUT) -> tuple[Row, list[reports.Case] | None, int | None]:
    sudo = ["sudo", "-E"] if as_root and os.geteuid() != 0 else []
    report = log_of(name).with_suffix(".xml")  # It stays, as it has the seconds of each test.
    report.unlink(missing_ok=True)
    failures = report.with_suffix(".failures")
    failures.unlink(missing_ok=True)
    variables = [f"PYTHONPATH={pathlib.Path(__file__).resolve().with_name('plugins')}", f"DOCKHERD_TEST_FAILURES={failures}"]
    if sudo:  # It replaces PATH, which has the build tools. Root also needs the sbin folders.
        variables.append(f"PATH={environment.get('PATH', os.environ['PATH'])}:/usr/sbin:/sbin")
    code, seconds = run(name, [*sudo, "env", "-C", checkout, *variables, "/usr/bin/python3", "-m", "pytest", "-q", "-p", "early_failures",
                               "-p", "no:cacheprovider", f"--junitxml={report}", "--durations=30", *options],
                        limit, environment)
    cases = reports.pytest_cases(report)
    return reports.row_of(name, code, seconds, cases), cases, code


def pytest(name: str, *options: str, limit: float, environment: Environment = NONE) -> Row:
    return _pytest(name, options, limit, environment, as_root=False)[0]


def _with_second_try(name: str, options: Command, limit: float, environment: Environment, checkout: pathlib.Path) -> Row:
    first, cases, code = _pytest(name, options, limit, environment, as_root=True, checkout=checkout)
    if code != SOME_TESTS_FAILED or not reports.may_try_again(cases):  # After another code, tests may not have run.
        return first
    print(f"     {name}: once more, by themselves: {' '.join(first.failed)}", flush=True)
    second, cases, _ = _pytest(f"{name}-again", first.failed, SECOND_TRY_LIMIT, environment, as_root=True, checkout=checkout)
    return reports.after_second_try(first, second, cases)


def pytest_on_hosts(name: str, *options: str, limit: float, environment: Environment = NONE,
                    checkout: pathlib.Path = THIS_CHECKOUT) -> Row:
    """As root. Tests on real daemons can fail for a busy machine, so those that fail are tried once more.
    What a sanitizer reports in any program fails the step, whether a test has noticed or not."""
    findings = log_of(name).with_suffix(".sanitizer")  # Each report is this, a dot and the process id.
    for old in findings.parent.glob(f"{findings.name}.*"):
        old.unlink()
    to_file = {key: f"{value}:log_path={findings}" for key, value in SANITIZER_OPTIONS.items()}
    row = _with_second_try(name, options, limit, {**to_file, **GO_OPTIONS, **environment}, checkout)
    for report in sorted(findings.parent.glob(f"{findings.name}.*")):
        print(report.read_text(errors="replace")[:4000], flush=True)
        row.failed.append(f"a sanitizer has written {report.name}")
    return row
