"""Families of files as people save them: with titles, other separators, and other encodings."""

from collections.abc import Callable
from itertools import product

from support.generators.pasts import Past
from support.pins.dice import Dice
from support.pins.pinned_files import Family, merged_as_written, result_of, rule_for
from support.pins.pinned_histories import described

_BASE = "id,dish,price\na,egg,2.50\nb,jam,1.20\nc,tea,7.75\n"
_OURS = _BASE.replace("jam", "ham") + "d,pie,3.05\n"
_THEIRS = _BASE.replace("1.20", "1.35") + "e,bun,4.10\n"
_RULES = "", rule_for("", 'identity = "id"')
_TITLES = "# May\n", "\n", "Menu\n", "Menu,,\n,,\n", "sep=,\n", "Menu,May,2026\n"
_FORMS: tuple[Callable[[str], str], ...] = (
    *((title + "{}").format for title in _TITLES),
    lambda table: table.replace("\n", ",\n"),
    lambda table: table.replace("id,dish", "ID,Dish"),
    lambda table: table.replace(",", ", ").replace("jam", '"jam, red"'),
    lambda table: table.replace(",", "\t"),
    lambda table: table.replace(",", ";").replace(".", ","),
    lambda table: table.replace(",", ";").replace(".", ",").replace("0\n", "\n"),
)


def _tables(_dice: Dice) -> str:
    """Give each form to all versions, and to only one side."""
    return " ".join(
        merged_as_written("a.csv", texts, rules)
        for form, rules in product(_FORMS, _RULES)
        for texts in ([form(_BASE), form(_OURS), form(_THEIRS)], [_BASE, form(_OURS), _THEIRS])
    )


def _open_conflict_below_a_title(_dice: Dice) -> str:
    results = []
    for title, rule in product(_TITLES, _RULES):
        past, base = Past(), title + _BASE
        root = past.commit({".pyvcs.toml": f"version = 1\n{rule}", "a.csv": base})
        sides = (past.go_on(root, {"a.csv": base.replace("tea", dish)}) for dish in ("oil", "rum"))
        start = past.go_on(past.merge(*sides))
        shown = past.files(start)["a.csv"]
        edits = shown.replace("jam", "ham"), shown.replace("1.20", "1.35")
        heads = (past.go_on(start, {"a.csv": text}) for text in edits)
        results.append(described(past, past.merge(*heads)))
    return " ".join(results)


def _amounts_and_dates(_dice: Dice) -> str:
    """Add two payments to a ledger, and two rows to a table that is sorted by names of months."""
    results = []
    for amount, totals in product(("€ {:.2f}", "CHF  {:.2f}", "{:.5E}"), ("", "Sum;0;77\n")):
        row = f"{{}};{amount};{amount}\n".format
        old = "to;sum;left\n" + row("a", 90.5, 90.5) + row("b", -20, 70.5) + row("c", -7.25, 63.25)
        texts = old, old + row("d", -3, 60.25), old + row("e", -13, 50.25)
        results.append(merged_as_written("a.csv", [text + totals for text in texts]))
    old = "day,town\n28 Jan 2026,Oslo\n3 Feb 2026,Cork\n2 Mar 2026,Bath\n"
    days = old, old + "5 Apr 2026,Ghent\n", old + "19 Mar 2026,Turin\n"
    return " ".join([*results, merged_as_written("a.csv", days)])


def _encodings(_dice: Dice) -> str:
    """Let one side, or all versions, have another encoding. JSON Lines also gets blank lines."""
    files = {
        "a.csv": "id,town\n1,{}\n2,{}\n",
        "a.yaml": "a: {}\nb: {}\n",
        "a.ini": "a = {}\n\nb = {}\n",
        "a.jsonl": '\n{{"id": 1, "town": "{}"}}\n{{"id": 2, "town": "{}"}}\n\n',
    }
    towns = ("Föhr", "Ayr"), ("Rømø", "Ayr"), ("Föhr", "Læsø")
    encodings = ["utf-8"] * 3, ["utf-8", "cp1252", "utf-8"], ["cp1252"] * 3
    results = []
    for (path, text), names in product(files.items(), encodings):
        base, ours, theirs = map(str.encode, (text.format(*pair) for pair in towns), names)
        results.append(result_of(path, "", base=base, ours=ours, theirs=theirs))
    return " ".join(results)


def _unclear_forms(_dice: Dice) -> str:
    """Let one side save decimal commas or renumber anchors, while the other relies on the old."""
    saved = _BASE.replace(",", ";").replace(".", ",")
    edits = _BASE.replace("price", "cost") + "d,pie,3.125\n", saved.replace("0\n", "05\n")
    tables = product((saved, saved.replace("0\n", "9\n")), (*edits, _OURS, "sep=,\n" + _BASE))
    results = [merged_as_written("a.csv", [_BASE, *sides], _RULES[1]) for sides in tables]
    old = "a: &id1 [1]\nb: &id2 [2]\nc: *id1\nname: x\n"
    dumped = old.replace("id2", "id3").replace("id1", "id2")
    return " ".join([*results, merged_as_written("a.yml", [old, dumped, old + "d: *id2\n"])])


def _renamed_decimals(_dice: Dice) -> str:
    """Let one side save decimal commas, while the other renames their column."""
    texts = _BASE, _OURS.replace(",", ";").replace(".", ","), _BASE.replace("price", "cost")
    return " ".join(merged_as_written("a.csv", texts, rules) for rules in _RULES)


def _keys_in_latin_1(_dice: Dice) -> str:
    """Let both sides add one key to a document that merges by lines."""
    old = b"town: F\xf6hr\ntide: 1\n"
    return " ".join(
        result_of(path, "", base=old, ours=b"port: 1\n" + old, theirs=old + b"port: 2\n")
        for path in ("a.properties", "a.yaml")
    )


def _scaled_columns(_dice: Dice) -> str:
    """Let one side change all prices, by a factor or otherwise, while the other adds a row."""
    table = "id,dish,price\na,egg,{}\nb,jam,{}\nc,tea,{}\n".format
    prices = (250, 120, 775), (2.98, 1.43, 9.22), (3.5, 2.2, 8.75), (2.4, 1.3, 7.1)
    sides = product((table(*each) for each in prices), [_BASE + "d,pie,3.05\n"])
    return " ".join(merged_as_written("a.csv", [_BASE, *pair], _RULES[1]) for pair in sides)


def _columns_of_a_grid(_dice: Dice) -> str:
    """Let one side add or remove a column in a list of lists, while the other adds a row."""
    narrow, wide = "- [id, n]\n- [ash, 1]\n", "- [id, x, n]\n- [ash, u, 1]\n"
    merges = (narrow, wide, narrow + "- [oak, 3]\n"), (wide, narrow, wide + "- [oak, w, 3]\n")
    return " ".join(merged_as_written("a.yaml", texts) for texts in merges)


def _sorted_keys(dice: Dice) -> str:
    """Let each side add two keys to a sorted object."""
    keys = dice.sample("abcdefghijklmnop", 7 + dice.below(3))
    versions = keys[4:], keys[4:] + keys[:2], keys[2:]
    texts = ["".join(f"{key}: to {key}\n" for key in sorted(each)) for each in versions]
    return merged_as_written("a.yaml", texts)


def _times_in_zones(dice: Dice) -> str:
    zones = "Z", ".5Z", "+01:00", "-05:00", "+0530", ""
    texts = [f'{{"at": "2027-01-09T1{dice.below(6)}:00:00{dice.pick(zones)}"}}' for _ in range(3)]
    rules = (rule_for("/at", f'merge = "{name}"') for name in ("max", "min"))
    register = rule_for("", 'merge = "register"\nby = "at"')
    return merged_as_written("a.json", texts, dice.pick([*rules, register]))


def _quotes_after_a_move(_dice: Dice) -> str:
    """Let one side move a record or rename its key, while the other gives it a typed text."""
    in_todo = "todo:\n- id: a\n  v: {}\n- id: b\ndone:\n- id: c\n".format
    in_done = "todo:\n- id: b\ndone:\n- id: c\n- id: a\n  v: {}\n".format
    named = "{}:\n  v: {}\n  size: 5\n".format
    moves = rule_for("/*", 'identity = "id"\nmoves = true')
    results = []
    for old, new in (("maybe", "'no'"), ("'maybe'", "no"), ("1", "'2020-01-01'")):
        moved = in_todo(old), in_done(old), in_todo(new)
        renamed = named("old", old), named("new", old), named("old", new)
        results += merged_as_written("a.yaml", moved, moves), merged_as_written("a.yaml", renamed)
    return " ".join(results)


def _cards_in_yaml(dice: Dice) -> str:
    """Let each side move two cards of an outline. A disputed comment makes it merge by lines."""
    member = dice.pick(("n: 1", "v: no", "v: 'no'"))

    def cards(parents: dict[str, str], parent: str, margin: str) -> str:
        lines = (
            f"\n{margin}- id: {name}\n{margin}  {member}\n{margin}  children:"
            + (cards(parents, name, margin + "  ") or " []")
            for name in parents
            if parents[name] == parent
        )
        return "".join(lines)

    names, texts = "abcde", []
    for moves, comment in zip((0, 2, 2), dice.pick(("xxx", "xxx", "xyz")), strict=True):
        parents = dict.fromkeys(names, "")
        for _ in range(moves):
            parent, child = sorted(dice.sample(names, 2))
            parents[child] = parent
        texts.append(f"# {comment}\ntodo:{cards(parents, '', '')}\n")
    return merged_as_written("a.yaml", texts)


FAMILIES: dict[str, tuple[Family, int]] = {
    "saved forms of tables": (_tables, 1),
    "open conflicts below a title": (_open_conflict_below_a_title, 1),
    "formatted amounts and dates": (_amounts_and_dates, 1),
    "encodings and blank lines": (_encodings, 1),
    "unclear numbers and anchors": (_unclear_forms, 1),
    "decimal commas in a renamed column": (_renamed_decimals, 1),
    "a key twice in Latin-1": (_keys_in_latin_1, 1),
    "scaled columns": (_scaled_columns, 1),
    "columns of a grid": (_columns_of_a_grid, 1),
    "sorted keys": (_sorted_keys, 40),
    "times in zones": (_times_in_zones, 40),
    "quotes after a move": (_quotes_after_a_move, 1),
    "cards in YAML": (_cards_in_yaml, 40),
}
"""Each family, with its number of merges."""
