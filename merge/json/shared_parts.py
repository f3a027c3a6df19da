"""Let two versions of a value share the objects that they have in common.

Idea.        Most of a document is the same in all its versions, but a program passes each one as
             separate objects. We compare them once, and then use one object for both.
             From then on, a check or a comparison skips an unchanged part with a single `is`.
Invariant.   A value is only ever replaced by an identical one. Its arguments are never changed.
Cost.        Linear in the model, times its depth. So the other value needn't be checked first: it
             may have a cycle, or repeat an object a billion times.
Not handled. Items of a list between two larger insertions or deletions, and the parts of an edited
             item. They stay separate objects, which only costs time.
"""

from typing import Any

from pyvcs.merge.json.equality import identical_values, written_alike

_MISSING = object()

_MAX_SINGLE_MEMBERS = 32
"""If more members are separate objects, comparing them all at once is faster than one by one."""


def share_parts(model: Any, value: Any) -> Any:
    """Return a value in which the parts that `model` has, too, are the model's objects.

    The model must pass `is_plain_json`, because marshal can't tell the types of numpy apart.

    >>> model = {"tags": ["tea"], "size": [1]}
    >>> value = share_parts(model, {"tags": ["tea"], "size": [True]})
    >>> value, value["tags"] is model["tags"]
    ({'tags': ['tea'], 'size': [True]}, True)
    """
    if value is model or not _are_versions(model, value):
        return value
    if type(value) is list:
        return _share_items(model, value)
    members = value.copy()
    for key, member in value.items():
        old = model.get(key, _MISSING)
        members[key] = old if _is_identical(old, member) else share_parts(old, member)
    return members


def _are_versions(model: Any, value: Any) -> bool:
    """Return whether two values are plain containers of one type, and `value` isn't mostly new."""
    return (
        type(value) is type(model) and type(value) in (dict, list) and len(value) <= 2 * len(model)
    )


def _share_items(model: list[Any], value: list[Any]) -> list[Any]:
    """Look for each item in line with the last pair, one step off, and in line with the end."""
    items = value.copy()
    shift, first_unused, size = 0, 0, len(model)
    for index, item in enumerate(value):
        for guess in shift, shift + 1, shift - 1, size - len(value):
            old = index + guess
            if first_unused <= old < size and _is_identical(model[old], item):
                items[index], shift, first_unused = model[old], guess, old + 1
                break
    return items


def _is_identical(old: Any, new: Any) -> bool:
    """Return whether two values are surely identical. `==` stops where the checked one ends."""
    try:
        is_equal = type(old) is type(new) and (old is new or (old == new) is True)
    except Exception:  # noqa: BLE001 - a program's class may raise anything; its check says why
        return False
    return is_equal and (old is new or written_alike(old, new))


def new_parts(model: Any, value: Any) -> Any:
    """Return a value without the objects that it shares with `model`. The rest keeps its depth.

    If the model has passed a check, only this rest needs one.

    >>> model = {"tags": [["tea"]], "size": [1]}
    >>> new_parts(model, {"tags": [*model["tags"], ["hot"]], "size": model["size"]})
    {'tags': [['hot']]}
    """
    if not _are_versions(model, value):
        return value
    if type(value) is list:
        unused = dict(zip(map(id, model), model, strict=True))  # A repeat has to be counted.
        return [item for item in value if unused.pop(id(item), _MISSING) is _MISSING]
    return {
        key: new_parts(old, member)
        for key, member in value.items()
        if (old := model.get(key, _MISSING)) is not member
    }


def identical_versions(a: Any, b: Any) -> bool:
    """Return `identical_values(a, b)`, without reading the objects that the two share."""
    if type(a) is type(b) is dict and list(a) == list(b):
        pairs = zip(a.values(), b.values(), strict=True)
    elif type(a) is type(b) is list and len(a) == len(b):
        pairs = zip(a, b, strict=True)
    else:
        return identical_values(a, b)
    separate = [(x, y) for x, y in pairs if x is not y]
    if len(separate) > _MAX_SINGLE_MEMBERS:
        return identical_values([x for x, _ in separate], [y for _, y in separate])
    return all(identical_versions(x, y) for x, y in separate)


def with_separate_items(items: list[Any]) -> list[Any]:
    """Return a merged list with a copy of each container that it has for the second time.

    If a side duplicates a record, sharing can turn the two into one object. A program that then
    edits one of them would edit both.
    """
    if len(set(map(id, items))) == len(items):
        return items
    seen, separate = set(), []
    for item in items:
        separate.append(copy_containers(item) if id(item) in seen else item)
        seen.add(id(item))
    return separate


def with_separate_parts(model: Any, value: Any) -> Any:
    """Return a merged value with a copy of each part that `model` doesn't have at that place.

    A merge of versions that share parts can put one of the model's objects into two records.

    >>> model = [{"tags": ["tea"]}]
    >>> old, new = with_separate_parts(model, [model[0], model[0] | {"hot": True}])
    >>> old is model[0], new["tags"] is old["tags"]
    (True, False)
    """
    if value is model:
        return value
    if type(value) is dict and isinstance(model, dict):
        return {key: with_separate_parts(model.get(key), member) for key, member in value.items()}
    if type(value) is list and isinstance(model, list):
        unused = dict(zip(map(id, model), model, strict=True))
        return [
            item if unused.pop(id(item), _MISSING) is item else copy_containers(item)
            for item in value
        ]
    return copy_containers(value)


def copy_containers(value: Any) -> Any:
    """Return a value in new dicts and lists. Subclasses stay, as versions never share those."""
    if type(value) is dict:
        return {key: copy_containers(member) for key, member in value.items()}
    return list(map(copy_containers, value)) if type(value) is list else value
