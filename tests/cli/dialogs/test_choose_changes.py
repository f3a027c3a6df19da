"""`commit --patch`: people choose lines and values, and their files stay as they are."""

import json
from pathlib import Path

import pytest

from support.terminals.terminal import Done, Terminal

OLD = {"title": "Soup", "serves": 2, "steps": [{"id": "cut"}, {"id": "boil"}], "notes": "x"}
NEW = {
    "title": "Leek soup",
    "serves": 4,
    "steps": [{"id": "wash"}, {"id": "cut", "minutes": 5}, {"id": "boil"}],
}


@pytest.fixture
def person(tmp_path: Path) -> Terminal:
    person = Terminal.init(tmp_path / "here")
    person.commit(
        "first",
        {
            "soup.json": json.dumps(OLD, indent=2),
            "text": "".join(f"{n}\n" for n in range(20)),
            "old": "x",
        },
    )
    return person


def commit(person: Terminal, answers: str, *paths: str) -> Done:
    stdin = "".join(f"{answer}\n" for answer in answers)
    return person.run("commit", "-p", "-m", "some", *paths, stdin=stdin, check=False)


def committed(person: Terminal, path: str) -> str:
    return person.run("cat", f"HEAD:{path}").out


def test_some_lines_are_recorded_and_the_file_stays(person: Terminal) -> None:
    lines = committed(person, "text").splitlines(keepends=True)
    edited = "".join(["new\n", *lines[:10], "ten\n", *lines[11:], "end\n"])
    person.write("text", edited)
    done = commit(person, "nyn")
    assert "+ten" in done.err
    assert committed(person, "text") == "".join([*lines[:10], "ten\n", *lines[11:]])
    assert person.read("text") == edited
    assert person.run("status", "--short").out == " M text\n"
    person.run("commit", "-A", "-m", "the rest")
    assert committed(person, "text") == edited


def test_leaving_out_everything_is_not_called_a_lack_of_changes(person: Terminal) -> None:
    person.write("text", "new\n")
    done = commit(person, "n")
    assert done.code == 5
    assert "nothing to commit: you left out all changes" in done.err


def test_the_message_is_written_after_the_choice(person: Terminal) -> None:
    """So the editor lists only what will be recorded, as that of git."""
    person.write("old", "new\n")
    person.write("text", "new\n")
    person.environ["PYVCS_EDITOR"] = 'sh -c \'cp "$0" ../seen; echo some > "$0"\''
    done = person.run("commit", "-p", stdin="y\nn\n")
    assert "Record this change?" in done.err
    assert person.read("../seen").endswith("\n#\n# On main:\n# M old\n")
    assert person.run("diff", "HEAD~1", "HEAD", "--name-only").out == "old\n"


@pytest.mark.slow
@pytest.mark.parametrize("answers", ["ynnnn", "nyynn", "nnnyn", "nnnny", "ynyny", "nnyyn"])
def test_some_values_are_recorded(person: Terminal, answers: str) -> None:
    person.write("soup.json", json.dumps(NEW, indent=2))
    done = commit(person, answers)
    assert done.code == 0, done.err
    assert done.err.count("Record this change?") == len(answers)
    found = json.loads(committed(person, "soup.json"))
    assert found not in (OLD, NEW)
    for key, value in found.items():
        assert key == "steps" or value in (OLD.get(key), NEW.get(key))
    assert [step["id"] for step in found["steps"]] in (["cut", "boil"], ["wash", "cut", "boil"])
    assert json.loads(person.read("soup.json")) == NEW
    commit(person, "a")
    assert json.loads(committed(person, "soup.json")) == NEW
    assert person.run("status", "--short").out == ""


def test_one_of_two_changes_to_a_record_without_an_id_is_recorded(person: Terminal) -> None:
    old = {"do": "boil the leeks", "minutes": 5, "heat": 3}
    person.commit("steps", {"steps.json": json.dumps([old])})
    person.write("steps.json", json.dumps([old | {"minutes": 6, "heat": 4}]))
    assert commit(person, "ny").code == 0
    assert json.loads(committed(person, "steps.json")) == [old | {"heat": 4}]


def test_files_are_chosen_whole_when_they_come_or_go(person: Terminal) -> None:
    (person.folder / "old").unlink()
    person.write("new", "x\ny\n")
    person.write("binary", b"\0\1")
    assert "added: binary" in commit(person, "nyy", "-A").err
    assert person.run("status", "--short").out == "?? binary\n"


def test_one_answer_can_decide_about_all_that_follow(person: Terminal) -> None:
    person.write("soup.json", json.dumps(NEW, indent=2))
    person.write("text", "a\n" + committed(person, "text") + "b\n")
    done = commit(person, "?ad")
    assert "leave it out, and all others in this file" in done.err
    assert person.run("status", "--short").out == " M text\n"
    assert commit(person, "q").code == 5
    assert commit(person, "").code == 5
    assert person.run("log", "--format", "%s").out == "some\nfirst\n"


@pytest.mark.slow
def test_recording_a_change_leaves_the_conflict_of_its_file_open(person: Terminal) -> None:
    person.run("switch", "-c", "topic")
    person.commit("theirs", {"text": "theirs\n"})
    person.run("switch", "main")
    person.commit("ours", {"text": "ours\n"})
    person.run("config", "sync.conflicts", "continue")
    person.run("merge", "topic", check=False)
    person.write("text", "one\ntwo\n")
    assert "1 conflict still to resolve" in commit(person, "y").err
