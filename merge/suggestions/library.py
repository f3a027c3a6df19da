"""The merge functions of `pyvcs.merge`: those of the engine, with suggestions for conflicts."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any, Literal

from pyvcs.merge.documents.json_text import JSONC, JSONL
from pyvcs.merge.documents.merge_document import MergedJsonText
from pyvcs.merge.documents.merge_document import merge_json_text as engine_merge_json_text
from pyvcs.merge.driver import file_rules
from pyvcs.merge.driver import merge_file as engine_merge_file
from pyvcs.merge.json.merge_json import MergedJson
from pyvcs.merge.json.merge_json import merge_json as engine_merge_json
from pyvcs.merge.json.value import Json
from pyvcs.merge.json.value_merge import JsonConflict
from pyvcs.merge.json.value_rules import NO_RULES, FileRules
from pyvcs.merge.merged_file import MergedFile
from pyvcs.merge.rules.rules import Rules
from pyvcs.merge.suggestions.checks import with_checks
from pyvcs.merge.suggestions.suggest_file import with_suggestions
from pyvcs.merge.suggestions.suggest_text import suggest_lines
from pyvcs.merge.suggestions.suggest_value import suggest_value
from pyvcs.merge.text.conflict_markers import Labels, Style
from pyvcs.merge.text.merge_text import MergedText
from pyvcs.merge.text.merge_text import merge_text as engine_merge_text
from pyvcs.objects.arguments import FilePath, path_bytes


def merge_json(
    *, base: Any, ours: Any, theirs: Any, rules: FileRules | Mapping[str, Any] | None = None
) -> MergedJson:
    """Merge JSON values, made of dict, list, str, int, float, bool, None (and Number).

    Base is ABSENT if both sides added the document. Returns the merged `value` and its `conflicts`.
    The value shows one side of each conflict, and shares parts with the inputs: copy it before you
    change it. Each conflict has a `suggestion`, or None. Raises InvalidValue, a ValueError, if a
    value is not JSON, or is nested more than MAX_DEPTH (100) levels deep.

    `rules` maps pointers to the name of a rule, or to the keys of a `[[file.place]]` as in
    docs/formats/rules.md. Raises InvalidRules, a ValueError, for a rule that does not exist.

    A rule may also be your function. If the sides changed a value differently, and neither deleted
    it, it gets `base`, `ours` and `theirs` by keyword. It returns the merged value, or ABSENT to
    merge as without a rule.

    >>> merge_json(base={"a": 1, "b": 1}, ours={"a": 2, "b": 1}, theirs={"a": 1}).value
    {'a': 2}
    >>> merged = merge_json(base="a red car", ours="a blue car", theirs="a red bike")
    >>> [(each.suggestion.name, each.suggestion.value) for each in merged.conflicts]
    [('words', 'a blue bike')]
    """
    rules = NO_RULES if rules is None else rules
    merged = engine_merge_json(base=base, ours=ours, theirs=theirs, rules=rules)
    if merged.is_clean:
        return merged
    return replace(merged, conflicts=_with_suggestions(merged.conflicts, merged.value))


def merge_json_text(
    *,
    base: bytes | None,
    ours: bytes,
    theirs: bytes,
    rules: FileRules | Mapping[str, Any] | None = None,
    syntax: Literal["json", "jsonc", "jsonl"] = "json",
) -> MergedJsonText:
    """Merge JSON documents as `merge_json` does, and keep their formatting.

    Base is None if both sides added the document. `rules` are those of `merge_json`. `syntax` is
    "json", "jsonc" (with comments and trailing commas) or "jsonl" (JSON Lines, which are a list of
    records). The result is always a valid document, and shows one side of each conflict. Raises
    NotJson if a version is invalid, or if both sides changed the same comment.

    >>> base, ours, theirs = b'{ "a": 1 }', b'{ "a": 2 }', b'{ "a": 1, "b": 3 }'
    >>> merge_json_text(base=base, ours=ours, theirs=theirs).content
    b'{ "a": 2, "b": 3 }'
    """
    rules = NO_RULES if rules is None else rules
    merged = engine_merge_json_text(base=base, ours=ours, theirs=theirs, rules=rules, syntax=syntax)
    if merged.is_clean:
        return merged
    document = (JSONL if syntax == "jsonl" else JSONC).read(merged.content)
    return replace(merged, conflicts=_with_suggestions(merged.conflicts, document.value))


def _with_suggestions(
    conflicts: Sequence[JsonConflict], document: Json
) -> tuple[JsonConflict, ...]:
    return tuple(replace(each, suggestion=suggest_value(each, document)) for each in conflicts)


def merge_text(
    *,
    base: bytes,
    ours: bytes,
    theirs: bytes,
    labels: Labels | None = None,
    style: Style = "diff3",
    marker_length: int = 7,
) -> MergedText:
    r"""Merge the lines of two texts that both come from `base`.

    If git merges cleanly, the result has the same bytes as git's. Conflicts are between markers of
    `marker_length` characters, or more if the content contains markers. Each has a `suggestion`
    with the bytes for its place, or None. Don't merge binary content or UTF-16 by lines.

    `labels` are the words after the markers. `style` "diff3" shows the base between the sides, and
    "merge" doesn't. Raises TypeError unless all versions are bytes, and MarkersTooLong if the
    markers would take too much space.

    >>> merge_text(base=b"a\nb\nc\n", ours=b"A\nb\nc\n", theirs=b"a\nb\nC\n").content
    b'A\nb\nC\n'
    """
    merged = engine_merge_text(
        base=base, ours=ours, theirs=theirs, labels=labels, style=style, marker_length=marker_length
    )
    if merged.is_clean:
        return merged
    conflicts = tuple(replace(each, suggestion=suggest_lines(each)) for each in merged.conflicts)
    return replace(merged, conflicts=conflicts)


def merge_file(
    path: FilePath,
    *,
    base: bytes | None,
    ours: bytes,
    theirs: bytes,
    labels: Labels | None = None,
    rules: FileRules | Rules | Mapping[str, Any] | None = None,
    style: Style = "diff3",
    marker_length: int = 7,
) -> MergedFile:
    """Merge the versions of one file; `base` is None if both sides added it.

    `rules` are what `read_rules` returns, or those of `merge_json`; without them, the built-in
    rules apply. A driver in them sets the format; without one, the file name does. Each conflict
    has a `suggestion`, or None. A failed check of a lock file or a changelog is a
    conflict of the kind `check`, with a `reason`. The other arguments are those of `merge_text`.
    An invalid document is merged as text, and `note` says why. Raises InvalidRules for a rule that
    does not exist.

    >>> base, ours, theirs = (b'{"version": "1.%d.0"}' % minor for minor in (0, 10, 9))
    >>> [conflict] = merge_file("package.json", base=base, ours=ours, theirs=theirs).conflicts
    >>> conflict.suggestion.name, conflict.suggestion.value
    ('higher-version', '1.10.0')
    """
    path = path_bytes("path", path)
    rules = file_rules(path, rules)
    merged = engine_merge_file(
        path,
        base=base,
        ours=ours,
        theirs=theirs,
        labels=labels,
        rules=rules,
        style=style,
        marker_length=marker_length,
    )
    merged = with_checks(path, merged, base=base, ours=ours, theirs=theirs)
    if merged.is_clean:
        return merged
    return with_suggestions(path, merged, base=base, ours=ours, theirs=theirs)
