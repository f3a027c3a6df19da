"""Write a string as a block scalar of YAML: the lines below a header such as `|` or `>-`."""

from __future__ import annotations

import re

from pyvcs.merge.json.value import check_size
from pyvcs.merge.sequence.matching import matched_runs

_BLOCK = re.compile(
    r"(?P<style>(?:[&!][^ \t\n]*+[ \t\n]++)*+[|>])(?P<flags>[-+1-9]*)(?P<comment>.*)"
    r"(?P<body>(?: *+\n)*+(?P<margin> *)(?s:.*))"
)
_WORD = re.compile(r"[^ \t\n]+")


def format_block(value: str, like: str, indent: str) -> str | None:
    r"""Return a string in the style of the block scalar `like`; None if that is no block scalar.

    `indent` reaches to the key or the dash of the value. The header only changes if the string
    needs another one. The caller parses the result again: a block can't hold every character.

    >>> format_block("a\nb", "| # why\n    old", "")
    '|- # why\n    a\n    b'
    """
    old = _BLOCK.match(like)
    if old is None or not value.strip(" \t\n"):
        return None
    width = int(old["flags"].strip("+-") or 0) or len(old["margin"]) - len(indent)
    width = width if width > 0 else 2
    margin = indent + " " * width
    text = value.removesuffix("\n")
    if old["style"].endswith(">"):
        text = _fold(text, old["body"])
    check_size(len(margin) * text.count("\n"))
    lines = "".join(f"\n{margin}{line}" if line else "\n" for line in text.split("\n"))
    return old["style"] + _flags(value, old["flags"], width) + old["comment"] + lines


def _flags(value: str, old: str, width: int) -> str:
    """Return the indicators for the indentation and for the line breaks at the end (chomping)."""
    has_width = old.strip("+-") or value.lstrip("\n")[0] in " \t"
    keeps_breaks = "+" in old or value.endswith("\n\n")
    chomping = "-" if not value.endswith("\n") else "+" if keeps_breaks else ""
    flags = (str(width) if has_width else "") + chomping
    return old if sorted(old) == sorted(flags) else flags


def _fold(text: str, body: str) -> str:
    """Return the lines of a folded block, which break at the same words as those of `body`.

    In such a block, a line break means a space, except around a line that is indented further.
    """
    old, new = _WORD.findall(body), _WORD.findall(text)
    ends = {n for n, gap in enumerate(_WORD.split(body)) if gap.count("\n") == 1}
    breaks: set[int] = set()  # the words that begin a line
    before = -1
    for i, j, length in matched_runs(old, new):
        # If words were only inserted at a break, it is already before them.
        breaks.update(j + n for n in range(i == before, length + 1) if i + n in ends)
        before = i + length
    gaps = _WORD.split(text)
    is_indented = False
    for n, gap in enumerate(gaps[:-1]):
        if "\n" in gap or not n:
            was_indented, is_indented = is_indented, gap[-1:] in (" ", "\t")
            if n and not was_indented and not is_indented:
                gaps[n] += "\n"
        elif gap == " " and n in breaks and not is_indented:
            gaps[n] = "\n"
    return "".join(gap + word for gap, word in zip(gaps, [*new, ""], strict=True))
