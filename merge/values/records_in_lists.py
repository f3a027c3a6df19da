"""Find the key and the fields of the items in a list, so that `match_records` can match them."""

from collections.abc import Collection, Hashable
from functools import cache

from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.items.match_items import ID_FIELDS, Ids, field_ids, item_ids
from pyvcs.merge.json.pointer import split_pointer
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_rules import ValueRule
from pyvcs.merge.table.dialect import plain
from pyvcs.merge.table.guess_key import is_named_like_a_key
from pyvcs.merge.values.match_records import KeyKind, Matches, Record, match_records
from pyvcs.merge.values.selector import fits


def match_listed_records(
    old: list[Json], new: list[Json], rule: ValueRule, steps: Collection[str]
) -> Matches:
    """Match two versions of a list, in whose items the fields that fit `steps` are selected."""
    keys = ValueKeys()
    versions = [list(map(_fields_of, items)) for items in (old, new)]
    names = sorted(set[str]().union(*versions[0], *versions[1]))
    selected = [name for name in names if any(fits(step, name) for step in steps)]
    key, ids = _key_of(old, new, rule, names, keys)
    kind: KeyKind = "declared" if rule.is_declared and rule.identity else "guessed"
    # A key like /metadata/name is only a part of its field.
    paths = [split_pointer(field) if field.startswith("/") else [field] for field in key]
    if any(path[0] in selected for path in paths):
        kind = "selected"
    known = selected if kind == "selected" else [*selected, *key]
    others = [name for name in names if name not in known]

    def records(items: list[dict[str, Json]], ids: Ids) -> dict[int, Record]:
        return {
            index: Record(
                None if item_id is None else (item_id,),
                tuple(map(keys.of, map(item.get, selected))),
                tuple(map(keys.of, map(item.get, others))),
            )
            for index, (item, item_id) in enumerate(zip(items, ids, strict=True))
        }

    before, after = map(records, versions, ids)
    return match_records(before, after, kind, cache(_plain))


def _fields_of(item: Json) -> dict[str, Json]:
    if isinstance(item, list):
        return {str(index): cell for index, cell in enumerate(item)}
    return item if isinstance(item, dict) else {"": item}


def _key_of(
    old: list[Json], new: list[Json], rule: ValueRule, names: list[str], keys: ValueKeys
) -> tuple[tuple[str, ...], list[Ids]]:
    """Return the fields that identify the items, and the ids in both versions."""
    identity = rule.identity
    if isinstance(identity, str | tuple):
        fields = (identity,) if isinstance(identity, str) else identity
        return fields, [field_ids(items, identity, keys) for items in (old, new)]
    likely = [*filter(names.__contains__, ID_FIELDS), *filter(is_named_like_a_key, names)]
    for name in likely if identity is None else ():
        ids = [field_ids(items, name, keys) for items in (old, new)]
        if all(map(_are_distinct, ids)):
            return (name,), ids
    return ("/metadata/name",), item_ids([old, new], keys, identity)


def _are_distinct(ids: Ids) -> bool:
    present = [each for each in ids if each is not None]
    return len(set(present)) == len(present)


def _plain(value: Hashable) -> Hashable:
    """Return a number, or a text with one, without its spare zeros: "007" has become 7."""
    if isinstance(value, str | int | float):
        return plain(str(value).encode(errors="surrogatepass"))
    return value
