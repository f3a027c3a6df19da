"""Align text on a terminal, where a character may take two columns, or none."""

from __future__ import annotations


def width_of(text: str) -> int:
    """Return the number of columns that a text takes.

    >>> width_of("tide"), width_of("潮汐表")
    (4, 6)
    """
    if text.isascii():
        return len(text)
    from wcwidth import wcswidth  # its tables are slow to load

    columns = wcswidth(text)
    has_control_characters = columns < 0
    return len(text) if has_control_characters else columns


def padded(text: str, width: int) -> str:
    """Return a text with spaces after it, so that it takes `width` columns."""
    return text + " " * (width - width_of(text))
