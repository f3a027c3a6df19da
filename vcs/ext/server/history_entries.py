"""What the page needs to show a change of a value, and to set that value again."""

from collections.abc import Iterator

from pyvcs.merge.file_format import format_of
from pyvcs.merge.json.pointer import escape_token
from pyvcs.merge.json.value import ABSENT, Json
from pyvcs.queries.value_history import ValueChange


def change_json(change: ValueChange) -> dict[str, Json]:
    """Return the new `value`, with the changed `cells` of a row, or the `parts` of an object."""
    before, after = change.before, change.after
    if after is ABSENT:
        return {}
    shape: dict[str, Json] = {"value": after}
    if format_of(change.path) == "table":
        if isinstance(after, dict):
            old = before if isinstance(before, dict) else {}
            shape["cells"] = [
                {"column": column, "before": old.get(column), "after": after.get(column)}
                for column in after | old
                if old.get(column) != after.get(column)
            ]
    elif _has_number_as_key(after):
        shape["parts"] = list(_parts(after, ""))
    return shape


def _members(value: Json) -> list[tuple[str | int, Json]]:
    if isinstance(value, dict):
        return list(value.items())
    return list(enumerate(value)) if isinstance(value, list) else []


def _has_number_as_key(value: Json) -> bool:
    """Return whether JavaScript may reorder keys, as it does in `{"10": "a", "2": "b"}`."""
    has_one = isinstance(value, dict) and any(key.isdigit() for key in value)
    return has_one or any(_has_number_as_key(member) for _, member in _members(value))


def _parts(value: Json, path: str) -> Iterator[Json]:
    """Yield what to add, one after the other, to build a value with its keys in order."""
    if not _has_number_as_key(value):
        yield {"path": path, "value": value}
        return
    yield {"path": path, "value": {} if isinstance(value, dict) else []}
    for key, member in _members(value):
        yield from _parts(member, f"{path}/{escape_token(key)}")
