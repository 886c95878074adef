"""What the reports of GoogleTest and pytest say, and what that means for a step. Starts nothing."""

import dataclasses
import json
import pathlib
import re
import xml.etree.ElementTree
from typing import Literal

from .tally import Row

MOST_TRIED_AGAIN = 12
# What a second try could hide: a sanitizer's finding, a crash, or a stop that went wrong. A browser's complaints are
# found in a teardown, too, but belong to one test (web/page.py).
NEVER_TRIED_AGAIN = re.compile(r'Sanitizer|runtime error:|has crashed|failed on teardown(?! with "page\.PageComplaints)')


@dataclasses.dataclass(frozen=True)
class Case:
    name: str  # As the program's command line takes it.
    outcome: Literal["passed", "failed", "skipped"]
    text: str = ""  # What was said of a failure or a skip.


def gtest_cases(shards: list[pathlib.Path]) -> list[Case] | None:
    """None when a shard did not come to write its report. A disabled test is a skipped one."""
    try:
        suites = [suite for report in shards for suite in json.loads(report.read_text())["testsuites"]]
    except (OSError, ValueError):
        return None
    return [Case(f"{suite['name']}.{case['name']}",
                 "failed" if case.get("failures") else "passed" if case["result"] == "COMPLETED" else "skipped",
                 "\n".join(each["failure"] for each in case.get("failures", [])))
            for suite in suites for case in suite["testsuite"]]


def gtest_failures_in(log: str) -> list[str]:
    """The names of the failed tests, for a program that did not come to write its report."""
    return re.findall(r"^\[  FAILED  \] ([^\s,]+).* \(\d+ ms\)$", log, re.MULTILINE)


def pytest_cases(report: pathlib.Path) -> list[Case] | None:
    try:
        elements = list(xml.etree.ElementTree.parse(report).getroot().iter("testcase"))
    except (OSError, xml.etree.ElementTree.ParseError):
        return None
    cases = []
    for element in elements:
        name = f"{element.get('classname', '').replace('.', '/')}.py::{element.get('name')}"
        tags = {child.tag for child in element}
        text = "\n".join([*element.itertext(), *(child.get("message", "") for child in element)])
        cases.append(Case(name, "failed" if tags & {"failure", "error"} else "skipped" if "skipped" in tags else "passed",
                          text.strip()))
    return cases


def row_of(name: str, code: int | None, seconds: float, cases: list[Case] | None) -> Row:
    """A program that crashed, did not end (`code` is None) or ran no test counts as one failed test."""
    def named(outcome: str) -> list[str]:
        return [case.name for case in cases or [] if case.outcome == outcome]

    skipped = [f"{case.name} ({case.text.splitlines()[-1]})" if case.text else case.name
               for case in cases or [] if case.outcome == "skipped"]
    row = Row(name, seconds, len(named("passed")), named("failed"), skipped)
    if code is None:
        row.failed.append("did not end in time")
    elif cases is None:
        row.failed.append(f"exit {code}, no report")
    elif code != 0 and not row.failed:
        row.failed.append(f"exit {code}")  # A leak found at exit, or a crash in a destructor.
    elif not row.passed and not row.failed:
        row.failed.append("no test ran")
    return row


def may_try_again(cases: list[Case] | None) -> bool:
    """Whether the failures may have been caused by a busy machine."""
    failed = [case for case in cases or [] if case.outcome == "failed"]
    return 0 < len(failed) <= MOST_TRIED_AGAIN and not any(NEVER_TRIED_AGAIN.search(case.text) for case in failed)


def after_second_try(first: Row, second: Row, cases: list[Case] | None) -> Row:
    """Only a pass clears a failure: a test that is skipped or not found at the second try has failed."""
    passed = {case.name for case in cases or [] if case.outcome == "passed"} - set(second.failed)
    flaky = [name for name in first.failed if name in passed]
    failed = [name for name in first.failed if name not in passed] or second.failed
    return Row(first.name, first.seconds + second.seconds, first.passed + len(flaky), failed, first.skipped, flaky)
