"""Select the changes at some pointers in several files. Each command with `--pointer` does that."""

from collections.abc import Callable, Collection, Iterable, Sequence

from pyvcs.errors import InvalidDocument, PathUnknown, Usage
from pyvcs.merge.file_format import MAX_MERGE_BYTES, format_of
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.rules.rules import declared_key
from pyvcs.merge.values.compare import Selection, compare
from pyvcs.merge.values.selector import Selector, literal
from pyvcs.paths.path_text import in_quotes, path_argument, printable, some_of
from pyvcs.queries.diff import FileDiff
lazy from pyvcs.merge.table.keyed_table import KeyedTable
lazy from pyvcs.merge.table.named_rows import key_of_table
lazy from pyvcs.queries.pointer_hints import nothing_in_table


def select_values(
    files: Iterable[FileDiff],
    pointers: Sequence[str],
    named: Collection[bytes],
    *,
    rules: Callable[[FileDiff], FileRules] = FileDiff.rules,
    check: Callable[[bytes, bytes], None] | None = None,
    warn: Callable[[str], None] | None = None,
    is_reversed: bool = False,
) -> dict[bytes, Selection]:
    """Return the changes at `pointers`, by path. With `is_reversed`, from new to old.

    A file that is no document or table is skipped, unless it is `named`. Raises PathUnknown if a
    pointer fits none of the other files, and InvalidDocument if one can't be read. `check` gets
    each path and its new content first. `warn` is told of the records that are left out.
    """
    for pointer in pointers:  # Even if no file has changed, it has to be a pointer.
        Selector.parse(pointer)
    selections, by_path = {}, {}
    for file in files:
        if file.path in named or _has_values(file):
            if max(file.size_before, file.size_after) > MAX_MERGE_BYTES:
                problem = f"{in_quotes(file.path)} is over {MAX_MERGE_BYTES >> 20} MiB"
                raise InvalidDocument(problem, hint="a pointer needs a smaller file, so split it")
            old, new = file.old() if file.before else None, file.new() if file.after else None
            if check:
                check(file.path, new or b"")
            if is_reversed:
                old, new = new, old
            versions = compare(
                file.path, old, new, rules(file), selected=pointers, is_reversed=is_reversed
            )
            selections[file.path] = selection = Selection(file.path, versions, pointers)
            by_path[file.path] = file
            if warn and (left := [*dict.fromkeys(map(literal, selection.left_out))]):
                records = f"new or deleted records of {in_quotes(file.path)}"
                warn(f"left out {records}: {printable(some_of(left))}; select each with --pointer")
    for pointer in pointers:
        if selections and all(pointer in each.unfit for each in selections.values()):
            file = by_path[min(selections)]
            raise _nothing_at(file, pointer, rules(file))
    return {path: selection for path, selection in selections.items() if selection.changes}


def nothing_in_document(path: bytes, pointer: str) -> PathUnknown:
    """Return the error for a pointer that fits nothing in a document."""
    return PathUnknown(
        f"{in_quotes(path)} has nothing at {printable(pointer)}",
        hint=f"`pyvcs blame {path_argument(path)} --pointer ''` lists all pointers",
        python="`blame` lists all pointers",
    )


def _nothing_at(file: FileDiff, pointer: str, rules: FileRules) -> PathUnknown:
    if format_of(file.path) != "table":
        return nothing_in_document(file.path, pointer)
    declared = declared_key(file.path, rules)
    table = KeyedTable(file.new() or file.old(), header_with=declared)
    return nothing_in_table(file.path, pointer, table, key_of_table(table, declared).columns)


def _has_values(file: FileDiff) -> bool:
    is_regular = all(side.mode.is_file for side in (file.before, file.after) if side)
    return is_regular and format_of(file.path) not in (None, "union")


def in_both_versions(files: Iterable[FileDiff], named: Collection[bytes]) -> list[FileDiff]:
    """Return the files that are neither new nor deleted. Raises Usage if a `named` one is."""
    kept = []
    for file in files:
        if file.before and file.after and file.before.mode.is_file and file.after.mode.is_file:
            kept.append(file)
        elif file.path in named:
            raise Usage(
                f"only one version has the file {in_quotes(file.path)}, so you can't select a part",
                hint="leave out --pointer",
                python="leave out the pointer",
            )
    return kept
