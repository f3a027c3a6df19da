"""`commit` points out a column that has only changed its spelling, and how to put it back."""

import re
from random import Random

import pytest

import pyvcs
from pyvcs.merge.display.respelled_cells import MAX_SAMPLE_ROWS, may_be_damaged
from support.counted_work import counted_calls
from support.terminals.terminal import Terminal


def table(cells: list[str], title: str = "zip", note: str = "old") -> str:
    rows = (f"K{n},{cell},{'-' if n else note}\n" for n, cell in enumerate(cells))
    return f"id,{title},note\n" + "".join(rows)


def commit(tmp_path, old: str, new: str, path: str = "t.csv"):
    ann = Terminal.init(tmp_path)
    ann.commit("start", {path: old})
    return ann, ann.commit("save", {path: new})


def follow_the_hint(terminal: Terminal, hint: str) -> None:
    commands = re.findall("`(pyvcs [^`]*)`", hint)
    assert commands
    for command in commands:
        done = terminal.type_line(command)
        assert done.code == 0, done


DAMAGE = {
    "most cells of a few": (["008", "012", "710"], ["8", "12", "710"], 2),
    "many cells, but not most": (["008"] * 10 + ["710"] * 90, ["8"] * 10 + ["710"] * 90, 10),
    "dates": (["2024-03-25", "2024-11-26"], ["3/25/24", "11/26/24"], 2),
    "cleared by pandas": (["NA"] * 12 + ["EU"] * 30, [""] * 12 + ["EU"] * 30, 12),
    "phone numbers": (["+4930123", "+4989456"], ["4930123", "4989456"], 2),
    "percentages": (["63%", "4.5%"], ["63.00%", "4.50%"], 2),
    "lists taken for thousands": (['"356,064"', '"91,267"'], ["356064", "91267"], 2),
    "fractions taken for dates": (["1/4", "3/8"], ["01/04/27", "03/08/27"], 2),
    "long ids": (
        ["4006381333931", "123456789012345678"],
        ["4.00638E+12", "1.23456789012346E+017"],
        2,
    ),
}


@pytest.mark.parametrize("what", DAMAGE)
def test_the_hint_puts_the_cells_back_and_keeps_other_edits(tmp_path, what) -> None:
    old, new, count = DAMAGE[what]
    ann, done = commit(tmp_path, table(old), table(new, note="new"))
    assert f" t.csv: only the spelling changed in {count} cells of zip, such" in done.err
    assert len(done.err.splitlines()) == 1
    follow_the_hint(ann, done.err)
    assert ann.read("t.csv") == table(old, note="new")


@pytest.mark.parametrize("title", ["zip *", "a/b~", "Bob's", "id", '"a,b"', " zip "])
def test_the_hint_works_for_any_name(tmp_path, title) -> None:
    old = table(["008", "012"], title)
    ann, done = commit(tmp_path, old, table(["8", "12"], title), "my data/t.csv")
    follow_the_hint(ann, done.err)
    assert ann.read("my data/t.csv") == old


def test_the_hint_works_for_a_table_in_the_encoding_of_excel(tmp_path) -> None:
    ann, old = Terminal.init(tmp_path), table(["018", "012"], "Größe").encode("cp1252")
    ann.commit("start", {"t.csv": old})
    follow_the_hint(ann, ann.commit("save", {"t.csv": old.replace(b",0", b",")}).err)
    assert (tmp_path / "t.csv").read_bytes() == old


def test_one_command_repairs_all_columns_of_a_table(tmp_path) -> None:
    old = "id,zip,price\na,008,2.50\nb,012,3.10\n"
    ann, done = commit(tmp_path, old, "id,zip,price\na,8,2.5\nb,12,3.1\n")
    follow_the_hint(ann, done.err)
    assert ann.read("t.csv") == old


@pytest.mark.parametrize("zeros", ["", "00"], ids=["same keys", "damaged keys"])
def test_the_hints_keep_a_real_edit_in_a_damaged_column(tmp_path, zeros) -> None:
    def members(zeros: str, zips: list[str]) -> str:
        rows = (f"{zeros}{n},{cell},name {n}\n" for n, cell in enumerate(zips, start=1))
        return "id,zip,name\n" + "".join(rows)

    old = members(zeros, ["01067", "04109", "06108", "20095"])
    ann, done = commit(tmp_path, old, members("", ["1067", "4109", "6108", "99999"]))
    follow_the_hint(ann, done.err)
    assert ann.read("t.csv") == old.replace("20095", "99999")


@pytest.mark.slow
def test_the_hint_keeps_a_later_correction(tmp_path) -> None:
    ann, done = commit(tmp_path, table(["8"] * 12), table(["16.0"] + ["8.0"] * 11))
    ann.commit("later", {"t.csv": table(["12", "9"] + ["8.0"] * 10)})
    follow_the_hint(ann, done.err)
    assert ann.read("t.csv") == table(["12", "9"] + ["8"] * 10)


@pytest.mark.slow
@pytest.mark.parametrize("separator", ",;")
def test_a_revert_repairs_what_later_commits_have_left(tmp_path, separator) -> None:
    def saved(cells: list[str]) -> str:
        return table(rest + cells).replace(",", separator)

    rest = ["x"] * 20
    old = table([*rest, "01", "02", "03", "04", "5.0", "6.0"])
    ann, _ = commit(tmp_path, old, saved(["1", "2", "3", "4", "5.0", "6.0"]))
    ann.commit("later", {"t.csv": saved(["01", "09", "77", "4", "5", "6", "4"])})
    ann.run("mv", "t.csv", "u.csv")
    ann.run("commit", "-m", "rename")
    ann.run("revert", "HEAD~2", "--spelling")
    assert ann.read("u.csv") == table([*rest, "01", "09", "77", "04", "5", "6", "4"])


@pytest.mark.slow
def test_restore_says_how_to_repair_what_you_have_staged(tmp_path) -> None:
    ann = Terminal.init(tmp_path)
    ann.commit("start", {"t.csv": table(["008", "012"])})
    ann.write("t.csv", table(["8", "12"]))
    ann.run("add", "t.csv")
    assert "add `--source HEAD`" in ann.run("restore", "--spelling").err
    ann.run("restore", "--spelling", "--source", "HEAD")
    assert ann.read("t.csv") == table(["008", "012"])


@pytest.mark.slow
def test_one_lost_letter_is_enough(tmp_path) -> None:
    old = table(["Łask"] + ["Ulm"] * 20)
    ann, done = commit(tmp_path, old, old.replace("Ł", "?"))
    follow_the_hint(ann, done.err)
    assert ann.read("t.csv") == old


@pytest.mark.slow
def test_after_a_merge_the_hint_repairs_the_rows_of_both_sides(tmp_path) -> None:
    ann, _ = commit(tmp_path, "id,zip,n\n", "id,zip,n\na,001,1\nb,002,1\n")
    ann.run("switch", "-c", "side")
    ann.commit("theirs", {"t.csv": "id,zip,n\na,001,2\nb,002,1\nc,003,1\n"})
    ann.run("switch", "main")
    ann.commit("ours", {"t.csv": "id,zip,n\nd,004,1\na,001,3\nb,002,1\n"})
    assert ann.type_line("pyvcs merge side").code == 1
    wanted = "id,zip,n\nd,004,1\na,001,2\nb,002,1\nc,003,1\n"
    ann.write("t.csv", wanted.replace("00", ""))
    follow_the_hint(ann, ann.run("commit", "--no-edit").err)
    assert ann.read("t.csv") == wanted


@pytest.mark.slow
def test_restore_repairs_all_tables_and_names_what_it_leaves(tmp_path) -> None:
    ann = Terminal.init(tmp_path)
    ann.commit("start", {"t.csv": table(["008", "012"]), "a/u.csv": table(["01", "02"]), "n": "07"})
    for path, text in {
        "t.csv": table(["8", "13"]),
        "a/u.csv": table(["1", "02"]),
        "n": "7",
    }.items():
        ann.write(path, text)
    done = ann.run("restore", "--spelling")
    assert done.out.startswith("restored 1 value in t.csv")
    assert "a/u.csv: left 1 cell that may have been edited: zip on line 2" in done.err
    assert [*map(ann.read, ["t.csv", "a/u.csv", "n"])] == [
        table(["008", "13"]),
        table(["1", "02"]),
        "7",
    ]
    assert "Nothing to restore" in ann.run("restore", "--spelling", "t.csv").err


@pytest.mark.slow
def test_the_library_reverts_a_spelling(tmp_path) -> None:
    ann, _ = commit(tmp_path, table(["008", "012"]), table(["8", "12"], note="new"))
    with pyvcs.Repository.open(tmp_path) as repository:
        repository.revert("HEAD", spelling=True)
    assert ann.read("t.csv") == table(["008", "012"], note="new")


def test_the_hint_includes_single_cells_only_if_they_have_the_same_damage(
    tmp_path,
) -> None:
    rows = "".join(f"K{n},c{n},NA,town\n" for n in range(12))
    old = f"id,code,continent,capital\n{rows}NAM,NA,AF,windhoek\n"
    wanted = old.replace("windhoek", "Windhoek")
    ann, done = commit(tmp_path, old, wanted.replace(",NA,", ",,"))
    assert "in 13 cells of code, continent, such as NA" in done.err
    follow_the_hint(ann, done.err)
    assert ann.read("t.csv") == wanted


def test_damage_is_noticed_if_it_is_spread_over_many_columns(tmp_path) -> None:
    rows = ([f"K{n}", *("0.920" if n == c else "0.873" for c in range(10))] for n in range(30))
    old = "".join(",".join(row) + "\n" for row in (["id", *"abcdefghij"], *rows))
    ann, done = commit(tmp_path, old, old.replace("0.920", "0.92"))
    follow_the_hint(ann, done.err)
    assert ann.read("t.csv") == old


EDITS = {
    "versions": (["3.1", "3.2"], ["3.1.12", "3.2.12"]),
    "other percentages": (["63%", "4.5%"], ["64.00%", "45%"]),
    "other long ids": (["4006381333931", "4006381333948"], ["4.1E+12", "5E+12"]),
    "one cell": (["008"], ["8"]),
    "a few of many": (["008"] * 40, ["8"] * 9 + ["008"] * 31),
    "a repair": (["8", "12"], ["008", "012"]),
    "cleared by a person": (["to do"] * 12, [""] * 12),
    "new values": (["008"] * 40, ["9"] * 40),
}


@pytest.mark.parametrize("what", EDITS)
def test_ordinary_edits_get_no_remark(tmp_path, what) -> None:
    _, done = commit(tmp_path, *map(table, EDITS[what]))
    assert (done.out.splitlines()[1:], done.err) == ([" 1 file changed"], "")


@pytest.mark.slow
def test_after_an_amend_the_hint_is_about_the_whole_commit(tmp_path) -> None:
    ann, _ = commit(tmp_path, table(["008", "012"]), table(["8", "12"]))
    ann.write("t.csv", table(["8", "12"], note="new"))
    follow_the_hint(ann, ann.run("commit", "-a", "--amend", "--no-edit").err)
    assert ann.read("t.csv") == table(["008", "012"], note="new")


@pytest.mark.slow
def test_a_large_table_is_compared_in_full_only_if_a_sample_shows_damage() -> None:
    count = 2 * MAX_SAMPLE_ROWS
    old = table(["008"] * count).encode()
    with counted_calls() as calls:
        assert not may_be_damaged(old, table(["9"] * count).encode(), ())
    assert calls["cells_of"] <= 2 * MAX_SAMPLE_ROWS
    header, *rows = table(["8"] * count).encode().splitlines(keepends=True)
    Random(0).shuffle(rows)
    assert may_be_damaged(old, header + b"".join(rows), ())
