"""What a merge has assumed where it might have asked.

Assumptions are never stored, and recording one changes no result.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Literal

type AssumptionKind = Literal[
    "entry-without-new-field",
    "entry-with-removed-field",
    "independent-cells",
    "same-record-by-values",
    "independent-column",
    "respelled-number",
    "same-record-by-id",
    "same-record-by-lines",
    "merged-by-lines",
    "moved-items",
    "independent-neighbours",
    "independent-replacements",
    "order-of-new-items",
    "order-of-new-rows",
]

_SAME_RECORD = (
    "both sides changed the record at {place};"
    " assumed that it is still the same one, and combined the changes"
)
SENTENCES: dict[AssumptionKind, str] = {
    "entry-without-new-field": (
        "one side added {place} without {column}, which all entries of the other side now have;"
        " assumed that it is not needed there"
    ),
    "entry-with-removed-field": (
        "one side added {place} with {column}, which no entry of the other side has any more;"
        " assumed that it is still wanted there"
    ),
    "independent-cells": (
        "the two sides changed different cells of {place}; assumed that the changes fit together"
    ),
    "independent-column": (
        "one side added column {column}, and the other changed {place};"
        " assumed that the new values still fit"
    ),
    "respelled-number": (
        "one side left out the final zeros of a number in column {column} of {place},"
        " and the other wrote something else there; assumed that these zeros mean nothing"
    ),
    "same-record-by-values": _SAME_RECORD,
    "merged-by-lines": (
        "both sides changed {place}, and one may have renamed or moved it;"
        " assumed that the other's edit still belongs there"
    ),
    "independent-neighbours": (
        "one side removed or replaced a list item, and the other changed the list next to it,"
        " at {place}; assumed that you want both changes"
    ),
    "independent-replacements": (
        "both sides replaced the same list item, at {place}; assumed that you want both new items"
    ),
    "moved-items": (
        "one side moved a list item, at {place};"
        " assumed that the other side's changes fit the new order"
    ),
    "order-of-new-items": (
        "both sides added items to {place}; assumed that you want all of them, in any order"
    ),
    "order-of-new-rows": (
        "both sides added rows at {place}; assumed that you want all of them, in any order"
    ),
    "same-record-by-id": _SAME_RECORD,
    "same-record-by-lines": _SAME_RECORD,
}
"""What each kind says, the riskiest first: what the sides did, where, and what the merge assumed.

Someone who has never read the documentation should be able to open the file there, and check it."""

_IN_TABLES: dict[AssumptionKind, str] = {
    "entry-without-new-field": (
        "one side added {place}, and the other added column {column} and filled it in every row;"
        " assumed that the new row needs no value there"
    ),
    "moved-items": (
        "both sides moved rows or columns, or one deleted what the other moved;"
        " assumed that their order doesn't matter"
    ),
}

_CONTROL = re.compile(r"[\x00-\x1f\x7f-\x9f\ud800-\udfff]")
"""A key with one of these could forge a line of a log, or be impossible to encode."""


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
      In a document, that is a conflict, unless the field is always empty, or the document is live.
    - "entry-with-removed-field": one side removed a field from all entries in a live document, and
      the other added an entry with it. That entry may keep it.
    - "same-record-by-id": both sides changed a record, and a field such as `id` or `name`
      identifies it, although no rule says so. Or it is the only document of a YAML file.
    - "same-record-by-values": both sides changed a record that has no such field. Its other values
      show that it is still the same record.
    - "same-record-by-lines": the same, but a merge by lines, as in git, gives the very same file.
    - "independent-neighbours": one side removed or replaced a string in a list, and the other made
      a change next to it. Both changes are wanted.
    - "independent-replacements": both sides removed the same item from a list that keeps all
      additions, and each added a new one. Both new items are wanted.
    - "moved-items": one side moved items of a list, although its change can be read in another way.
      Or it sorted or swapped items, of which the other side deleted one.
    - "independent-cells": the sides changed different cells of a row, in a table without a declared
      key. The changes fit together.
    - "independent-column": one side added a column to a table, and the other changed a row. Its
      value in the new column still fits.
    - "respelled-number": one side saved a column without zeros, as 7.5 for 7.50, and the other
      changed such a number, or added the same row. The zeros mean nothing, so one number stays.
    - "merged-by-lines": the changes conflict as values, but are in different lines, and fit
      together.

    Commands don't print "order-of-new-rows", "same-record-by-id" and "same-record-by-lines", which
    are very common. Later releases may add kinds.

    The other fields give the location in the result, and are None where they don't apply. `pointer`
    is a JSON pointer to an item or key of a document, or to its list if the item is gone. `row`
    counts the rows of a table from 1, including its header; a deleted row has no number. `column`
    is the name of a column, or of an entry's field. `path` is the file, in a merge of commits. If
    more than two commits are merged, the third can shift a row or an index. `label` is for people:
    the key of a row as `diff` prints it, and for "independent-cells", the columns that changed.

    >>> from pyvcs.merge import merge_json
    >>> merged = merge_json(base=["log"], ours=["log", "deny"], theirs=["log", "allow"])
    >>> merged.value, [(each.kind, each.pointer) for each in merged.assumed]
    (['log', 'deny', 'allow'], [('order-of-new-items', '/1')])

    `str` gives the sentence that commands print, without the file. Its words may change.

    >>> str(merged.assumed[0]).partition(";")[0]
    'both sides added items to the top-level list (at index 1)'
    """

    kind: AssumptionKind
    pointer: str | None = None
    row: int | None = None
    column: str | None = None
    path: str | None = None
    label: str | None = field(default=None, compare=False)

    def __str__(self) -> str:
        return sentence([self])


def sentence(alike: Sequence[Assumption]) -> str:
    """Describe assumptions that differ only in their places."""
    place = " and ".join(map(_place, alike))
    first = alike[0]
    sentences = SENTENCES | _IN_TABLES if first.pointer is None else SENTENCES
    return sentences[first.kind].format(place=place, column=repr(first.column))


def _place(assumption: Assumption) -> str:
    """Return a place such as `/rules/1` or `row 3`, on one line."""
    place = f"row {assumption.row}" if assumption.row else assumption.pointer or "the top level"
    if assumption.label:
        place += f" ({assumption.label})"
    if assumption.kind == "order-of-new-items":  # The rule that ends this line is for the list.
        items, _, index = place.rpartition("/")
        place = f"{items or 'the top-level list'} (at index {index})"
    return ascii(place) if _CONTROL.search(place) else place
