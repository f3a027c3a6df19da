"""Families of pinned merges about the text of documents: comments, white space and spellings."""

from functools import partial
from itertools import count
from typing import NamedTuple

from support.pins.dice import Dice
from support.pins.pinned_files import Family, merged_as_written


class _Layout(NamedTuple):
    """How to write some items. `document` has %s for them, and each form has {} for a name."""

    path: str
    document: str
    plain: str
    commented: str
    separator: str = ""


_IN_BRACKETS = (
    _Layout("a.toml", "x = [\n%s]\n", '  "{0}",\n', '  "{0}",  # about {0}\n'),
    _Layout("a.yaml", "x: [\n%s ]\n", "  {0},\n", "  {0},  # about {0}\n"),
)
_SPACE_BEFORE_COMMA = (
    _Layout("a.toml", "x = [\n%s]\n", '  "{0}" ,\n', '  "{0}" , # about {0}\n'),
    _Layout("a.yaml", "x: [\n%s ]\n", "  {0} ,\n", "  {0} , # about {0}\n"),
    _Layout("a.jsonc", "[\n%s]\n", '  "{0}" ,\n', '  "{0}" , // about {0}\n'),
)
_WITHIN_A_LINE = (
    _Layout("a.jsonc", "[%s]\n", '"{0}"', '"{0}" /* about {0} */', ", "),
    _Layout("a.jsonc", "[%s]\n", '"{0}"', '/* about {0} */ "{0}"', ", "),
    _Layout("a.toml", "x = [%s]\n", '"{0}", ', '"{0}", # about {0}\n  '),
)
_ABOVE_TABLES = (
    _Layout(
        "a.toml", "a = 1\n\n%s", '[[x]]\nid = "{0}"\n', '# about {0}\n[[x]]\nid = "{0}"\n', "\n"
    ),
    _Layout("a.toml", "%s", '[[x]]\nid = "{0}"\n', '# about\n# {0}\n[[x]]\nid = "{0}"\n', "\n"),
)
_IN_INI = (
    _Layout("a.ini", "[s]\n%s", "{0} = 1\n", "; about {0}\n{0} = 1\n"),
    _Layout("a.cfg", "[s]\n%s", "{0} = 1\n", "! about {0}\n{0} = 1\n"),
)


def _commented_items(layouts: tuple[_Layout, ...], dice: Dice) -> str:
    """Merge two additions at the start or at the end. Half of all items have a comment."""
    layout, numbers = dice.pick(layouts), count()

    def new() -> str:
        name = f"{dice.pick('abcdef')}{next(numbers)}"
        return dice.pick((layout.plain, layout.commented)).format(name)

    base = [new() for _ in dice.times(1, 3)]
    at = dice.pick((0, len(base)))
    versions = [base, *([*base[:at], new(), *base[at:]] for _ in range(2))]
    texts = [layout.document % layout.separator.join(items) for items in versions]
    return merged_as_written(layout.path, texts)


def _heading(dice: Dice) -> str:
    """Merge changes at the top of a list below a comment, which its last item may repeat."""
    path, top, item = dice.pick(
        (("a.toml", "a = 1\n", '[[x]]\nid = "{}"\n'), ("a.yaml", "x:\n", "- id: {}\n"))
    )
    last = dice.pick(("", "", "# all\n")) + item.format("z")
    versions = "bd", dice.pick(("d", "abd", "bde")), dice.pick(("bcd", "fbd", "bdg"))
    texts = [f"{top}# all\n{''.join(map(item.format, names))}{last}" for names in versions]
    return merged_as_written(path, texts)


def _white_space(dice: Dice) -> str:
    """Merge changes of a comment, of the white space in and around it, and of its value."""
    path, document = dice.pick(
        (
            ("a.yaml", "a: {value} {gap}#{words}\nb: 1\n"),
            ("a.toml", "#{words}\n{gap}\na = {value}\n"),
            ("a.ini", "{gap};{words}\na = {value}\n"),
            ("a.jsonc", '{{\n"a": {value} {gap}//{words}\n}}\n'),
        )
    )
    base = {"value": "1", "gap": "", "words": "old note"}
    spaced = dice.pick(({"gap": "  "}, {"words": " old note"}, {"words": "old  note "}))
    edited = dice.pick(({"words": "new note"}, {"words": "old, note"}, {"value": "2"}))
    versions = base, base | spaced, base | edited
    return merged_as_written(path, [document.format(**version) for version in versions])


def _toml_times(dice: Dice) -> str:
    document = dice.pick(("at = %s\n", "at = [%s, 1]\n", "at = { start = %s }\n"))
    time = dice.pick("Tt ") + "07:32:00" + dice.pick(("Z", "z", "z", "+01:00"))
    return merged_as_written("a.toml", [document % f"2020-05-{day}{time}" for day in (27, 28, 29)])


_DOUBTS = (
    ("a.toml", "v = 3.1\n", "v = 3.10\n", "v = 3.9\n"),
    ("a.toml", 'v = "1"\n', 'v = "2"\n', "v.workspace = true\n"),
    ("a.yaml", "v: NO\n", 'v: "NO"\n', "v: SE\n"),
    ("a.yaml", "# old\nv: 1\n", "# mine\nv: 1\n", "# yours\nv: 1\n"),
    ("a.yaml", "u: &a 1\nv: &b 2\n", "u: 1\nv: &a 2\n", "u: &a 1\nv: &b 2\nw: *a\n"),
    (
        "a.yaml",
        "u: [7, 8]\nv: [4]\nw: []\n",
        "u: [8]\nv: [4, 7]\nw: []\n",
        "u: [7, 8]\nv: []\nw: [4]\n",
    ),
    (
        "a.yaml",
        "u: {n: 1}\nv: {n: 2}\n",
        "u: {n: a}\nv: {n: b}\n",
        "u: {n: 1}\nv: {n: 2}\nw: {n: 3}\n",
    ),
)


def _doubt_beside_edits(dice: Dice) -> str:
    """Merge a doubt about a spelling, an alias, a plain id or a type, and edits of other keys."""
    path, *versions = dice.pick(_DOUBTS)
    sign = " = " if path == "a.toml" else ": "
    numbers = (0, 0), (dice.below(2), 0), (0, dice.below(2))
    parts = zip(versions, numbers, strict=True)
    return merged_as_written(path, [f"a{sign}{a}\n{text}z{sign}{z}\n" for text, (a, z) in parts])


FAMILIES: dict[str, tuple[Family, int]] = {
    "comments in brackets": (partial(_commented_items, _IN_BRACKETS), 30),
    "spaces before commas": (partial(_commented_items, _SPACE_BEFORE_COMMA), 40),
    "comments within a line": (partial(_commented_items, _WITHIN_A_LINE), 60),
    "comments in ini": (partial(_commented_items, _IN_INI), 30),
    "white space and comments": (_white_space, 60),
    "toml times": (_toml_times, 30),
    "comments above tables": (partial(_commented_items, _ABOVE_TABLES), 30),
    "headings of lists": (_heading, 40),
    "doubts beside edits": (_doubt_beside_edits, 40),
}
"""Each family, with its number of merges."""
