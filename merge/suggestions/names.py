"""The names of the suggestions, and the setting that accepts them."""

from __future__ import annotations

import re

from pyvcs.objects.errors import InvalidConfig

NAMES = (
    *("higher-version", "keep-removal", "later-time", "keep-both", "unite"),
    *("changelog", "contains", "words"),
)

SETTING = "merge.accept"


def accepted_names(setting: object) -> frozenset[str]:
    """Return the names in a value of `merge.accept`, separated by commas or spaces.

    Raises InvalidConfig for an unknown name.

    >>> sorted(accepted_names("changelog, higher-version")), accepted_names(None)
    (['changelog', 'higher-version'], frozenset())
    """
    names = re.findall(r"""[^ \t\n,\[\]"']+""", "" if setting is None else str(setting))
    for name in names:
        if name not in NAMES:
            raise InvalidConfig(
                f"{SETTING} names the suggestion {name!r}, which does not exist",
                hint=f"set it to some of these, separated by commas: {', '.join(NAMES)}",
            )
    return frozenset(names)
