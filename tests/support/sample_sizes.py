"""Divide the sample of a test among `make test`, `make test-slow` and `make fuzz`."""

from collections.abc import Iterable

import pytest


def sample_sizes(
    argument: str, *, quick: int | None = None, slow: int, fuzz: int | None = None
) -> pytest.MarkDecorator:
    """Return a decorator that passes each size to a test as `argument`, in a case of its tier."""
    tiers = [(quick, []), (slow, [pytest.mark.slow]), (fuzz, [pytest.mark.fuzz])]
    sizes = [pytest.param(size, marks=marks) for size, marks in tiers if size is not None]
    return pytest.mark.parametrize(argument, sizes)


def sweep(cases: Iterable[object], *, quick: int = 0, fuzz_from: int | None = None) -> list[object]:
    """Return cases for `parametrize`, of which all but the first `quick` ones are slow.

    For example, `sweep(range(30), quick=5, fuzz_from=15)` leaves five seeds in `make test`, and the
    last 15 to `make fuzz`. A tuple holds the values of several arguments.
    """
    found: list[object] = []
    for index, case in enumerate(cases):
        values = case if isinstance(case, tuple) else (case,)
        if fuzz_from is not None and index >= fuzz_from:
            marks = [pytest.mark.fuzz]
        else:
            marks = [] if index < quick else [pytest.mark.slow]
        found.append(pytest.param(*values, marks=marks))
    return found
