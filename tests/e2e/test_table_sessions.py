"""Longer sessions with tables and pointers, which the guides only describe."""

from pathlib import Path

import pytest

import pyvcs
from support.people import ADA
from support.terminals.terminal import Terminal
from support.terminals.transcripts import check, steps

SESSIONS = (Path(__file__).parent / "table_sessions.md").read_text(encoding="utf-8")


@pytest.mark.slow
@pytest.mark.posix
@pytest.mark.parametrize(
    "session", SESSIONS.split("\n## ")[1:], ids=lambda session: session.partition("\n")[0]
)
def test_a_session_runs_as_it_is_shown(session: str, tmp_path: Path) -> None:
    assert list(steps(session))
    check(session, Terminal(tmp_path))


def test_the_library_reverts_a_column_and_resolves_a_cell() -> None:
    store = pyvcs.Repository.in_memory()

    def save(row, onto="main"):
        table = b"id,zip,town,fee\n%b\nB2,04109,Leipzig,5\n" % row
        return store.save({"members.csv": table}, "edit", onto=onto, author=ADA).merged

    save(b"A1,01067,Dresden,5")
    damage = save(b"A1,1067,Dresden,6")
    [change] = store.changes(damage, pointer="/*/zip")
    assert (change.pointer, change.before, change.after) == ("/A1/zip", "01067", "1067")
    repaired = store.revert(damage, pointer="/*/zip", author=ADA)

    save(b"A1,01067,Dresden-Mitte,7", repaired)
    save(b"A1,01067,Dresden-Nord,8", repaired)
    [conflict] = store.conflicts()
    store.resolve(conflict, pointer="/A1/fee", value=9, author=ADA)
    [conflict] = store.conflicts()
    assert sorted(side.value for side in conflict.sides) == [
        b"A1,01067,Dresden-Mitte,9\n",
        b"A1,01067,Dresden-Nord,9\n",
    ]
