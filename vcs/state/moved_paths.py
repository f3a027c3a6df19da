"""What the last `pyvcs mv` commands have moved, so that `undo` can bring back ignored files, too.

The operation log has only the files, which don't show whether their whole folder was moved.
The file `moved-paths` has a list of `[operation number, command, [[old path, new path], ...]]`.
"""

import os
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from pyvcs.objects.backends.base import Backend
from pyvcs.state.state_file import StateFile

MAX_COMMANDS = 1000
"""Undoing an older one leaves its ignored files at the new path."""


class _Command(NamedTuple):
    number: int
    text: str
    moves: list[tuple[str, str]]


_COMMANDS = StateFile[list[_Command]](
    "moved-paths",
    lambda commands: {"commands": commands},
    lambda document: list(map(_Command._make, document["commands"])),
    list,
)


def record_moves(
    backend: Backend, number: int, text: str, moves: Sequence[tuple[bytes, bytes]]
) -> None:
    """Record the `moves` of a command that is about to be logged with this number and text."""
    command = _Command(number, text, [(os.fsdecode(old), os.fsdecode(new)) for old, new in moves])
    _COMMANDS.update(
        backend,
        lambda old: [*(each for each in old if each.number < number), command][-MAX_COMMANDS:],
    )


def recorded_moves(backend: Backend, logged: Mapping[int, str]) -> list[tuple[bytes, bytes]]:
    """Return the old and new paths of some `logged` commands, given as their text by number.

    The number isn't enough: if a `mv` fails, the next command gets it.
    """
    return [
        (os.fsencode(old), os.fsencode(new))
        for number, text, moves in _COMMANDS.read(backend)
        if logged.get(number) == text
        for old, new in moves
    ]
