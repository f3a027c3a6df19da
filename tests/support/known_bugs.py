"""Mark the test of a bug that we haven't fixed."""

from __future__ import annotations

import pytest


def known_bug(reason: str) -> pytest.MarkDecorator:
    """Expect an assertion to fail. If the bug can cost work, list it in rare-limits.md."""
    return pytest.mark.xfail(raises=AssertionError, strict=True, reason=reason)
