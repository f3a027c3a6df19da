"""Identify Python requirements, such as `click>=8.1; python_version < "3.13"` (PEP 508).

This doesn't use the library `packaging`, because a merge must not depend on a library's version.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Hashable, Sequence
from string import ascii_lowercase, ascii_uppercase

from pyvcs.merge.json.number import Json

_REQUIREMENT = re.compile(
    r"""(?s)["' \t]*([A-Za-z0-9][A-Za-z0-9._-]*)(?:[^;@]*@[ \t]*[^ \t]*)?[^;]*(.*)"""
)
_LOWER = str.maketrans(ascii_uppercase, ascii_lowercase)
_SEPARATORS = re.compile(r"[-_.]+")
_SPELLING = re.compile(r"""["' \t\\]""")


def requirement_ids(versions: Sequence[Sequence[Json]]) -> list[Sequence[Hashable | None]]:
    """Return the identities of the items in each version of a list: package and marker.

    If base has a package, and no version has it twice, its marker is no part of the identity. So
    two changes of one marker are a conflict, not two requirements.

    >>> requirement_ids([["Flask_Login>=1"], ["flask-login; os_name=='nt'", 5]])
    [[('flask-login', '', 1)], [('flask-login', '', 1), None]]
    """
    parsed = [[*map(_parse, items)] for items in versions]
    counts = [Counter(each[0] for each in items if each) for items in parsed]
    single = {name for name in counts[0] if all(count[name] < 2 for count in counts)}
    return [_numbered(items, single) for items in parsed]


def _parse(item: Json) -> tuple[str, str] | None:
    """Return the normalized name and marker of a requirement."""
    found = _REQUIREMENT.fullmatch(item) if isinstance(item, str) else None
    if found is None:
        return None
    return _SEPARATORS.sub("-", found[1].translate(_LOWER)), _SPELLING.sub("", found[2])


def _numbered(items: Sequence[tuple[str, str] | None], single: set[str]) -> list[Hashable | None]:
    """Return identities that differ even if a package is there twice, as with two extras."""
    seen: Counter[tuple[str, str]] = Counter()
    ids: list[Hashable | None] = []
    for item in items:
        if item is not None:
            item = (item[0], "") if item[0] in single else item
            seen[item] += 1
        ids.append(item and (*item, seen[item]))
    return ids
