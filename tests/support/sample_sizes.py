"""Run one test in two sizes: a small one in `make test`, and the full one in `make test-all`."""

from __future__ import annotations

import pytest


def sample_sizes(argument: str, *, quick: int, full: int) -> pytest.MarkDecorator:
    """Return a decorator that passes each size to a test as `argument`. The full one is slow."""
    return pytest.mark.parametrize(argument, [quick, pytest.param(full, marks=pytest.mark.slow)])
