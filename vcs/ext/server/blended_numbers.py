"""Report a conflict where a merge by words would join two typed numbers into a third one.

To that merge, each group of digits is a word. If Ann types ` 000` after `5`, and Bob ` 500`, it
keeps both. The server then merges the string without looking at its words, and commits the result.
"""

from __future__ import annotations

import re
from collections import Counter
from dataclasses import replace

from pyvcs.conflicts.open_conflicts import conflicts_about
from pyvcs.ext.live.document_version import DocumentVersion
from pyvcs.merge.conflicts.find_files import conflict_files_about
from pyvcs.merge.conflicts.value_hunks import encode_value
from pyvcs.merge.heads.virtual_bases import side_of
from pyvcs.merge.json.pointer import join_pointer, resolve_pointer, split_pointer
from pyvcs.merge.json.value_rules import ANY_STEPS, FileRules, PointerPattern
from pyvcs.merge.rules.rules import WHOLE, PathRule, Rules
from pyvcs.merge.tree.merge_trees import merge_trees
from pyvcs.merge.tree.side import rules_in
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.objects.store.tree_files import content_at

_NUMBER = re.compile(rb"[0-9]+(?:(?:[,.]| +)[0-9]+)*")


def has_numbers(objects: ObjectReader, commit: Oid, path: bytes) -> bool:
    """Return whether a file or a side of its conflicts has a number."""
    return bool(_numbers(objects, commit, path))


def invents_number(
    objects: ObjectReader, seen: DocumentVersion, *, tip: Oid, own: Oid, merged: Oid
) -> bool:
    """Return whether a merge of `tip` and `own`, a child of `seen`, has a number nobody wrote."""
    in_base, in_own, in_tip, in_merged = (
        _numbers(objects, oid, seen.path) for oid in (seen.commit, own, tip, merged)
    )
    written = in_base | in_own | in_tip | (in_own + in_tip - in_base)
    return not in_merged <= written


def merge_without_words(
    objects: OverlayStore, seen: DocumentVersion, pointers: list[str], *, tip: Oid, own: Oid
) -> Oid:
    """Return the tree for a merge of `tip` and `own` that can't join their numbers.

    `own` is a child of the version `seen`, and has changed the strings at `pointers`.
    """
    base, ours, theirs = (side_of(objects, oid) for oid in (seen.commit, own, tip))
    rules = rules_in(objects, objects.commit(tip).tree)
    for pointer in pointers:
        rules = _without_words(rules, seen, pointer)
    return merge_trees(objects, base=base, ours=ours, theirs=theirs, rules=rules).tree


def continues_side(objects: ObjectReader, seen: DocumentVersion, pointer: str, tip: Oid) -> bool:
    """Return whether the edited string has meanwhile become a side of a committed conflict."""
    commit = objects.commit(tip)
    if commit.is_canonical:  # A conflict between its heads may end with the next key.
        return any(continues_side(objects, seen, pointer, head) for head in commit.parents)
    if not has_new_conflict(objects, seen, tip):
        return False
    text = seen.content if seen.is_text else encode_value(resolve_pointer(seen.value, pointer))
    conflicts = conflicts_about(objects, tip, [seen.path])
    # The side may have blanks that the others had typed before their first digit.
    sides = (_with_single_blanks(side) for each in conflicts for side in each.hunk.contents)
    edited = _with_single_blanks(text)
    return any(side and side in edited for side in sides)


def has_new_conflict(objects: ObjectReader, seen: DocumentVersion, commit: Oid) -> bool:
    """Return whether a commit has a conflict in a document that the version `seen` lacks."""
    old, new = (_conflict_files(objects, oid, seen.path) for oid in (seen.commit, commit))
    return bool(new - old)


def _conflict_files(objects: ObjectReader, commit: Oid, path: bytes) -> set[Oid]:
    files = conflict_files_about(objects, objects.commit(commit).tree, [path])
    return {entry.oid for entry in files.values() if entry.mode.is_file}


def _numbers(objects: ObjectReader, commit: Oid, path: bytes) -> Counter[bytes]:
    """Count the numbers in a file. One that is only in the sides of conflicts counts once."""
    in_file = _numbers_in(content_at(objects, objects.commit(commit).tree, path) or b"")
    sides = (
        side for each in conflicts_about(objects, commit, [path]) for side in each.hunk.contents
    )
    return Counter(in_file) | Counter(set(_numbers_in(b"\n".join(sides))))


def _numbers_in(content: bytes) -> list[bytes]:
    return [_with_single_blanks(number) for number in _NUMBER.findall(content)]


def _with_single_blanks(text: bytes) -> bytes:
    return re.sub(rb" +", b" ", text)


def _without_words(rules: Rules, seen: DocumentVersion, pointer: str) -> Rules:
    """Return rules that merge a text by lines, or a string as a whole, even if it has moved."""
    if seen.is_text:
        coarser = FileRules(driver="text")
    else:
        anywhere = join_pointer([ANY_STEPS, *split_pointer(pointer)[-1:]])
        coarser = FileRules(value_rules=((PointerPattern.parse(anywhere), WHOLE),))
    return replace(rules, paths=(*rules.paths, PathRule(seen.path.__eq__, coarser)))
