"""What scripts/test starts: it cannot pass by running nothing, and leaves nothing running."""

import pathlib
import re
import signal
import subprocess
import sys
import time

import pytest

import run
from herdlab import processes, until
from runner import programs, reports, steps
from runner.background import Background
from runner.reports import Case
from runner.tally import Row, Tally

TESTS = pathlib.Path(__file__).resolve().parents[1]
PASSED, FAILED, SKIPPED = Case("a", "passed"), Case("b", "failed"), Case("c", "skipped")


@pytest.fixture(autouse=True)
def own_logs(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(programs, "ROOT", tmp_path)
    monkeypatch.setattr(programs, "LOGS", tmp_path / "logs")


def with_a_child(file):
    """A command that waits for a child whose number it writes down."""
    return ["sh", "-c", f"sleep 600 & echo $! > {file}.new; mv {file}.new {file}; wait"]


def child_ends(file):
    child = int(file.read_text())
    until(lambda: not processes.is_running(child), 30)
    return True


@pytest.mark.parametrize("code, cases", [
    (0, []), (0, [SKIPPED]), (0, None), (1, [PASSED]), (None, [PASSED]), (1, [PASSED, FAILED]), (0, [PASSED, FAILED])])
def test_nothing_that_ran_or_a_bad_end_is_a_failure(code: int | None, cases: list[Case] | None) -> None:
    assert len(reports.row_of("x", code, 0.0, cases).failed) == 1


def test_what_passes_passes() -> None:
    assert reports.row_of("x", 0, 2.0, [PASSED, SKIPPED]) == Row("x", 2.0, passed=1, skipped=["c"])


def test_the_summary_has_each_steps_seconds_and_names_what_did_not_simply_pass() -> None:
    tally = Tally()
    tally.add(Row("build", 61.0))
    tally.add(Row("e2e", 7.0, passed=5, failed=["a"], skipped=["b"], flaky=["c", "d"]))
    lines = [" ".join(line.split()) for line in tally.summary(70.0).splitlines()]
    assert {"61 build", "7 e2e 5 passed, 1 failed, 1 skipped, 2 flaky", "70 the whole run"} <= set(lines)
    assert {f"e2e: {name}" for name in "abcd"} <= set(lines) and any(line.startswith("2 flaky") for line in lines)
    assert lines[-1] == "5 passed, 1 failed"


def test_after_a_failed_build_the_old_program_is_not_tested(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(steps, "call", lambda _: 2)
    monkeypatch.setattr(run, "gtest", lambda name, *_, **__: Row(name, passed=1))
    tally = Tally()
    run.take([run.step("unit", run.unit, "dev", ["base"])], {"unit"}, tally)
    assert (tally.passed, tally.failed) == (0, 1)


SHARD = """#!/bin/sh
echo '{"testsuites": [{"name": "S", "testsuite": [{"name": "of_'$GTEST_SHARD_INDEX'", "result": "COMPLETED"}]}]}' > "${1#*json:}"
echo "shard $GTEST_SHARD_INDEX of $GTEST_TOTAL_SHARDS"
[ "$GTEST_SHARD_INDEX" = 0 ] || eval "$SECOND"
"""


@pytest.mark.parametrize("second, passed, failed", [
    ("true", 2, []), ("exit 3", 2, ["exit 3"]), ('rm "${1#*json:}"', 0, ["exit 0, no report"])])
def test_each_shard_is_counted_and_logged(tmp_path: pathlib.Path, second: str, passed: int, failed: list[str]) -> None:
    program = tmp_path / "sharded"
    program.write_text(SHARD)
    program.chmod(0o755)
    row = steps.gtest("x", program, environment={"SECOND": second}, shards=2)
    assert (row.passed, row.failed) == (passed, failed)
    assert programs.log_of("x").read_text() == "shard 0 of 2\nshard 1 of 2\n"


def test_a_failed_assertion_is_shown(tmp_path: pathlib.Path, capsys: pytest.CaptureFixture[str]) -> None:
    program = tmp_path / "failing"
    program.write_text(SHARD.replace('"result"', '"failures": [{"failure": "1 is not 2"}], "result"'))
    program.chmod(0o755)
    assert steps.gtest("x", program).failed == ["S.of_0"]
    assert "S.of_0: 1 is not 2" in capsys.readouterr().out


def test_a_program_that_ends_without_a_report_has_its_failed_tests_named(tmp_path: pathlib.Path) -> None:
    program = tmp_path / "crashing"
    program.write_text("#!/bin/sh\necho '[       OK ] S.good (1 ms)'\necho '[  FAILED  ] S.bad (20 ms)'\nexit 3\n")
    program.chmod(0o755)
    assert steps.gtest("x", program).failed == ["exit 3, no report", "S.bad"]


def test_every_test_program_and_folder_of_tests_is_in_a_step() -> None:
    declared = re.findall(r"^dockherd_tests\((\w+)", (TESTS / "wire/CMakeLists.txt").read_text(), re.MULTILINE)
    assert sorted(declared) == sorted(run.WIRE_PROGRAMS)
    assert set(run.UNIT_FOLDERS) == {path.name for path in (TESTS / "unit").iterdir() if path.is_dir()}
    with_tests = {path.relative_to(TESTS).parts[0] for pattern in ("*/**/test_*.py", "*/**/*_test.cpp", "*/*_fuzz.cpp")
                  for path in TESTS.glob(pattern)}
    assert with_tests == run.chosen_parts(["all"]) | {"long"}


def test_the_quick_run_has_a_case_of_every_capability() -> None:
    files = list(TESTS.glob("e2e/*/test_*.py"))
    assert {file.parent for file in files if "@pytest.mark.main" in file.read_text()} == {file.parent for file in files}


def test_a_filter_of_the_callers_chooses_no_tests(monkeypatch):
    monkeypatch.setenv("GTEST_FILTER", "Nothing.*")
    monkeypatch.setenv("PYTEST_ADDOPTS", "-k nothing")
    assert programs.call(["sh", "-c", 'test -z "$GTEST_FILTER$PYTEST_ADDOPTS"']) == 0


def test_a_program_over_its_limit_ends_with_its_children(tmp_path):
    begin = time.monotonic()
    assert programs.call(with_a_child(tmp_path / "pid"), limit=1) is None
    assert time.monotonic() - begin >= 1
    assert child_ends(tmp_path / "pid")


def test_children_that_a_program_leaves_behind_end(tmp_path):
    assert programs.call(["sh", "-c", f"sleep 600 & echo $! > {tmp_path}/pid"]) == 0
    assert child_ends(tmp_path / "pid")


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM, signal.SIGHUP])
def test_a_signal_ends_what_runs(tmp_path, number):
    program = (f"import sys; sys.path.insert(0, {str(TESTS)!r}); import run, runner.programs;"
               f"run.FIRST = [run.step('x', runner.programs.call, {with_a_child(tmp_path / 'pid')!r})];"
               "run.main(['x'])")
    runner = subprocess.Popen([sys.executable, "-c", program], stdout=subprocess.DEVNULL)
    until((tmp_path / "pid").exists, 30)
    runner.send_signal(number)
    assert runner.wait(60) == 128 + number
    assert child_ends(tmp_path / "pid")


def in_background(text: str, limit: float = 60) -> Background:
    return Background("planted", [sys.executable, "-c", text], limit, idle=True)


def writing(row: Row) -> str:
    """A program that writes the row as a run in the background does."""
    return (f"import pathlib, sys; sys.path.insert(0, {str(TESTS)!r}); from runner.tally import Row, Tally;"
            f"Tally(pathlib.Path(sys.argv[1])).add({row!r}); ")


@pytest.mark.parametrize("text, passed, failed", [
    (writing(Row("x", passed=1)), 1, 0),
    (writing(Row("x", passed=1, failed=["a", "b"])) + "sys.exit(1)", 1, 2),
    (writing(Row("x", passed=1)) + "sys.exit(1)", 1, 1),
    (writing(Row("x", passed=1)) + "sys.exit(7)", 1, 1),
    ("", 0, 1),
    ("import time; time.sleep(600)", 0, 1),
], ids=["passes", "fails", "fails without a row", "crashes", "says nothing", "hangs"])
def test_what_runs_in_the_background_is_waited_for_and_counted(text: str, passed: int, failed: int) -> None:
    with in_background(text, 1 if "sleep" in text else 120) as background:
        rows = background.rows()
    assert (sum(row.passed for row in rows), sum(len(row.failed) for row in rows)) == (passed, failed)


def test_all_that_the_background_starts_is_in_its_session_and_so_steps_back() -> None:
    starting = ("from runner.programs import call; import os; "
                "sys.exit(call([sys.executable, '-c', f'import os; assert os.getsid(0) == {os.getpid()}']))")
    with in_background(writing(Row("x", passed=1)) + starting, 120) as background:
        assert [row.failed for row in background.rows()] == [[]]


def test_what_runs_in_the_background_ends_with_the_run(tmp_path: pathlib.Path) -> None:
    with in_background("import os, pathlib, time\n"
                       f"file = pathlib.Path({str(tmp_path / 'pid')!r})\n"
                       "file.with_suffix('.new').write_text(str(os.getpid()))\n"
                       "file.with_suffix('.new').rename(file)\n"
                       "time.sleep(600)\n"):
        until((tmp_path / "pid").exists, 120)
    assert child_ends(tmp_path / "pid")


PLANTED = """
import pathlib
import pytest

def test_that_passes():
    pass

@pytest.mark.parametrize("why", ["a b"])
def test_that_fails(why):
    tries = pathlib.Path(__file__).with_name("tries")
    tries.write_text(tries.read_text() + "x" if tries.exists() else "x")
    assert tries.read_text() != "x", {first!r}
    {second}
"""
NAME = "test_planted.py::test_that_fails[a b]"


@pytest.mark.parametrize("first, second, tries, expected", [
    ("busy", "pass", 2, Row("e2e", passed=2, flaky=[NAME])),
    ("broken", "assert False", 2, Row("e2e", passed=1, failed=[NAME])),
    ("broken", "pytest.skip('only with the others')", 2, Row("e2e", passed=1, failed=[NAME])),
    ("broken", "import os; os._exit(0)", 2, Row("e2e", passed=1, failed=[NAME])),
    ("AddressSanitizer", "pass", 1, Row("e2e", passed=1, failed=[NAME])),
], ids=["passes", "fails", "skips", "ends without a report", "is not tried"])
def test_what_fails_on_hosts_has_one_more_try(tmp_path: pathlib.Path, first: str, second: str, tries: int,
                                              expected: Row) -> None:
    (tmp_path / "test_planted.py").write_text(PLANTED.format(first=first, second=second))
    row = steps.pytest_on_hosts("e2e", "test_planted.py", limit=60)
    row.seconds = 0.0
    assert row == expected and len((tmp_path / "tries").read_text()) == tries


def test_an_interrupted_run_has_no_second_try(tmp_path: pathlib.Path) -> None:
    (tmp_path / "test_planted.py").write_text(
        PLANTED.format(first="busy", second="pass") + "\ndef test_that_interrupts():\n    raise KeyboardInterrupt\n")
    assert steps.pytest_on_hosts("e2e", "test_planted.py", limit=60).failed == [NAME]


def test_a_sanitizers_report_fails_the_step_although_no_test_has_noticed(tmp_path: pathlib.Path) -> None:
    (tmp_path / "freed.c").write_text("#include <stdlib.h>\nint main() { int* p = malloc(4); free(p); return *p; }\n")
    subprocess.run(["cc", "-w", "-fsanitize=address,undefined", "freed.c", "-o", "freed"], cwd=tmp_path, check=True)
    (tmp_path / "test_planted.py").write_text("import os\n\ndef test_that_passes():\n    os.system('./freed')\n")
    row = steps.pytest_on_hosts("e2e", "test_planted.py", limit=60)
    assert row.passed == 1 and [text.startswith("a sanitizer has written") for text in row.failed] == [True]


@pytest.mark.parametrize("said, is_tried_again", [
    ('failed on teardown with "AssertionError: the agent ended with 1"', False),
    ('failed on teardown with "page.PageComplaints: a request failed"', True)])
def test_of_failed_teardowns_only_a_browsers_complaint_is_tried_again(said: str, is_tried_again: bool) -> None:
    assert reports.may_try_again([reports.Case("test", "failed", said)]) == is_tried_again


def test_a_failure_is_saved_even_if_pytest_is_killed_later(tmp_path: pathlib.Path) -> None:
    (tmp_path / "test_x.py").write_text("import os\ndef test_a(): assert 1 + 1 == 3\ndef test_b(): os.kill(os.getpid(), 9)\n")
    assert steps.pytest("x", "test_x.py", limit=120).failed
    saved = (tmp_path / "logs" / "x.failures").read_text()
    assert "test_x.py::test_a" in saved and "1 + 1" in saved
