"""A guessed key is proposed unless names move between its values. A space ends a line."""

import pytest

from pyvcs.merge.table.guess_key import key_to_propose
from support.counted_work import counted_calls


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        ("1,ash 2,elm 3,oak", "1,elm 2,ash 3,oak", ("name",)),
        ("1,ash 2,elm 3,oak", "1,ash 2,yew 3,oak", ("place",)),
        ("1,ash 2,elm 3,oak", "1,ash 3,oak 4,elm", ("place",)),
        ("1,busy 2,free 3,busy 4,free", "1,free 2,busy 3,busy 4,free", ("place",)),
    ],
    ids=["swapped names", "a new name", "a new key", "states that other rows have, too"],
)
def test_a_key_must_stay_with_its_name(before: str, after: str, expected: tuple[str, ...]) -> None:
    texts = (f"place,name {rows} ".replace(" ", "\n").encode() for rows in (before, after))
    assert key_to_propose(*texts) == expected


def test_only_changed_rows_are_searched_for_names() -> None:
    before = b"id,name\n" + b"".join(b"%d,tree %d\n" % (n, n) for n in range(100))
    with counted_calls() as calls:
        assert key_to_propose(before, before.replace(b"tree 99", b"bush")) == ("id",)
    assert calls["_named_values"] == 2
