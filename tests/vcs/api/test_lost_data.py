"""A program and a script can tell a file that never existed from one whose content is lost."""

from pathlib import Path

import pytest

import pyvcs
from pyvcs.cli.exit_codes import CORRUPT, code_of
from pyvcs.errors import NotFound, ObjectMissing

ADA = pyvcs.Identity("Ada", "ada@example.org")


def test_a_lost_file_is_not_reported_as_one_that_does_not_exist(tmp_path: Path) -> None:
    with pyvcs.Repository.init(tmp_path, bare=True) as store:
        store.save({"old.json": {"a": 1}}, "one", author=ADA)
        [pack] = tmp_path.glob("objects/*.pack")
        store.save({"new.json": {"a": 2}}, "two", author=ADA)
    pack.unlink()
    with pyvcs.Repository.open(tmp_path) as store, pytest.raises(ObjectMissing) as lost:
        store.read_json("old.json")
    assert not isinstance(lost.value, NotFound)
    assert code_of(lost.value) == CORRUPT
