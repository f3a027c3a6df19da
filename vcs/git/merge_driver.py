"""The merge driver for git: merge three files.

See gitattributes(5), "Defining a custom merge driver". Git runs it for each file, so it imports
little, and runs git only if there is a conflict.
"""

from __future__ import annotations

import os
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from functools import partial

from pyvcs.errors import InvalidConfig, InvalidRules
from pyvcs.merge.documents.read_document import versions_in_conflict
from pyvcs.merge.driver import merge_file
from pyvcs.merge.file_format import format_of
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.merged_file import FileConflict, MergedFile
from pyvcs.merge.result import TEXT_KINDS, ConflictKind
from pyvcs.merge.rules.rules import BUILTIN, rules_for_path
from pyvcs.merge.suggestions.checks import with_checks
from pyvcs.merge.suggestions.names import SETTING, accepted_names, is_changelog
from pyvcs.merge.text.conflict_markers import Labels, Style
from pyvcs.state.config import load_config
from pyvcs.state.load_merge_rules import rules_at
from pyvcs.state.location import RepositoryLocation

IN_CONFLICT = 10
"""Exit code for a conflict. Not 1, because Python exits with 1 if it can't import pyvcs."""

RULES_FILE = ".pyvcs.toml"
_AS_TEXT = FileRules(driver="text")
_STYLES: tuple[Style, ...] = ("merge", "diff3", "zdiff3")


@dataclass(frozen=True, slots=True)
class MergedForGit:
    """The new content for OURS (None: unchanged), and the result of the merge.

    `merged` has the conflicts that are left, with their suggestions, and `accepted` those that a
    suggestion resolved. `errors` say which rules or settings were ignored, and why.
    """

    content: bytes | None
    merged: MergedFile
    errors: tuple[str, ...] = ()
    accepted: tuple[FileConflict, ...] = ()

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
    accept: Collection[str] | None = None,
) -> MergedForGit:
    """Merge base, ours and theirs by the rules of the working tree `top`.

    Accepts the suggestions that `accept` names, by default those of the setting `merge.accept`.
    Conflicts look as in git: they have markers, in the style of `merge.conflictStyle`. A file
    that failed a check has none.
    """
    name = os.fsencode(path)
    rules, errors = _rules_for(name, top)
    # Git passes an empty base if both sides added the file.
    base, ours, theirs = versions[0] or None, versions[1], versions[2]
    checked = partial(with_checks, name, base=base, ours=ours, theirs=theirs, rules=rules)
    merged = checked(merge_file(name, base=base, ours=ours, theirs=theirs, rules=rules))
    if merged.is_clean:
        return MergedForGit(merged.content, merged, errors)
    from pyvcs.merge.suggestions.suggest_file import accept_suggestions, with_suggestions

    if accept is None:
        accept, unknown = _accepted_names(top)
        errors += unknown
    merged = with_suggestions(name, merged, base=base, ours=ours, theirs=theirs)
    rest, accepted = accept_suggestions(name, merged, accept, like=(ours, theirs))
    if all(each.kind is ConflictKind.CHECK for each in rest.conflicts):
        return MergedForGit(rest.content, checked(rest), errors, accepted)
    narrowed = versions_in_conflict(name, rest)
    if narrowed is None:  # only the original lines can show the conflicts, so all stay open
        rest, accepted = merged, ()
    rules = rules if merged.format == "text" else _AS_TEXT
    markers = _labels(labels), conflict_style(top), marker_size
    content = _with_markers(name, narrowed or versions, rules, *markers)
    return MergedForGit(content, rest, errors, accepted)


def _with_markers(
    name: bytes,
    versions: Sequence[bytes],
    rules: FileRules,
    labels: Labels,
    style: Style,
    marker_size: int,
) -> bytes | None:
    """Return versions that are in conflict as one text with markers; None if they are binary."""
    base, ours, theirs = versions
    merge = partial(
        merge_file,
        name,
        ours=ours,
        theirs=theirs,
        labels=labels,
        style=style,
        marker_length=marker_size,
    )
    shown = merge(base=base or None, rules=rules)
    if shown.format == "binary":
        return None
    if not any(each.kind in TEXT_KINDS for each in shown.conflicts):
        shown = merge(base=None, rules=_AS_TEXT)  # the lines don't conflict: show all changes
    return shown.content


def _accepted_names(top: str) -> tuple[frozenset[str], tuple[str, ...]]:
    """Return the names of `merge.accept` in the settings of git and of pyvcs, and any errors.

    As in git's other lists, an empty value discards those before it.
    """
    from pyvcs.git.run_git import GitRepository

    _, values, _ = GitRepository(top).attempt("config", "--get-all", SETTING)
    of_git = os.fsdecode(b"\n" + values).rpartition("\n\n")[2]
    location = RepositoryLocation.of_worktree(top)
    try:
        is_ours = not location.is_committed and location.is_trusted
        config = load_config(os.fsdecode(location.folder) if is_ours else None, os.environ)
        return accepted_names(of_git) | accepted_names(config.get(SETTING)), ()
    except InvalidConfig as error:
        return frozenset(), (f"no suggestion is accepted: {error.message}; {error.hint}",)


def _rules_for(name: bytes, top: str) -> tuple[FileRules, tuple[str, ...]]:
    """Return the merge rules for a file, and what is wrong with those of the working tree.

    If there are none, or they are invalid, the built-in rules apply.
    """
    found, place = BUILTIN, os.path.join(top, RULES_FILE)
    errors: tuple[str, ...] = ()
    if os.path.isfile(place):
        try:
            found = rules_at(place)
        except InvalidRules as invalid:
            errors = (f"{RULES_FILE} is ignored: {invalid}",)
    rules = rules_for_path(found, name)
    if rules.driver == "auto" and format_of(name) is None and not is_changelog(name):
        rules = replace(rules, driver="json")  # gitattributes say so; invalid JSON merges as text
    return rules, errors


def _labels(given: Sequence[str]) -> Labels:
    """Return git's labels, each on one line. Before 2.44, git doesn't replace `%S %X %Y`."""
    lines = (label.replace("\r", " ").replace("\n", " ") for label in given)
    names = zip(lines, ("base", "ours", "theirs"), strict=True)
    return Labels(*(plain if label in ("", "%S", "%X", "%Y") else label for label, plain in names))


def conflict_style(top: str) -> Style:
    """Return the style of conflict markers that git uses in a working tree."""
    from pyvcs.git.run_git import GitRepository

    _, wanted, _ = GitRepository(top).attempt("config", "merge.conflictStyle")
    return next((style for style in _STYLES if style.encode() == wanted.strip()), "merge")
