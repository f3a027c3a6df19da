"""What a merge has assumed where it might have asked.

Assumptions are never stored, and recording one changes no result. display/assumption_text.py puts
them into words.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Literal, TypeAlias

AssumptionKind: TypeAlias = Literal[
    "entry-without-new-field",
    "entry-with-removed-field",
    "independent-cells",
    "same-record-by-values",
    "independent-column",
    "value-in-deleted-column",
    "value-in-deleted-row",
    "same-record-by-id",
    "same-record-by-lines",
    "merged-by-lines",
    "moved-items",
    "independent-neighbours",
    "independent-replacements",
    "order-of-new-items",
    "order-of-new-rows",
]


@dataclass(frozen=True, slots=True)
class Assumption:
    """Something that a merge took to be true, although the three versions don't prove it.

    Most assumptions are right. If one is wrong, so is the result. With the rule `strict`, you get
    a conflict instead. `kind` says what happened, and what the merge assumed:

    - "order-of-new-items": both sides added items at one position of a list. All of them are
      wanted, and their order doesn't matter.
    - "order-of-new-rows": the same, for the rows of a table.
    - "entry-without-new-field": one side gave a field to several entries of a list, map or table,
      so that all have it, and the other added an entry without it. That entry doesn't need it.
    - "entry-with-removed-field": the same, for a field that one side took from all entries of a
      document.
    - "same-record-by-id": both sides changed a record, and a field such as `id` or `name`
      identifies it, although no rule says so.
    - "same-record-by-values": both sides changed a record that has no such field. Its other values
      show that it is still the same record.
    - "same-record-by-lines": the same, but a merge by lines, as in git, gives the very same file.
    - "independent-neighbours": one side removed or replaced a string in a list, and the other made
      a change next to it. Both changes are wanted.
    - "independent-replacements": both sides removed the same item from a list that keeps all
      additions, and each added a new one. Both new items are wanted.
    - "moved-items": one side moved items of a list, although its change can be read in another way.
    - "independent-cells": the sides changed different cells of a row, in a table without a declared
      key. The changes fit together.
    - "independent-column": one side added a column to a table, and the other changed a row. Its
      value in the new column still fits.
    - "value-in-deleted-row", "value-in-deleted-column": one side wrote a value, and the other
      deleted its row, or its column. The value is not needed.
    - "merged-by-lines": the changes conflict as values, but are in different lines, and fit
      together.

    Commands don't print "order-of-new-rows", "same-record-by-id" and "same-record-by-lines", which
    are very common. Later releases may add kinds.

    The other fields give the place in the result, and are None where they don't apply. `pointer` is
    a JSON pointer to an item or key of a document, or to its list if the item is gone. `row` counts
    the rows of a table from 1, including its header; a deleted row has no number. `column` is the
    name of a column, or of an entry's field. `path` is the file, in a merge of commits. If more
    than two commits are merged, the third can shift a row or an index. `label` is for people: the
    key of a row as `diff` prints it, and for "independent-cells", the columns that changed.

    >>> from pyvcs.merge import merge_json
    >>> merged = merge_json(base=["log"], ours=["log", "deny"], theirs=["log", "allow"])
    >>> merged.value, [(each.kind, each.pointer) for each in merged.assumed]
    (['log', 'deny', 'allow'], [('order-of-new-items', '/1')])
    """

    kind: AssumptionKind
    pointer: str | None = None
    row: int | None = None
    column: str | None = None
    path: str | None = None
    label: str | None = field(default=None, compare=False)
