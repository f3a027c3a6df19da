"""Run one test in two sizes: a small one, and the full one in `make test-long`."""

from __future__ import annotations

from collections.abc import Iterable

import pytest


def sample_sizes(argument: str, *, quick: int, full: int) -> pytest.MarkDecorator:
    """Return a decorator that passes each size to a test as `argument`. The full one is long."""
    return pytest.mark.parametrize(argument, [quick, pytest.param(full, marks=pytest.mark.long)])


def sweep(cases: Iterable[object], *, quick: int) -> list[object]:
    """Return cases for `parametrize`, of which all but the first `quick` ones are long.

    For example, `sweep(range(30), quick=5)` leaves five seeds in `make test`, or in
    `make test-slow` if the test is slow. A tuple holds the values of several arguments.
    """
    found: list[object] = []
    for index, case in enumerate(cases):
        values = case if isinstance(case, tuple) else (case,)
        marks = [] if index < quick else [pytest.mark.long]
        found.append(pytest.param(*values, marks=marks))
    return found
