"""Check that Python values are valid JSON."""

from __future__ import annotations

from collections.abc import Iterator
from math import isfinite
from typing import cast

from pyvcs.errors import InvalidValue
from pyvcs.merge.json.pointer import join_pointer
from pyvcs.merge.json.value import MAX_BITS, MAX_DEPTH, Json, Number, members_of

_VALID = {str, bool, type(None), Number}
"""Types whose values are all valid."""

_LIMIT = 1 << MAX_BITS


def check_json(value: object) -> Json:
    """Return the value itself. Raises ValueError if it is not JSON, or nested too deeply."""
    # Go down one level at a time, so that depth and cycles can't overflow the stack. Containers are
    # collected by id, because one that is referenced many times could take exponential time.
    level = [value]
    for _ in range(MAX_DEPTH + 1):
        containers: dict[int, dict[object, object] | list[object]] = {}
        for item in level:
            if type(item) in _VALID:
                continue
            if isinstance(item, (dict, list)):
                containers[id(item)] = item
                continue
            is_ordinary_number = isinstance(item, (int, float)) and -_LIMIT < item < _LIMIT
            if not is_ordinary_number:
                _check_scalar(item)
        level = []
        names: set[object] = set()
        for container in containers.values():
            if isinstance(container, dict):
                names.update(container)
                level.extend(container.values())
            else:
                level.extend(container)
        if not all(isinstance(name, str) for name in names):
            raise ValueError("the keys of an object must be strings")
        if not level:
            return cast("Json", value)
    raise ValueError(f"nested deeper than {MAX_DEPTH}")


def _check_scalar(item: object) -> None:
    if isinstance(item, float) and not isfinite(item):
        raise ValueError(f"{item!r} is not a JSON value")
    if isinstance(item, int) and item.bit_length() > MAX_BITS:
        raise ValueError(f"an integer has at most {MAX_BITS:,} bits")
    if not isinstance(item, (str, int, float, Number)):
        raise ValueError(  # noqa: TRY004 - callers catch one error for all invalid values
            f"a {type(item).__name__} is not a JSON value; "
            "pass dict, list, str, int, float, bool or None"
        )


def check_argument(name: str, value: object) -> None:
    """Raise InvalidValue if an argument is not JSON. The error names the argument and the place.

    >>> check_argument("ours", {"sizes": [1.5, float("inf")]})
    Traceback (most recent call last):
    pyvcs.errors.InvalidValue: ours at /sizes/1: inf is not a JSON value
    """
    try:
        check_json(value)
    except ValueError as error:
        pointer = join_pointer(_path_to_error(value))
        raise InvalidValue(
            f"{name} at {pointer:.100}: {error}" if pointer else f"{name}: {error}"
        ) from None


def _path_to_error(value: object) -> Iterator[str]:
    """Yield the keys and indices that lead to the innermost value that is not JSON."""
    for _ in range(MAX_DEPTH):
        if not isinstance(value, (dict, list)):
            return
        invalid = ((key, child) for key, child in members_of(value) if not _is_json(child))
        first_invalid = next(invalid, None)
        if first_invalid is None:
            return
        key, value = first_invalid
        yield str(key)


def _is_json(value: object) -> bool:
    try:
        check_json(value)
    except ValueError:
        return False
    return True
