"""Compute the content of a document or table without one change that a commit has made.

Values that a rule links (`whole`, `together`, `register`) are undone together. Otherwise, undoing
the amount of a bill could leave it approved, which is a state that nobody has written.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from typing import Any, NamedTuple

from pyvcs.errors import CannotWrite, PathUnknown, Refused
from pyvcs.merge.documents.document import replace_value
from pyvcs.merge.documents.json_file import plain_value
from pyvcs.merge.documents.read_document import parse_document
from pyvcs.merge.file_format import format_of
from pyvcs.merge.json.equality import equal_values
from pyvcs.merge.json.json_diff import compare_json, with_old_position
from pyvcs.merge.json.json_patch import PatchOperation
from pyvcs.merge.json.pointer import join_pointer, resolve_pointer, set_pointer, split_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue
from pyvcs.merge.json.value_rules import FileRules, Path
from pyvcs.merge.rules.rules import rules_for_path
from pyvcs.merge.table.named_rows import Address
from pyvcs.merge.tree.side import rules_in
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import file_at
from pyvcs.paths.path_text import in_quotes, printable
from pyvcs.queries.blame_search import FileVersion, FileVersions
from pyvcs.queries.diff import diff_commits, with_renames
from pyvcs.queries.document_values import DocumentValues
from pyvcs.queries.table_values import TableValues
from pyvcs.queries.value_history import ValueChange, Values
from pyvcs.replica import Replica


class Restored(NamedTuple):
    """The content of a file, and the pointers of the values that were undone in it.

    The pointer of an item that was removed or moved says so in its last step, because its index
    belongs to another item in the commit.
    """

    content: bytes
    pointers: list[str]


def without_change(replica: Replica, change: ValueChange, parent: Oid | None, tip: Oid) -> Restored:
    """Return the file in the commit of a change, with that value as in `parent`.

    The rules of `tip` say which values are linked. Raises PathUnknown if the commit made no such
    change; in another commit, the same index may mean another record. Raises Refused if the value
    can't be restored alone, like a cell of a deleted row.
    """
    commit, path = change.commit, change.path
    versions = FileVersions(replica)
    earlier = None if parent is None else versions.before(parent, commit, path)
    rules = current_rules(replica, commit, path, tip)
    if format_of(path) == "table":
        return _in_table(versions, change, earlier, rules)
    # `history` knows records by the latest rules, and `changes` by those of the commit.
    for rules_from in (tip, commit):
        values = DocumentValues(versions, commit, path, rules_from=rules_from)
        operation = _removal_or_move(values, change, earlier)
        if operation or _is_made(values, change, earlier):
            return _in_document(versions, _Document(values, earlier), change, operation, rules)
    raise _not_made(change)


def current_rules(replica: Replica, commit: Oid, path: bytes, tip: Oid) -> FileRules:
    """Return the rules that `tip` has for a file of `commit`, which may have been renamed since."""
    tree = replica.history.graph.tree(tip)
    if file_at(replica.store, tree, path) is None:
        files = with_renames(diff_commits(replica, commit, tip))
        path = next((file.path for file in files if file.source == path), path)
    return rules_for_path(rules_in(replica.store, tree), path)


def _is_made(values: Values[Any], change: ValueChange, earlier: FileVersion | None) -> bool:
    """Return whether the value at the pointer of a change was changed in just that way."""
    position = values.position(change.pointer)
    old = _old_position(values, earlier, position)
    before = ABSENT if old is None else values.value(*old)
    after = values.value(values.newest, position)
    is_meant = [*map(plain_value, (before, after))] == [change.before, change.after]
    return is_meant and not equal_values(before, after)


def _old_position(
    values: Values[Any], earlier: FileVersion | None, position: object
) -> tuple[FileVersion, Any] | None:
    """Return where a value of the newest version was before, or None if it is new."""
    if earlier is None:
        return None
    found = values.follow(earlier, values.newest, position)
    return None if found is None or values.value(earlier, found) is ABSENT else (earlier, found)


def _in_table(
    versions: FileVersions, change: ValueChange, earlier: FileVersion | None, rules: FileRules
) -> Restored:
    # The history that had this change may have guessed another key.
    key = [*change.records[0]] if change.records else []
    values = TableValues(versions, change.commit, change.path, key)
    if not _is_made(values, change, earlier):
        raise _not_made(change)
    file, position = values.newest, values.position(change.pointer)
    if rules.has_whole_rows and isinstance(position, Address):
        position = Address(position.line)
    content = values.restored(file, position, _old_position(values, earlier, position))
    if content is None:
        raise _not_alone(change)
    return Restored(content, [values.pointer(file, position)])


class _Document(NamedTuple):
    """A document in a commit, and its version in the parent."""

    values: DocumentValues
    earlier: FileVersion | None

    @property
    def new(self) -> Json:
        """The value in the commit."""
        value = self.values.value(self.values.newest, "")
        assert value is not ABSENT
        return value

    def old_at(self, pointer: str) -> SideValue:
        """Return what the value at a pointer of the commit was in the parent."""
        old = _old_position(self.values, self.earlier, pointer)
        return ABSENT if old is None else self.values.value(*old)


def _removal_or_move(
    values: DocumentValues, change: ValueChange, earlier: FileVersion | None
) -> PatchOperation | None:
    """Return the operation of a change that has moved a value, or removed it from a list."""
    is_in_list = isinstance(values.value(values.newest, _parent_of(change.pointer)), list)
    if earlier is None or change.after is not ABSENT or not (change.source or is_in_list):
        return None
    old, new = (values.value(file, "") for file in (earlier, values.newest))
    for each in compare_json(old, new, values.rules):
        operation = each.operation
        found = operation.path, operation.source, operation.value, plain_value(each.before)
        is_same_item = (
            not (each.item and change.records) or plain_value(each.item) in change.records
        )
        if is_same_item and found == (change.pointer, change.source, ABSENT, change.before):
            return operation
    return None


def _in_document(
    versions: FileVersions,
    document: _Document,
    change: ValueChange,
    operation: PatchOperation | None,
    rules: FileRules,
) -> Restored:
    file = document.values.newest
    parsed = parse_document(file.path, versions.read(file))
    models = [versions.read(document.earlier)] if document.earlier else []
    try:
        value, pointers = _undo(document, change, operation, rules)
        return Restored(replace_value(parsed, value, like=models).content, pointers)
    except KeyError, CannotWrite:
        raise _not_alone(change) from None


def _undo(
    document: _Document, change: ValueChange, operation: PatchOperation | None, rules: FileRules
) -> tuple[Json, list[str]]:
    """Return a document without a change, and what was undone. Raises KeyError if it can't."""
    new = document.new
    paths = [tuple(split_pointer(each)) for each in (change.pointer, change.source) if each]
    if linked := [each for path in paths for each in _linked_paths(path, rules)]:
        wanted = {*linked, *map(rules.loaded_path, paths)}  # A renamed key has two paths.
        olds = dict(_old_values(document, (), document.old_at(""), wanted, rules))
        for pointer, old in olds.items():
            new = set_pointer(new, pointer, old)
        return new, list(olds)
    if operation is None:
        return set_pointer(new, change.pointer, document.old_at(change.pointer)), [change.pointer]
    around = _parent_of(change.pointer)
    before, after = document.old_at(around), resolve_pointer(new, around)
    restored = with_old_position(before, after, operation, document.values.rules)
    how = f"moved from {split_pointer(change.source)[-1]}" if change.source else "removed"
    return set_pointer(new, around, restored), [f"{change.pointer} ({how})"]


def _linked_paths(path: Path, rules: FileRules) -> list[Path]:
    """Return the loaded paths of the values that can only change together with the one at `path`.

    In TOML, a rule may be about a table that has no pointer of its own, like `a` in `[a.b]`.
    """
    loaded = rules.loaded_path(path)
    spelled = {rules.loaded_path(path[:depth]): path[:depth] for depth in range(len(path))}
    for depth, key in enumerate(loaded):
        around = loaded[:depth]
        rule = rules.rule_for(spelled.get(around, around))
        if rule.whole or rule.name == "register":
            return [around]
        if any(key in group for group in rule.together):
            return [(*around, each) for each in _linked({str(key)}, rule.together)]
    return []


def _linked(keys: set[str], groups: Collection[tuple[str, ...]]) -> set[str]:
    """Return some keys, and all that are linked to them, also through other groups."""
    more = keys.union(*(group for group in groups if keys.intersection(group)))
    return keys if more == keys else _linked(more, groups)


def _old_values(
    document: _Document, path: Path, old: SideValue, wanted: set[Path], rules: FileRules
) -> Iterator[tuple[str, SideValue]]:
    """Yield the pointers and old values of what has changed at the `wanted` paths below `path`."""
    pointer, loaded = join_pointer(path), rules.loaded_path(path)
    new = resolve_pointer(document.new, pointer)
    if any(loaded[: len(each)] == each for each in wanted):
        if not equal_values(old, new):
            yield pointer, old
    elif isinstance(new, dict) and any(each[: len(loaded)] == loaded for each in wanted):
        members = old if isinstance(old, dict) else {}
        for key in members | new:
            yield from _old_values(document, (*path, key), members.get(key, ABSENT), wanted, rules)
    elif isinstance(new, list):
        for index in {each[len(loaded)] for each in wanted if each[: len(loaded)] == loaded}:
            item = (*path, index)
            yield from _old_values(
                document, item, document.old_at(join_pointer(item)), wanted, rules
            )


def _parent_of(pointer: str) -> str:
    return pointer.rpartition("/")[0]


def _where(change: ValueChange) -> str:
    return f"{in_quotes(change.path)} at {printable(change.pointer)}"


def _not_made(change: ValueChange) -> PathUnknown:
    return PathUnknown(
        f"{change.commit.short()} didn't make this change of {_where(change)}",
        python="pass a commit and its change as `history` or `changes` returns them",
    )


def _not_alone(change: ValueChange) -> Refused:
    return Refused(
        f"the change of {_where(change)} can't be reverted alone",
        python="revert the change of the value around it, or pass the file in `paths`",
    )
