"""Find the edits of YAML anchors that miss a value, or reach a new one, because aliases changed.

Idea.        The merge takes an alias for a word. That is right while both sides use it at the same
             positions. But Ann's formatter may write out `<<: *errors`, while Bob edits `&errors`.
             So wherever a side has changed the aliases of a value, we look at the data that a
             program would load, and check that it has the other side's edits. And if a side
             has changed no data at all, the result has to load as the other side does.
Invariant.   This only adds reviews, because Ann may have meant to keep the old value.
Cost.        Nothing without aliases. If a side has changed some, or no other value, each version
             is parsed once more.
Not handled. Where no review can show a copy with an old value, `check_copies` makes it a conflict
             of the whole file. New aliases are left to stray_aliases.py.
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from functools import partial

from pyvcs.errors import CannotWrite, OverLimit
from pyvcs.merge.documents.document import Document
from pyvcs.merge.json.aliases import MERGE_KEY, aliases_in, is_alias
from pyvcs.merge.json.equality import ValueKeys, equal_values
from pyvcs.merge.json.merge_json import merge_values
from pyvcs.merge.json.pointer import join_pointer, resolve_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue, members_of
from pyvcs.merge.json.value_conflict import ValueConflict, ValueConflicts, take
from pyvcs.merge.ledger import surplus
from pyvcs.merge.result import ConflictKind
from pyvcs.merge.versions import Versions
lazy from pyvcs.merge.documents.load_yaml import load_yaml

type _Path = tuple[str, ...]

_WITH_ALIAS = re.compile(r"(?m)^(?:.*[ ,\[{])?\*[^ \t\r\n*/]")
"""A line up to its last alias, roughly."""


def reviews_of_aliases(
    result: Document, versions: Versions[Document], *, is_clean: bool
) -> ValueConflicts:
    """Return a review for each value of the merged `result` that doesn't load as it should.

    `is_clean` says that it has no other conflicts, which would explain a difference.
    Raises CannotWrite if the aliases stand for too much data to check that.
    """
    base, ours, theirs = versions
    by_us, by_them = (set(_with_other_aliases((), base.value, s.value)) for s in (ours, theirs))
    may_have_same_data = any(_may_load_alike(base.value, s.value) for s in (ours, theirs))
    if not (by_us or by_them or (may_have_same_data and aliases_in(base.value))):
        return ()
    loaded = [_load(version) for version in (base, ours, theirs, result)]
    reviews = _reviews(by_us, by_them, loaded, base=base, result=result)
    if reviews or not is_clean:
        return reviews
    old, our_data, their_data, data = loaded
    by_us, by_them = (
        set(_misloaded((), base.value, result.value, loaded=data, wanted=editor))
        if equal_values(old, other)
        else set()
        for other, editor in ((our_data, their_data), (their_data, our_data))
    )
    return _reviews(by_us, by_them, loaded, base=base, result=result)


def check_copies(result: Document, versions: Versions[Document]) -> None:
    """Raise CannotWrite if a clean merge loads the old value of an edited anchor."""
    old, *sides = (Counter(_WITH_ALIAS.findall(each.text)) for each in versions)
    if all(old <= side for side in sides):
        return
    documents = [*versions, result]
    # Without aliases, such counts are chance: both delete a section, and one adds a similar one.
    stale = _surplus([_load(each) for each in documents]) - _surplus([d.value for d in documents])
    if stale:
        raise CannotWrite("one side has written out an alias, and the other has edited its anchor")


def _surplus(values: Sequence[Json]) -> set[tuple[str, str]]:
    """Return the scalars that a side has removed, and that the result has too often.

    Others rightly multiply, if one side adds an alias, and the other adds to its anchor.
    """
    base, ours, theirs, result = (Counter(_scalars(value)) for value in values)
    removed = base - (ours & theirs)
    return surplus(base=base, ours=ours, theirs=theirs, result=result) & removed.keys()


def _scalars(value: Json, key: str = "") -> Iterator[tuple[str, str]]:
    """Yield each scalar with the nearest key above it."""
    if not isinstance(value, (dict, list)):
        yield key, repr(value)
        return
    for step, member in members_of(value):
        yield from _scalars(member, step if isinstance(step, str) else key)


def _reviews(
    by_us: set[_Path],
    by_them: set[_Path],
    loaded: Sequence[Json],
    *,
    base: Document,
    result: Document,
) -> ValueConflicts:
    """Check the values whose aliases a side has changed. `loaded` ends with the result's data."""
    reviews = []
    for path in sorted(by_us | by_them):
        pointer = join_pointer(path)
        old, our_data, their_data, data = (resolve_pointer(each, pointer) for each in loaded)
        if old is ABSENT or our_data is ABSENT or their_data is ABSENT or data is ABSENT:
            continue
        our_side = their_side = shown = resolve_pointer(result.value, pointer)
        if shown is ABSENT:
            continue
        as_written = partial(_as_written, loaded=data, written=shown)
        if path in by_them:
            we_want = _with_edits(data, base=old, editor=our_data, other=their_data)
            our_side = as_written(we_want)
        if path in by_us:
            they_want = _with_edits(data, base=old, editor=their_data, other=our_data)
            their_side = as_written(they_want)
        if path in by_us and path in by_them and isinstance(shown, dict) and MERGE_KEY not in shown:
            our_side = as_written(_with_shared_keys(we_want, own=our_data, other=their_data))
            their_side = as_written(_with_shared_keys(they_want, own=their_data, other=our_data))
            if equal_values(our_side, their_side) and not equal_values(our_side, shown):
                # The result is wrong for both, but a review needs sides that differ.
                raise CannotWrite(f"both sides have changed what {pointer or '/'} inherits")
        if not equal_values(our_side, their_side):
            in_base = resolve_pointer(base.value, pointer)
            sides = our_side, their_side
            reviews.append(ValueConflict(path, ConflictKind.REVIEW, in_base, sides))
    return tuple(reviews)


def _with_other_aliases(path: _Path, old: Json, new: Json) -> Iterator[_Path]:
    """Yield where `new` has other aliases than `old`. A list counts as one value."""
    if equal_values(old, new):
        return
    if not (isinstance(old, dict) and isinstance(new, dict)):
        if aliases_in(old) != aliases_in(new):
            yield path
    elif _inheritance(old) != _inheritance(new):
        yield path
    else:
        for key in old.keys() & new.keys():
            yield from _with_other_aliases((*path, key), old[key], new[key])


def _may_load_alike(old: Json, new: Json) -> bool:
    """Return whether two values differ at most where one of them has an alias."""
    if isinstance(old, list) and isinstance(new, list):
        return len(old) == len(new) and all(map(_may_load_alike, old, new))
    if isinstance(old, dict) and isinstance(new, dict):
        return old.keys() == new.keys() and all(_may_load_alike(old[k], new[k]) for k in old)
    return equal_values(old, new) or is_alias(old) or is_alias(new)


def _misloaded(
    path: _Path, old: Json, written: Json, *, loaded: Json, wanted: Json
) -> Iterator[_Path]:
    """Yield the smallest `old` values in which the result isn't `loaded` as it is `wanted`."""
    if equal_values(loaded, wanted):
        return
    if (
        isinstance(old, dict)
        and isinstance(written, dict)
        and isinstance(loaded, dict)
        and isinstance(wanted, dict)
        and written.keys() == loaded.keys() == wanted.keys()
        and all(key in old or equal_values(loaded[key], wanted[key]) for key in wanted)
    ):
        for key in old.keys() & wanted.keys():
            yield from _misloaded(
                (*path, key), old[key], written[key], loaded=loaded[key], wanted=wanted[key]
            )
    else:
        yield path


def _inheritance(members: dict[str, Json]) -> tuple[list[str], set[str]] | None:
    """Return the aliases under `<<`, and the keys that may override their members."""
    return (aliases_in(members[MERGE_KEY]), set(members)) if MERGE_KEY in members else None


def _load(document: Document) -> Json:
    try:
        data = load_yaml(document.text)
    except OverLimit as error:
        raise CannotWrite(f"a side has changed aliases, and {error}") from None
    return [data] if document.is_stream_of_one else data


def _with_edits(result: Json, *, base: Json, editor: Json, other: Json) -> SideValue:
    """Return the loaded `result` with the edits of one side, if the `other` has changed aliases.

    Ann has written out `{a: 1, b: 1}`, and overrides b. Bob edits both values of the anchor:

    >>> ann = {"a": 1, "b": 5}
    >>> _with_edits(ann, base={"a": 1, "b": 1}, editor={"a": 2, "b": 2}, other=ann)
    {'a': 2, 'b': 5}
    """
    if equal_values(base, other):
        return editor
    merged = merge_values(base=base, ours=editor, theirs=result)
    return take(merged.value, [(conflict, conflict.sides[1]) for conflict in merged.conflicts])


def _with_shared_keys(wanted: SideValue, *, own: Json, other: Json) -> SideValue:
    """Return the data that a side wants, with its `own` value for each lost key that both load.

    Whoever deletes an override means to inherit its key, even if the other side drops `<<`.
    """
    if not (isinstance(wanted, dict) and isinstance(own, dict) and isinstance(other, dict)):
        return wanted
    return wanted | {key: own[key] for key in own if key in other and key not in wanted}


def _as_written(wanted: SideValue, *, loaded: Json, written: Json) -> SideValue:
    """Return the `wanted` data with the aliases of `written` wherever it equals what they load."""
    if equal_values(wanted, loaded):
        return written
    if isinstance(wanted, list) and isinstance(loaded, list) and isinstance(written, list):
        keys = ValueKeys()
        texts = dict(zip(map(keys.of, loaded), written, strict=True))
        return [texts.get(keys.of(item), item) for item in wanted]
    if not (isinstance(wanted, dict) and isinstance(loaded, dict) and isinstance(written, dict)):
        return wanted
    inherited = loaded.keys() - written.keys()
    keeps_merge_key = MERGE_KEY in written and inherited.issubset(wanted)
    members = {MERGE_KEY: written[MERGE_KEY]} if keeps_merge_key else {}
    for key, value in wanted.items():
        if key in written:
            member = _as_written(value, loaded=loaded[key], written=written[key])
            members[key] = value if member is ABSENT else member
        elif not (keeps_merge_key and equal_values(value, loaded.get(key, ABSENT))):
            members[key] = value
    return members
