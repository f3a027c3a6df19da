"""A watcher holds back a table whose column has lost its leading zeros, but no other respelling."""

from pathlib import Path

import pytest

from support.terminals.terminal import Terminal

TABLE = "id,zip,price\na,01067,2.50\nb,04109,3.10\nc,89073,4.20\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "wanted"),
    [("restore --spelling", TABLE), ("add t.csv", TABLE.replace(",0", ","))],
    ids=["repaired", "released"],
)
def test_only_lost_leading_zeros_wait(tmp_path: Path, command: str, wanted: str) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("first", {"t.csv": TABLE, "u.csv": TABLE})
    ann.run("init", "--bare", "../hub")
    ann.run("remote", "add", "origin", "../hub")
    ann.write("t.csv", TABLE.replace(",0", ",").replace("89073", "89074"))
    ann.write("u.csv", TABLE.replace("0\n", "\n"))
    done = ann.run("watch", "--once", "--every", "0.01", check=False)
    assert ann.run("show", "HEAD:t.csv").out == TABLE
    assert ann.run("show", "HEAD:u.csv").out == TABLE.replace("0\n", "\n")
    assert "lost its leading zeros" in done.err
    ann.run(*command.split())
    ann.run("watch", "--once", "--every", "0.01")
    assert ann.run("show", "HEAD:t.csv").out == wanted.replace("89073", "89074")


@pytest.mark.slow
def test_zeros_far_down_in_a_rewritten_table_wait(tmp_path: Path) -> None:
    rows = [f"r{n},{12_500 - n:05}\n" for n in range(3_000)]
    table = "id,zip\n" + "".join(rows)
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("first", {"t.csv": table})
    ann.run("init", "--bare", "../hub")
    ann.run("remote", "add", "origin", "../hub")
    ann.write("t.csv", table.replace(",0", ",").replace(",", ";"))
    done = ann.run("watch", "--once", "--every", "0.01", check=False)
    assert ann.run("show", "HEAD:t.csv").out == table
    assert "lost its leading zeros" in done.err
