"""The merge driver for git: merge three files.

See gitattributes(5), "Defining a custom merge driver". Git runs it for each file, so it imports
little, and runs git only if there is a conflict.
"""

from __future__ import annotations

import os

from pyvcs.merge.driver import merge_file
from pyvcs.merge.file_format import format_of
from pyvcs.merge.json.value_rules import FileRules, InvalidRules
from pyvcs.merge.result import TEXT_KINDS
from pyvcs.merge.rules.rules import BUILTIN
from pyvcs.merge.rules.rules_for_path import rules_for_path
from pyvcs.merge.suggestions.changelog import is_changelog
from pyvcs.objects.quick_stdlib.dataclasses import dataclass, replace

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyvcs.merge.merged_file import MergedFile
    from pyvcs.merge.text.conflict_markers import Labels, Style

IN_CONFLICT = 10
"""Exit code for a conflict. Not 1, because Python exits with 1 if it can't import pyvcs."""

RULES_FILE = ".pyvcs.toml"
_STYLES: tuple[Style, ...] = ("merge", "diff3", "zdiff3")


@dataclass(frozen=True, slots=True)
class MergedForGit:
    """The new content for OURS (None: unchanged), and the result of the merge.

    `rules_error` says why the merge rules of the repository were ignored, if they were.
    """

    content: bytes | None
    merged: MergedFile
    rules_error: str = ""


def merge_for_git(
    base: str,
    ours: str,
    theirs: str,
    *,
    path: str,
    marker_size: int = 7,
    labels: tuple[str, str, str] = ("base", "ours", "theirs"),
) -> MergedForGit:
    """Merge three files by the rules of the working tree, which is where git runs drivers.

    Conflicts look as in git: they have markers, in the style of `merge.conflictStyle`.
    """
    name = os.fsencode(path)
    versions = [_bytes(each) for each in (base, ours, theirs)]
    rules, error = _rules_for(name)
    # Git passes an empty base if both sides added the file.
    merged = merge_file(
        name, base=versions[0] or None, ours=versions[1], theirs=versions[2], rules=rules
    )
    if merged.is_clean:
        return MergedForGit(merged.content, merged, error)
    from functools import partial

    from pyvcs.merge.documents.read_document import versions_in_conflict

    versions = versions_in_conflict(name, merged) or versions
    as_text = FileRules(driver="text")
    with_markers = partial(
        merge_file,
        name,
        ours=versions[1],
        theirs=versions[2],
        labels=_labels(labels),
        style=_conflict_style(),
        marker_length=marker_size,
    )
    shown = with_markers(
        base=versions[0] or None, rules=rules if merged.format == "text" else as_text
    )
    if shown.format == "binary":
        return MergedForGit(None, merged, error)
    if not any(each.kind in TEXT_KINDS for each in shown.conflicts):
        shown = with_markers(base=None, rules=as_text)  # the lines don't conflict: show all changes
    return MergedForGit(shown.content, merged, error)


def _rules_for(name: bytes) -> tuple[FileRules, str]:
    """Return the merge rules for a file, and what is wrong with those of the working tree.

    If there are none, or they are invalid, the built-in rules apply.
    """
    found, error = BUILTIN, ""
    if os.path.isfile(RULES_FILE):
        from pyvcs.plumbing.load_merge_rules import rules_at

        try:
            found = rules_at(RULES_FILE)
        except InvalidRules as invalid:
            error = str(invalid)
    rules = rules_for_path(found, name)
    if rules.driver == "auto" and format_of(name) is None and not is_changelog(name):
        rules = replace(rules, driver="json")  # gitattributes say so; invalid JSON merges as text
    return rules, error


def _labels(given: Sequence[str]) -> Labels:
    """Return git's labels for the sides. Before 2.44, git doesn't replace `%S %X %Y`."""
    from pyvcs.merge.text.conflict_markers import Labels

    names = zip(given, ("base", "ours", "theirs"), strict=True)
    return Labels(*(plain if label in ("", "%S", "%X", "%Y") else label for label, plain in names))


def _conflict_style() -> Style:
    from pyvcs.git.run_git import GitRepository

    _, wanted, _ = GitRepository(os.curdir).attempt("config", "merge.conflictStyle")
    return next((style for style in _STYLES if style.encode() == wanted.strip()), "merge")


def _bytes(path: str) -> bytes:
    with open(path, "rb") as file:
        return file.read()
