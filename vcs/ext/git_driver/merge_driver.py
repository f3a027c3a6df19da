"""The merge driver for git: merge three files.

See gitattributes(5), "Defining a custom merge driver". Git runs it for each file, so it imports
little, and runs git only if there is a conflict or a hint.
"""

import os
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass

from pyvcs.merge.file.merged_file import FileConflict, MergedFile, SideCost
from pyvcs.merge.file_format import RULES_PATH
from pyvcs.merge.json.value_conflict import ValueConflict, ValueConflicts
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.result import TEXT_KINDS, SideName
from pyvcs.merge.rules.rules import declared_key, rules_for_path
from pyvcs.merge.rules.rules_file import rules_in_effect
from pyvcs.merge.suggestions.loose_file import LooseFile
from pyvcs.merge.text.conflict_markers import Labels, Style
from pyvcs.merge.versions import Versions
lazy from pyvcs.ext.git_driver.markers.write import GitMarkers
lazy from pyvcs.ext.git_driver.take_side import take_side
lazy from pyvcs.git.run_git import GitRepository
lazy from pyvcs.merge.file.keys_in_blocks import KeysInBlocks
lazy from pyvcs.merge.suggestions.suggest_file import with_suggestions

IN_CONFLICT = 10
"""Exit code for a conflict. Not 1, because Python exits with 1 if it can't import pyvcs."""

RULES_FILE = RULES_PATH.decode()
_OPERATIONS = (b"rebase-merge", b"rebase-apply", b"sequencer")
_STYLES: tuple[Style, ...] = ("merge", "diff3", "zdiff3")


@dataclass(frozen=True, slots=True)
class MergedForGit:
    """The new content for OURS (None: unchanged), and the result of the merge.

    `merged` has the conflicts that are left, with their suggestions, and `accepted` those that a
    suggestion resolved. `errors` say which rules were ignored, and why. A side that has a `cost`,
    or would `harm` a row of a table, was refused.
    """

    content: bytes | None
    merged: MergedFile
    errors: tuple[str, ...] = ()
    accepted: tuple[FileConflict, ...] = ()
    cost: SideCost | None = None
    harm: str = ""

    @property
    def is_clean(self) -> bool:
        """Whether git may go on without a person."""
        return self.merged.is_clean


def merge_for_git(
    versions: Sequence[bytes],
    *,
    path: str,
    top: str = os.curdir,
    marker_size: int = 7,
    labels: tuple[str, str, str] = ("base", "ours", "theirs"),
    style: Style | None = None,
    accept_all: bool = False,
    side: SideName | None = None,
    force: bool = False,
    rules_file: bytes | None = None,
) -> MergedForGit:
    """Merge base, ours and theirs by the rules of the working tree `top`, or of `rules_file`.

    With `accept_all`, it accepts the suggestions. A `side` resolves what is left, but needs
    `force` if it drops undisputed edits.
    Conflicts look as in git: they have markers, by default in the style of `merge.conflictStyle`.
    A file that failed a check has none, and neither has one that only needs a look at new entries.
    """
    name = os.fsencode(path)
    rules, errors = _rules_for(name, rules_file or read_rules_file(top))
    base, ours, theirs = versions
    # Git passes an empty base if both sides added the file.
    file = LooseFile(name, base or None, ours, theirs, rules, _labels(labels))
    merged = file.merge()
    if merged.is_clean or merged.fails_a_check:
        return MergedForGit(merged.content, merged, errors)

    key = declared_key(name, rules)
    rows = KeysInBlocks(merged.text, Versions(*versions), key) if key and merged.text else None
    merged = with_suggestions(name, merged)
    remaining, accepted = file.accept(merged) if accept_all else (merged, ())
    if side and not accepted:
        if not force and (cost := file.cost_of_side(merged, side)):
            return MergedForGit(None, merged, errors, cost=cost)
        remaining, accepted = take_side(name, merged, rules, side, ours=ours, theirs=theirs)
        if rows and accepted and not force and (harm := rows.harm(remaining.content)):
            return MergedForGit(None, merged, errors, harm=harm)
        remaining = file.checked(remaining)
    if remaining.is_clean or remaining.fails_a_check:
        return MergedForGit(remaining.content, remaining, errors, accepted)

    if all(conflict.is_review_of_new_entry for conflict in remaining.conflicts):
        # Both sides are equal. Around lines, one would lack the entry, and the other the migration.
        return MergedForGit(remaining.content, remaining, errors, accepted)

    # Conflicts remain. Put markers around their values if possible, or else around lines.
    if merged.format == "binary":
        return MergedForGit(None, merged, errors)
    markers = GitMarkers(_labels(labels), style or conflict_style(top), marker_size)
    if merged.value_conflicts:
        value_conflicts = tuple(
            _after_accepting(merged.value_conflicts, merged.conflicts, accepted)
        )
        if content := markers.around_items(name, merged, value_conflicts, versions):
            return MergedForGit(content, remaining, errors, accepted)
    # Only the original lines can show the conflicts, so all stay open.
    if merged.conflicts[0].kind in TEXT_KINDS:
        if rows and rows.are_linked():
            content = markers.around_cards(merged.text, Versions(*versions), moved=True)
            return MergedForGit(content, merged, errors)
        text = file.merge(markers.style).text
        return MergedForGit(markers.around_blocks(text), merged, errors)
    return MergedForGit(markers.around_lines(versions), merged, errors)


def _after_accepting(
    value_conflicts: ValueConflicts,
    conflicts: Sequence[FileConflict],
    accepted: Sequence[FileConflict],
) -> Iterator[ValueConflict]:
    """Yield the conflicts to show. All sides of an accepted one are its suggestion."""
    for value_conflict, conflict in zip(value_conflicts, conflicts, strict=True):
        if conflict.suggestion is None or conflict not in accepted:
            yield value_conflict
        elif not value_conflict.is_order:  # its list already shows the suggestion
            side = conflict.suggestion.value
            yield value_conflict._replace(base=side, sides=(side, side))


def read_rules_file(top: str) -> bytes | None:
    """Return the text of `.pyvcs.toml` in a working tree, or None if there is none."""
    path = os.path.join(top, RULES_FILE)
    if not os.path.isfile(path):
        return None
    with open(path, "rb") as file:
        return file.read()


def _rules_for(name: bytes, rules_file: bytes | None) -> tuple[FileRules, tuple[str, ...]]:
    """Return the merge rules for a file, and what is wrong with `rules_file`."""
    rules = rules_in_effect(rules_file)
    return rules_for_path(rules, name), tuple(rules.warnings())


def _labels(given: Sequence[str]) -> Labels:
    """Return git's labels, each on one line. Before 2.44, git doesn't replace `%S %X %Y`."""
    labels = []
    for label, default in zip(given, ("base", "ours", "theirs"), strict=True):
        if label in ("", "%S", "%X", "%Y"):
            labels.append(default)
        else:
            labels.append(label.replace("\r", " ").replace("\n", " "))
    return Labels(*labels)


def conflict_style(top: str) -> Style:
    """Return the style of conflict markers that git uses in a working tree."""
    wanted = _ask_git(top, "config", "merge.conflictStyle")
    return next((style for style in _STYLES if style.encode() == wanted.strip()), "merge")


def new_hints(hints: Sequence[str], top: str = os.curdir) -> list[str]:
    """Return the hints that the current rebase or series of cherry-picks has not shown yet.

    They are recorded in git's folder for that operation, which git removes at its end.
    """
    if not hints:
        return []
    git_folder = _ask_git(top, "rev-parse", "--absolute-git-dir")
    if not git_folder:
        return list(hints)
    for name in _OPERATIONS:  # The file can only be opened in the folder of a running operation.
        path = os.path.join(git_folder.removesuffix(b"\n"), name, b"pyvcs-hints")
        with suppress(OSError), open(path, "a+b") as file:
            file.seek(0)
            shown = file.read().splitlines()
            new = [hint for hint in hints if os.fsencode(hint) not in shown]
            file.writelines(os.fsencode(hint) + b"\n" for hint in new)
            return new
    return list(hints)


def _ask_git(top: str, *arguments: str) -> bytes:
    """Return what a git command prints in a working tree, even if it fails."""
    _, output, _ = GitRepository(top).attempt(*arguments)
    return output
