"""`--pointer` selects the same values in diff, restore, revert, add, commit and resolve."""

import json
import re

import pytest

from pyvcs import ABSENT, Repository
from pyvcs.errors import NotFound, PathUnknown, Refused, Usage
from support.people import ADA
from support.terminals.terminal import Terminal

KEY = 'version = 1\n[[file]]\npath = "*.csv"\n[[file.place]]\npointer = ""\nidentity = "id"\n'
OLD = "id,zip,town\na,008,Ayr\nb,012,Rye\n"
NEW = "id,zip,town\nb,12,Ely\na,8,Ayr\nc,5,Ham\n"
REPAIRED = "id,zip,town\nb,012,Ely\na,008,Ayr\nc,5,Ham\n"


@pytest.fixture
def ann(tmp_path) -> Terminal:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("start", {"t.csv": OLD, "notes.txt": "a\n", "s.json": '{"zip": 1, "n": 1}\n'})
    ann.write("t.csv", NEW)
    return ann


def fails(terminal: Terminal, line: str) -> str:
    done = terminal.type_line(f"pyvcs {line}")
    assert done.code > 1, done
    return done.err


def test_diff_shows_only_the_selected_values(ann) -> None:
    ann.write("notes.txt", "b\n")
    ann.write("s.json", '{"zip": 1, "n": 2}\n')
    shown = ann.run("diff", "--pointer", "/*/town").out
    assert shown.endswith('~ /b/town: "Rye" -> "Ely"\n')
    assert shown.count("~") == 1
    assert (
        ann.run("diff", "--name-only", "--pointer", "/n", "--pointer", "/a/town").out == "s.json\n"
    )
    assert ann.run("diff", "--quiet", "--pointer", "/zip").code == 0
    assert "nothing at /*/city" in fails(ann, "diff --pointer '/*/city'")
    assert "has no values" in fails(ann, "diff --pointer /a -- notes.txt")


def test_diff_shows_dropped_quotes(ann) -> None:
    ann.commit("quoted", {"c.yaml": 'norway: "no"\n'})
    ann.write("c.yaml", "norway: no\n")
    assert ann.run("diff", "--pointer", "/norway").out.endswith('~ /norway: "no" -> no\n')


def test_diff_as_json_lists_cells_and_no_sort(ann) -> None:
    [file] = json.loads(ann.run("diff", "--json").out)
    cell = {"pointer": "/b/zip", "before": "012", "after": "12", "column": "zip"}
    assert file["changes"][0] == cell | {"records": [{"id": "b"}], "respelled": True}
    assert [each["pointer"] for each in file["changes"]] == ["/b/zip", "/b/town", "/a/zip", "/c"]
    ann.write("t.csv", "id,zip,town\nb,012,Rye\na,008,Ayr\n")
    assert json.loads(ann.run("diff", "--json").out)[0]["changes"] == []


def test_restore_keeps_other_edits_and_can_be_undone(ann) -> None:
    ann.write("notes.txt", "b\n")
    assert "restored 2 values in t.csv" in ann.run("restore", ".", "--pointer", "/*/zip").out
    assert (ann.read("t.csv"), ann.read("notes.txt")) == (REPAIRED, "b\n")
    assert "Nothing to restore" in ann.run("restore", "t.csv", "--pointer", "/*/zip").err
    ann.run("undo")
    assert ann.read("t.csv") == NEW


def test_restore_takes_values_from_an_older_commit(ann) -> None:
    ann.commit("damage", {})
    ann.run("restore", "--source", "HEAD~1", "*.csv", "--pointer", "/*/zip")
    assert ann.read("t.csv") == REPAIRED


def test_a_refusal_in_one_file_changes_no_other(ann) -> None:
    ann.commit("more", {"t.csv": OLD, "u.csv": OLD})
    ann.write("t.csv", NEW)
    ann.write("u.csv", OLD.replace("a,008,Ayr\n", ""))
    assert "only one version has /a" in fails(ann, "restore . --pointer /a/zip")
    assert ann.read("t.csv") == NEW


@pytest.mark.parametrize("command", ["restore", "add", "commit -m x"])
def test_mistakes_are_errors_and_change_nothing(ann, command) -> None:
    ann.write("new.csv", OLD)
    assert "nothing at /*/city" in fails(ann, f"{command} t.csv --pointer /*/zip --pointer /*/city")
    assert "nothing at /m" in fails(ann, f"{command} s.json --pointer /m")
    assert "new.csv" in fails(ann, f"{command} new.csv --pointer /*/zip")
    assert "gone.csv" in fails(ann, f"{command} gone.csv --pointer /*/zip")
    fails(ann, f"{command} --pointer /*/zip")
    assert (ann.read("t.csv"), ann.run("diff", "--staged").out) == (NEW, "")


@pytest.mark.slow
def test_add_and_commit_record_only_the_selected_values(ann) -> None:
    ann.write("new.csv", OLD)
    ann.run("add", ".", "--pointer", "/*/town")
    ann.run("commit", "-m", "towns")
    assert ann.run("cat", "HEAD:t.csv").out == OLD.replace("Rye", "Ely")
    ann.run("commit", "t.csv", "--pointer", "/c", "-m", "a row")
    assert ann.run("cat", "HEAD:t.csv").out == "id,zip,town\na,008,Ayr\nc,5,Ham\nb,012,Ely\n"
    assert ann.read("t.csv") == NEW
    assert "new.csv" not in ann.run("ls-files").out


@pytest.mark.slow
@pytest.mark.parametrize("commit", ["commit -am x", "commit -m x", "reset"])
@pytest.mark.parametrize(
    ("name", "old", "new", "pointer"),
    [
        ("u.csv", OLD, NEW, "/b/town"),
        ("u.csv", OLD, OLD + "d,1,Ore\nc,5,Ham\n", "/c"),
        ("u.json", '{"a": 1, "b": 1}', '{"a": 2, "b": 2}', "/a"),
        ("u.yaml", "a: 1\nb: 1\n", "a: 2\nb: 2\n", "/a"),
    ],
)
def test_a_staged_value_that_your_file_has_is_not_lost(ann, commit, name, old, new, pointer):
    ann.commit("more", {name: old})
    ann.write(name, new)
    ann.run("add", name, "--pointer", pointer)
    assert "warning" not in ann.run(*commit.split()).err


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "old", "staged", "now", "is_lost"),
    [
        ("u.txt", "a\nb\n", "A\nb\n", "A\nB\nc\n", False),
        ("u.txt", "a\nb\n", "b\n", "a\nb\nc\n", True),
        ("u.txt", "a\nb\n", "b\na\n", "a\nb\nc\n", True),
        ("u.csv", OLD, OLD.replace("012", "12"), OLD.replace("Rye", "Ely"), True),
        ("u.yaml", "a: 1\n", "# why\na: 1\n", "a: 2\n", True),
        (
            "u.yml",
            "a:\n n: 1\nb:\n n: 1\n",
            "a:\n n: 2\nb:\n n: 1\n",
            "a:\n n: 1\nb:\n n: 2\n",
            True,
        ),
    ],
)
def test_only_a_lost_change_is_no_longer_staged(ann, name, old, staged, now, is_lost) -> None:
    ann.commit("more", {name: old})
    ann.write(name, staged)
    ann.run("add", name)
    ann.write(name, now)
    assert ("no longer staged" in ann.run("commit", "-am", "later").err) == is_lost


@pytest.mark.slow
def test_add_and_commit_name_the_records_that_a_star_leaves_out(ann) -> None:
    assert "records of 't.csv': /c;" in ann.run("add", "t.csv", "--pointer", "/*/town").err
    old = [{"id": "a", "source": "x = 1", "outputs": []}]
    ann.commit("notebook", {"n.ipynb": json.dumps({"cells": old})})
    new = json.dumps({"cells": [{"id": "b", "source": "import os", "outputs": [1]}, *old]})
    ann.write("n.ipynb", new)
    command = "commit", "-m", "code", "n.ipynb", "--pointer", "/cells/*/source"
    assert "records of 'n.ipynb': /cells/0;" in ann.run(*command, check=False).err
    assert "warning" not in ann.run(*command, "--pointer", "/cells/0").err
    assert ann.run("cat", "HEAD:n.ipynb").out == new


@pytest.mark.parametrize("command", ["restore", "add", "diff"])
@pytest.mark.parametrize("town", ["Ely", '"Ely\nNorth"'])
def test_a_table_with_bare_carriage_returns_is_refused(ann, command, town) -> None:
    ann.write("t.csv", NEW.replace("\n", "\r").replace("Ely", town).encode())
    assert "'t.csv' has no rows: its lines" in fails(ann, f"{command} t.csv --pointer /*/zip")


@pytest.mark.parametrize("command", ["log", "blame"])
def test_a_history_names_bare_carriage_returns_as_the_cause(ann, command) -> None:
    ann.commit("saved", {"u.csv": NEW.replace("\n", "\r").encode()})
    assert "carriage return" in fails(ann, f"{command} u.csv --pointer /a/zip")


def test_a_table_above_the_size_limit_is_refused(ann, monkeypatch) -> None:
    monkeypatch.setattr("pyvcs.queries.value_diff.MAX_MERGE_BYTES", len(NEW) - 1)
    assert "needs a smaller file" in fails(ann, "restore t.csv --pointer /*/zip")
    monkeypatch.setattr("pyvcs.queries.value_diff.MAX_MERGE_BYTES", len(NEW))
    ann.run("restore", "t.csv", "--pointer", "/*/zip")
    assert ann.read("t.csv") == REPAIRED


def test_add_by_pointer_stages_no_ignored_file(ann) -> None:
    ann.write(".gitignore", "local.json\n")
    ann.write("local.json", '{"a": 1, "password": "x"}')
    assert "only one version" in fails(ann, "add -f local.json --pointer /a")
    assert ann.run("diff", "--staged").out == ""


@pytest.mark.parametrize("staged", ["t.csv", "t.csv --pointer /a/zip", "notes.txt", "new.csv"])
def test_commit_by_pointer_includes_nothing_else_that_is_staged(ann, staged) -> None:
    ann.write("notes.txt", "b\n")
    ann.write("new.csv", OLD)
    ann.run("add", *staged.split())
    assert "staged other changes" in fails(ann, "commit . --pointer /*/town -m towns")


@pytest.mark.slow
def test_commit_by_pointer_leaves_other_files_staged(ann) -> None:
    ann.write("notes.txt", "b\n")
    ann.run("add", "notes.txt")
    ann.run("add", "t.csv", "--pointer", "/b/zip")
    ann.run("commit", "t.csv", "--pointer", "/*/zip", "-m", "zips")
    assert ann.run("cat", "HEAD:t.csv").out == "id,zip,town\na,8,Ayr\nb,12,Rye\n"
    assert ann.run("status", "-s").out == "M  notes.txt\n M t.csv\n"


@pytest.mark.slow
@pytest.mark.parametrize("command", ["add t.csv", "commit t.csv -m x", "revert HEAD"])
def test_undo_reverses_a_command_with_a_pointer(ann, command) -> None:
    if "revert" in command:
        ann.commit("damage", {})

    def state() -> list[str]:
        return [ann.read("t.csv"), ann.run("status", "-s").out, ann.run("log").out]

    before = state()
    ann.run(*command.split(), "--pointer", "/*/zip")
    assert state() != before
    ann.run("undo")
    assert state() == before


@pytest.mark.slow
def test_pointers_have_the_names_of_a_table_in_latin_1(ann) -> None:
    table = "name,Größe,Grüße\nMüller,%s,%s\nMöller,%s,%s\n"
    ann.commit("sizes", {"l.csv": (table % ("01", "ä", "02", "ä")).encode("latin-1")})
    ann.write("l.csv", (table % ("1", "ö", "2", "ö")).encode("latin-1"))
    shown = ann.run("diff", "--pointer", "/Müller/Grüße", "l.csv").out
    assert shown.endswith('~ /Müller/Grüße: "ä" -> "ö"\n')
    assert "sizes" in ann.run("log", "l.csv", "--pointer", "/Möller/Größe").out
    ann.run("restore", "l.csv", "--pointer", "/*/Größe", "--pointer", "/Möller/Grüße")
    wanted = table % ("01", "ö", "02", "ä")
    assert (ann.folder / "l.csv").read_bytes() == wanted.encode("latin-1")


@pytest.mark.slow
def test_for_add_a_number_means_the_position_in_your_file(ann) -> None:
    ann.run("add", "t.csv", "--pointer", "/#2/zip")
    ann.run("commit", "-m", "line")
    assert ann.run("cat", "HEAD:t.csv").out == OLD.replace("012", "12")
    ann.commit("list", {"l.json": '[{"id": "a", "n": 1}, {"id": "b", "n": 1}]'})
    ann.write("l.json", '[{"id": "b", "n": 2}, {"id": "a", "n": 3}]')
    ann.run("commit", "l.json", "--pointer", "/0/n", "-m", "index")
    assert ann.run("cat", "HEAD:l.json").out == '[{"id": "a", "n": 1}, {"id": "b", "n": 2}]'


@pytest.mark.slow
def test_revert_undoes_a_column_once_and_keeps_later_edits(ann) -> None:
    ann.commit("damage", {"notes.txt": "b\n"})
    ann.commit("later", {"t.csv": NEW.replace("Ayr", "Ore")})
    assert "didn't change" in fails(ann, "revert HEAD --pointer /*/zip")
    ann.run("revert", "HEAD~1", "--pointer", "/*/zip")
    assert (ann.read("t.csv"), ann.read("notes.txt")) == (REPAIRED.replace("Ayr", "Ore"), "b\n")
    ann.run("revert", "HEAD~2", "--pointer", "/*/zip", "--", "t.csv", check=False)
    assert ann.run("log", "--oneline").out.count("Revert") == 1


@pytest.mark.slow
def test_revert_brings_back_quotes(ann) -> None:
    for number, text in enumerate(['a: "no"\nb: 1\n', "a: no\nb: 2\n", "a: no\nb: 3\n"]):
        ann.commit(f"version {number}", {"c.yaml": text})
    ann.run("revert", "HEAD~1", "--pointer", "/a", "--", "c.yaml")
    assert ann.read("c.yaml") == 'a: "no"\nb: 3\n'


BASE = "id,city,tld,n\nZA,Pretoria,.za,1\nFR,Paris,.fr,2\nDE,Bonn,.de,3\n"
OURS = "id,city,tld,n\nZA,Tshwane,.africa,1\nFR,Lyon,.fra,2\nDE,Bonn,.de,3\n"
THEIRS = "id,city,tld,n\nZA,Durban,.co.za,5\nFR,Nice,.f,2\nDE,Bonn,.de,3\n"


def in_conflict(tmp_path, base=BASE, ours=OURS, theirs=THEIRS, *, name="c.csv", rules=KEY):
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("base", {".pyvcs.toml": rules, name: base})
    ann.run("switch", "-c", "topic")
    ann.commit("theirs", {name: theirs})
    ann.run("switch", "main")
    ann.commit("ours", {name: ours})
    assert ann.run("merge", "topic", check=False).code == 1
    return ann


SAVED_AS = {
    "plain": str.encode,
    "excel": lambda text: text.replace(",", ";").replace("\n", "\r\n").encode("utf-8-sig"),
    "latin-1": lambda text: text.replace("Lyon", "Nîmes").replace("Bonn", "Köln").encode("latin-1"),
    "no final newline": lambda text: text.removesuffix("\nDE,Bonn,.de,3\n").encode(),
}


@pytest.mark.slow
@pytest.mark.parametrize("form", SAVED_AS)
@pytest.mark.parametrize(("first", "rest"), [("--theirs", "--ours"), ("--ours", "--theirs")])
def test_resolve_takes_a_side_for_a_column(tmp_path, form, first, rest) -> None:
    ann = in_conflict(tmp_path, *map(SAVED_AS[form], (BASE, OURS, THEIRS)))
    assert "a part of 2 rows" in ann.run("resolve", "c.csv", "--pointer", "/*/tld", first).err
    assert "no conflict" in fails(ann, "resolve c.csv --pointer /ZA/tld --ours")
    assert "markers" in fails(ann, "commit -am early")
    ann.run("resolve", "c.csv", rest)
    wanted = {
        "--theirs": "id,city,tld,n\nZA,Tshwane,.co.za,5\nFR,Lyon,.f,2\nDE,Bonn,.de,3\n",
        "--ours": "id,city,tld,n\nZA,Durban,.africa,5\nFR,Nice,.fra,2\nDE,Bonn,.de,3\n",
    }
    assert (ann.folder / "c.csv").read_bytes() == SAVED_AS[form](wanted[first])
    ann.run("commit", "-m", "merged")


@pytest.mark.slow
@pytest.mark.parametrize("rules", [KEY, "version = 1\n"])
def test_resolve_takes_a_value_the_base_and_a_row(tmp_path, rules) -> None:
    ours, theirs = OURS.replace(".fra", ".fr"), THEIRS.replace(".f,", ".fr,").replace(",5", ",1")
    ann = in_conflict(tmp_path, ours=ours, theirs=theirs, rules=rules)
    ann.run("resolve", "c.csv", "--pointer", "/ZA/city", "--value", '"Cape, Town"')
    ann.run("undo")
    ann.run("resolve", "c.csv", "--pointer", "/#2/city", "--value", '"Cape, Town"')
    ann.run("resolve", "c.csv", "--pointer", "/ZA/tld", "--base")
    ann.run("resolve", "c.csv", "--pointer", "/FR", "--theirs")
    assert (
        ann.read("c.csv") == 'id,city,tld,n\nZA,"Cape, Town",.za,1\nFR,Nice,.fr,2\nDE,Bonn,.de,3\n'
    )
    assert ann.run("conflicts").out == ""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "words"),
    [
        ("resolve c.csv --pointer /ZA/n --ours", "no conflict in 'c.csv' at /ZA/n"),
        ("resolve c.csv --pointer /ZA/tld --pointer /XX --ours", "at /XX"),
        ("resolve c.csv --pointer /ZA/tld", "needs a side or a value"),
        ("resolve c.csv --pointer /ZA/tld --both", "needs a side or a value"),
        ("resolve c.csv --pointer /ZA/tld --suggested", "needs a side or a value"),
        ("resolve c.csv --pointer /ZA/* --value 1", "needs one cell"),
        ("resolve c.csv --pointer /ZA/tld --value []", "a string or a number"),
        ("resolve c.csv --pointer /FR/city --ours", "more than you have selected"),
        ("add c.csv --pointer /*/tld", "in conflict"),
        ("add . --pointer /*/tld", "in conflict"),
        ("commit c.csv --pointer /*/tld -m x", ""),
        ("restore c.csv --pointer /*/tld", "markers"),
    ],
)
def test_what_is_unclear_in_a_conflict_changes_nothing(tmp_path, line, words) -> None:
    ann = in_conflict(tmp_path, theirs=THEIRS.replace("FR,Nice,.f,2\n", ""))
    before = ann.read("c.csv"), ann.run("conflicts", check=False).out
    assert words in fails(ann, line)
    assert (ann.read("c.csv"), ann.run("conflicts", check=False).out) == before


@pytest.mark.slow
def test_resolve_selects_fields_of_records(tmp_path) -> None:
    def records(n):
        return json.dumps([{"id": name, "a": n, "*": n} for name in "xy"], indent=1)

    ann = in_conflict(tmp_path, records(1), records(2), records(3), name="l.json")
    ann.run("resolve", "l.json", "--pointer", "/y/~2", "--base")
    ann.run("resolve", "l.json", "--pointer", "/*/a", "--theirs")
    ann.run("resolve", "l.json", "--pointer", "/0", "--ours")
    wanted = [{"id": "x", "a": 3, "*": 2}, {"id": "y", "a": 3, "*": 1}]
    assert json.loads(ann.read("l.json")) == wanted


@pytest.mark.slow
def test_resolve_selects_in_each_of_several_files(tmp_path) -> None:
    def files(table: str, tld: int) -> dict[str, str]:
        field = json.dumps({"ZA": {"tld": tld}})
        return {"c.csv": table, "d.json": field, "e.json": '{"ZA": 0}' if tld == 2 else field}

    ann = Terminal.init(tmp_path)
    ann.commit("base", {".pyvcs.toml": KEY, **files(BASE, 1)})
    ann.run("switch", "-c", "topic")
    ann.commit("theirs", files(THEIRS, 3))
    ann.run("switch", "main")
    ann.commit("ours", files(OURS, 2))
    ann.run("merge", "topic", check=False)
    assert "more than you have" in fails(ann, "resolve d.json e.json --pointer /ZA/tld --ours")
    ann.run("resolve", "c.csv", "d.json", "--pointer", "/ZA/tld", "--theirs")
    ann.run("resolve", ".", "--ours")
    assert "ZA,Tshwane,.co.za,5" in ann.read("c.csv")
    assert json.loads(ann.read("d.json")) == {"ZA": {"tld": 3}}


def store_in_conflict(store: Repository, rules: str = KEY) -> Repository:
    files = {".pyvcs.toml": rules.encode(), "c.csv": BASE.encode()}
    base = store.save(files, "base", author=ADA).merged
    for text in (OURS, THEIRS):
        store.save(
            {"c.csv": text.replace("Lyon,.fra", "Nice,.f").encode()}, "edit", onto=base, author=ADA
        )
    return store


def decide(store: Repository, pointer: str, word: str) -> None:
    [conflict] = store.conflicts()
    [side] = [side for side in conflict.sides if word.encode() in side.value]
    store.resolve(conflict, side=side, pointer=pointer, author=ADA)


@pytest.mark.slow
def test_the_library_resolves_cells() -> None:
    store = store_in_conflict(Repository.in_memory())
    with pytest.raises(NotFound, match="is not at /FR/tld"):
        decide(store, "/FR/tld", "Durban")
    with pytest.raises(Usage, match="needs one cell"):
        store.resolve(store.conflicts()[0], value="x", pointer="/ZA", author=ADA)
    decide(store, "/*/tld", "Durban")
    store.resolve(store.conflicts()[0], value="Soweto", pointer="/ZA/city", author=ADA)
    assert b"ZA,Soweto,.co.za,5\n" in store.read_bytes("c.csv")
    assert store.conflicts() == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("pointer", "word", "rows"),
    [
        ("/ZA/city", "Tshwane", {"ZA,Tshwane,.co.za,5"}),
        ("/ZA/city", "Durban", {"ZA,Durban,.co.za,5"}),
        ("/ZA/tld", "Durban", {"ZA,Tshwane,.co.za,5", "ZA,Durban,.co.za,5"}),
        ("/ZA/tld", "Tshwane", {"ZA,Tshwane,.co.za,5", "ZA,Durban,.africa,5"}),
        ("/ZA", "Durban", {"ZA,Durban,.co.za,5"}),
        ("/ZA", "Tshwane", {"ZA,Tshwane,.co.za,5", "ZA,Tshwane,.africa,5"}),
    ],
)
def test_concurrent_decisions_add_up_or_conflict(tmp_path, pointer, word, rows) -> None:
    with (
        store_in_conflict(Repository.init(tmp_path / "a")) as one,
        Repository.clone(str(tmp_path / "a"), tmp_path / "b") as other,
    ):
        decide(one, "/ZA/tld", "Durban")
        decide(other, pointer, word)
        other.sync()
        sides = [side.value for conflict in other.conflicts() for side in conflict.sides]
        shown = other.read_bytes("c.csv").splitlines()[1]
        assert {row.decode().strip() for row in (shown, *sides)} == rows


def test_without_a_key_the_rest_of_a_doubtful_row_stays_in_conflict() -> None:
    store = store_in_conflict(Repository.in_memory(), "version = 1\n")
    decide(store, "/ZA/tld", "Durban")
    [conflict] = store.conflicts()
    rows = {side.value for side in conflict.sides}
    assert rows == {b"ZA,Tshwane,.co.za,1\n", b"ZA,Durban,.co.za,5\n"}


@pytest.mark.parametrize("word", ["Tshwane", "Durban"])
def test_a_side_for_a_cell_keeps_later_edits(word) -> None:
    store = store_in_conflict(Repository.in_memory())

    def edit(pattern, text):
        table = re.sub(pattern, text, store.read_bytes("c.csv"))
        store.save({"c.csv": table}, "later", onto="main", author=ADA)

    edit(b",5", b",9")
    decide(store, "/ZA/tld", word)
    tld = {"Tshwane": b".africa", "Durban": b".co.za"}[word]
    assert b"%b,9\n" % tld in store.read_bytes("c.csv")


@pytest.mark.parametrize("word", ["Tshwane", "Durban"])
def test_a_side_for_a_cell_never_overwrites_another_cell(word) -> None:
    store = store_in_conflict(Repository.in_memory())
    table = re.sub(b"Tshwane|Durban", b"Soweto", store.read_bytes("c.csv"))
    store.save({"c.csv": table}, "later", onto="main", author=ADA)
    with pytest.raises(Refused, match="has changed"):
        decide(store, "/ZA/tld", word)
    assert store.read_bytes("c.csv") == table


@pytest.mark.slow
def test_a_colleague_finishes_a_half_decided_row(tmp_path) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("base", {".pyvcs.toml": KEY, "c.csv": BASE})
    with Repository.open(ann.folder) as store:
        base = store.lookup()
        ann.commit("ours", {"c.csv": OURS})
        store.save({"c.csv": THEIRS.encode()}, "theirs", onto=base, author=ADA)
        ann.run("merge", check=False)
        for conflict in store.conflicts():
            [side] = [side for side in conflict.sides if side.value in THEIRS.encode()]
            store.resolve(conflict, side=side, pointer="/*/tld", author=ADA)
    ann.run("merge", check=False)
    ann.run("resolve", "c.csv", "--ours")
    assert ann.read("c.csv") == "id,city,tld,n\nZA,Tshwane,.co.za,5\nFR,Lyon,.f,2\nDE,Bonn,.de,3\n"


def test_the_library_lists_and_reverts_selected_changes() -> None:
    store = Repository.in_memory()
    for text in (OLD, NEW):
        commit = store.save({"t.csv": text.encode()}, "edit", onto="main", author=ADA).merged
    town, row = store.changes(pointer=["/*/town", "/c"])
    assert (town.pointer, town.before, town.after) == ("/b/town", "Rye", "Ely")
    assert (town.records, row.before) == (({"id": "b"},), ABSENT)
    with pytest.raises(PathUnknown):
        store.changes(pointer="/*/city")
    with pytest.raises(Usage, match="empty list"):
        store.revert(commit, pointer=[], author=ADA)
    store.revert(commit, pointer="/*/zip", author=ADA)
    assert store.read_bytes("t.csv") == REPAIRED.encode()
    store.revert(commit, change=town, author=ADA)
    assert store.read_bytes("t.csv") == REPAIRED.replace("Ely", "Rye").encode()
