"""`log --pointer`, the blame of cells, and `revert COMMIT -- PATH`, as people type them."""

import json
import re
import shlex
from pathlib import Path

import pytest

from support.terminals.copied_fixture import copied_fixture
from support.terminals.terminal import Terminal


@copied_fixture
def terminal(tmp_path: Path) -> Terminal:
    """A commit has changed both languages, and a later one has added to the French."""
    terminal = Terminal.init(tmp_path)
    terminal.commit("start", {"fr.json": '{"yes": "oui"}', "es.json": '{"yes": "si"}'})
    terminal.commit("bad", {"fr.json": '{"yes": "non"}', "es.json": '{"yes": "claro"}'})
    terminal.commit("later", {"fr.json": '{"yes": "non", "n": 1.50}'})
    return terminal


def values(terminal, *arguments):
    return terminal.run("log", "--format=%s", "--pointer", *arguments).out.splitlines()


@pytest.mark.slow
def test_the_log_of_a_value_takes_ranges_filters_and_limits(terminal) -> None:
    bad, start = ["bad", '~ /yes: "oui" -> "non"'], ["start", '+ /yes: "oui"']
    assert values(terminal, "/yes", "fr.json") == bad + start
    assert values(terminal, "/yes", "--reverse", "fr.json") == start + bad
    assert values(terminal, "/yes", "-1", "fr.json") == bad
    assert values(terminal, "/yes", "HEAD~2..", "--", "fr.json") == bad
    assert values(terminal, "/yes", "HEAD~2", "fr.json") == start
    assert values(terminal, "/yes", "--grep", "start", "fr.json") == start


@pytest.mark.slow
def test_the_log_of_a_row_shows_the_cells_that_changed(terminal) -> None:
    terminal.commit("add", {"t.csv": "id,a,b\nx,1,2\ny,3,4\n"})
    terminal.commit("edit", {"t.csv": "id,a,b\ny,3,5\nx,1,7\n"})
    terminal.commit("drop", {"t.csv": "id,a,b\ny,3,5\nz,0,0\n"})
    assert values(terminal, "/x", "t.csv") == [
        *("drop", '- /x: {"id": "x", "a": "1", "b": "7"}'),
        *("edit", '~ /x/b: "2" -> "7"'),
        *("add", '+ /x: {"id": "x", "a": "1", "b": "2"}'),
    ]


def test_json_has_exact_numbers_and_leaves_out_a_missing_value(terminal) -> None:
    [line] = terminal.run("log", "--json", "--pointer", "/n", "fr.json").out.splitlines()
    assert line.endswith('"path": "fr.json", "pointer": "/n", "after": 1.50, "records": []}')
    assert json.loads(line)["message"] == "later\n"


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ("/yes", "needs one file"),
        ("/yes fr.json es.json", "needs one file"),
        ("/yes --graph fr.json", "can't be combined"),
        ("yes fr.json", "not a JSON pointer"),
        ("/no fr.json", "has nothing at /no"),
    ],
)
def test_a_log_that_means_no_single_value_is_an_error(terminal, arguments, message) -> None:
    done = terminal.run("log", "--pointer", *arguments.split(), check=False)
    assert (done.code > 1, done.out) == (True, "")
    assert message in done.err


@pytest.mark.slow
def test_plain_blame_names_the_writers_of_a_row_on_its_line(terminal) -> None:
    terminal.commit("add", {"t.csv": "id,a,b,c,d\nx,1,2,3,4\ny,5,6,7,8\n"})
    terminal.write("t.csv", "id,a,b,c,d\nx,1,9,3,4\ny,5,6,7,8\n")
    terminal.run("commit", "-am", "edit", "--author", "Bea <bea@example.org>")
    _, edited, other = terminal.run("blame", "t.csv").out.splitlines()
    assert re.fullmatch(r"(\w+) Bea .* 2\) x,1,9,3,4  \(b: Bea \1; the rest: .*\)", edited)
    assert other.endswith(" 3) y,5,6,7,8")
    [row] = json.loads(terminal.run("blame", "--json", "-L2,2", "t.csv").out)
    writers = [(each["subject"], each["columns"]) for each in row["writers"]]
    assert writers == [("edit", ["b"]), ("add", ["id", "a", "c", "d"])]


@pytest.mark.slow
@pytest.mark.parametrize("path", ["fr.json", "f*"])
def test_a_revert_of_a_path_keeps_other_files_and_later_edits(terminal, path) -> None:
    terminal.run("revert", "HEAD~1", "--", path)
    assert terminal.read("fr.json") == '{"yes": "oui", "n": 1.50}'
    assert terminal.read("es.json") == '{"yes": "claro"}'
    assert terminal.run("status", "--porcelain").out == ""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ("HEAD -- fr.json es.json", "didn't change 'es.json'; it changed 'fr.json'"),
        ("HEAD -- typo", "didn't change 'typo'"),
        ("HEAD --", "no path follows"),
        ("HEAD~2.. -- fr.json", "only one commit at a time"),
    ],
)
def test_a_revert_that_names_no_change_does_nothing(terminal, arguments, message) -> None:
    before = terminal.run("log").out
    assert message in terminal.run("revert", *arguments.split(), check=False).err
    assert terminal.run("log").out == before


@pytest.mark.slow
def test_a_revert_of_a_path_commits_and_loses_no_uncommitted_edit(terminal) -> None:
    terminal.write("es.json", '{"yes": "vale"}')
    terminal.run("revert", "HEAD~1", "--", "fr.json")
    assert terminal.read("es.json") == '{"yes": "vale"}'
    assert terminal.run("cat", "HEAD:fr.json").out == '{"yes": "oui", "n": 1.50}'
    assert terminal.run("cat", "HEAD:es.json").out == '{"yes": "claro"}'


@pytest.mark.slow
def test_a_revert_of_a_file_with_an_uncommitted_edit_is_refused(terminal) -> None:
    terminal.write("fr.json", '{"yes": "ouais", "n": 1.50}')
    done = terminal.run("revert", "HEAD~1", "--", "fr.json", check=False)
    assert "would be overwritten: 'fr.json'" in done.err
    assert "ouais" in terminal.read("fr.json")


@pytest.mark.slow
@pytest.mark.parametrize(("action", "expected"), [("--continue", "oui"), ("--abort", "bof")])
def test_a_revert_of_a_path_stays_partial_after_a_conflict(terminal, action, expected) -> None:
    terminal.commit("again", {"fr.json": '{"yes": "bof"}'})
    terminal.write("es.json", '{"yes": "claro", "no": "no"}')
    assert terminal.run("revert", "HEAD~2", "--", "fr.json", check=False).code == 1
    terminal.run("resolve", "--theirs", "fr.json")
    terminal.run("revert", action)
    assert json.loads(terminal.read("fr.json")) == {"yes": expected}
    assert terminal.read("es.json") == '{"yes": "claro", "no": "no"}'
    assert terminal.run("cat", "HEAD:es.json").out == '{"yes": "claro"}'


@pytest.mark.slow
@pytest.mark.parametrize("name", ["es.json", "spanish.json"])
def test_either_name_reverts_a_rename_so_that_the_file_is_not_lost(terminal, name) -> None:
    terminal.run("mv", "es.json", "spanish.json")
    terminal.commit("rename", {"new.txt": "stays\n"})
    terminal.run("revert", "HEAD", "--", name)
    assert terminal.run("ls-files").out.split() == ["es.json", "fr.json", "new.txt"]


@pytest.mark.slow
def test_an_old_file_does_not_replace_a_new_one_that_was_not_named(terminal) -> None:
    terminal.commit("folder", {"a/x": "one\n"})
    terminal.run("rm", "a/x")
    terminal.commit("file", {"a": "quite different\n"})
    assert "would also delete 'a'" in terminal.run("revert", "HEAD", "--", "a/x", check=False).err
    terminal.run("revert", "HEAD", "--", "a")
    assert terminal.read("a/x") == "one\n"


@pytest.mark.slow
def test_a_path_without_the_separator_gets_a_hint_that_works(terminal) -> None:
    done = terminal.run("revert", "HEAD~1", "es.json", check=False)
    [command] = re.findall("`pyvcs (.*?)`", done.err)
    terminal.run(*shlex.split(command))
    assert terminal.read("es.json") == '{"yes": "si"}'
    assert "non" in terminal.read("fr.json")


@pytest.fixture
def paid(terminal) -> Terminal:
    """The newest commit has added 50 to a counter, and changed a name."""
    rules = 'version = 1\n[[file]]\npath = "o.json"\n'
    rules += '[[file.place]]\npointer = "/paid"\nmerge = "counter"\n'
    terminal.commit("order", {".pyvcs.toml": rules, "o.json": '{"paid": 0, "to": "A"}'})
    terminal.commit("pay", {"o.json": '{"paid": 50, "to": "B"}'})
    terminal.run("tag", "pay")
    return terminal


@pytest.mark.slow
def test_a_commit_is_reverted_only_once(paid) -> None:
    paid.run("revert", "pay", "pay")
    for arguments in (["pay"], ["pay", "--", "o.json"]):
        assert "already reverted" in paid.run("revert", *arguments, check=False).err
    assert json.loads(paid.read("o.json")) == {"paid": 0, "to": "A"}


@pytest.mark.slow
def test_a_range_can_have_a_commit_and_its_revert(paid) -> None:
    paid.run("revert", "pay")
    paid.run("revert", "pay~..")
    assert json.loads(paid.read("o.json")) == {"paid": 0, "to": "A"}


@pytest.mark.slow
@pytest.mark.parametrize("action", ["--continue", "--abort"])
def test_a_revert_that_stopped_at_a_conflict_counts_only_if_it_was_finished(paid, action) -> None:
    paid.commit("move", {"o.json": '{"paid": 50, "to": "C"}'})
    arguments = ("revert", "pay", "--", "o.json")
    paid.run(*arguments, check=False)
    paid.run("resolve", "--theirs", "o.json")
    paid.run("revert", action)
    assert ("already reverted" in paid.run(*arguments, check=False).err) == (action == "--continue")
    assert '"paid": 0' in paid.read("o.json")


@pytest.mark.slow
def test_limits_of_a_log_with_a_star_count_commits(terminal) -> None:
    terminal.commit("add", {"t.csv": "id,a,b\nx,1,2\ny,3,4\n"})
    terminal.commit("edit", {"t.csv": "id,a,b\nx,5,0\ny,6,4\n"})
    edit, add = ["edit", '~ /x/a: "1" -> "5"', '~ /y/a: "3" -> "6"'], ["add", '+ /x/a: "1"']
    assert values(terminal, "/*/a", "-1", "t.csv") == edit
    assert values(terminal, "/*/a", "--reverse", "t.csv") == [*add, '+ /y/a: "3"', *edit]
    assert terminal.run("log", "--json", "--pointer", "/*/a", "t.csv").out.count("\n") == 4


@pytest.mark.slow
def test_the_log_of_a_value_finds_a_deleted_file(terminal) -> None:
    terminal.run("rm", "es.json")
    terminal.commit("drop", {})
    assert values(terminal, "/yes", "--", "es.json")[::2] == ["drop", "bad", "start"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "form", "pointer"),
    [
        ("a.json", '[{{"id": "x", "n": 1}}, {{"id": "y", "n": {}}}]', "/*/n"),
        ("a.yaml", "x:\n  n: 1\ny:\n  n: {}\n", "/*/n"),
        ("a.toml", "[a.x]\nn = 1\n[a.y]\nn = {}\n", "/a/*/n"),
    ],
)
def test_blame_and_log_select_with_a_star_or_a_name(terminal, name, form, pointer) -> None:
    terminal.commit("add", {name: form.format(2)})
    terminal.commit("edit", {name: form.format(3)})

    def blamed(pointer):
        rows = json.loads(terminal.run("blame", "--json", "--pointer", pointer, name).out)
        return [(row["value"], row["subject"]) for row in rows]

    assert blamed(pointer) == [(1, "add"), (3, "edit")]
    assert blamed(pointer.replace("*", "y")) == [(3, "edit")]
    assert values(terminal, pointer.replace("*", "y"), name)[::2] == ["edit", "add"]
    assert "has nothing at" in terminal.run("blame", "--pointer", "/*/z", name, check=False).err
