"""A pointer in which `*` stands for any text in a step, as in rules. `~2` is a literal star."""

import re
from collections.abc import Iterable
from fnmatch import fnmatchcase
from typing import NamedTuple

from pyvcs.errors import Usage
from pyvcs.merge.json.pointer import escape_token


class Selector(NamedTuple):
    """The escaped `steps` of a pointer. In a table, `key` has the columns that name its rows."""

    steps: tuple[str, ...] = ()
    key: tuple[str, ...] = ()

    @classmethod
    def parse(cls, pointer: str) -> Selector:
        """Raises Usage if the text is no pointer."""
        first, *steps = pointer.split("/")
        if first:
            raise Usage(
                f"not a JSON pointer: {pointer!r} does not start with '/'",
                hint=f"write {'/' + pointer!r} for a key, or {'/*/' + first!r} for a column",
            )
        if "**" in steps:
            raise Usage("`**` only works in rules", hint="write one `*` for each step")
        return cls(tuple(steps))

    @property
    def pointer(self) -> str:
        """The text of the selector."""
        return "".join(f"/{step}" for step in self.steps)


def literal(pointer: str) -> str:
    """Return the text that selects only the value at a JSON pointer, even if a key has a star."""
    return pointer.replace("*", "~2")


def on_one_line(pointer: str) -> str:
    """Return a pointer for a message, with its control characters escaped."""
    return re.sub(r"[\x00-\x1f\x7f-\x9f]", lambda found: ascii(found[0])[1:-1], pointer)


def is_pattern(steps: Iterable[str]) -> bool:
    """Return whether some steps can mean several values."""
    return any("*" in step for step in steps)


def step_for(name: str | int) -> str:
    """Return the step that means only this name."""
    return literal(escape_token(name))


def name_in(step: str) -> str:
    """Return the name that a step without a star means."""
    return step.replace("~2", "*").replace("~1", "/").replace("~0", "~")


def fits(step: str, name: str) -> bool:
    """Return whether a step means a name.

    >>> fits("name_*", "name_fr"), fits("a~1~2", "a/*"), fits("~2", "a"), fits("[a]*", "a")
    (True, True, False, False)
    """
    if "*" not in step:
        return name_in(step) == name
    if step == "*":
        return True
    parts = (re.sub(r"[*?\[]", r"[\g<0>]", name_in(part)) for part in step.split("*"))
    return fnmatchcase(name, "*".join(parts))
