"""Families of pinned merges of records without a plain id, and of the sides of their conflicts."""

from collections.abc import Callable, Sequence
from copy import deepcopy
from functools import partial
from typing import Any

from support.generators.pasts import Past
from support.pins.dice import Dice
from support.pins.pinned_files import Family, merged
from support.pins.pinned_histories import described
from support.pins.pinned_values import WORDS, edited_sequence
from support.pins.pinned_writers import write_json, write_yaml, write_yaml_stream


def _versions(dice: Dice, base: Any, edit: Callable[[Any], None]) -> list[Any]:
    """Return a value, and two copies that `edit` has changed once or twice."""
    sides = [deepcopy(base), deepcopy(base)]
    for side in sides:
        for _ in dice.times(1, 2):
            edit(side)
    return [base, *sides]


def _merged(dice: Dice, versions: Sequence[Any]) -> str:
    path, write = dice.pick((("a.json", write_json), ("a.json", write_json), ("a.yml", write_yaml)))
    return merged(dice, path, [write(value, 1) for value in versions])


def _object(dice: Dice) -> dict[str, Any]:
    version = {} if dice.one_in(12) else {"apiVersion": dice.pick(("v1", "v1", "apps/v1"))}
    namespace = {"namespace": dice.pick(("test", "live"))} if dice.one_in(2) else {}
    return {
        **version,
        "kind": dice.pick(("Deployment", "Service")),
        "metadata": {"name": dice.pick(WORDS[:3]), **namespace},
        "spec": {"replicas": 1, "port": 80 + dice.below(2)},
    }


def _edit_objects(dice: Dice, objects: list[Any]) -> None:
    at = dice.below(len(objects))
    way = dice.pick(("change",) * 4 + ("add", "add", "rename", "upgrade", "delete", "move"))
    if way == "add" or not objects:
        objects.insert(dice.pick((at, len(objects))), _object(dice))
    elif way == "change":
        objects[at]["spec"][dice.pick(("replicas", "port"))] = dice.below(9)
    elif way == "rename":
        objects[at]["metadata"][dice.pick(("name", "namespace"))] = dice.pick(WORDS)
    elif way == "upgrade":
        objects[at]["apiVersion"] = "v2"
    elif way == "delete":
        del objects[at]
    else:
        objects.insert(dice.below(len(objects)), objects.pop(at))


def _kubernetes(dice: Dice) -> str:
    """Merge objects as the documents of a YAML file, or as the items of a list."""
    base = [_object(dice) for _ in dice.times(1, 4)]
    versions = _versions(dice, base, partial(_edit_objects, dice))
    if dice.one_in(3):
        return _merged(dice, [{"kind": "List", "items": objects} for objects in versions])
    style = dice.below(2)
    return merged(dice, "a.yaml", [write_yaml_stream(objects, style) for objects in versions])


def _open_conflicts(dice: Dice) -> str:
    """Merge further edits of Kubernetes objects, after a conflict file has named one of them."""
    past = Past()
    objects: list[Any] = [_object(dice) | {"metadata": {"name": name}} for name in WORDS[:3]]
    root = past.commit({"a.yaml": write_yaml_stream(objects, 0)})
    sides = []
    for replicas in (2, 3):
        objects[1]["spec"]["replicas"] = replicas
        sides.append(past.commit({"a.yaml": write_yaml_stream(objects, 0)}, root))
    fork = past.merge(*sides)
    _, *later = _versions(dice, objects, partial(_edit_objects, dice))
    heads = [past.go_on(fork, {"a.yaml": write_yaml_stream(each, 0)}) for each in later]
    return described(past, fork) + described(past, past.merge(*heads))


def _nested_settings(dice: Dice) -> str:
    """Merge edits below the top level of records, which may or may not identify them."""
    top = dice.pick(("uses", "uses", "type", "kind"))
    inner = dice.pick(("cache", "cache", "name", "user_id", "email"))

    def new() -> dict[str, Any]:
        settings = {inner: dice.pick(WORDS), "version": 1, "limits": {"cpu": 1, "disk": 1}}
        return {top: dice.pick((*WORDS[:4], 7)), "with": settings}

    def edit(steps: list[Any]) -> None:
        step = dice.pick(steps[:2])
        part = dice.pick((step, *[step["with"], step["with"]["limits"]] * 3))
        keys = [key for key in part if key not in ("with", "limits")]
        part[dice.pick((*keys, "note"))] = dice.pick(WORDS)

    return _merged(dice, _versions(dice, [new() for _ in dice.times(1, 3)], edit))


def _named_lists(paths: str, pointers: str, forms: str, dice: Dice) -> str:
    """Merge a list of strings that may have a built-in rule. Spaces separate the choices."""
    keys = dice.pick(pointers.split()).split("/")

    def new() -> str:
        return dice.pick(forms.split()).format(dice.pick("abcdefgh"), dice.below(3))

    def text(value: Any) -> str:
        for key in reversed(keys):
            value = {key: value}
        return write_yaml(value, 1)

    base = [new() for _ in dice.times(1, 4)]
    sides = [
        [*base, new()] if dice.one_in(2) else edited_sequence(dice, base, new()) for _ in range(2)
    ]
    return merged(dice, dice.pick(paths.split()), [text(items) for items in (base, *sides)])


def _compose(dice: Dice) -> str:
    paths = "compose.yaml docker-compose.yml d/compose.test.yml compose-dev.yaml composer.yaml"
    keys = "environment labels annotations sysctls build/args deploy/labels command"
    pointers = " ".join(f"services/web/{key}" for key in keys.split())
    return _named_lists(paths, pointers, "{}={} {}={} {}=x={} {}", dice)


def _kustomizations(dice: Dice) -> str:
    paths = "kustomization.yaml d/kustomization.yml Kustomization other.yaml"
    pointers = "resources resources bases crds configurations components transformers"
    return _named_lists(paths, pointers, "{}.yaml ../{}?ref={}", dice)


def _renamed_keys(dice: Dice) -> str:
    """Merge the rename of a key in a record with an edit below that key."""

    def text(name: str, key: str, role: str) -> str:
        first = {field: name, key: {"team": "shop", "city": "Oslo", "role": role}}
        others = [{field: other} for other in ("bob", "cy")[: 1 + dice.one_in(8)]]
        return write_yaml({"staff": [first, *others]}, 1)

    field = dice.pick(("id", "name", "login"))
    ours = text(dice.pick(("ann", "ann", "eve")), "rights", "guest")
    return merged(
        dice, "a.yml", [text("ann", "right", "guest"), ours, text("ann", "right", "admin")]
    )


def _moved_cards(dice: Dice) -> str:
    """Merge boards without a rule for moves, on which the sides move, edit and delete cards."""
    field = dice.pick(("id", "id", "uuid", "name", "title"))
    keys = ("text", "size", "owner")[: 1 + dice.below(3)]
    cards = [{field: f"c{n}"} | {key: dice.pick(("a", "b", 1)) for key in keys} for n in range(3)]

    def edit(board: dict[str, list[Any]]) -> None:
        column = dice.pick([column for column in board.values() if column])
        at = dice.below(len(column))
        if dice.one_in(2):
            column[at][dice.pick(keys)] = dice.pick(WORDS)
        elif dice.one_in(5):
            del column[at]
        else:
            changes = {dice.pick(keys): "moved"} if dice.one_in(2) else {}
            dice.pick([*board.values()]).append(column.pop(at) | changes)

    return _merged(dice, _versions(dice, {"todo": cards[:2], "doing": cards[2:], "done": []}, edit))


def _similar_records(dice: Dice) -> str:
    """Merge small records that are easy to confuse, so that a side could drop or double one."""
    items = WORDS[: dice.pick((2, 12))]
    has_fixed_length = dice.one_in(3)

    def new() -> dict[str, Any]:
        return {"item": dice.pick(items), "n": dice.below(3)}

    def edit(records: list[Any]) -> None:
        at = dice.below(len(records))
        if has_fixed_length or dice.one_in(2):
            key = dice.pick(("item", "n"))
            records[at][key] = new()[key]
        else:
            records.insert(dice.below(len(records)), new() if dice.one_in(2) else records.pop(at))

    return _merged(dice, _versions(dice, [new() for _ in dice.times(3, 5)], edit))


def _equal_edits(dice: Dice) -> str:
    """Merge equal edits of a record that one side has also moved, and an edit far from it."""
    base = [{"item": item, "n": n} for n, item in enumerate(WORDS[: 5 + dice.below(3)])]
    at = 1 + dice.below(2)
    ours, theirs = deepcopy(base), deepcopy(base)
    ours[at]["n"] = theirs[at]["n"] = 20
    ours.insert(dice.below(2), ours.pop(at))
    theirs.insert(at + dice.below(2), {"item": "oil", "n": dice.pick((at, at, 30))})
    dice.pick((ours, theirs))[-1 - dice.below(2)]["n"] = 40
    return _merged(dice, [base, ours, theirs])


def _positions(dice: Dice) -> str:
    """Merge coordinates under keys. A number that two of them share has not moved."""

    def edit(room: dict[str, Any]) -> None:
        key = dice.pick([*room])
        if dice.one_in(2):
            del room[key]
        else:
            room[key]["at"][dice.below(2)] = dice.below(6)

    base = {key: {"at": [dice.below(6), dice.below(6)]} for key in ("desk", "lamp", "sofa")}
    return _merged(dice, _versions(dice, base, edit))


def _aliases(dice: Dice) -> str:
    """Each side edits an anchor, or changes how its users refer to it."""

    def text() -> str:
        forms = ("*a", "{<<: *a}", "{<<: *a, cpu: 1}", "{cpu: 1}", "[*a]", "[{cpu: 1}]")
        users = [old if dice.one_in(2) else dice.pick(forms) for old in usual]
        return f"a: &a {{cpu: {1 + dice.below(2)}}}\nweb: {users[0]}\ndb: {users[1]}\n"

    usual = ("*a", "{<<: *a}")
    return merged(dice, "a.yml", [text() for _ in range(3)])


def _copied_records(dice: Dice) -> str:
    def edit(records: list[Any]) -> None:
        record = dice.pick(records)
        if dice.one_in(2):
            records.append(record | {"id": 5 + dice.below(9)})
            record["title"] = f"new {dice.pick(WORDS)}"
        else:
            record["width"] = dice.below(9)

    base = [{"id": number, "title": word, "width": 4} for number, word in enumerate(WORDS[:4])]
    return _merged(dice, _versions(dice, base, edit))


def _outlines(dice: Dice) -> str:
    """Move cards into each other, edit them and delete them."""

    def lists_in(cards: list[Any]) -> list[list[Any]]:
        return [cards, *(inner for card in cards for inner in lists_in(card["children"]))]

    def edit(cards: list[Any]) -> None:
        source = dice.pick([each for each in lists_in(cards) if each])
        index = dice.below(len(source))
        if dice.one_in(4):
            source[index]["size"] = dice.below(3)
            return
        card = source.pop(index)
        if not cards or not dice.one_in(6):
            dice.pick(lists_in(cards)).append(card)

    base = [{"id": word, "title": word.upper(), "children": []} for word in WORDS[:4]]
    return _merged(dice, _versions(dice, base, edit))


FAMILIES: dict[str, tuple[Family, int]] = {
    "kubernetes": (_kubernetes, 150),
    "open conflicts in kubernetes": (_open_conflicts, 20),
    "nested settings": (_nested_settings, 150),
    "compose": (_compose, 120),
    "kustomizations": (_kustomizations, 120),
    "renamed keys": (_renamed_keys, 30),
    "moved cards": (_moved_cards, 200),
    "outlines": (_outlines, 60),
    "similar records": (_similar_records, 300),
    "equal edits": (_equal_edits, 50),
    "positions": (_positions, 120),
    "changed aliases": (_aliases, 80),
    "copied records": (_copied_records, 80),
}
"""Each family, with its number of merges."""
