"""Merge a file that has unresolved conflicts from earlier merges, along with its conflict files.

Idea.        If only one head changed the file or its conflict files, take them all from that head.
             Otherwise merge the competing contents with `merge_siblings`. They are whole versions
             if the file has conflict copies or a head deleted it, and lines or values if not.
             Conflicts that can't be located in the file are handled by fallbacks.py.
Invariant.   If both heads changed a text file, all its line conflicts end up in one conflict file.
             Only the questions about the layout of a table have their own.
"""

from collections.abc import Container, Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import filterfalse

from pyvcs.merge.conflicts.conflict import ConflictForm, ConflictHunk
from pyvcs.merge.conflicts.conflict_file import ConflictFile
from pyvcs.merge.conflicts.layout_hunks import layout_question
from pyvcs.merge.conflicts.siblings import Siblings, merge_sets, merge_siblings
from pyvcs.merge.conflicts.take_sides import disputes_the_columns
from pyvcs.merge.conflicts.value_hunks import (
    decode_value,
    document_value,
    encode_value,
    hides_sides,
    merge_hunks,
    neutral_address,
    with_address,
)
from pyvcs.merge.file.cards_in_lines import keep_cards
from pyvcs.merge.file_format import BY_VALUE, format_of, is_binary
from pyvcs.merge.json.address import Addresses, card_addresses, from_card, is_card
from pyvcs.merge.json.equality import ValueKeys
from pyvcs.merge.json.lists.cards_once import is_same_card
from pyvcs.merge.json.value import ABSENT, Json
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.rules.rules import merge_format
from pyvcs.merge.text.lines import differ_in_encoding
from pyvcs.merge.tree.merge_entries import EntryMerge, FileEntries
from pyvcs.merge.tree.new_conflicts import conflict_name
from pyvcs.merge.tree.unresolved.document import OpenDocument
from pyvcs.merge.tree.unresolved.fallbacks import compare_resolutions, merge_unlocated
from pyvcs.merge.tree.unresolved.layouts import open_layouts
from pyvcs.merge.tree.unresolved.lines import OpenText, join_conflict_files
from pyvcs.merge.tree.unresolved.new_layouts import with_separate_layouts
from pyvcs.merge.tree.unresolved.open_file import INNER_FORMS, OpenFile, Question, resolved_by_both
from pyvcs.merge.tree.unresolved.resolutions import Sides, ValueSide
from pyvcs.merge.tree.unresolved.rows import merge_open_table
from pyvcs.merge.tree.unresolved.values import OpenValues
from pyvcs.merge.versions import Versions
from pyvcs.objects.kind import Mode
from pyvcs.objects.store.tree_files import File
from pyvcs.objects.tree import TreeEntry
from pyvcs.paths.tree_paths import base_name


def merge_open_file(
    merge: EntryMerge, versions: Versions[OpenFile], contested: Sides
) -> list[TreeEntry]:
    """Merge a file that has conflicts from earlier merges, together with its conflict files.

    Returns the tree entries of the merged file and of the conflict files that carry over. Conflict
    files that gain a new side are queued in `merge.conflicts` instead.

    `contested` lists the sides of conflicts that both heads resolved. If Ann chose tea and Bob
    chose soup, both values are kept, although each was rejected by the other person.
    """
    base, ours, theirs = versions
    # Ann chooses tea and Bob soup, so their merge opens the conflict again, and can equal the base
    # byte for byte. If it counted as unchanged, a third resolution would win silently.
    if ours == theirs or (base in versions.heads and not contested):
        changed = theirs if ours == base else ours
        entry = merge.take_or_merge(versions.map(lambda version: version.entry))
        return [*changed.conflict_files, *filter(None, [entry])]
    merged = merge.guarded(_OpenFileMerge(merge, versions, contested).run)
    if merged is None:
        return _OpenFileMerge(merge, versions, contested).keep_everything()
    return merged


class _OpenFileMerge:
    """Merges one file and its existing conflict files when both heads have changed them."""

    def __init__(self, merge: EntryMerge, versions: Versions[OpenFile], contested: Sides) -> None:
        self._merge = merge
        self._versions = versions
        self._contested = contested
        self._entries: FileEntries = versions.map(lambda version: version.entry)
        self._kept: dict[bytes, TreeEntry] = {}
        """The conflict files of the result by name, except for those with new sides."""
        self._unmerged_forms = list(INNER_FORMS)
        self._line_conflicts: list[ConflictFile] = []
        self._old_layouts: Versions[Sequence[ConflictFile]] = Versions((), (), ())

    def run(self) -> list[TreeEntry]:
        self._merge_path_conflicts()
        if self._merges_as_a_whole():
            entry = self._merge_whole()
        else:
            self._keep_copies(
                merge_sets(self._versions.map(lambda v: v.files(ConflictForm.COPY).keys()))
            )
            entry = self._merge_inside()
        self._merge_unlocated(entry)
        self._write_line_conflicts(entry)
        return [*self._kept.values(), *filter(None, [entry])]

    def keep_everything(self) -> list[TreeEntry]:
        """Merge only the file, and keep both heads' conflict files. Used if `run` fails."""
        folder = self._merge.path.removesuffix(base_name(self._merge.path))
        _, ours, theirs = self._versions
        for file in _sorted(ours.conflict_files.keys() | theirs.conflict_files.keys()):
            self._keep_or_copy(file, beside=folder + file.name)
        return [*self._kept.values(), *filter(None, [self._merge.take_or_merge(self._entries)])]

    def _merge_path_conflicts(self) -> None:
        """Carry over the rename, name and deletion conflicts that neither head has resolved.

        If both heads once resolved a conflict over deleting the file, they may have disagreed. So
        a deletion conflict that one head still lists then stays, even if the other has dropped it.
        """
        names = self._versions.map(lambda v: {entry.name for entry in v.files(ConflictForm.PATHS)})
        live = merge_sets(names)
        _, ours, theirs = self._versions
        is_deletion_contested = None in self._contested.files
        saved = ours.deletions | theirs.deletions if is_deletion_contested else set()
        for entry in _sorted(ours.files(ConflictForm.PATHS) | theirs.files(ConflictForm.PATHS)):
            if entry.name in live or entry in saved:
                self._kept[entry.name] = entry

    # The file as a whole

    def _merges_as_a_whole(self) -> bool:
        siblings = _whole_siblings(self._versions)
        in_heads = [head.now for head in siblings.heads]
        if not any(in_heads):  # both have deleted the file, so no copy may take its place
            return False
        if not all(in_heads):
            return True
        has_copies = any(version.files(ConflictForm.COPY) for version in self._versions)
        is_contested = any(whole.file in self._contested.files for whole in in_heads)
        if not (has_copies or is_contested):
            return False
        # Even a text file has conflict copies if some replica failed to merge it. Later edits to it
        # should still merge line by line.
        base = siblings.base
        if any(base.now in head.hidden or head.now in base.hidden for head in siblings.heads):
            return True  # a copy has become the file, or the reverse, which is no edit
        if self._contested.is_copy_disputed:
            return True  # likewise, but only the history shows it, because of later edits
        # A head that left the text as it was may have chosen it over a copy, or have the other
        # head's text as a copy. Otherwise, only the hunks inside need a decision.
        ours, theirs = siblings.heads
        has_rejected = not base.hidden <= ours.hidden & theirs.hidden
        is_copied = ours.now in theirs.hidden or theirs.now in ours.hidden
        if base.now in in_heads and (self._contested.files or has_rejected or is_copied):
            return True
        # A copy alone is no reason to merge as a whole, which leaves the hunks unlocated. If Ann
        # rejects soup while the other head adds the side rice, soup would then come back.
        return self._read_texts() is None

    def _merge_whole(self) -> TreeEntry | None:
        _, ours, theirs = self._versions
        siblings = _whole_siblings(self._versions)
        contested = set(self._contested.files)
        if self._contested.has_lines or self._contested.values:
            # Lines and values aren't merged here, so the only way to preserve those that someone
            # chose is to keep each head's whole file.
            contested.update(head.now.file for head in siblings.heads if head.now)
        merged = merge_siblings(siblings, must_stay=lambda whole: whole.file in contested)
        name = base_name(self._merge.path)
        old_copies = _sorted(ours.files(ConflictForm.COPY) | theirs.files(ConflictForm.COPY))
        copy_of = {_WholeFile.of(copy): copy for copy in old_copies}
        deletions = _sorted(ours.deletions | theirs.deletions)
        for deletion in deletions:  # `merged` determines whether these stay
            self._kept.pop(deletion.name, None)
        for hidden in sorted(merged.hidden):
            if hidden in copy_of:
                self._keep_copies([copy_of[hidden]])
            elif hidden.file:
                self._merge.conflicts.add_copy(self._merge.path, TreeEntry(name, *hidden.file))
            elif deletions:
                self._kept[deletions[-1].name] = deletions[-1]
            else:
                self._merge.add_deletion(ours=ours.entry, theirs=theirs.entry)
        return TreeEntry(name, *merged.now.file) if merged.now.file else None

    def _keep_copies(self, copies: Iterable[TreeEntry]) -> None:
        for copy in _sorted(copies):  # people edit copies, so two can have the same name
            self._keep_or_copy(copy, beside=self._merge.path)

    def _keep_or_copy(self, entry: TreeEntry, *, beside: bytes) -> None:
        """Add a conflict file to the result, renaming it if its name is already taken.

        In that case, it is saved as a conflict copy of the path `beside`.
        """
        if entry.name in self._kept:
            self._merge.conflicts.add_copy(beside, entry)
        else:
            self._kept[entry.name] = entry

    # Lines and values

    def _merge_inside(self) -> TreeEntry | None:
        """Merge the file's contents along with its existing conflicts, and return its entry.

        A data file can have conflicts both between lines and between values. Lines are done first.
        """
        self._contested |= self._sides_of_contested_files()
        if self._contested.has_lines or self._has(ConflictForm.LINES):
            self._merge_lines()
        self._compare_resolutions(
            form for form in self._unmerged_forms if form is not ConflictForm.VALUES
        )
        if self._contested.values or self._has(ConflictForm.VALUES):
            if document := self._merge_values():
                return document
            self._compare_resolutions([ConflictForm.VALUES])
        entry = self._merge.take_or_merge(self._entries)
        if entry and format_of(self._merge.path) == "table":
            return with_separate_layouts(self._merge, self._entries, entry)
        return entry

    def _sides_of_contested_files(self) -> Sides:
        """Find the conflicting lines and values that come from a file version someone chose.

        If both heads resolved a whole-file conflict, such as modify/delete, neither choice may be
        lost. A later merge can move parts of the chosen version into a conflict file, so the heads'
        conflict files are searched for parts of each version that was on offer.
        """
        # Ann keeps her file against a deletion, and a merge then hides her tea behind Cid's rice.
        # Bob deletes the file, and receives it again with wine. That looks like an edit of her tea.
        sides = Sides()
        for text in filter(None, map(self._read_text, self._contested.files)):
            for head in self._versions.heads:
                for file in head.files(*INNER_FORMS).values():
                    sides |= _sides_from_version(self._merge.path, text, file)
        return sides

    def _merge_lines(self) -> None:
        """Merge the file's existing conflicts between lines, if it can be merged as text.

        The result is written into base, ours and theirs in `self._entries`, so that the ordinary
        merge that follows sees no difference there.
        """
        merge = self._merge
        texts = self._read_texts()
        if texts is None or merge.rules.driver == "binary" or merge.rules.needs_review:
            return
        files = self._versions.map(lambda version: list(version.files(ConflictForm.LINES).values()))
        file_format = merge_format(merge.path, merge.rules, *texts)
        if file_format == "table":
            self._old_layouts = files.map(lambda own: [*filter(self._is_about_layout, own)])
            files = files.map(lambda own: [*filterfalse(self._is_about_layout, own)])
            if self._merge_table(texts, files):
                return
        text = OpenText(merge, texts, files, self._contested)
        has_structure = file_format in (*BY_VALUE, "lock", "table")
        if has_structure or self._has(ConflictForm.VALUES, ConflictForm.FILES):
            # A TOML file may have a hunk of lines in a comment. Edits of the neighbouring keys c
            # and d must still merge by value, because by lines they would conflict.
            agreed, file = text.merge_hunks_only()
            if not all(
                merge.is_valid(t, ours=texts.ours, theirs=texts.theirs) for t in agreed.heads
            ):
                return
            if file_format in BY_VALUE and not keep_cards(texts, agreed):
                return  # These lines have only one end of a move.
        else:
            merged, file = text.merge()
            agreed = Versions(base=merged, ours=merged, theirs=merged)
        self._merge = replace(merge, shown_head=text.shown_head)
        self._agree_on_lines(agreed, file)

    def _merge_table(self, texts: Versions[bytes], files: Versions[list[ConflictFile]]) -> bool:
        """Merge a table and the conflicts of its rows. Return False if that takes lines."""
        if not (any(files) or self._contested.has_lines):
            self._unmerged_forms.remove(ConflictForm.LINES)  # The ordinary merge will do.
            return True
        if table := merge_open_table(self._merge, texts, Versions(*files), self._contested):
            self._merge.record_assumed(table.assumed)
            self._agree_on_lines(Versions(table.text, table.text, table.text), table.rows)
            self._line_conflicts += table.layouts
            return True
        if files.base == files.ours == files.theirs and not self._contested:
            return True  # The conflicts stay as they are. Lines wouldn't follow a sorted row.
        if self._contested.layouts:  # By lines, any difference may be somebody's answer.
            ours, theirs = (frozenset(text.splitlines()) for text in texts.heads)
            self._contested |= Sides(lines=ours ^ theirs)
        return False

    def _is_about_layout(self, file: ConflictFile) -> bool:
        """Return whether a conflict stays by itself. Later rows wouldn't fit its hidden side."""
        is_table = format_of(self._merge.path) == "table"
        return is_table and (layout_question(file) is not None or disputes_the_columns(file))

    def _agree_on_lines(self, texts: Versions[bytes], file: ConflictFile) -> None:
        self._entries = Versions(*map(self._with_content, self._entries, texts))
        self._unmerged_forms.remove(ConflictForm.LINES)
        if file.hunks:
            self._line_conflicts.append(file)

    def _merge_values(self) -> TreeEntry | None:
        """Merge a data file and its conflicting values. Return None if a head doesn't parse."""
        texts = self._read_texts()
        if texts is None:
            return None
        self._follow_cards(texts)
        merge = self._merge
        values = OpenValues(merge, texts, self._value_hunks())
        if not values.heads_are_valid:
            return None
        self._compare_resolutions([ConflictForm.VALUES], except_ids=values.found)
        for file in self._versions.base.files(ConflictForm.VALUES).values():
            for hunk in filter(values.is_kept_and_overwritten, file.hunks):
                self._entries = compare_resolutions(merge, self._entries, file, hunk)
        entry = replace(merge, shown_head=values.shown_head).take_or_merge(self._entries)
        assert entry is not None
        plain = merge.objects.blob(entry.oid)
        dropped_copies = self._versions.map(self._dropped_copies)
        text, hunks = values.merge(plain, self._contested.values, dropped_copies)
        self._unmerged_forms.remove(ConflictForm.VALUES)
        self._write(ConflictFile(ConflictForm.VALUES, tuple(hunks)))
        return self._with_content(entry, text)

    def _follow_cards(self, texts: Versions[bytes]) -> None:
        """Give the conflicts in a record that has moved an address that is true in every list."""
        listed = [hunk for version in self._versions for hunk in version.hunks(ConflictForm.VALUES)]
        hunks = sorted({*listed, *self._contested.values.values()})
        file_format = max(hunk.format for hunk in hunks)
        documents = [Addresses(document_value(self._merge.path, t, file_format)) for t in texts]
        addresses = [decode_value(hunk.address) for hunk in hunks]
        cards = _moved_cards(addresses, documents, self._merge.rules)
        cards += _plain_ids(addresses, documents, self._merge.rules)
        if not cards:
            return

        def followed(hunk: ConflictHunk) -> ConflictHunk:
            return with_address(hunk, encode_value(from_card(decode_value(hunk.address), cards)))

        def in_version(version: OpenFile) -> OpenFile:
            files = {
                entry: replace(file, parts=tuple(map(followed, file.hunks)))
                for entry, file in version.files(ConflictForm.VALUES).items()
            }
            return replace(version, conflict_files={**version.conflict_files, **files})

        values = {side: followed(hunk) for side, hunk in self._contested.values.items()}
        self._versions = self._versions.map(in_version)
        self._contested = replace(self._contested, values=values)
        self._merge = replace(self._merge, rules=replace(self._merge.rules, cards=tuple(cards)))

    def _dropped_copies(self, version: OpenFile) -> list[bytes]:
        """Return the contents of a head's conflict copies that the merge is about to delete."""
        if version not in self._versions.heads:
            return []
        dropped = version.files(ConflictForm.COPY).keys() - self._kept.values()
        return [text for copy in _sorted(dropped) if (text := self._read_text(copy))]

    def _value_hunks(self) -> Versions[list[ConflictHunk]]:
        """Return the conflicts between values that base, ours and theirs each list.

        Two people can each run into the same conflict after the merge base, and resolve it. None of
        the three versions lists it then. It is added to the base's list, so that the merge compares
        the two resolutions.
        """
        hunks = self._versions.map(lambda version: version.hunks(ConflictForm.VALUES))
        listed = {hunk.id for version in hunks for hunk in version}
        contested = sorted(self._contested.values.values())
        unlisted = {hunk.id: hunk for hunk in contested if hunk.id not in listed}
        return hunks._replace(base=[*hunks.base, *unlisted.values(), *_readdressed(hunks)])

    def _compare_resolutions(
        self, forms: Iterable[ConflictForm], except_ids: Container[str] = ()
    ) -> None:
        for file, hunk in resolved_by_both(self._versions, *forms):
            if hunk.id not in except_ids:
                self._entries = compare_resolutions(self._merge, self._entries, file, hunk)

    def _merge_unlocated(self, entry: TreeEntry | None) -> None:
        forms = self._unmerged_forms
        files = [file for head in self._versions.heads for file in head.files(*forms).values()]
        if files and not self._contested:  # if resolutions disagree, all stays open
            files = merge_unlocated(
                self._versions, forms, merged_text=self._read_text(entry) or b""
            )
        values: list[ConflictHunk] = []
        for file in sorted(set(files), key=ConflictFile.encode):
            if file.form is ConflictForm.VALUES:
                values = merge_hunks(base=[], ours=values, theirs=file.hunks)
            elif file.form is ConflictForm.LINES:
                self._line_conflicts.append(file)
            else:
                self._write(file)
        self._write(ConflictFile(ConflictForm.VALUES, tuple(values)))

    # Reading and writing

    def _write_line_conflicts(self, entry: TreeEntry | None) -> None:
        """Write the file's old and new conflicts between lines into a single conflict file."""
        files = self._line_conflicts + self._merge.conflicts.withdraw_lines(self._merge.path)
        for file in open_layouts(self._old_layouts, filter(self._is_about_layout, files)):
            self._write(file)
        files = [*filterfalse(self._is_about_layout, files)]
        if len(files) > 1:
            text = self._read_text(entry) or max(file.text_with({}) for file in files)
            self._write(join_conflict_files(self._merge, text, files))
        elif files:
            self._write(files[0])

    def _write(self, file: ConflictFile) -> None:
        """Add a conflict file to the merge result, unless it lists no conflicts."""
        merge = self._merge
        if not file.hunks:
            return
        old = [hunk for head in self._versions.heads for hunk in head.hunks(file.form)]
        # Without a file, the folder may be gone, and `conflicts` only writes into existing ones.
        is_new = not _sides_in(file.hunks) <= _sides_in(old) and any(self._entries.heads)
        if not is_new:
            name = base_name(conflict_name(merge.path, file).path)
            self._kept[name] = TreeEntry(name, Mode.FILE, merge.objects.put(file.encode()))
        elif file.form is ConflictForm.VALUES:
            merge.conflicts.add_values(merge.path, file.hunks)
        else:
            merge.conflicts.add_file(merge.path, file)

    def _has(self, *forms: ConflictForm) -> bool:
        return any(version.files(*forms) for version in self._versions)

    def _read_texts(self) -> Versions[bytes] | None:
        """Return the contents of base, ours and theirs, or None if one isn't readable text.

        A file that is missing from the base counts as empty there.
        """
        base, ours, theirs = self._entries.map(self._read_text)
        if self._entries.base is None:
            base = b""
        if base is None or ours is None or theirs is None or differ_in_encoding((ours, theirs)):
            return None
        return Versions(base=base, ours=ours, theirs=theirs)

    def _read_text(self, entry: TreeEntry | File | None) -> bytes | None:
        """Return a file's content, or None if it is missing, binary, a symlink or unreadable."""
        if entry is None or not entry.mode.is_file:
            return None
        blobs = self._merge.read([entry.oid])
        return None if blobs is None or is_binary(blobs[entry.oid]) else blobs[entry.oid]

    def _with_content(self, entry: TreeEntry | None, content: bytes) -> TreeEntry | None:
        return entry._replace(oid=self._merge.objects.put(content)) if entry else None


@dataclass(frozen=True, slots=True, order=True)
class _WholeFile:
    """An entire version of a file, used as one side of a conflict. A deletion is falsy.

    On a tie, the merge keeps the version that sorts last. `is_regular` is the first field so that a
    regular file wins over a symlink.
    """

    is_regular: bool = False
    oid: bytes = b""
    is_executable: bool = False
    questions: tuple[Question, ...] = ()
    file: File | None = field(default=None, compare=False)

    @classmethod
    def of(cls, entry: TreeEntry | None) -> _WholeFile:
        """Create an instance from a tree entry. None stands for a deleted file."""
        if entry is None:
            return _DELETED
        mode = entry.mode
        return cls(mode.is_file, entry.oid, mode is Mode.EXECUTABLE, file=File(mode, entry.oid))

    def __bool__(self) -> bool:
        return self.file is not None


_DELETED = _WholeFile()


def _whole_siblings(versions: Versions[OpenFile]) -> Versions[Siblings[_WholeFile]]:
    """Return the competing versions of a whole file that base, ours and theirs each keep.

    They are the file itself, its conflict copies, and "deleted" if a conflict proposes deleting it.
    """
    is_deleted_in_a_head = any(head.entry is None for head in versions.heads)

    def siblings(version: OpenFile) -> Siblings[_WholeFile]:
        now = _WholeFile.of(version.entry)
        if now and is_deleted_in_a_head:
            # Ann deletes a text, while a merge hides Bob's edit of it in a hunk. The text is
            # unchanged, but his edit still has to conflict with the deletion.
            now = replace(now, questions=tuple(sorted(version.questions)))
        hidden = set(map(_WholeFile.of, version.files(ConflictForm.COPY)))
        if version.deletions:
            hidden.add(_DELETED)
        return Siblings(now, frozenset({now, *hidden}), now) if hidden else Siblings(now)

    return versions.map(siblings)


def _sides_from_version(path: bytes, text: bytes, file: ConflictFile) -> Sides:
    """Return the conflicting lines or values listed in `file` that also occur in `text`."""
    if file.form is ConflictForm.VALUES:
        document = OpenDocument(path, text, file.format)
        values = {
            key: hunk
            for hunk in filter(hides_sides, file.hunks)
            if (content := document.content_at(hunk)) in hunk.contents
            for key in ValueSide.keys(hunk, content, document.addresses)
        }
        return Sides(values=values)
    listed = {line for hunk in file.hunks for side in hunk.contents for line in side.splitlines()}
    return Sides(lines=frozenset(line for line in text.splitlines() if line and line in listed))


def _moved_cards(
    addresses: Sequence[list[Json]], documents: Sequence[Addresses], rules: FileRules
) -> list[Json]:
    """Return the cards that some addresses start at, or lead through although they have moved."""
    cards = [address[0] for address in addresses if address and is_card(address[0])]
    for address in addresses:
        for card, *inside in card_addresses(address):
            at = address[: len(address) - len(inside)]
            found = [document.cards_fitting(card) for document in documents]
            old = [document.locate(at) for document in documents]
            moved = [own[0] for own, was in zip(found, old, strict=True) if own and own[0] != was]
            records = [was.value for was in old if isinstance(was.value, dict)]
            lists = (document.locate(at[:-1]) for document in documents)
            may_leave = all(rules.rule_for(path).moves for path, it in lists if it is not ABSENT)
            # Without a rule, a version must show it leave: each list may have its own "web", or 2.
            is_same = all(
                (may_leave and rules.rule_for(new.path[:-1]).moves)
                or any(is_same_card(record, new.value, ValueKeys()) for record in records)
                for new in moved
            )
            if moved and is_same and max(map(len, found)) == 1:
                cards.append(card)
    return cards


def _plain_ids(
    addresses: Sequence[list[Json]], documents: Sequence[Addresses], rules: FileRules
) -> Iterator[Json]:
    """Yield the cards that are only an id. Without the rule `moves`, such a value may be a tag."""
    for step in (step for address in addresses for step in address[-1:]):
        if isinstance(step, dict) and step.keys() == {"is"}:
            card: Json = {"card": step}
            found = (each for document in documents for each in document.cards_fitting(card))
            if all(rules.rule_for(path[:-1]).moves for path, _ in found):
                yield card


def _readdressed(hunks: Versions[list[ConflictHunk]]) -> list[ConflictHunk]:
    """Find conflicts that one head resolved, and the other still lists under a different id.

    A conflict's id depends on its address in the file, which can differ between merges. The
    conflict would then look new, and come back although it was resolved.
    """
    base, ours, theirs = hunks.map(
        lambda listed: {(neutral_address(hunk), frozenset(hunk.contents)): hunk for hunk in listed}
    )
    in_heads = ours | theirs
    # A virtual base shows [1, "tea", 2], and a head shows [1, "soup", 2] for the same conflict. The
    # shown item is the address, so the hunk would look new, and outlive its resolution.
    resolved = [in_heads[key] for key in base if (key in ours) != (key in theirs)]
    old_ids = {hunk.id for hunk in hunks.base}
    return [hunk for hunk in resolved if hunk.id not in old_ids]


def _sides_in(hunks: Iterable[ConflictHunk]) -> set[tuple[bytes, bytes]]:
    return {(hunk.address, side) for hunk in hunks for side in hunk.contents}


def _sorted(entries: Iterable[TreeEntry]) -> list[TreeEntry]:
    """Sort tree entries by name and content, so swapping ours and theirs changes nothing."""
    return sorted(entries, key=lambda entry: (entry.name, _WholeFile.of(entry)))
