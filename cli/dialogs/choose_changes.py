"""Ask which changes to record, for `pyvcs commit --patch`."""

from collections.abc import Callable, Iterable, Sequence

from pyvcs.cli.format.colour import Paint
from pyvcs.cli.format.json_changes import change_lines
from pyvcs.cli.output import info, info_data, prompt
from pyvcs.errors import Refused
from pyvcs.merge.display.unified_diff import unified_lines
from pyvcs.merge.documents.read_document import document_with, is_json, read_document
from pyvcs.merge.file_format import is_binary
from pyvcs.merge.json.json_diff import JsonChange
from pyvcs.merge.json.json_patch import patch_json
from pyvcs.merge.json.merge_json import merge_checked
from pyvcs.merge.json.value_rules import SAME_RECORDS
from pyvcs.merge.sequence.diff import Hunk, diff, patch
from pyvcs.merge.text.lines import split_lines
from pyvcs.paths.path_text import path_text
from pyvcs.queries.diff import FileDiff, diff_changes
from pyvcs.replica import Replica
from pyvcs.worktree.changes import ChangedFile
from pyvcs.worktree.worktree import WorktreeEntry

_HELP = """\
y  record this change
n  leave it out (default)
a  record it, and all others in this file
d  leave it out, and all others in this file
q  leave it out, and all others"""


def choose_changes(
    replica: Replica, changes: Iterable[ChangedFile]
) -> dict[bytes, WorktreeEntry | bytes | None]:
    """Ask about each change; return what to record, by path. Skips files without a choice.

    Raises Refused if the chosen JSON values can't be separated from the others.
    """
    questions = _Questions()
    chosen: dict[bytes, WorktreeEntry | bytes | None] = {}
    for change in changes:
        questions.answer_for_file = ""
        [file] = diff_changes(replica, [change])
        content = _chosen_content(file, questions.ask)
        if content == file.new():
            chosen[change.path] = change.found
        elif content is not None:
            chosen[change.path] = content
    return chosen


class _Questions:
    """Asks about changes, until an answer decides about all remaining ones."""

    def __init__(self) -> None:
        self.answer_for_file = ""
        self._answer_for_all = ""

    def ask(self, shown: str) -> bool:
        """Show a change, and return whether to record it."""
        answer = self._answer_for_all or self.answer_for_file
        if not answer:
            info_data(shown)
        while answer not in ("y", "n", "a", "d", "q"):
            answer = prompt("Record this change? [y,n,a,d,q,?] ").lower() or "n"
            if answer == "?":
                info(_HELP)
        if answer in ("a", "d"):
            self.answer_for_file = answer
        if answer == "q":
            self._answer_for_all = answer
        return answer in ("y", "a")


def _chosen_content(file: FileDiff, ask: Callable[[str], bool]) -> bytes | None:
    """Return the content to record, or None to leave the file as it is in the last commit."""
    name = path_text(file.path)
    old, new = file.old(), file.new()
    is_all_or_nothing = file.word != "modified" or file.too_large
    if is_all_or_nothing or is_binary(old) or is_binary(new):
        return new if ask(f"{file.word}: {name}") else None
    values = file.json_changes() if is_json(file.path) else None
    if values:
        return _chosen_values(file, values, ask)
    before, after = split_lines(old), split_lines(new)
    hunks = [hunk for hunk in diff(before, after) if ask(_hunk_text(name, before, hunk))]
    return b"".join(patch(before, hunks)) if hunks else None


def _hunk_text(name: str, before: Sequence[bytes], hunk: Hunk[bytes]) -> str:
    pieces = unified_lines(b"".join(before), b"".join(patch(before, [hunk])))
    lines = b"".join(piece.encode() if isinstance(piece, str) else piece for piece in pieces)
    text = lines.decode("utf-8", "surrogateescape").removesuffix("\n")
    return f"{name}\n{text}"


def _chosen_values(
    file: FileDiff, changes: Sequence[JsonChange], ask: Callable[[str], bool]
) -> bytes | None:
    """Return the document with only the chosen changes.

    Removes the other changes by merging, starting from the last one, because the pointer of a
    change is only valid after the changes before it.
    """
    name = path_text(file.path)
    chosen = [
        ask("\n".join([name, *change_lines([change], Paint(is_on=False))])) for change in changes
    ]
    if all(chosen):
        return file.new()
    if not any(chosen):
        return None
    # `states[n]` is the document after the first n changes.
    states = [read_document(file.path, file.old())]
    for change in changes:
        states.append(patch_json(states[-1], [change.operation]))
    value = states[-1]
    for number in reversed(range(len(changes))):
        if not chosen[number]:
            merged = merge_checked(
                base=states[number + 1], ours=value, theirs=states[number], rules=SAME_RECORDS
            )
            if merged.conflicts:
                raise Refused(
                    f"{name}: the values that you chose depend on others that you left out",
                    hint="choose both, or neither",
                )
            value = merged.value
    return document_with(file.path, file.old(), value)
