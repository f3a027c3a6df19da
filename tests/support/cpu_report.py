"""A pytest plugin that prints the CPU time of each folder of tests, and the slowest quick tests.

It only reports, since a busy machine would fail any limit. A test's time includes its fixtures and
the processes that it has waited for, but not the browser or the forks of `warm_pyvcs`.
"""

import os
import time
from collections import Counter
from collections.abc import Generator
from pathlib import PurePosixPath

import pytest

_NOT_QUICK = ("slow", "fuzz", "root", "needs", "storage", "gitea", "wine")
_SHOWN_TESTS = 20

_by_folder: Counter[str] = Counter()
_by_quick_test: Counter[str] = Counter()
_started = pytest.StashKey[float]()


def _cpu_seconds() -> float:
    times = os.times()
    return time.process_time() + times.children_user + times.children_system  # noqa: TID251


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_protocol(item: pytest.Item) -> None:
    item.stash[_started] = _cpu_seconds()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, pytest.TestReport, object]:
    """Put the time into the last report of a test, which a worker sends to the main process."""
    report = yield
    if report.when == "teardown":
        report.cpu_seconds = _cpu_seconds() - item.stash[_started]
        report.is_quick = not any(map(item.get_closest_marker, _NOT_QUICK))
    return report


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    if report.when == "teardown":
        folder = PurePosixPath(report.nodeid.partition("::")[0]).parent
        _by_folder["/".join(folder.parts[:3]) or "."] += report.cpu_seconds
        if report.is_quick:
            _by_quick_test[report.nodeid] = report.cpu_seconds


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    tables = {
        "CPU seconds by folder": [*_by_folder.most_common(), ("all", _by_folder.total())],
        "CPU seconds of the slowest quick tests": _by_quick_test.most_common(_SHOWN_TESTS),
    }
    for title, rows in tables.items():
        if rows:
            terminalreporter.section(title)
        for name, seconds in rows:
            terminalreporter.write_line(f"{seconds:8.2f}  {name[:150]}")
