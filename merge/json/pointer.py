"""JSON Pointer (RFC 6901): the path of a value in a document, such as `/items/0/name`.

>>> resolve_pointer({"a": [{"b/c": 1}]}, "/a/0/b~1c")
1
"""

import re
from collections.abc import Iterable

from pyvcs.merge.json.value import ABSENT, Json, SideValue

_INDEX = re.compile("0|[1-9][0-9]{0,11}")


def escape_token(key: str | int) -> str:
    """Return a key or an index as it is written in a pointer."""
    return step_text(key).replace("~", "~0").replace("/", "~1")


def step_text(step: str | int) -> str:
    """Return a key or an index as text. `str` would give the name of an enum that is a string."""
    return step if isinstance(step, str) else str(step)


def join_pointer(path: Iterable[str | int]) -> str:
    """Return the pointer of a path of keys and indices.

    >>> join_pointer(("a/b", 0, "m~n"))
    '/a~1b/0/m~0n'
    """
    return "".join(f"/{escape_token(key)}" for key in path)


def split_pointer(pointer: str) -> list[str]:
    """Return the keys and indices of a pointer. Raises ValueError if it doesn't start with `/`."""
    if not pointer:
        return []
    if not pointer.startswith("/"):
        raise ValueError(f"not a JSON pointer: {pointer!r} does not start with '/'")
    return [token.replace("~1", "/").replace("~0", "~") for token in pointer[1:].split("/")]


def resolve_pointer(document: SideValue, pointer: str) -> SideValue:
    """Return the value at a pointer, or ABSENT."""
    value = document
    for token in split_pointer(pointer):
        if isinstance(value, dict) and token in value:
            value = value[token]
        elif isinstance(value, list) and is_index(token, len(value)):
            value = value[int(token)]
        else:
            return ABSENT
    return value


def set_pointer(document: SideValue, pointer: str, new: SideValue) -> Json:
    """Return a copy of a document with `new` at a pointer; ABSENT removes the value there.

    The index after the last item of a list appends. Raises KeyError if the pointer leads nowhere,
    or if the whole document would be removed.
    """
    if not pointer:
        if new is ABSENT:
            raise KeyError("can't remove the whole document")
        return new
    parent, key = pointer.rpartition("/")[0], split_pointer(pointer)[-1]
    container = resolve_pointer(document, parent)
    if isinstance(container, dict) and (key in container or new is not ABSENT):
        members = container.copy()
        if new is ABSENT:
            del members[key]
        else:
            members[key] = new
        return set_pointer(document, parent, members)
    if isinstance(container, list):
        replacement = [] if new is ABSENT else [new]
        is_appended = new is not ABSENT and key == str(len(container))
        if is_appended or is_index(key, len(container)):
            index = int(key)
            items = [*container[:index], *replacement, *container[index + 1 :]]
            return set_pointer(document, parent, items)
    raise KeyError(f"there is nothing at {pointer!r}")


def is_index(token: str, length: int) -> bool:
    """Whether a token is an index into a list of this length."""
    return _INDEX.fullmatch(token) is not None and int(token) < length
