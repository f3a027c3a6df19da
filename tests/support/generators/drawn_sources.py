"""YAML and TOML in which the meaning of a line depends on others, and edits of their lines.

An `@` becomes a number, so that most lines are unique, and a few are not.
"""

import re
from random import Random

_YAML_MEMBERS = (
    *["k@: @", "k@: text @ # why"] * 6,
    *("k@:", "k@: []", "# about @\nk@: 'a'", "\nk@: 1.50", "k@: one\n  two @", "@: true"),
    *('k@: "one\n  a@: 1\n  b@: 2\n  c@: 3"', "k@: |\n  a@: 1\n  b@: 2\n  c@: 3", "k@: |+\n  @\n"),
    *("k@: >-\n  @\n\n  # text", "k@: [\n  a@,\n  b@, # why\n  c@,\n  {d: @}\n  ]", "k@: ü😀"),
    *("k@: {\n  a@: 1,\n  b@: 2,\n  c@: @\n  ,\n  d@}", "k@: [\n a@,\n b@\n \t,\n c@,\n d@]"),
    *("k@: &a @", "k@: *a", "<<: *a", "k@: !e!t @", "? k@\n: 1", "?\n  k@\n: 2", "k@: a\x85b@: 1"),
)
_TOML_PAIRS = (
    *["k@ = @", 'k@ = "text" # why'] * 6,
    *("a.k@ = 1", '"k@" = 2', "# about @\nk@ = {a = @}", "  k@ = 1979-05-27 07:32:00", "b = @"),
    *("k@ = [\n  @,\n  @, # why\n  [@],\n  {a = @},\n]", "k@ = '''\na@ = 1\nb@ = 2\nc@ = 3\n'''"),
)
_TOML_HEADERS = (
    *["[t@]", "[[a]] # @"] * 3,
    "[a.t@]",
    "[[a.b]] # @",
    "[t.k@]",
    "[[t@]]",
    "\n[t@.b]",
)
_NEW_LINES = {
    "yaml": (
        *("---", "...", "%TAG !e! e:\n---", "--- |", "- @", "-", "?", "k@:", "k@: @", "", "# @"),
        *('q@: "', 'z"', "q@: |", "q@: [", "]", "q@: &a", "k@: &a 1", "k@: *a", "\ufeff", "\t"),
    ),
    "toml": (
        *("[[a]]", "[a]", "[a.b]", "[t]", "[t@]", "[k@]", "k@ = 1", "k@.b = 1", "a = 1", "", "# @"),
        *("q@ = '''", "'''", "q@ = [", "]", "# '''"),
    ),
}


def drawn_source(kind: str, rng: Random) -> str:
    """Return a text that is valid more often than not."""
    if kind == "toml":
        headers = ["", *rng.choices(_TOML_HEADERS, k=rng.randrange(8))]
        lines = [x for h in headers for x in (h, *rng.choices(_TOML_PAIRS, k=rng.randrange(6)))]
    else:
        lines = []
        for _ in range(rng.choice((1, 1, 1, 5))):
            lines += [*["..."][: len(lines)], "%TAG !e! e:", "---", "k@: &a 1", *_block(rng, 2, "")]
    return _numbered("\n".join(lines) + "\n", rng)


def _block(rng: Random, depth: int, dash: str) -> list[str]:
    """Return the lines of a mapping, or with a dash those of a list."""
    lines: list[str] = []
    for _ in range(rng.randrange(1, 7)):
        member = rng.choice(_YAML_MEMBERS).split("\n")
        if depth and rng.randrange(3) == 0:
            inner = rng.choice(("", "- "))
            margin = rng.choice(("  ", "" if inner else "    "))
            member = ["k@:", *(margin + line for line in _block(rng, depth - 1, inner))]
        lines += [dash + member[0], *(" " * len(dash) + line for line in member[1:])]
    return lines


def edited_source(kind: str, text: str, rng: Random) -> str:
    """Return a text with a few lines changed, added, removed, moved or copied; maybe invalid."""
    lines = text.split("\n")
    for _ in range(rng.choice((1, 1, 2, 3))):
        at, to = rng.randrange(len(lines)), rng.randrange(len(lines))
        part = slice(at, at + rng.choice((1, 1, 2, 5)))
        old, margin = lines[part], " " * (len(lines[at]) - len(lines[at].lstrip(" ")))
        match rng.randrange(10):
            case 0:
                lines[part] = old[1:] or [""]
            case 1:
                lines[to:to] = old
            case 2:
                del lines[part]
                lines[to:to] = old
            case 3:
                lines[at] = rng.choice(("  ", "- ", "# ", "")) + lines[at].removeprefix("  ")
            case 4 | 5 | 6:
                lines[at] = re.sub("[0-9]+", "@", lines[at], count=1)
            case _:
                lines.insert(at, margin + rng.choice(_NEW_LINES[kind]))
    return _numbered("\n".join(lines), rng)


def _numbered(text: str, rng: Random) -> str:
    return re.sub("@", lambda _: str(rng.randrange(300)), text)
