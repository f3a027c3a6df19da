"""Merge an edit that was typed just now, so that people can type at one position of a live text.

The server commits such an edit on its base, as it does any other. It then unites the keys with what
others have typed, and commits the result as a merge. That is an ordinary commit, so no replica has
to compute it again. In any doubt, the server leaves the edit to the canonical merge, which is also
where the typing on two servers meets.
"""

from contextlib import suppress
from dataclasses import dataclass, replace
from itertools import permutations

from pyvcs.errors import PyvcsError
from pyvcs.ext.live.document_version import DocumentReader, DocumentVersion
from pyvcs.ext.live.edit_document import DocumentEdit
from pyvcs.ext.live.prose import edited_string, is_prose_file, is_prose_string
from pyvcs.ext.live.typed_steps import Step
from pyvcs.ext.live.unite_typing import Key, unite_typing
from pyvcs.ext.server.splices import MAX_SPLICES, operations_between
from pyvcs.merge.json.json_patch import Splice, patched
from pyvcs.merge.json.pointer import resolve_pointer
from pyvcs.merge.rules.rules import rules_for_path
from pyvcs.merge.tree.side import rules_in
from pyvcs.objects.oid import Oid
from pyvcs.operations.steps.new_commit import write_commit
from pyvcs.queries.revision import is_included

MAX_KEYS = 100
"""An edit with more splices and characters than this was not typed just now, and isn't united."""


@dataclass(frozen=True, slots=True)
class Typing:
    """The keys of an edit, and `own`, the commit that has them on top of what their typist saw."""

    reader: DocumentReader
    edit: DocumentEdit
    keys: list[Splice]
    own: Oid

    @classmethod
    def of(cls, reader: DocumentReader, edit: DocumentEdit, own: Oid) -> Typing | None:
        """Return the typing of an edit, or None if it is more than a few keys in one string."""
        keys = _recent_keys([each for each in edit.operations if isinstance(each, Splice)])
        return cls(reader, edit, keys, own) if keys and _is_only_typing(edit) else None

    def postpone(self, *, is_first: bool) -> None:
        """Remember keys that got a conflict. `3` and `2` are no amount once `3 sails` is typed.

        `is_first` means that no earlier keys still wait. They may have, until `1,` and `2` fitted
        together as `1, 2`. Then only the rest of `1,200` is left to unite.
        """
        seen, postponed = self.edit.seen, self.reader.steps.postponed
        earlier = None if is_first else postponed.after(seen.commit)
        if not earlier or earlier.operations_on(seen.path, is_text=seen.is_text) is None:
            earlier = Step(seen.commit, seen.path, seen.is_text)
        postponed.add(self.own, replace(earlier, operations=[*earlier.operations, *self.keys]))

    def reunited(self, heads: set[Oid]) -> set[Oid]:
        """Return the heads of a conflict, and unite those whose postponed keys fit by now."""
        reader, missing = self.reader, self.reader.replica.history.missing
        for own, head in permutations(sorted(heads), 2):
            step, other = map(reader.steps.postponed.after, (own, head))
            if not (step and step.path) or (other and other.child == step.child):
                continue  # Two that wait join the first typist, whose steps lead to the head.
            unseen, typed = (set(missing(wants=[own], haves=[oid])) for oid in (head, step.child))
            if unseen == typed:  # The head has what came before the keys, and none of them.
                seen = reader.read(step.child, step.path, as_text=step.is_text)
                edit = replace(self.edit, seen=seen, operations=step.operations)
                typing = Typing.of(reader, edit, own)
                if typing and (united := typing.united_with(head)):
                    return self.reunited(heads - {own, head} | {united})
        return heads

    def united_with(self, head: Oid) -> Oid | None:
        """Move the keys past what others have changed until `head`, and commit the result."""
        reader, seen, pointer = self.reader, self.edit.seen, self.keys[0].path
        if head == seen.commit:
            reader.steps.add(head, Step(self.own, seen.path, seen.is_text, self.keys, is_all=True))
            return self.own
        now = reader.read(head, seen.path, as_text=seen.is_text)
        if now.is_text != seen.is_text:
            return None
        operations = operations_between(reader, seen, now)
        if len(operations) > MAX_SPLICES:
            return None
        theirs = [each for each in operations if isinstance(each, Splice) and each.path == pointer]
        rest = [each for each in operations if not isinstance(each, Splice) or each.path != pointer]
        base = str(resolve_pointer(seen.value, pointer))
        crossed = unite_typing(base=base, ours=self.keys, theirs=theirs)
        if crossed is None:
            return None
        from_own = [*crossed.theirs, *rest]
        value = patched(now.value, crossed.ours)
        # These differ if one of the other operations has replaced the string, or moved it.
        if value != patched(seen.value, [*self.keys, *from_own]):
            return None
        merged = now.with_value(value)
        if not self._is_prose(now, merged):
            return None
        info = self.edit.commit_info(reader.replica, head, self.own)
        merge, _ = write_commit(reader.replica, info, {seen.path: merged.content}, None)
        reader.add(replace(merged, commit=merge))
        reader.steps.add(head, Step(merge, seen.path, seen.is_text, crossed.ours, is_all=True))
        reader.steps.add(self.own, Step(merge, seen.path, seen.is_text, from_own, is_all=False))
        return merge

    def _is_prose(self, now: DocumentVersion, merged: DocumentVersion) -> bool:
        """Return whether the keys were typed in live prose, and are in the same in `merged`."""
        read, store, seen = self.reader.read, self.reader.replica.store, self.edit.seen
        rules = rules_for_path(rules_in(store, store.commit(now.commit).tree), now.path)
        if not rules.is_live:
            return False
        if not seen.is_text:
            return is_prose_string(seen.value, now.value, self.keys[0].path, rules)
        if is_prose_file(now, rules):
            return True
        # In the text of a JSON file, the keys must not change its syntax, or reach another card.
        old, new = read(seen.commit, seen.path), read(now.commit, seen.path)
        pointer = edited_string(old, read(self.own, seen.path))
        if pointer is None or pointer != edited_string(new, merged.as_json()):
            return False
        return is_prose_string(old.value, new.value, pointer, rules)


def span_other_commits(reader: DocumentReader, tip: Oid) -> None:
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


def _without_deleted(splice: Splice, later: list[Splice]) -> Key:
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
    return Key(splice.path, splice.at, splice.remove, "".join(masked))
