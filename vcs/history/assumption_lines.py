"""Tell a person what the merges of a command have assumed, in one line.

An assumption reaches the user in three steps:

    1. The code that makes a merge calls `Replica.note_assumed`.
    2. The `Transaction` passes the notes to `Replica.on_assumed`, once the merge has taken
       effect. So a merge that is only tried, or whose command fails, says nothing.
    3. The command line collects the notes there, because a command can have several transactions,
       and prints one line at its end, before the hint.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from pyvcs.merge.assumptions import Assumption
from pyvcs.merge.display.assumption_text import assumed_line, worth_saying
from pyvcs.objects.oid import Oid
from pyvcs.paths.path_text import path_text, some_of


@dataclass(frozen=True, slots=True)
class MergeNote:
    """What one merge has assumed.

    `merge` is its commit, if it has one with several parents. `other_branch` is None unless the
    merge is on a branch other than the current one.
    """

    assumed: Sequence[Assumption]
    merge: Oid | None = None
    other_branch: str | None = None


def assumption_lines(notes: Iterable[MergeNote]) -> list[str]:
    """Return at most one line. It describes one file, or else only names the files."""
    by_file: dict[str, list[Assumption]] = {}
    merges = set()
    for note in notes:
        where = "" if note.other_branch is None else f" (on {note.other_branch})"
        for each in worth_saying(note.assumed):
            by_file.setdefault(_file_name(each) + where, []).append(each)
            merges.add(note.merge)
    if len(by_file) <= 1:
        return [f"{file}: {assumed_line(assumed)}" for file, assumed in by_file.items()]
    line = f"the merge made assumptions in {some_of(sorted(by_file))}"
    if commits := sorted(merge for merge in merges if merge):
        line += "; see " + some_of([f"`pyvcs show -s {oid.short()}`" for oid in commits])
    return [line]


def all_assumption_lines(assumed: Iterable[Assumption]) -> list[str]:
    """Return a line for each assumption that a person should check, sorted by file."""
    said = sorted(worth_saying(assumed), key=_file_name)
    return [f"{_file_name(each)}: {each}" for each in said]


def _file_name(assumption: Assumption) -> str:
    return path_text((assumption.path or "").encode(errors="surrogateescape"))
