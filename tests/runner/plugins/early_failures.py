"""A pytest plugin that saves each failure at once. pytest itself reports them only at the end, and not at all if it is killed."""

import os

import pytest


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    if report.failed and "PYTEST_XDIST_WORKER" not in os.environ:
        with open(os.environ["DOCKHERD_TEST_FAILURES"], "a", encoding="utf-8", errors="backslashreplace") as file:
            file.write(f"==== {report.nodeid} ({report.when})\n{report.longreprtext}\n")
            file.writelines(f"---- {title}\n{text}\n" for title, text in report.sections)
