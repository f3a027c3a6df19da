"""Merge an edit that was typed just now, so that people can type at one position of a live text.

The server commits such an edit on its base, as it does any other. It then unites the keys with what
others have typed, and commits the result as a merge. That is an ordinary commit, so no replica has
to compute it again. In any doubt, the server leaves the edit to the canonical merge, which is also
where the typing on two servers meets.
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from pyvcs.errors import PyvcsError
from pyvcs.ext.live.document_version import DocumentReader, DocumentVersion
from pyvcs.ext.live.edit_document import DocumentEdit
from pyvcs.ext.live.typed_steps import Operation, Step
from pyvcs.ext.live.unite_typing import unite_typing
from pyvcs.ext.server.splices import MAX_SPLICES, operations_between
from pyvcs.merge.conflicts.find_files import conflict_files_about
from pyvcs.merge.json.json_patch import Splice, patched
from pyvcs.merge.json.pointer import resolve_pointer, split_pointer
from pyvcs.merge.json.value import Json
from pyvcs.merge.rules.rules import merge_format, rules_for_path
from pyvcs.merge.tree.side import rules_in
from pyvcs.objects.oid import Oid
from pyvcs.operations.steps.new_commit import CommitInfo, write_commit
from pyvcs.queries.revision import is_included
from pyvcs.replica import Replica

MAX_KEYS = 100
"""An edit with more splices and characters than this was not typed just now, and isn't united."""


def merge_typed(reader: DocumentReader, edit: DocumentEdit, tip: Oid, own: Oid) -> Oid | None:
    """Return a commit that has the tip and `own`, the commit of an edit; None if it wasn't typed.

    This runs in the transaction, or it could bring back a tip that a reset has just dropped.
    """
    replica, seen = reader.replica, edit.seen
    keys = _recent_keys([each for each in edit.operations if isinstance(each, Splice)])
    # Another server may have committed this request while we were waiting for the lock.
    if not (keys and _is_only_typing(edit)) or is_included(replica, own, tips=[tip]):
        return None
    _span_other_commits(reader, tip)
    if tip == seen.commit:
        reader.steps.add(tip, Step(own, seen.path, seen.is_text, keys, is_all=True))
        return own
    with suppress(PyvcsError):  # For example, the tip no longer has the file.
        now = reader.read(tip, seen.path, as_text=seen.is_text)
        if now.is_text == seen.is_text and _is_prose(replica, now, keys[0].path):
            return _commit_united(reader, edit, keys, now, own)
    return None


def _commit_united(
    reader: DocumentReader, edit: DocumentEdit, keys: list[Splice], now: DocumentVersion, own: Oid
) -> Oid | None:
    """Commit the version `now` of the tip with the keys, if they can be united."""
    replica, seen, tip = reader.replica, edit.seen, now.commit
    united = _united(reader, seen, keys, now)
    if united is None:
        return None
    merged, from_tip, from_own = united
    info = _merge_info(replica, edit, tip, own)
    merge, _ = write_commit(replica, info, {seen.path: merged.content}, None)
    reader.add(replace(merged, commit=merge))
    reader.steps.add(tip, Step(merge, seen.path, seen.is_text, from_tip, is_all=True))
    reader.steps.add(own, Step(merge, seen.path, seen.is_text, from_own, is_all=False))
    return merge


def _merge_info(replica: Replica, edit: DocumentEdit, tip: Oid, own: Oid) -> CommitInfo:
    like = edit.commit_of(replica, edit.seen)
    author = edit.author or replica.identity()
    return CommitInfo(
        (tip, own), like.message, author, tip, extra=like.extra, request_ms=like.request_ms
    )


def _span_other_commits(reader: DocumentReader, tip: Oid) -> None:
    """Continue the steps up to the tip, or a commit to any file would make them useless."""
    last = reader.steps.last_child
    with suppress(PyvcsError):  # A refused commit may never have been stored.
        if last is not None and last != tip and is_included(reader.replica, last, tips=[tip]):
            reader.steps.add(last, Step(tip))


def _is_only_typing(edit: DocumentEdit) -> bool:
    """Return whether an edit is nothing but typing in one string."""
    splices = [each for each in edit.operations if isinstance(each, Splice)]
    if edit.message or edit.resolved or len(splices) < len(edit.operations):
        return False
    # A program sends one splice for all its changes, with the unchanged words between them.
    may_span_words = any(each.remove > 1 and len(each.value.split()) > 1 for each in splices)
    return not may_span_words and len({each.path for each in splices}) == 1


def _recent_keys(splices: list[Splice]) -> list[Splice]:
    """Return the splices as other pages may see them, or nothing if they exceed MAX_KEYS."""
    if sum(1 + each.remove + len(each.value) for each in splices) > MAX_KEYS:
        return []
    return [_without_deleted(each, splices[index + 1 :]) for index, each in enumerate(splices)]


def _without_deleted(splice: Splice, later: list[Splice]) -> Splice:
    """Mask what later splices remove again. Other pages get the keys, but no commit has these."""

    def stays(position: int) -> bool:
        for each in later:
            if each.at + each.remove <= position:
                position += len(each.value) - each.remove
            elif each.at <= position:
                return False
        return True

    keys = enumerate(splice.value, start=splice.at)
    masked = (key if key.isspace() or stays(position) else "?" for position, key in keys)
    return replace(splice, value="".join(masked))


def _united(
    reader: DocumentReader, seen: DocumentVersion, keys: list[Splice], now: DocumentVersion
) -> tuple[DocumentVersion, list[Splice], list[Operation]] | None:
    """Return the tip's version with the keys, and the operations to it from tip and edit."""
    replica, pointer = reader.replica, keys[0].path
    # The keys may continue a side of a new conflict, and then belong to that side.
    old, new = (_conflict_files(replica, oid, seen.path) for oid in (seen.commit, now.commit))
    if new - old:
        return None
    operations = operations_between(reader, seen, now)
    if len(operations) > MAX_SPLICES or not _is_in_same_record(seen.value, now.value, pointer):
        return None
    theirs = [each for each in operations if isinstance(each, Splice) and each.path == pointer]
    rest = [each for each in operations if not isinstance(each, Splice) or each.path != pointer]
    base = str(resolve_pointer(seen.value, pointer))
    crossed = unite_typing(base=base, ours=keys, theirs=theirs)
    if crossed is None:
        return None
    from_own = [*crossed.theirs, *rest]
    value = patched(now.value, crossed.ours)
    # These differ if one of the other operations has replaced the string, or moved it meanwhile.
    if value != patched(seen.value, [*keys, *from_own]):
        return None
    return now.with_value(value), crossed.ours, from_own


def _conflict_files(replica: Replica, commit: Oid, path: bytes) -> set[Oid]:
    files = conflict_files_about(replica.store, replica.store.commit(commit).tree, [path])
    return {entry.oid for entry in files.values() if entry.mode.is_file}


def _is_prose(replica: Replica, version: DocumentVersion, pointer: str) -> bool:
    """Return whether a string is live prose, and no rule for it or around it asks for more."""
    store = replica.store
    rules = rules_for_path(rules_in(store, store.commit(version.commit).tree), version.path)
    steps = tuple(split_pointer(pointer))
    levels = [
        [rule for pattern, rule in rules.value_rules if pattern.matches(steps[:depth])]
        for depth in range(len(steps) + 1)
    ]
    is_guarded = any(rule.whole or rule.together or rule.strict for on in levels for rule in on)
    if is_guarded or not rules.is_live:
        return False
    if version.is_text:  # A table, or the text of a YAML file, has values that must not be mixed.
        has_no_format = merge_format(version.path, rules, version.content) is None
        return rules.driver == "words" or (rules.driver == "auto" and has_no_format)
    *outer, inner = ({rule.name for rule in on if rule.merger} for on in levels)
    return rules.driver == "auto" and inner == {"words"} and not any(outer)


def _is_in_same_record(old: Json, new: Json, pointer: str) -> bool:
    """Return whether a pointer leads through the same items of lists in two versions.

    An item without an id is known only by the items around it.
    """
    for step in split_pointer(pointer):
        if isinstance(old, dict) and isinstance(new, dict) and step in new:
            old, new = old[step], new[step]
        elif isinstance(old, list) and isinstance(new, list) and int(step) < len(new):
            index = int(step)
            has_same_others = old[:index] == new[:index] and old[index + 1 :] == new[index + 1 :]
            old, new = old[index], new[index]
            if _id_of(old) != _id_of(new) or (_id_of(old) is None and not has_same_others):
                return False
        else:
            return False
    return True


def _id_of(item: Json) -> Json:
    return item.get("id") if isinstance(item, dict) else None
