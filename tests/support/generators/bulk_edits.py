"""Lists of records that one side edits in bulk, while a colleague changes a few of them.

Each record has a key that nobody changes, an `amount` that the bulk edit may recompute, and a
`stock` that the colleague may edit.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from itertools import count, product
from random import Random
from typing import Any

from support.generators.edited_documents import Versions
from support.generators.true_merges import Node

SIZES = (10, 40, 101, 120)
"""Numbers of records. Up to engine 36, lists of more than 100 merged in another way."""

_SYLLABLES = ["".join(letters) for letters in product("bdfgklmprstvz", "aeiou")]

type Record = dict[str, Any]


def _word(random: Random) -> str:
    return "".join(random.choices(_SYLLABLES, k=3))


_VOCABULARY = [_word(Random(number)) for number in range(3_000)]


def _prose(random: Random, words: int) -> str:
    """Return words of which a few are common and most are rare, as in a real text."""
    ranks = (int(len(_VOCABULARY) ** random.random()) for _ in range(words))
    return " ".join(_VOCABULARY[rank - 1] for rank in ranks)


# -- kinds of records --------------------------------------------------------------------------


def _town(random: Random, key: str, number: int) -> Record:
    amount, stock = random.randrange(10**5), random.randrange(10**6)
    names = {"city": _word(random), "region": _prose(random, 1)}
    return {key: f"C{number}", **names, "amount": amount, "stock": stock}


def _product(random: Random, key: str, number: int) -> Record:
    """Neighbours share a supplier, so the beginning of the list is no fair sample."""
    amount, stock = random.randrange(200), random.randrange(50)
    texts = {"title": _prose(random, 3), "supplier": _prose(Random(number // 25), 12)}
    return {key: f"P-{number:05}", **texts, "amount": amount, "stock": stock}


def _account(random: Random, key: str, number: int) -> Record:
    amount, stock = random.randrange(5), random.randrange(20)
    role = random.choice(("admin", "staff", "guest"))
    return {key: f"user{number}@example.org", "role": role, "amount": amount, "stock": stock}


def _article(random: Random, key: str, number: int) -> Record:
    return {**_town(random, key, number), "body": _prose(random, 150)}


def _cell(random: Random, key: str, number: int) -> Record:
    """No word or number of a cell is rare."""
    amount, stock = random.randrange(3), random.randrange(3)
    return {key: f"x{number % 12} y{number // 12}", "amount": amount, "stock": stock}


_KINDS = (_town, _product, _account, _article, _cell)


@dataclass(frozen=True)
class _Table:
    """The records of one side, which an edit changes in place, and a source of new ones."""

    rows: list[Node]
    random: Random
    new_row: Callable[[], Node]

    def insert(self) -> None:
        self.rows.insert(self.random.randint(0, len(self.rows)), self.new_row())

    def delete(self) -> None:
        del self.rows[self.random.randrange(len(self.rows))]


type _Choices = Sequence[Sequence[Callable[[_Table], None]]]
"""Each choice lists the edits that a side makes."""


# -- bulk edits --------------------------------------------------------------------------------


def _add_field(table: _Table) -> None:
    for row in table.rows:
        row.put("language", "en")


def _rename_field(table: _Table) -> None:
    for row in table.rows:
        row.value = {"total" if key == "amount" else key: node for key, node in row.value.items()}


def _recompute(table: _Table) -> None:
    for row in table.rows:
        row["amount"].value = row["amount"].value * 2 + 1


def _enrich(table: _Table) -> None:
    """Add a text that may be longer than the old record."""
    for row in table.rows:
        words = table.random.randint(1, 12)
        row.put("summary", " ".join(_word(table.random) for _ in range(words)))


def _sort(table: _Table) -> None:
    table.rows.sort(key=lambda row: row["amount"].value)
    for row in table.rows:
        row.is_moved = True


def _import_rows(table: _Table) -> None:
    for _ in range(len(table.rows)):
        table.insert()


def _replace_half(table: _Table) -> None:
    size = len(table.rows)
    del table.rows[: size // 2]
    table.rows.extend(table.new_row() for _ in range(size // 3))


_BULK_EDITS: _Choices = (
    [_add_field],
    [_rename_field],
    [_recompute],
    [_enrich],
    [_sort],
    [_sort, _add_field],
    [_sort, _enrich],
    [_import_rows],
    [_replace_half],
    [],  # The side only reformats the file.
)


def _edit_stocks(table: _Table) -> None:
    for row in table.random.sample(table.rows, 2):
        row["stock"].value = 10**7 + table.random.randrange(10**6)


_EDITS_BESIDE_THE_BULK: _Choices = ([], [_Table.insert], [_Table.delete, _Table.insert])
_EDITS_OF_THE_COLLEAGUE: _Choices = (
    [_edit_stocks],
    [_Table.insert],
    [_Table.delete],
    [_Table.delete, _edit_stocks, _Table.insert],
)


# -- how a record is stored --------------------------------------------------------------------


def as_object(row: Node) -> Node:
    return row


def as_array(row: Node) -> Node:
    array = Node(list(row.value.values()), row.identity)
    array.is_moved = row.is_moved
    return array


def as_feature(row: Node) -> Node:
    """Nest the fields, as GeoJSON does."""
    feature = Node({"properties": row}, (row.identity, "feature"))
    feature.put("type", "Feature")
    feature.is_moved = row.is_moved
    return feature


@dataclass(frozen=True)
class BulkFamily:
    """The name of the key, the ways to store a record, and the rules of the merge."""

    key: str
    layouts: Sequence[Callable[[Node], Node]] = (as_object,)
    rules: Mapping[str, Any] | None = None
    path: None = None
    driver: None = None

    def versions(self, random: Random) -> Versions:
        """Draw a list, its bulk edit, and the colleague's edit."""
        kind, layout = random.choice(_KINDS), random.choice(self.layouts)
        numbers = count()

        def new_row() -> Node:
            return Node(kind(random, self.key, next(numbers)))

        rows = [new_row() for _ in range(random.choice(SIZES))]

        def document(*edits: Callable[[_Table], None]) -> Node:
            table = _Table([row.copy() for row in rows], random, new_row)
            for edit in edits:
                edit(table)
            return Node({"rows": Node([*map(layout, table.rows)], "rows")}, "document")

        bulk_edits = random.choice(_BULK_EDITS)
        return Versions(
            base=document(),
            ours=document(*random.choice(_EDITS_BESIDE_THE_BULK), *bulk_edits),
            theirs=document(*random.choice(_EDITS_OF_THE_COLLEAGUE)),
            is_reformatted=not bulk_edits,
        )


BULK_FAMILIES = {
    "bulk_edits": BulkFamily("code", layouts=(as_object, as_object, as_array, as_feature)),
    "bulk_with_ids": BulkFamily("id"),
    "bulk_identity": BulkFamily("code", rules={"/rows": {"identity": "code"}}),
    "bulk_other_rules": BulkFamily(
        "code", rules={"/rows": {"order": "appended"}, "/rows/*/stock": {"merge": "counter"}}
    ),
}
