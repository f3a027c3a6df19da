"""Families of pinned merges about the details of declared rules, and of built-in ones."""

import json
from collections.abc import Sequence
from typing import Any

from support.generators.pasts import Past
from support.pins.dice import Dice
from support.pins.pinned_files import Family, merged_as_written, rule_for
from support.pins.pinned_histories import described
from support.pins.pinned_writers import write_json, write_jsonl

_STRINGS = (
    ("9.50", "95.00", "120.00", "-3", "1E+2"),
    ("1.9", "1.10", "1.11", "2.0", "1.25"),
    ("1.9.0", "1.10", "v1.10.1", "2.0.0-rc9", "2.0.0-rc10", "2.0.0"),
    ("2027-01-03", "2027-01-10", "09:00:00.25", "09:00:00.5", "10ab", "9abc"),
)
_SORTED_LISTS: tuple[Sequence[Any], ...] = (
    ("Ash", "Oak", "alder", "birch", "cedar", "elm"),
    ("alder", "Ash", "birch", "cedar", "Elm", "oak"),
    ("part 1", "part 2", "part 9", "part 10", "part 11", "part 20"),
    ("awl", "tongs>=2", "tongs-a", "vise>=1", "vise-a", "wedge"),
    (30, 20, 10, 2.5, 1, -4),
)
_FILES_WITH_ORDERS = {
    ".gitlab-ci.yml": "stages job/rules job/script job/before_script job/tags",
    "compose.yaml": "web/command web/entrypoint web/env_file web/ports",
    "kustomization.yaml": "components patches patchesJson6902 transformers replacements resources",
    ".github/workflows/ci.yml": "jobs/test/steps jobs/test/needs",
    "action.yml": "runs/steps",
    "a.ipynb": "cells/0/source cells/0/metadata/tags",
}
"""Lists that a built-in rule calls `ordered`, and some that it doesn't."""


def _merged(values: Sequence[Any], rules: str) -> str:
    return merged_as_written("a.json", [write_json(value, 0) for value in values], rules)


def _largest_strings(dice: Dice) -> str:
    strings = dice.pick(_STRINGS)
    versions = [{"v": {"at": dice.pick(strings)}} for _ in range(3)]
    if dice.one_in(5):
        versions[0] = {"v": {"at": dice.pick(("", "none"))}}
    rules = (
        rule_for("/v/at", 'merge = "max"'),
        rule_for("/v/at", 'merge = "min"'),
        rule_for("/v", 'merge = "register"\nby = "at"'),
    )
    return _merged(versions, dice.pick(rules))


def _sorted_lists(dice: Dice) -> str:
    """Merge additions to a sorted list. A side keeps its order, or just appends."""
    items = dice.pick(_SORTED_LISTS)
    ours, theirs, *old = dice.sample(items, 4 + dice.below(3))
    base = [item for item in items if item in old]

    def with_item(new: Any) -> list[Any]:
        return [*base, new] if dice.one_in(3) else [item for item in items if item in (*old, new)]

    return _merged([base, with_item(ours), with_item(theirs)], rule_for("", 'order = "sorted"'))


def _sorted_numbers(dice: Dice) -> str:
    """Merge numbers that are appended, and may fit the order of texts. Both sides may reverse."""
    base = [10, 20, 30]
    sides = [[*base, new] for new in dice.sample((4, 5, 40, 50, 100), 2)]
    if dice.one_in(3):
        sides = [sorted(side, reverse=True) for side in sides]
    return _merged([base, *sides], rule_for("", 'order = "sorted"'))


def _repeated_identities(dice: Dice) -> str:
    """Merge edits, additions and moves to another list, beside two records with one identity."""
    base = [{"pool": pool, "fee": fee, "size": 0} for fee, pool in enumerate("abbc")]

    def edited() -> dict[str, Any]:
        open_pools = [dict(record) for record in base]
        closed = []
        at = dice.below(len(base))
        if dice.one_in(4):
            closed.append(open_pools.pop(at))
        else:
            open_pools[at][dice.pick(("fee", "size"))] = 10 + dice.below(9)
        if dice.one_in(3):
            open_pools.append({"pool": dice.pick("bdef"), "fee": 9})
        return {"open": open_pools, "closed": closed}

    versions = [{"open": base, "closed": []}, edited(), edited()]
    return _merged(versions, rule_for("/*", 'identity = "pool"\nmoves = true'))


def _boards(dice: Dice) -> str:
    """Merge drags on a board of ids or records. A side deletes the columns that it empties."""
    forms: tuple[tuple[list[Any], str], ...] = (
        ([f"card:{number}" for number in range(6)], ""),
        (list(range(1, 7)), ""),
        ([{"id": name} for name in "abcdef"], "id"),
    )
    cards, identity = dice.pick(forms)
    base = {"todo": cards[:3], "doing": cards[3:5], "done": cards[5:]}

    def dragged() -> dict[str, Any]:
        board: dict[str, Any] = base
        for card in dice.sample(cards, 2):
            board = {name: [each for each in board[name] if each != card] for name in board}
            column = board[dice.pick(list(board))]
            column.insert(dice.below(len(column) + 1), card)
        return {name: column for name, column in board.items() if column}

    rule = rule_for("/*", f'identity = "{identity}"\nmoves = true')
    return _merged([base, dragged(), dragged()], rule)


def _rewritten_namesakes(dice: Dice) -> str:
    """Merge two rewrites of records that have the same identity, in each kind of list."""
    base = [{"pool": pool, "fee": fee, "size": fee} for fee, pool in enumerate("abb")]

    def rewritten(number: int) -> list[Any]:
        at = 1 + dice.below(2)
        return [*base[:at], base[at] | {"fee": number, "size": number}, *base[at + 1 :]]

    kind = dice.pick(("", "strict = true", 'order = "free"', 'order = "sorted"\nsort-by = "pool"'))
    return _merged([base, rewritten(7), rewritten(8)], rule_for("", f'identity = "pool"\n{kind}'))


def _invalid_rules(dice: Dice) -> str:
    """Merge a counter in a history whose rules may have a setting that only old versions knew."""
    incomplete = '[[file.place]]\npointer = ""\nmoves = true\nmerge-key = "id"'
    setting = dice.pick(("", 'schema = "a.schema"', 'driver = "typing"', incomplete))
    counter = rule_for("/n", 'merge = "counter"')
    rules = f'version = 1\n[[file]]\npath = "*.md"\n{setting}\n{counter}'
    past = Past()
    root = past.commit({".pyvcs.toml": rules, "a.json": '{"n": 1}'})
    heads = [past.go_on(root, {"a.json": json.dumps({"n": n})}) for n in (2, 3)]
    return described(past, past.merge(*heads))


def _strict_orders(dice: Dice) -> str:
    """Merge additions, replacements and moves in a list or table that is strict or ordered."""
    name = dice.pick(("a.json", "a.jsonl", "a.csv"))

    def text(ids: Sequence[str]) -> str:
        records = [{"id": each, "payee": each * 3} for each in ids]
        if name == "a.csv":
            return "id,payee\n" + "".join(f"{each},{each * 3}\n" for each in ids)
        return write_json(records, 0) if name == "a.json" else write_jsonl(records, 0)

    ours, theirs = (dice.pick(("abcd", "abc", "bcad", "bcda")) + new for new in "xy")
    settings = (
        dice.pick(("strict = true", "strict = true", "ordered = true")),
        dice.pick(("", 'identity = "id"')),
        dice.pick(("", 'order = "appended"', 'order = "free"')),
    )
    texts = [text(ids) for ids in ("abcd", ours, theirs)]
    return merged_as_written(name, texts, rule_for("", "\n".join(settings)))


def _null_maps(dice: Dice) -> str:
    sides = [{"v": {dice.pick("abc"): dice.below(2)}} for _ in range(2)]
    return _merged([{"v": None}, *sides], dice.pick(("", rule_for("/v", "whole = false"))))


def _built_in_orders(dice: Dice) -> str:
    """Merge two additions to each list of `_FILES_WITH_ORDERS`, and to the rules file."""
    words = dice.sample(("lint", "build", "test", "ship"), 3)
    results = []
    for path, pointers in _FILES_WITH_ORDERS.items():
        for pointer in pointers.split():
            for old, ours, theirs in (words, [{"run": word} for word in words]):
                lists = [old], [old, ours], [old, theirs]
                texts = [write_json(_nested(pointer, items), 0) for items in lists]
                results.append(merged_as_written(path, texts))
    base = "version = 1\n" + rule_for(f"/{words[0]}", "whole = true")
    sides = [f'{base}[[file.place]]\npointer = "/{word}"\nwhole = true\n' for word in words[1:]]
    return " ".join([*results, merged_as_written(".pyvcs.toml", [base, *sides])])


def _nested(pointer: str, value: Any) -> Any:
    """Return a document that has a value at a pointer. The step 0 is a record with an id."""
    for step in reversed(pointer.split("/")):
        value = [{"id": "first", **value}] if step == "0" else {step: value}
    return value


FAMILIES: dict[str, tuple[Family, int]] = {
    "largest strings": (_largest_strings, 150),
    "sorted lists": (_sorted_lists, 100),
    "repeated identities": (_repeated_identities, 80),
    "null maps": (_null_maps, 15),
    "built-in orders": (_built_in_orders, 2),
    "sorted numbers": (_sorted_numbers, 20),
    "rewritten records with one identity": (_rewritten_namesakes, 30),
    "strict orders": (_strict_orders, 120),
    "invalid rules": (_invalid_rules, 10),
    "boards": (_boards, 60),
}
"""Each family, with its number of merges."""
