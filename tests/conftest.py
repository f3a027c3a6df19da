"""Profiles of hypothesis, and the rule that skips tests which need git if it is not installed."""

from __future__ import annotations

import re
import shutil
from collections.abc import Generator

import pytest
from hypothesis import HealthCheck, settings

# On a busy machine any example may take long.
settings.register_profile("usual", deadline=None, suppress_health_check=[HealthCheck.too_slow])
settings.load_profile("usual")

# A test that sets its own number of examples keeps it; the rounds of `make fuzz` multiply that.
settings.register_profile(
    "fuzz",
    max_examples=1000,
    deadline=None,
    derandomize=False,
    suppress_health_check=[HealthCheck.too_slow],
)

_NO_GIT = re.compile(
    r"No such file or directory: b?'git'|git: (command )?not found|git is not inst"
)
"""What Python, a shell and pyvcs say if they can't start git."""


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(
    item: pytest.Item, call: pytest.CallInfo[None]
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Skip a test that failed because git is not installed, so that no test needs a marker."""
    report = yield
    if not report.failed or call.excinfo is None or shutil.which("git"):
        return report
    if _NO_GIT.search(f"{call.excinfo.value} {call.excinfo.value!r}"):
        path, line, _ = item.location
        report.outcome, report.longrepr = "skipped", (path, line or 0, "git is not installed")
    return report
