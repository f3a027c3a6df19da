"""Taking a side never makes a valid document invalid, even if it had to merge by lines."""

from pathlib import Path

import pytest

import pyvcs
from pyvcs.errors import InvalidValue, Refused
from pyvcs.merge import merge_file
from pyvcs.operations.resolve.in_worktree import resolve
from support.heads import add_head
from support.people import files_in, merged_branches

BASE = b'[deps]\nserde = "1"\nlog = "1"\nrand = "1"\n'
AS_TABLE = b'[deps]\nlog = "1"\nrand = "1"\n\n[deps.serde]\nversion = "1"\n'
UPGRADED = BASE.replace(b'serde = "1"', b'serde = "2"')


def test_resolve_refuses_an_invalid_side(tmp_path: Path) -> None:
    """Law: Taking a side never makes a valid document invalid."""
    replica = merged_branches(
        tmp_path, {"a.toml": BASE}, {"a.toml": AS_TABLE}, {"a.toml": UPGRADED}
    )
    before = files_in(tmp_path)
    with pytest.raises(Refused, match="invalid"):
        resolve(replica, b"a.toml", take="theirs")
    assert files_in(tmp_path) == before
    resolve(replica, b"a.toml", take="ours")
    assert files_in(tmp_path)["a.toml"] == AS_TABLE


def test_take_refuses_an_invalid_side() -> None:
    merged = merge_file("a.toml", base=BASE, ours=AS_TABLE, theirs=UPGRADED)
    with pytest.raises(InvalidValue, match="invalid"):
        merged.take("theirs")
    assert merged.take("ours") == AS_TABLE


def test_a_repository_refuses_an_invalid_side() -> None:
    repository = pyvcs.Repository.in_memory()
    start = repository.save({"a.toml": BASE}, "start").merged
    for text in (AS_TABLE, UPGRADED):
        add_head(repository, {"a.toml": text}, "edit", onto=start)
    [conflict] = repository.conflicts()
    [upgrade] = [side for side in conflict.sides if side.value]
    with pytest.raises(Refused, match="invalid"):
        repository.resolve(conflict, side=upgrade)
    assert repository.conflicts()
