"""Merge a page's edit with those that it has missed, where the canonical merge falls short.

- It unites keys that were typed just now: see typed_edits.py.
- People go on typing before they see a conflict. Their keys go into the heads that were merged, so
  that no side stays half-typed.
- A conflict in JSON covers a whole string, and the document shows one side. So each side gets the
  words that nobody disputes at once, or they would vanish from the screen until a side is taken.

The results are ordinary commits, so no replica has to compute them again.
"""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property

from pyvcs.conflicts.undisputed_words import is_disputed, with_undisputed_words
from pyvcs.errors import PyvcsError
from pyvcs.ext.live.document_conflicts import is_in_conflict
from pyvcs.ext.live.document_version import DocumentReader, DocumentVersion
from pyvcs.ext.live.edit_document import DocumentEdit
from pyvcs.ext.live.prose import prose_versions
from pyvcs.ext.server.typed_edits import Typing, span_other_commits
from pyvcs.merge.conflicts.find_files import conflict_files_about
from pyvcs.merge.heads.virtual_bases import side_of
from pyvcs.merge.json.json_diff import JsonChange, compare_json
from pyvcs.merge.json.json_patch import PatchOperation, patched
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.rules.rules import Rules, rules_for_path
from pyvcs.merge.tree.merge_trees import merge_trees
from pyvcs.merge.tree.side import rules_in
from pyvcs.merge.versions import Versions
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectReader
from pyvcs.objects.store.overlay import OverlayStore
from pyvcs.operations.steps.commit_contents import existing_branch
from pyvcs.operations.steps.heads import publish, with_heads
from pyvcs.operations.steps.new_commit import new_commit, write_commit
from pyvcs.queries.revision import is_included

MAX_COMMITS = 1_000
"""If a conflict is older than so many commits, the canonical merge gets the keys of its typists."""


def merge_edit(
    reader: DocumentReader, edit: DocumentEdit, tip: Oid, own: Oid, *, is_typed: bool
) -> Oid | None:
    """Return a commit that has the tip and `own`, the commit of an edit; None if a merge will do.

    This runs in the transaction, or it could bring back a tip that a reset has just dropped.
    """
    # Another server may have committed this request while we were waiting for the lock.
    if edit.resolved or is_included(reader.replica, own, tips=[tip]):
        return None
    typing = Typing.of(reader, edit, own) if is_typed else None
    if typing:
        span_other_commits(reader, tip)
    with suppress(PyvcsError):  # For example, the tip no longer has the file.
        return _EditMerge(reader, edit, own, typing).into(tip)
    return None


@dataclass(frozen=True)
class _EditMerge:
    """An edit, and `own`, the commit that has it on top of what its author saw."""

    reader: DocumentReader
    edit: DocumentEdit
    own: Oid
    typing: Typing | None

    def into(self, tip: Oid) -> Oid | None:
        """Return a commit that has the edit and the tip, or None if a merge has to decide."""
        has_missed_a_conflict = self._has_new_conflict(tip)
        if self.typing and not has_missed_a_conflict and (united := self.typing.united_with(tip)):
            return united
        if tip == self.edit.seen.commit:
            return self.own
        if self.typing:
            self.typing.postpone(is_first=not has_missed_a_conflict)
        if has_missed_a_conflict:
            return self._merged_into_sides(tip)
        if not self._strings:
            return None
        merged = self._tip_of(tip, self.own)  # The next edit of a batch has to meet this one.
        side = self._own_side([tip], merged)
        if side == self.own:
            return merged
        with_words = self._tip_of(tip, side)
        return with_words if self._has_new_conflict(with_words) else merged

    def _has_new_conflict(self, head: Oid) -> bool:
        store, seen = self.reader.replica.store, self.edit.seen
        if head == seen.commit:
            return False
        old, new = (_conflict_files(store, oid, seen.path) for oid in (seen.commit, head))
        return not new <= old

    def _tip_of(self, *heads: Oid) -> Oid:
        replica = self.reader.replica
        branch = existing_branch(replica.refs, self.edit.branch)
        return with_heads(replica, replica.refs, branch, set(heads)).tips[branch]

    def _read(self, commit: Oid) -> DocumentVersion:
        return self.reader.read(commit, self.edit.seen.path)

    @cached_property
    def _all_rules(self) -> Rules:
        store = self.reader.replica.store
        return rules_in(store, store.commit(self.own).tree)

    @cached_property
    def _rules(self) -> FileRules:
        return rules_for_path(self._all_rules, self.edit.seen.path)

    @cached_property
    def _changes(self) -> list[JsonChange]:
        """What the edit changes in live JSON, even if it was made in the text of that."""
        if not self._rules.is_live:
            return []
        old, new = self._read(self.edit.seen.commit), self._read(self.own)
        return [] if old.is_text or new.is_text else list(compare_json(old.value, new.value))

    # -- the sides of a conflict ---------------------------------------------------------------

    def _merged_into_sides(self, tip: Oid) -> Oid | None:
        """Repeat the merge that has caused a conflict, with the edit in each head that it fits."""
        replica, seen = self.reader.replica, self.edit.seen
        if not (self.typing or self._strings):
            return None
        cause = _cause_of_conflicts(replica.store, tip, seen.path)
        if cause is None or not is_included(replica, seen.commit, tips=[cause]):
            return None
        old_heads = replica.store.commit(cause).parents
        heads = {self._side_with_edit(head, cause) for head in old_heads}
        if not is_included(replica, self.own, tips=heads):
            heads.add(self._own_side(old_heads, self._tip_of(*old_heads, self.own)))
        if not self.typing and heads == {*old_heads, self.own}:
            return None
        again = self._tip_of(*(self.typing.reunited(heads) if self.typing else heads))
        return again if cause == tip else self._with_merge_replaced(tip, old=cause, new=again)

    def _side_with_edit(self, head: Oid, merged: Oid) -> Oid:
        """Return a head of the conflict in `merged`, with as much of the edit as fits there."""
        replica = self.reader.replica
        if self._has_new_conflict(head):
            return head
        # A merge also brings what the author saw. If the head lacks that, it may be the other side.
        may_merge = is_included(replica, self.edit.seen.commit, tips=[head])
        if self.typing and may_merge and (united := self.typing.united_with(head)):
            return united
        if is_included(replica, head, tips=[self.own]):
            return head
        return self._with_words(head, self._prose(merged, ours=head, theirs=self.own))

    def _own_side(self, heads: Sequence[Oid], merged: Oid) -> Oid:
        """Return `own` with the other words of the strings in which it contradicts a head."""
        for head in heads:
            if is_included(self.reader.replica, self.edit.seen.commit, tips=[head]):
                prose = self._prose(merged, ours=self.own, theirs=head)
                if disputed := {key: texts for key, texts in prose.items() if is_disputed(texts)}:
                    return self._with_words(self.own, disputed)
        return self.own

    @cached_property
    def _strings(self) -> list[str]:
        """The pointers of the strings that the edit changes."""
        return [
            change.operation.path
            for change in self._changes
            if isinstance(change.before, str) and isinstance(change.operation.value, str)
        ]

    def _prose(self, merged: Oid, *, ours: Oid, theirs: Oid) -> dict[str, Versions[str]]:
        """Return the versions of the edited prose that is in conflict in the commit `merged`.

        Leave out older conflicts. They show one side, as if the words of the other were deleted.
        """
        commits = Versions(base=self.edit.seen.commit, ours=ours, theirs=theirs)

        def has_conflict(commit: Oid, pointer: str) -> bool:
            return is_in_conflict(self.reader.replica, self._read(commit), pointer)

        prose = {}
        for pointer in self._strings if self._has_new_conflict(merged) else ():
            is_old = any(has_conflict(commit, pointer) for commit in commits)
            if has_conflict(merged, pointer) and not is_old:
                values = commits.map(lambda commit: self._read(commit).value)
                if texts := prose_versions(values, pointer, self._rules):
                    prose[pointer] = texts
        return prose

    def _with_words(self, side: Oid, prose: dict[str, Versions[str]]) -> Oid:
        """Commit on our side what theirs has changed in some strings, unless that is disputed."""
        operations = [
            PatchOperation("replace", pointer, text)
            for pointer, texts in prose.items()
            if (text := with_undisputed_words(texts)) != texts.ours
        ]
        if not operations:
            return side
        self.reader.steps.postponed.forget(self.own)  # Uniting the keys could double these words.
        old = self._read(side)
        new = old.with_value(patched(old.value, operations))
        replica = self.reader.replica
        info = self.edit.commit_info(replica, side)
        commit, _ = write_commit(replica, info, {new.path: new.content}, None)
        return commit

    def _with_merge_replaced(self, tip: Oid, *, old: Oid, new: Oid) -> Oid | None:
        """Commit the tip as if it were built on the merge `new`, unless that adds a conflict."""
        overlay, path = OverlayStore(self.reader.replica.store), self.edit.seen.path
        tree = self._merge(overlay, base=old, ours=tip, theirs=new)
        if _conflicts_in(overlay, tree, path) != _conflict_files(overlay, new, path):
            return None
        return self._publish(overlay, tree, tip, new)

    @staticmethod
    def _merge(overlay: OverlayStore, *, base: Oid, ours: Oid, theirs: Oid) -> Oid:
        old, first, second = (side_of(overlay, oid) for oid in (base, ours, theirs))
        return merge_trees(overlay, base=old, ours=first, theirs=second).tree

    def _publish(self, overlay: OverlayStore, tree: Oid, *parents: Oid) -> Oid:
        replica = self.reader.replica
        info = self.edit.commit_info(replica, *parents)
        merge = overlay.put(new_commit(replica, info, tree, unstored=overlay))
        publish(replica, overlay, merge)
        return merge


def _cause_of_conflicts(objects: ObjectReader, tip: Oid, path: bytes) -> Oid | None:
    """Return the automatic merge that has written the conflicts of a file, if it was one."""
    commit, files = tip, _conflict_files(objects, tip, path)
    for _ in range(MAX_COMMITS):
        parents = objects.commit(commit).parents
        inherited = [oid for oid in parents if _conflict_files(objects, oid, path) == files]
        if not inherited:
            return commit if objects.commit(commit).is_automatic else None
        commit = inherited[-1]  # `_with_merge_replaced` has the newer merge as its last parent.
    return None


def _conflict_files(objects: ObjectReader, commit: Oid, path: bytes) -> set[Oid]:
    return _conflicts_in(objects, objects.commit(commit).tree, path)


def _conflicts_in(objects: ObjectReader, tree: Oid, path: bytes) -> set[Oid]:
    files = conflict_files_about(objects, tree, [path])
    return {entry.oid for entry in files.values() if entry.mode.is_file}
