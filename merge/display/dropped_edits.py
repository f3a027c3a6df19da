"""Name the edits of the other side that nobody disputes, but that the chosen side lacks.

In all `Versions` of this module, ours is the side that you take, and theirs the one you reject.

Idea.        Compare the versions as finely as their format allows: by values, by cells, or by
             lines. An edit is undisputed if the chosen side has left that part as it was.
Invariant.   The result is only shown to people. So rows may be paired by a guess that is too weak
             for a merge.
"""

import json
import re
from collections import Counter, defaultdict
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial
from itertools import chain
from operator import eq

from pyvcs.errors import InvalidDocument
from pyvcs.merge.display.missing_identity import best_field, is_about_renumbering
from pyvcs.merge.documents.check_quotes import with_spellings
from pyvcs.merge.documents.document import Document
from pyvcs.merge.documents.read_document import first_valid, formats_of
from pyvcs.merge.file.merge_document import sides_by_value
from pyvcs.merge.file.merged_file import FileConflict, SideCost
from pyvcs.merge.json.equality import ValueKeys, equal_values
from pyvcs.merge.json.items.match_items import ID_FIELDS, field_ids
from pyvcs.merge.json.merge_json import merge_values
from pyvcs.merge.json.pointer import join_pointer
from pyvcs.merge.json.value import ABSENT, Json, SideValue, all_values
from pyvcs.merge.json.value_conflict import take
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.json.walk import MergedValue
from pyvcs.merge.sequence.matching import matched_runs
from pyvcs.merge.sequence.merge_order import deleted_after_a_move
from pyvcs.merge.table.dialect import Cells
from pyvcs.merge.table.encodings import in_utf8
from pyvcs.merge.table.keyed_table import Column, KeyedTable, replaced_columns
from pyvcs.merge.table.take_apart import take_apart
from pyvcs.merge.text.lines import is_utf8
from pyvcs.merge.versions import Versions
lazy from pyvcs.merge.documents.load_yaml import load_yaml

type _Rows = Mapping[int, Cells]
"""Some rows of a table, by their index."""

_COMMENT_LINE = re.compile(rb"(?m)^[ \t]*+(?:#|//).*")
_ALIAS = re.compile(rb"[\s\[,]\*\w")
_WORD = re.compile(rb"[\w\x80-\xff]++")
_MAX_QUOTED = 40
"""How many characters of a row, line or item its name has."""
_MIN_REFORMATTED_LINES = 3
"""A person who adds quotes may also change a comment or two beside them."""


def in_one_encoding(texts: Versions[bytes]) -> Versions[bytes]:
    """Convert texts to UTF-8. If nothing shows the code page of one, we assume Latin-1."""

    def from_utf16(text: bytes) -> bytes:
        is_utf16 = json.detect_encoding(text) == "utf-16"
        return text.decode("utf-16", "replace").encode() if is_utf16 else text

    converted = in_utf8(texts.map(from_utf16))
    return converted.map(lambda text: text if is_utf8(text) else text.decode("latin-1").encode())


def dropped_lines(texts: Versions[bytes]) -> list[str]:
    r"""Name the lines that only theirs has changed, and those that it has added.

    >>> dropped_lines(Versions(b"a\nb\n", b"x\nb\n", b"y\nB\nc\n"))
    ['the change of the line "b"', 'the new line "c"']
    """
    base, ours, theirs = texts.map(lambda text: Counter(map(bytes.strip, text.splitlines())))
    removed = base - theirs
    names = [f"the change of the line {_quoted(line)}" for line in removed - (base - ours) if line]
    new = _without_successors([*(theirs - base).elements()], removed)
    return names + [f"the new line {_quoted(line)}" for line in new if line and line not in ours]


def _without_successors(added: Sequence[bytes], removed: Counter[bytes]) -> list[bytes]:
    """Leave out an added line for each removed one: one with its rarest word, or else the first."""
    left = dict(enumerate(added))
    with_word: defaultdict[bytes, set[int]] = defaultdict(set)
    for index, line in left.items():
        for word in _WORD.findall(line):
            with_word[word].add(index)
    unpaired = 0
    for line in removed.elements():
        similar = min(filter(None, map(with_word.get, _WORD.findall(line))), key=len, default=None)
        if similar is None:
            unpaired += 1
            continue
        index = similar.pop()
        for word in _WORD.findall(left.pop(index)):
            with_word[word].discard(index)
    return [*left.values()][unpaired:]


def dropped_from_document(
    name: str,
    texts: Versions[bytes],
    rules: FileRules,
    originals: Iterable[bytes],
    conflicts: Versions[bytes],
) -> list[str]:
    """Name the dropped values of a document in the format `name`, given the lines in `conflicts`.

    A side may have a typo, or lines that don't fit those that have merged. Then only lines can be
    named. If none of the `texts` or `originals` is valid, it is a text such as a template.
    """
    renumbered: list[str] = []
    respelled: set[str] = set()
    with suppress(InvalidDocument):
        documents, wanted = sides_by_value(name, texts, rules)
        merged = _merged(documents.map(lambda document: document.value), rules)
        for conflict in merged.conflicts:
            renumbered += dropped_records(FileConflict.of(conflict, merged.value), rules).dropped
        # Loaded data doesn't show a dispute about quotes, zeros or dotted keys.
        is_complete = equal_values(documents.ours.value, wanted.ours)
        if name != "yaml" or not _has_respelled_in_passing(documents, rules, conflicts):
            if is_complete:
                return renumbered
            respelled = _respelled(documents, rules)
    base, ours, theirs = values = texts.map(partial(_loaded, name))
    if base is not ABSENT and ours is not ABSENT and theirs is not ABSENT:
        with suppress(InvalidDocument):
            names = _dropped_values(Versions(base, ours, theirs), rules)
            return [each for each in names if each not in respelled] + renumbered
    loaded = chain(values, map(partial(_loaded, name), originals))
    return [] if all(each is ABSENT for each in loaded) else _dropped_from_invalid(texts, values)


def _dropped_from_invalid(texts: Versions[bytes], values: Versions[SideValue]) -> list[str]:
    """Name the dropped lines of a document whose invalid versions have no `values`."""
    lines = texts.map(partial(_COMMENT_LINE.sub, b""))
    if b"\n" not in lines.base.strip():  # In minified JSON, any two edits would dispute each other.
        lines = lines.map(lambda text: text.replace(b",", b"\n"))
    if values.base is not ABSENT and values.theirs is not ABSENT:
        is_unchanged = equal_values(values.base, values.theirs)
    else:  # A deleted line may change no value, as when it repeated what an alias provides.
        only_deletes = set(lines.theirs.splitlines()) <= set(lines.base.splitlines())
        is_unchanged = only_deletes and _ALIAS.search(lines.base) is not None
    return [] if is_unchanged else dropped_lines(lines)


def dropped_records(conflict: FileConflict, rules: FileRules) -> SideCost:
    """Name what ours lacks if a conflict is about renumbered records, and a field to tell them by.

    Their numbers mean nothing, so two new records with one number don't dispute each other.
    """
    if not is_about_renumbering(conflict, rules):
        return SideCost([], {})
    pointer, keys = conflict.pointer or "", ValueKeys()
    lists = Versions(conflict.base, conflict.ours, conflict.theirs)
    field = best_field(lists)

    def without_number(record: Json) -> Json:
        if not isinstance(record, dict):
            return record
        number = next(filter(record.__contains__, ID_FIELDS), None)
        return {key: value for key, value in record.items() if key != number}

    def matchable(records: list[Json]) -> Json:
        if field is None:
            return list(map(without_number, records))
        return dict(zip(map(str, field_ids(records, field, keys)), records, strict=True))

    matched = lists.map(matchable)
    if field is None and _loose_parts(matched.ours, keys) == _loose_parts(matched.theirs, keys):
        return SideCost([], {})  # The columns of a board only look renumbered: no card is lost.
    names = _dropped_values(matched, FileRules(), pointer)
    return SideCost(names, {pointer: (field,)} if field else {})


def _loose_parts(records: Json, keys: ValueKeys) -> Counter[Hashable]:
    """Count the items in the lists of some records, whichever has them, and the rest of each."""
    assert isinstance(records, list)
    parts: list[Json] = []
    for record in records:
        members = record if isinstance(record, dict) else {"": record}
        parts += (item for value in members.values() if isinstance(value, list) for item in value)
        rest: Json = {key: value for key, value in members.items() if not isinstance(value, list)}
        if rest:
            parts.append(rest)
    return Counter(map(keys.of, parts))


def _respelled(documents: Versions[Document], rules: FileRules) -> set[str]:
    """Name the changes of ours that only concern quotes or zeros, as from `NO` to `"NO"`."""
    base, ours, _ = with_spellings(documents, rules)
    plain = _differences("", documents.base.value, documents.ours.value)
    return set(_differences("", base, ours)).difference(plain)


def _has_respelled_in_passing(
    documents: Versions[Document], rules: FileRules, conflicts: Versions[bytes]
) -> bool:
    """Return whether ours has changed many more lines in conflict than values.

    Then a program has written them, and its `1.5` for `1.50`, or `y` for `"y"`, disputes nothing.
    """
    base, ours, _ = with_spellings(documents, rules)
    old, new = conflicts.base.splitlines(), conflicts.ours.splitlines()
    kept = sum(length for _, _, length in matched_runs(old, new))
    changed_values = len(list(_differences("", base, ours)))
    return max(len(old), len(new)) - kept - changed_values >= _MIN_REFORMATTED_LINES


def _loaded(name: str, text: bytes) -> SideValue:
    """Return the data that a program gets, if any. An alias is the value of its anchor."""
    with suppress(InvalidDocument):
        document = first_valid(formats_of(name, lenient=True), lambda form: form.read(text))
        if name != "yaml":
            return document.value
        return load_yaml(document.text)
    return ABSENT


def _merged(values: Versions[Json], rules: FileRules) -> MergedValue:
    return merge_values(base=values.base, ours=values.ours, theirs=values.theirs, rules=rules)


def _dropped_values(values: Versions[Json], rules: FileRules, pointer: str = "") -> list[str]:
    """Name what a merge by value would add to ours, if ours won all its conflicts."""
    merged = _merged(values, rules)
    wanted = take(merged.value, [(conflict, conflict.sides[0]) for conflict in merged.conflicts])
    return list(_differences(pointer, values.ours, wanted))


def _differences(pointer: str, own: SideValue, wanted: SideValue) -> Iterator[str]:
    if isinstance(own, dict) and isinstance(wanted, dict):
        for key in own | wanted:
            inner = pointer + join_pointer([key.partition("\0")[0]])  # A repeated key has a number.
            yield from _differences(inner, own.get(key, ABSENT), wanted.get(key, ABSENT))
    elif isinstance(own, list) and isinstance(wanted, list):
        yield from _differences_of_lists(pointer, own, wanted)
    elif own is ABSENT:
        yield f"the new key {pointer}"
    elif wanted is ABSENT:
        yield f"the deletion of {pointer}"
    elif not equal_values(own, wanted):
        yield f"the change of {pointer or 'the document'}"


def _differences_of_lists(pointer: str, own: list[Json], wanted: list[Json]) -> Iterator[str]:
    keys = ValueKeys()
    in_own, in_wanted = set(map(keys.of, own)), set(map(keys.of, wanted))
    removed = [index for index, item in enumerate(own) if keys.of(item) not in in_wanted]
    added = [item for item in wanted if keys.of(item) not in in_own]
    if len(removed) == len(added):
        for index, item in zip(removed, added, strict=True):
            yield from _differences(f"{pointer}/{index}", own[index], item)
        return
    what = "the new item" if not removed else "the change of the item"
    if not added:
        what, added = "the deletion of the item", [own[index] for index in removed]
    for item in added:
        label = next((each for each in all_values(item) if isinstance(each, str)), str(item))
        yield f"{what} {_quoted(label.encode(errors='replace'))} in {pointer or 'the list'}"


def dropped_from_table(texts: Versions[bytes], key: Sequence[str] = ()) -> list[str]:
    r"""Name the dropped columns, rows and cells of a table.

    >>> texts = Versions(b"ash,1\nelm,1\n", b"ash,2\nelm,1\n", b"ash,3\nelm,4\n")
    >>> dropped_from_table(texts.map(lambda rows: b"tree,n\n" + rows), ["tree"])
    ['the cell "n" of the row "elm,4"']
    """
    if texts.base == texts.theirs:
        return []
    try:
        tables = take_apart(texts, key).tables.map(KeyedTable)
        for table in tables:
            table.check_line_endings()
    except InvalidDocument:
        return dropped_lines(texts)
    old = tables.base
    own, other = (_columns_by_old_name(old, side) for side in tables.heads)
    shared = [column for column in old.columns if column in own and column in other]
    names = [
        f"the column {_quoted(column[0])}"
        for old_name, column in other.items()
        if column not in (*old.columns, *tables.ours.columns)
        and own.get(old_name, old_name) == old_name
    ]
    rows = Versions(
        _cells(old, shared),
        _cells(tables.ours, [own[column] for column in shared]),
        _cells(tables.theirs, [other[column] for column in shared]),
    )
    if len({table.dialect.delimiter for table in tables}) > 1:  # The decimal mark changes with it.
        rows = rows.map(_with_decimal_points)
    key_indexes = [
        index for index, (name, _) in enumerate(shared) if name.decode(errors="replace") in key
    ]
    in_ours, in_theirs = (_pair(rows.base, side, key_indexes) for side in rows.heads)
    orders = (sorted(pairs, key=pairs.__getitem__) for pairs in (in_ours, in_theirs))
    moved = deleted_after_a_move([rows.base, *orders])
    for index, our_index in in_ours.items():
        before, ours = rows.base[index], rows.ours[our_index]
        if index not in in_theirs:
            if ours == before and index not in moved:
                names.append(f"the deletion of the row {_quoted(old.body[index])}")
            continue
        row = _quoted(tables.theirs.body[in_theirs[index]])
        cells = zip(shared, before, ours, rows.theirs[in_theirs[index]], strict=True)
        names += (
            f"the cell {_quoted(column[0])} of the row {row}"
            for column, old_cell, our_cell, their_cell in cells
            if our_cell == old_cell != their_cell
        )
    their_new = _without(rows.theirs, in_theirs.values())
    rivals = _pair(their_new, _without(rows.ours, in_ours.values()), key_indexes)
    new = _without(their_new, rivals)
    return names + [f"the new row {_quoted(tables.theirs.body[index])}" for index in new]


def _columns_by_old_name(old: KeyedTable, side: KeyedTable) -> dict[Column, Column]:
    """Return the columns of a side. One that stands in place of an old column has that name."""
    renamed = {side.columns[index]: column for index, column in replaced_columns(old, side)}
    return {renamed.get(column, column): column for column in side.columns}


def _cells(table: KeyedTable, columns: Sequence[Column]) -> _Rows:
    rows = enumerate(table.body)
    return {index: table.values(row, columns) for index, row in rows if bytes.strip(row)}


def _with_decimal_points(rows: _Rows) -> _Rows:
    return {index: tuple(cell.replace(b",", b".") for cell in row) for index, row in rows.items()}


def _without(rows: _Rows, indexes: Iterable[int]) -> _Rows:
    return {index: rows[index] for index in sorted(rows.keys() - indexes)}


def _pair(old: _Rows, new: _Rows, key: Sequence[int]) -> dict[int, int]:
    """Return the index in `new` for each `old` row that seems to live on there.

    We pair equal rows, then renumbered ones, then those with the same `key`, and then those that
    share a cell and are at least half equal. Without a key, the first cell is the last resort.
    """
    pairs: dict[int, int] = {}
    every_column = range(max(map(len, old.values()), default=0))
    beside_key = [column for column in every_column if column not in key]
    attempts: list[tuple[Sequence[int], float]] = [(every_column, 1), (beside_key, 0.6), (key, 0)]
    attempts += [([column], 0.5) for column in every_column]
    attempts.append((key or every_column[:1], 0))
    for columns, min_share in attempts:
        if not (columns and old and new):
            continue
        waiting: dict[Cells, list[int]] = {}
        for index in reversed(list(new)):
            waiting.setdefault(tuple(new[index][n] for n in columns), []).append(index)
        for index, row in old.items():
            found = waiting.get(tuple(row[n] for n in columns))
            if found and sum(map(eq, row, new[found[-1]])) >= min_share * len(row):
                pairs[index] = found.pop()
        old, new = _without(old, pairs), _without(new, pairs.values())
    return dict(sorted(pairs.items()))


def _quoted(content: bytes) -> str:
    text = content.decode(errors="replace").strip()
    short = text if len(text) <= _MAX_QUOTED else text[:_MAX_QUOTED] + "..."
    return json.dumps(short, ensure_ascii=False)
