"""Keep what several people type at one position of a live text, without a conflict.

Idea.        A merge sees only versions, so it can't tell whose letter or blank is whose. A server
             sees the splices. It commits an edit on its base as usual, moves its splices past the
             newer ones, and commits the result as a merge. At one position the later edit comes
             first, as the caret does, so each person's letters stay in one piece.
Invariant.   The result has exactly the words and numbers that the sides wrote, and neither side has
             removed a line break or added an indented line. If not, the usual merge decides.
Source.      Nichols et al., "High-latency, low-bandwidth windowing in the Jupiter collaboration
             system" (UIST 1995).
Not handled. Two people in one word. Typing on different servers, which meets in the usual merge.
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from pyvcs.errors import PatchError, PyvcsError
from pyvcs.ext.live.document_version import DocumentReader, DocumentVersion
from pyvcs.ext.live.edit_document import DocumentEdit
from pyvcs.ext.server.splices import MAX_SPLICES, operations_between, remember
from pyvcs.merge.json.json_patch import Splice, patched
from pyvcs.merge.json.pointer import resolve_pointer, split_pointer
from pyvcs.merge.rules.rules import rules_for_path
from pyvcs.merge.text.merge_words import keeps_words
from pyvcs.merge.tree.side import rules_in
from pyvcs.objects.commit import REQUEST
from pyvcs.objects.oid import Oid
from pyvcs.operations.common.new_commit import CommitInfo, write_commit
from pyvcs.queries.revision import is_included

MAX_KEYS = 100
"""An edit with more splices and characters than this was not typed just now."""

MAX_SAME_KEYS = 3
"""If both sides add more and end with the same text, they have made one correction twice."""


def merge_typed(reader: DocumentReader, edit: DocumentEdit, tip: Oid, own: Oid) -> Oid | None:
    """Merge `own`, the commit of a typed edit. Return None if it is left to the usual merge.

    This runs in the transaction, or it could bring back a tip that a reset has just dropped.
    """
    replica, seen = reader.replica, edit.seen
    # A splice that replaces more than a letter may span what it doesn't change, and a caret.
    splices = [op for op in edit.operations if isinstance(op, Splice)]
    mine = [op for op in splices if op.remove < 2 or not op.value]
    if edit.message or edit.resolved or len({op.path for op in mine}) != 1:
        return None
    keys = sum(1 + op.remove + len(op.value) for op in mine)
    if len(mine) < len(edit.operations) or keys > MAX_KEYS:
        return None
    try:
        now = reader.read(tip, seen.path, as_text=seen.is_text)
        operations = operations_between(seen, now)
        others = [op for op in operations if isinstance(op, Splice)]
        if len(operations) > min(len(others), MAX_SPLICES) or now.is_text != seen.is_text:
            return None
        if not _are_prose(reader, now, {op.path for op in mine + others}):
            return None
        if not is_included(replica, seen.commit, tips=[tip]):
            return None
        for_others, for_me = _united(seen, now, mine, others)
        merged = now.with_value(patched(now.value, for_others))
    except PyvcsError:
        return None
    if tip == seen.commit:
        remember(tip, mine, replace(merged, commit=own), is_all=True)
        return own
    commit = replica.store.commit(own)
    author = edit.author or replica.identity()
    info = CommitInfo((tip, own), commit.message, author, tip, request_ms=edit.request_ms)
    info = replace(info, extra=((REQUEST, edit.request.encode()),))
    merge, _ = write_commit(replica, info, {seen.path: merged.content}, None)
    merged = replace(merged, commit=merge)
    reader.add(merged)
    remember(tip, for_others, merged, is_all=True)
    remember(own, for_me, merged, is_all=False)
    return merge


def _are_prose(reader: DocumentReader, now: DocumentVersion, pointers: set[str]) -> bool:
    """Return whether strings are live and merge by words, and no rule around them asks for more."""
    store = reader.replica.store
    all_rules = rules_in(store, store.commit(now.commit).tree)
    rules = rules_for_path(all_rules, now.path)
    if not all_rules.is_live(now.path) or rules.driver != ("words" if now.is_text else "auto"):
        return False
    for steps in (tuple(split_pointer(pointer)) for pointer in pointers if not now.is_text):
        for depth in range(len(steps) + 1):
            found = [rule for pattern, rule in rules.value_rules if pattern.matches(steps[:depth])]
            if any(rule.whole or rule.together or rule.strict for rule in found):
                return False
            mergers = {rule.name for rule in found if rule.merger}
            if mergers != ({"words"} if depth == len(steps) else set()):
                return False
    return True


def _united(
    seen: DocumentVersion, now: DocumentVersion, mine: list[Splice], others: list[Splice]
) -> tuple[list[Splice], list[Splice]]:
    """Return the splices that lead to one text from `now` and from my version, or raise PatchError.

    If my caret would end up at another's word, a blank goes between, but never after a digit. If I
    am inside a word that they have continued, they come first.
    """
    pointer, caret = mine[-1].path, mine[-1].at + len(mine[-1].value)
    base, ours, theirs = (
        str(resolve_pointer(value, pointer))
        for value in (seen.value, patched(seen.value, mine), now.value)
    )
    if not any(op.path == pointer for op in others):
        return mine, others
    if ours == theirs and len(ours) - len(base) > MAX_SAME_KEYS:
        raise PatchError("both have made the same edit")
    # What I add must not end up in the neighbour of a deleted line, or under another item.
    for side, splices in (ours, mine), (theirs, others):
        added = "".join(op.value for op in splices if op.path == pointer)
        if side.count("\n") < (base + added).count("\n") or "\n  " in added or "\n\t" in added:
            raise PatchError("lines were joined or nested")
    gap = [] if ours[:caret][-1:].isdigit() else [Splice(pointer, caret, 0, " ")]
    for blank, is_first in ([], True), (gap, True), ([], False):
        with suppress(PatchError):
            if is_first:
                for_others, for_me = _crossed(mine + blank, others)
            else:
                for_me, for_others = _crossed(others, mine)
            text = str(resolve_pointer(patched(now.value, for_others), pointer))
            last = for_others[len(mine) - 1]
            is_apart = ours[caret:][:1].strip() or not text[last.at + len(last.value) :][:1].strip()
            if is_apart and keeps_words(base=base, ours=ours, theirs=theirs, merged=text):
                return for_others, blank + for_me
    raise PatchError("both have changed one word")


def _crossed(first: list[Splice], second: list[Splice]) -> tuple[list[Splice], list[Splice]]:
    """Return each list of splices as it applies after the other. Raises PatchError if two overlap.

    >>> _crossed([Splice("", 2, 0, " a")], [Splice("", 2, 0, " b")])[1]
    [Splice(path='', at=4, remove=0, value=' b')]
    """
    first, second = list(first), list(second)
    for i in range(len(first)):
        for j, other in enumerate(second):
            one = first[i]
            if one.path != other.path:
                continue
            if one.at + one.remove <= other.at:
                second[j] = replace(other, at=other.at + len(one.value) - one.remove)
            elif other.at + other.remove <= one.at:
                first[i] = replace(one, at=one.at + len(other.value) - other.remove)
            else:
                raise PatchError("two splices overlap")
    return first, second
