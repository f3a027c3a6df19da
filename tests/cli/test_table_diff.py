"""`diff` names the rows and columns of a table. `|` ends a line."""

import json
from pathlib import Path

import pytest

from pyvcs.merge.display.table_diff import compare_tables
from support.counted_work import counted_calls
from support.generators.git_histories import GitHistory
from support.terminals.terminal import Terminal

BASE = "id,name,price|a,ash,1|b,box,2|"
CHANGES = {
    "id,name,price|a,ash,4|b,box,2|": "~ a price: 1 -> 4|",
    "id,name,price,bin|a,ash,1,|b,box,2,top|": '+ column bin|~ b bin: "" -> top|',
    "id,title|a,ash|b,box|": "~ column name -> title|- column price|",
    "id,name,price|b,box,2|a,ash,1|": "> the rows are in another order|",
    'id,name,price|a,ash,1|c,"e|\x1b",|': '- b name: box, price: 2|+ c name: "e\\n\\u001b"|',
    'id,name,price|a,ash,1|b,"box",2|': ' id,name,price| a,ash,1|-b,box,2|+b,"box",2|',
}


def diff(folder: Path, table: str, *options: str) -> str:
    terminal = Terminal.init(folder / "work")
    terminal.commit("base", {"t.csv": BASE.replace("|", "\n")})
    terminal.write("t.csv", table.replace("|", "\n"))
    return terminal.run("diff", *options).out.partition("@@\n")[2].replace("\n", "|")


@pytest.mark.parametrize("table", CHANGES)
def test_changes_have_their_row_and_column(tmp_path: Path, table: str) -> None:
    assert diff(tmp_path, table) == CHANGES[table]


def test_a_new_column_buries_no_other_change(tmp_path: Path) -> None:
    lines = diff(tmp_path, "id,name,price,bin|a,ash,1,top|b,box,3,|c,,,low|")
    assert lines == '+ column bin|~ b price: 2 -> 3|+ c bin: low|~ a bin: "" -> top|'


def test_a_second_byte_order_mark_is_part_of_a_name() -> None:
    header = '\ufeff\ufeff"x,y",id,price\n'.encode()
    assert compare_tables(header + b"x,y,a,1\n", header + b"x,y,a,2\n", ["id"])


def test_stat_counts_rows_but_not_their_moves(tmp_path: Path) -> None:
    header, *rows = codes(30).replace("r7,007,1", "r7,007,2").splitlines(keepends=True)
    terminal = edited(tmp_path, codes(30), "".join([header, *reversed(rows), "new,,\n"]))
    assert "2 insertions(+), 1 deletion(-)" in terminal.run("diff", "--stat").out
    assert "30 insertions(+)" in terminal.run("diff", "--stat", "--text").out


def test_json_marks_the_respelled_cells(tmp_path: Path) -> None:
    old, new = "day,v\n2026-03-01,2.50\n2026-03-02,4.10\n", "day;v\n01.03.2026;2,5\n02.03.2026;5\n"
    [file] = json.loads(edited(tmp_path, old, new).run("diff", "--json").out)
    marks = [(change["after"], change["respelled"]) for change in file["changes"]]
    assert marks == [("01.03.2026", True), ("2,5", True), ("02.03.2026", True), ("5", False)]


def test_a_new_encoding_takes_one_line(tmp_path: Path) -> None:
    terminal = edited(tmp_path, "id,town\na,Köln\nb,Ulm\n", "")
    (tmp_path / "t.csv").write_bytes("id,town\na,Köln\nb,Hof\n".encode("cp1252"))
    assert changes(terminal, "diff") == ['~ encoding "UTF-8" -> "cp1252"', "~ b town: Ulm -> Hof"]


def test_text_gives_lines(tmp_path: Path) -> None:
    assert "+a,ash,4|" in diff(tmp_path, BASE.replace("1", "4"), "--text")


def codes(rows: int, *, stripped: int = 0, header: str = "id,code,price") -> str:
    """Return a table in whose first rows a spreadsheet has `stripped` the leading zeros."""
    lines = [f"r{n},{'' if n < stripped else '00'}{n},1" for n in range(rows)]
    return "\n".join([header, *lines, ""])


def edited(folder: Path, old: str, new: str) -> Terminal:
    terminal = Terminal.init(folder)
    terminal.commit("base", {"t.csv": old})
    terminal.write("t.csv", new)
    return terminal


def changes(terminal: Terminal, *command: str) -> list[str]:
    return terminal.run(*command).out.partition("@@\n")[2].splitlines()


@pytest.mark.parametrize("header", ["id,code,price", "id,code,code"])
def test_a_column_that_changed_in_most_rows_buries_no_other_change(
    tmp_path: Path, header: str
) -> None:
    new = codes(12, stripped=12, header=header).replace("r7,7,1", "r7,7,4").replace("r9,", "new,")
    terminal = edited(tmp_path, codes(12, header=header), new)
    expected = [
        "~ column code changed in 12 of 12 rows, such as r0: 000 -> 0",
        f"~ r7 {header.split(',')[-1]}: 1 -> 4",
        "~ r9 id: r9 -> new",
    ]
    assert changes(terminal, "diff") == expected
    terminal.run("commit", "-am", "save")
    assert changes(terminal, "show") == changes(terminal, "log", "-p", "-1") == expected


@pytest.mark.parametrize(
    ("rows", "stripped", "lines"), [(9, 9, 9), (10, 10, 1), (30, 9, 9), (30, 10, 1)]
)
def test_few_changes_of_a_column_are_listed(
    tmp_path: Path, rows: int, stripped: int, lines: int
) -> None:
    terminal = edited(tmp_path, codes(rows), codes(rows, stripped=stripped))
    assert len(changes(terminal, "diff")) == lines


@pytest.mark.parametrize(
    ("old", "new", "count", "lines"),
    [("NA", "", 10, 1), ("no", "yes", 15, 15), ("no", "yes", 16, 1), ("{}", "", 10, 10)],
    ids=["one value is cleared", "half are edited", "most are edited", "ten values are cleared"],
)
def test_edits_fold_only_in_most_rows(
    tmp_path: Path, old: str, new: str, count: int, lines: int
) -> None:
    def table(changed: int) -> str:
        rows = (f"r{n},{(new if n < changed else old).format(n)}\n" for n in range(30))
        return "".join(["id,state\n", *rows])

    assert len(changes(edited(tmp_path, table(0), table(count)), "diff")) == lines


LIKE_CHANGES = {
    "leading zeros": [(f"00{n}", f"{n}") for n in range(30)],
    "floats": [(f"{n}", f"{n}.0") for n in range(30)],
    "integers": [(f"{n}.0", f"{n}") for n in range(30)],
    "last digits": [(f"{n}.30000000000000004", f"{n}.3") for n in range(30)],
    "cleared": [("NA", "")] * 30,
    "capitals": [("true", "TRUE"), ("false", "FALSE")] * 15,
    "trimmed": [(f"a{n} ", f"a{n}") for n in range(30)],
    "dates": [(f"2024-03-{n:02}", f"3/{n}/24") for n in range(1, 31)],
    "short dates": [(f"03/{n:02}/2024", f"3/{n}/2024") for n in range(1, 31)],
    "times": [(f"2024-03-05T10:{n:02}", f"2024-03-05 10:{n:02}") for n in range(30)],
    "decimal commas": [(f"{n}.5", f'"{n},5"') for n in range(30)],
    "replaced": [("no", "yes")] * 30,
    "raised": [(f"{n}.5", f"{n + 2}.5") for n in range(30)],
    "doubled": [(f"{n}", f"{2 * n}") for n in range(1, 31)],
    "prefixed": [(f"{n}", f"K-{n}") for n in range(30)],
}
ODD_CHANGES = [
    ("008", "999"),
    ("7", ""),
    ("", "7"),
    ("3.10", "3.1"),
    ("3.1", "3.10"),
    ("maybe", "yes"),
    ("true", "FALSE"),
    ("2024-03-05", "3/6/24"),
    ("2024-03-05", "5/3/24"),
    ("2024-03-25", "3/24/25"),
    ("03/05/2024", "3/5/1924"),
    ("1.05", '"1,5"'),
]


def versions(cells: list[tuple[str, str]]) -> list[str]:
    """Return a table before and after some changes of its column `v`."""
    return [
        "id,v,n\n" + "".join(f"r{n},{cell},1\n" for n, cell in enumerate(column))
        for column in zip(*cells, strict=True)
    ]


@pytest.mark.parametrize("name", LIKE_CHANGES)
def test_like_changes_take_one_line_and_hide_no_edit_of_their_column(
    tmp_path: Path, name: str
) -> None:
    terminal = edited(tmp_path, *versions(LIKE_CHANGES[name] + ODD_CHANGES))
    summary, *listed = changes(terminal, "diff")
    assert summary.startswith("~ column v changed in 30 of 42 rows")
    assert [line.replace('""', "") for line in listed] == [
        f"~ r{n} v: {old} -> {new}" for n, (old, new) in enumerate(ODD_CHANGES, start=30)
    ]


def test_unlike_changes_of_most_rows_are_listed_below_the_other_edits(tmp_path: Path) -> None:
    old, new = versions([(f"{n}", f"{n * n}") for n in range(2, 32)])
    lines = changes(edited(tmp_path, old, new.replace("r20,484,1", "r20,484,5")), "diff")
    assert lines[:2] == ["~ r20 v: 22 -> 484", "~ r20 n: 1 -> 5"]
    assert len(lines) == 31


def test_keys_that_lose_their_zeros_bury_no_edit(tmp_path: Path) -> None:
    old = "zip,n\n" + "".join(f"{n:02},1\n" for n in range(40))
    new = "zip,n\n" + "".join(f"{n},{2 if n == 7 else 1}\n" for n in range(40))
    assert changes(edited(tmp_path, old, new), "diff") == [
        "~ column zip changed in 10 of 40 rows, such as 00: 00 -> 0",
        "~ 07 n: 1 -> 2",
    ]


def test_a_sparse_new_column_takes_one_line(tmp_path: Path) -> None:
    new = codes(30, header="id,code,price,note").replace(",1\n", ",1,ask\n", 10)
    assert len(changes(edited(tmp_path, codes(30), new), "diff")) == 2


@pytest.mark.parametrize(("name", "row"), [("team", "c0"), ("id", '""')])
def test_a_column_with_blanks_is_a_key_only_by_its_name(
    tmp_path: Path, name: str, row: str
) -> None:
    old = f"{name},code,n\n,c0,1\n" + "".join(f"t{n},c{n},1\n" for n in range(1, 30))
    printed = changes(edited(tmp_path, old, old.replace("c0,1", "c0,2")), "diff")
    assert printed == [f"~ {row} n: 1 -> 2"]


def test_patches_and_hooks_get_each_row_of_a_changed_column(tmp_path: Path) -> None:
    new = codes(12, stripped=12)
    terminal = edited(tmp_path, codes(12), new)
    added = {f"+{row}" for row in new.splitlines()[1:]}
    assert added <= set(changes(terminal, "diff", "--text"))
    terminal.environ["PYVCS_HOOK"] = "pre-commit"
    assert added <= set(changes(terminal, "diff"))


RULES = 'version = 1\n[[file]]\npath = "t.csv"\n[[file.place]]\npointer = ""\nidentity = "%s"\n'
OLD = BASE.replace("|", "\n")


@pytest.mark.slow
@pytest.mark.parametrize(("key", "row"), [("name", "ash"), ("missing", "a")])
def test_a_declared_key_comes_before_a_guess(tmp_path: Path, key: str, row: str) -> None:
    terminal = Terminal.init(tmp_path)
    terminal.commit("base", {"t.csv": OLD, ".pyvcs.toml": RULES % key})
    terminal.write("t.csv", OLD.replace("1", "4"))
    printed = [terminal.run("diff").out, terminal.run("diff", "HEAD").out]
    terminal.run("commit", "-am", "edit")
    printed += [terminal.run("diff", "HEAD~1").out]
    terminal.run("rm", ".pyvcs.toml")
    printed += [terminal.run("show").out, terminal.run("log", "-p").out]
    for text in printed:
        assert f"~ {row} price: 1 -> 4" in text


@pytest.mark.parametrize(
    ("old", "new", "line"),
    [
        (",", ";", 'separator "," -> ";"'),
        ("2", "2,50", "+b,box,2,50"),
        ("price", "price ", '"price "'),
    ],
    ids=["another delimiter", "a cell too many", "a space in the header"],
)
def test_an_edit_hides_no_damage(tmp_path: Path, old: str, new: str, line: str) -> None:
    terminal = Terminal.init(tmp_path)
    terminal.commit("base", {"t.csv": OLD, ".pyvcs.toml": RULES % "id"})
    terminal.write("t.csv", OLD.replace("1", "4").replace(old, new))
    assert line in terminal.run("diff").out


@pytest.mark.git
@pytest.mark.slow
def test_git_diff_uses_the_declared_key(tmp_path: Path) -> None:
    git = GitHistory(tmp_path / "git")
    git.commit({"t.csv": OLD.encode(), ".pyvcs.toml": (RULES % "name").encode()})
    terminal = Terminal(git.folder)
    terminal.environ.update(git.environ)
    terminal.run("git", "install-driver", "--diff")
    terminal.write("t.csv", OLD.replace("1", "4"))
    assert "~ ash price: 1 -> 4" in terminal.type_line("git diff").out


def test_each_version_is_split_into_rows_once() -> None:
    with counted_calls() as calls:
        assert compare_tables(b"id,n\na,1\nb,2\n", b"id,n\na,1\nb,3\n")
    assert calls["rows"] == 2
