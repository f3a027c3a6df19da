"""Families of pinned merges of lists without ids: additions, moves, and the fields of a record."""

import json
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from pyvcs.merge.json.items.match_items import ID_FIELDS
from pyvcs.objects.oid import Oid
from support.generators.pasts import Past
from support.pins.dice import Dice
from support.pins.pinned_files import Family, merged_as_written, rule_for
from support.pins.pinned_histories import described
from support.pins.pinned_writers import write_json

_Form = Callable[[str], Any]
"""Makes an item of a list from the name of a tree."""

_INDENTED, _ONE_LINE = 0, 5
"""Styles of `write_json`. On one line, no merge by lines can hide what the values decide."""

_TREES = ("alder", "ash", "beech", "birch", "cedar", "elm", "fir", "oak", "pine", "yew")
_SIMILAR_STRINGS = (
    *("flask", "Flask>=2", "flask-cors", "node:18", "node:20", "user:read", "user:write"),
    *("--level=1", "--level=2", "vue@2", "vue@^3", "a = 1", "a = 2", "-v", "done\n"),
)
_FIELD_NAMES = (
    *("id", "_id", "@id", "uuid", "guid", "key", "name", "Id", "ID", "Name", "$id", "uid", "oid"),
    *("slug", "sku", "code", "title", "label", "email", "url", "path", "ref", "number", "paid"),
    *("pk", "PK", "pkg", "user_pk", "user_id", "userId", "userID", "user_ID", "user-id", "userid"),
    *("id_user", "user_ids", "user_key"),
)


def _merged(versions: Sequence[Any], rules: str = "") -> str:
    return merged_as_written("a.json", [write_json(each, _ONE_LINE) for each in versions], rules)


def _record(tree: str) -> dict[str, Any]:
    return {"tree": tree, "soil": "clay"}


def _with_id(tree: str) -> dict[str, Any]:
    return {"id": tree}


def _numbered(tree: str) -> dict[str, Any]:
    return {"height": 7 + 3 * _TREES.index(tree)}


def _any_form(dice: Dice, *more: _Form) -> _Form:
    return dice.pick((_record, str, *more))


def _any_rule(dice: Dice) -> str:
    """Return no rule in most cases, or else one that asks for more care."""
    return rule_for("", dice.pick(("strict = true", "ordered = true"))) if dice.one_in(5) else ""


def _by_lines(dice: Dice) -> str:
    """Merge two edits of a record without strings. Its values conflict, but its lines may not."""
    base: list[dict[str, Any]] = [{"x": n, "a": 0, "b": 0, "y": n} for n in range(2)]
    sides = [[base[0] | {dice.pick("xaby"): value}, base[1]] for value in (7, 8)]
    path = dice.pick(("a.json", "a.jsonc"))
    return merged_as_written(path, [write_json(each, _INDENTED) for each in (base, *sides)])


def _additions(dice: Dice, *, as_records: bool) -> str:
    """Merge insertions at one position. Sometimes a side also deletes an item."""
    trees = dice.sample(_TREES, len(_TREES))
    base = [trees.pop() for _ in dice.times(0, 4)]
    at = dice.pick((len(base), dice.below(len(base) + 1)))
    versions = [base]
    for _ in range(2):
        side = [*base[:at], *(trees.pop() for _ in dice.times(1, 2)), *base[at:]]
        if dice.one_in(5):
            del side[dice.below(len(side))]
        versions.append(side)
    item = _record if as_records else str
    return _merged([[*map(item, each)] for each in versions], _any_rule(dice))


def _beside_deletions(dice: Dice) -> str:
    """Merge sides that each replace up to two neighbouring records by a new one."""
    base: list[dict[str, Any]] = [{"id": tree} for tree in _TREES[:4]]
    versions = [base]
    for tree in dice.sample(_TREES[4:], 2):
        at = 1 + dice.below(2)
        versions.append([*base[:at], {"id": tree, tree: 1}, *base[at + dice.below(3) :]])
    return _merged(versions)


def _sorted_additions(dice: Dice) -> str:
    """Merge runs of new items that belong between each other. Options keep their neighbours."""
    item = _any_form(dice, _numbered, "--{}".format)
    trees = _TREES[:: dice.pick((1, -1))]
    start = dice.below(3)
    new = dice.sample(trees[start : start + 5], 5)
    split = 1 + dice.below(3)
    left_out = new, new[:split], new[split:]
    return _merged([[item(tree) for tree in trees if tree not in each] for each in left_out])


def _similar_strings(dice: Dice) -> str:
    at = dice.below(len(_SIMILAR_STRINGS) - 1)
    ours, theirs = _SIMILAR_STRINGS[at : at + 2]
    others = ["yew"] if dice.one_in(3) else []
    return _merged([["oak"], ["oak", ours, *others], ["oak", theirs]])


def _similar_records(dice: Dice) -> str:
    """Merge new records that may share a value, in a field that tells records apart or not."""
    field = dice.pick(("name", "tree", "tree"))
    base = [{field: tree, "soil": "clay"} for tree in _TREES[: dice.below(5)]]

    def new(number: int) -> dict[str, Any]:
        return {field: dice.pick(("oak", "oak", "Oak", "yew")), "soil": "sand", "age": number}

    shared = [dice.pick(({"soil": "peat"}, {field: "fir"}))] if dice.one_in(4) else []
    others = [{field: "pine", "soil": "clay"}] if dice.one_in(3) else []
    return _merged([base, [*base, *shared, new(1), *others], [*base, *shared, new(2)]])


def _open_lookalikes(dice: Dice) -> str:
    """Merge two heads whose look-alikes are still open, and which have more additions."""
    past = Past()
    trees = dice.sample(_TREES, 4)

    def appended(parent: Oid, item: str) -> Oid:
        items = json.loads(past.files(parent)["a.json"])
        return past.go_on(parent, {"a.json": write_json([*items, item], _ONE_LINE)})

    root = past.commit({"a.json": write_json([trees[0]], _ONE_LINE)})
    ann, bob = (appended(root, f"{trees[1]}={value}") for value in (1, 2))
    fork = past.merge(ann, bob)
    eve, ida = (appended(dice.pick((root, ann, bob)), tree) for tree in trees[2:])
    if dice.one_in(3):  # A second pair of look-alikes follows, or else two unrelated items.
        heads = [appended(fork, f"{dice.pick(trees[2:])}={value}") for value in (3, 4)]
    else:  # Two merges find the same pair, each beside another item.
        heads = [past.go_on(past.merge(ann, bob, other)) for other in (eve, ida)]
    return described(past, past.merge(*heads))


def _answered_lookalikes(dice: Dice) -> str:
    """Merge two answers to a review. Each keeps one look-alike or both, and may add an item."""
    past = Past()

    def files(*items: str) -> dict[str, str]:
        return {"a.json": write_json(["oak", *items], _ONE_LINE)}

    def answer() -> dict[str, str]:
        kept = dice.sample(("elm=1", "elm=2"), 1 + dice.below(2))
        return files(*sorted(kept), *dice.sample(("fir", "yew"), dice.below(2)))

    root = past.commit(files())
    fork = past.merge(past.commit(files("elm=1"), root), past.commit(files("elm=2"), root))
    return described(past, past.merge(past.commit(answer(), fork), past.commit(answer(), fork)))


def _answers_after_an_addition(dice: Dice) -> str:
    """Merge two answers about the only string of a record, after somebody has appended another."""
    past = Past()

    def files(*trees: str) -> dict[str, str]:
        return {"a.json": write_json([*map(_record, trees)], _ONE_LINE)}

    other, old, added, *sides = dice.sample(_TREES, 5)
    root = past.commit(files(other, old))
    merge = past.merge(*(past.commit(files(other, side), root) for side in sides))
    shown = json.loads(past.files(merge)["a.json"])
    fork = past.go_on(merge, {"a.json": write_json([*shown, _record(added)], _ONE_LINE)})
    answers = [past.commit(files(other, side, added), fork) for side in sides]
    return described(past, past.merge(*answers))


def _moved(dice: Dice, items: Sequence[Any], index: int) -> list[Any]:
    moved = list(items)
    moved.insert(dice.below(len(items)), moved.pop(index))
    return moved


def _two_moves(dice: Dice) -> str:
    """Merge two moves, mostly of the same item. Sometimes a side also appends one."""
    item = _any_form(dice, _with_id)
    base = dice.sample(_TREES[:-1], 5)
    index = dice.below(len(base))
    ours = _moved(dice, base, index) + [_TREES[-1]] * dice.below(2)
    theirs = _moved(dice, base, dice.below(len(base)) if dice.one_in(3) else index)
    return _merged([[*map(item, each)] for each in (base, ours, theirs)])


def _shifted_records(dice: Dice, *, is_strict: bool) -> str:
    """Merge one or two changes on each side: a record is moved, added, replaced or edited."""
    item = dice.pick((_record, _record, _numbered, _with_id))
    trees = dice.sample(_TREES, len(_TREES))
    base = [item(trees.pop()) for _ in dice.times(2, 4)]

    def changed() -> list[Any]:
        side = list(base)
        for _ in dice.times(1, 2):
            way, at = dice.pick(("move", "add", "replace", "edit")), dice.below(len(side))
            if way == "move":
                side = _moved(dice, side, at)
            elif way == "add":
                side.insert(dice.below(len(side) + 1), item(dice.pick(trees[:3])))
            elif way == "replace":
                side = [*side[:at], *side[at + 1 :], item(trees.pop())]
            else:
                side[at] = side[at] | {"soil": "sand"}
        return side

    rules = rule_for("", "strict = true") if is_strict else _any_rule(dice)
    return _merged([base, changed(), changed()], rules)


def _swap_beside_a_replacement(dice: Dice) -> str:
    """Merge a swap and an addition with a side that replaces a record, in a strict list."""
    item = dice.pick((_record, _with_id))
    *base, our_new, their_new = dice.sample(_TREES, 4)
    ours, theirs = base[::-1], list(base)
    ours.insert(dice.below(3), our_new)
    theirs[dice.below(2)] = their_new
    versions = [[*map(item, each)] for each in (base, ours, theirs)]
    return _merged(versions, rule_for("", "strict = true"))


def _edits_beside_a_move(dice: Dice) -> str:
    """Merge two additions. One side also moves a record, and changes a string of another."""
    *base, our_new, their_new = ({"tree": tree, "note": f"about {tree}"} for tree in _TREES[:6])
    edited, moved = dice.sample(range(len(base)), 2)
    ours = list(base)
    ours[edited] = base[edited] | {"note": "sold"}
    return _merged([base, [*_moved(dice, ours, moved), our_new], [*base, their_new]])


def _sorted_versions(dice: Dice) -> str:
    """Merge additions to a YAML list that is sorted by version, in which 1.10 is not 1.1."""
    versions = ("1.1", "1.2", "1.9", "1.10", "1.11", "1.12", "1.13")
    new = dice.sample(versions[2:-1], 3)
    left_out = new, new[:1], new[1:]
    texts = ["".join(f"- v: {v}\n" for v in versions if v not in each) for each in left_out]
    return merged_as_written("a.yaml", texts)


def _moves_over_virtual_base(dice: Dice) -> str:
    """Merge two people's merges of the same additions, which they put in different orders."""
    item = _any_form(dice)
    past = Past()

    def files(trees: Sequence[str]) -> dict[str, str]:
        return {"a.json": write_json([*map(item, trees)], _ONE_LINE)}

    first, *added, ours, theirs = dice.sample(_TREES, 6)
    root = past.commit(files([first]))
    heads = [past.commit(files([first, tree]), root) for tree in added]
    merges = [
        past.commit(files([first, *dice.sample(added, len(added)), own]), *heads)
        for own in (ours, theirs)
    ]
    return described(past, past.merge(*merges))


def _products(strings: int) -> list[dict[str, Any]]:
    """Return three records with some unique strings each, in the fields a, b and so on."""
    return [
        {**{field: f"{field} of {tree}" for field in "abcd"[:strings]}, "price": 3, "stock": 9}
        for tree in _TREES[:3]
    ]


def _fields(dice: Dice) -> str:
    """Merge a new stock with a new price. That side changes none, half or all of the strings."""
    strings = dice.below(5)
    base = _products(strings)
    at = dice.below(len(base))
    changed = "abcd"[: dice.below(strings + 1)]
    ours, theirs = list(base), list(base)
    ours[at] = base[at] | {"price": 4} | {field: f"new {field}" for field in changed}
    theirs[at] = base[at] | {"stock": 8}
    if dice.one_in(3):
        ours.insert(at + dice.below(2), {"a": "another", "price": 3, "stock": 9})
    return _merged([base, ours, theirs], _any_rule(dice))


def _rewritten_records(dice: Dice) -> str:
    """Merge edits of a record that keeps only some strings, and may get a new neighbour."""
    strings = 1 + dice.below(4)
    base = [record | dict.fromkeys("uvwxyz", 0) for record in _products(strings)]
    at = dice.below(len(base))
    kept = {field: base[at][field] for field in "abcd"[: dice.below(strings + 1)]}
    rewritten = kept | dict.fromkeys("uvwxyz", 1)
    ours = [*base[:at], *[{"new": True}] * dice.below(2), rewritten, *base[at + 1 :]]
    theirs = list(base)
    theirs[at] = dice.pick((base[at], rewritten)) | {"sold": True}
    return _merged([base, ours, theirs])


def _passed_strings(dice: Dice) -> str:
    """Merge an edit of a record with a swap of a string, or with its move to another record."""
    base = _products(3 + dice.below(2))
    giver, taker = dice.sample(range(len(base)), 2)
    ours, theirs = list(base), list(base)
    ours[taker] = base[taker] | {"a": base[giver]["a"]}
    ours[giver] = base[giver] | {"a": dice.pick((base[taker]["a"], "new"))}
    edited = dice.below(len(base))
    theirs[edited] = base[edited] | {"stock": 8}
    return _merged([base, ours, theirs])


def _id_fields(_dice: Dice) -> str:
    """Show which names of fields identify a record. Any name that joins ID_FIELDS is tried, too."""
    results = []
    for field in sorted({*_FIELD_NAMES, *ID_FIELDS}):
        base = [{field: n, "a": f"a{n}", "b": f"b{n}", "price": 3, "stock": 9} for n in (11, 25)]
        without_strings = [{field: n, "price": 3, "stock": 9} for n in (11, 25)]
        for (first, second), edit in (
            (base, {"a": "new", "b": "other"}),  # Only an id shows that it is the same record.
            (base, {field: 40}),  # With another permanent id, it is another record.
            (without_strings, {"price": 4}),  # A number only identifies it if its name says so.
        ):
            versions = first, first | edit, first | {"stock": 8}
            results.append(_merged([[record, second] for record in versions]))
    return " ".join(results)


FAMILIES: dict[str, tuple[Family, int]] = {
    "json by lines": (_by_lines, 30),
    "added records": (partial(_additions, as_records=True), 80),
    "added strings": (partial(_additions, as_records=False), 80),
    "additions beside deletions": (_beside_deletions, 40),
    "sorted additions": (_sorted_additions, 60),
    "similar new strings": (_similar_strings, 60),
    "similar new records": (_similar_records, 80),
    "open look-alikes": (_open_lookalikes, 20),
    "two moves": (_two_moves, 100),
    "two moves over a virtual base": (_moves_over_virtual_base, 20),
    "fields of a record": (_fields, 100),
    "rewritten records": (_rewritten_records, 60),
    "strings that pass to another record": (_passed_strings, 30),
    "names of id fields": (_id_fields, 1),
    "answered look-alikes": (_answered_lookalikes, 20),
    "answers after an addition": (_answers_after_an_addition, 4),
    "shifted records": (partial(_shifted_records, is_strict=False), 200),
    "shifted records in a strict list": (partial(_shifted_records, is_strict=True), 200),
    "swaps in a strict list": (_swap_beside_a_replacement, 40),
    "edits beside a move": (_edits_beside_a_move, 30),
    "sorted versions": (_sorted_versions, 20),
}
"""Each family, with its number of merges."""
