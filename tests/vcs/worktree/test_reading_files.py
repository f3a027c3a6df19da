"""What pyvcs reads is a state that the file really had."""

import os
from pathlib import Path

import pytest

from pyvcs.errors import ChangedWhileRead
from pyvcs.operations.add import add
from pyvcs.refs.stage import staged_files
from pyvcs.replica import Replica
from pyvcs.worktree.worktree import PIECE
from support.counted_work import counted_calls
from support.made_up_tokens import made_up_token


def test_a_write_that_keeps_the_size_is_noticed(tmp_path: Path) -> None:
    worktree = Replica.init(tmp_path).worktree
    vault = tmp_path / "vault"
    vault.write_bytes(b"1" * 2 * PIECE)
    os.utime(vault, (1, 1))
    found = worktree.look(b"vault")
    assert found is not None
    pieces = iter(worktree.stream(found).pieces())
    next(pieces)
    vault.write_bytes(b"2" * 2 * PIECE)
    with pytest.raises(ChangedWhileRead, match="'vault'"):
        list(pieces)


@pytest.mark.slow
def test_add_opens_each_small_file_once(tmp_path: Path) -> None:
    replica = Replica.init(tmp_path)
    for number in range(5):
        (tmp_path / f"note{number}").write_text(f"{number}\n")
    with counted_calls() as calls:
        add(replica, [b""])
    assert len(staged_files(replica.store, replica.refs)) == calls["open_unnoticed"] == 5


@pytest.mark.slow
def test_add_stages_the_bytes_that_its_guards_have_seen(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    replica, note, token = Replica.init(tmp_path), tmp_path / "note", made_up_token("ghp_", 36)
    note.write_text(" " * len(token))
    monkeypatch.setattr(
        "pyvcs.operations.add.check_confirmed", lambda *_, **__: note.write_text(token)
    )
    add(replica, [b""])
    [file] = staged_files(replica.store, replica.refs).values()
    assert note.read_text() == token
    assert b"".join(replica.store.blob_stream(file.oid)).isspace()


def test_no_more_is_kept_than_there_is_room_for(tmp_path: Path) -> None:
    worktree = Replica.init(tmp_path).worktree
    worktree.bytes_to_keep = 6
    for name in "ab":
        (tmp_path / name).write_text("four")
    with counted_calls() as calls:
        assert [worktree.read(path) for path in (b"a", b"b") * 2] == [b"four"] * 4
    assert calls["open_unnoticed"] == 3


def test_a_guard_sees_a_file_that_has_grown_since_the_scan(tmp_path: Path) -> None:
    worktree = Replica.init(tmp_path).worktree
    worktree.bytes_to_keep = PIECE
    (tmp_path / "key").touch()
    found = worktree.look(b"key")
    (tmp_path / "key").write_text("secret")
    assert worktree.start_of(found, PIECE) == b"secret"
