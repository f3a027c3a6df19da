"""Parse TOML with `tomllib`, after counting what would make it run out of memory or stack.

`tomllib` needs memory for the square of the parts of a key, and recurses into arrays and inline
tables. What it does with a long number depends on the settings of Python.
"""

from __future__ import annotations

import re
import tomllib
from typing import Any

from pyvcs.merge.json.number import MAX_NUMBER_LENGTH
from pyvcs.merge.json.value import MAX_DEPTH, NotJson, OverLimit, check_brackets

# Unclosed strings match, too, so that the search never goes back.
_STRING_OR_COMMENT = re.compile(
    r'''"""(?:[^"\\]++|\\(?s:.)|"(?!""))*+"{0,5}|"(?:[^"\\\n]++|\\.)*+"?'''
    r"""|'''(?:[^']++|'(?!''))*+'{0,5}|'[^'\n]*+'?|#[^\n]*+"""
)
_WORD = re.compile(r"[^\n=,\[\]{}]+")
"""A key or a scalar."""


def load_toml(text: str) -> dict[str, Any]:
    """Return the tables of a text. Raises OverLimit, or NotJson if it is not TOML.

    >>> load_toml("a.b = [1]")
    {'a': {'b': [1]}}
    """
    bare = _STRING_OR_COMMENT.sub("", text)
    check_brackets(bare.encode())
    for word in _WORD.findall(bare):
        if word.count(".") >= MAX_DEPTH:
            raise OverLimit(f"a key has more than {MAX_DEPTH} parts")
        if len(word.strip(" \t\r")) > MAX_NUMBER_LENGTH:
            raise OverLimit(f"a number or a key has more than {MAX_NUMBER_LENGTH:,} characters")
    try:
        return tomllib.loads(text)
    except tomllib.TOMLDecodeError as error:
        raise NotJson(f"not TOML: {error}") from None
