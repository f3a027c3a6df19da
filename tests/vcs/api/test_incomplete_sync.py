"""A program hears of it when a sync leaves commits out."""

from pathlib import Path

import pytest

from pyvcs import Identity, Repository
from pyvcs.errors import Corrupt

ADA = Identity("Ada", "ada@example.org")


@pytest.mark.parametrize("direction", ["push", "pull"])
def test_a_sync_exchanges_the_intact_branches_and_then_raises(
    tmp_path: Path, direction: str
) -> None:
    with Repository.init(tmp_path / "shop", bare=True) as shop:
        shop.save({"orders": b"1"}, "one", author=ADA)
        shop.create_branch("topic")
        intact = set(tmp_path.rglob("*.pack"))
        shop.save({"orders": b"2"}, "two", onto="topic", branch="topic", author=ADA)
    for pack in set(tmp_path.rglob("*.pack")) - intact:
        pack.unlink()
    backup = Repository.in_memory()
    with Repository.open(tmp_path / "shop") as shop:
        here, there = (shop, backup) if direction == "push" else (backup, shop)
        with pytest.raises(Corrupt, match=r"some commits could not be exchanged.*topic"):
            here.sync(there)
    assert backup.read_bytes("orders") == b"1"
