"""The keys and file names that others choose neither fake output, nor change what a hint does."""

import json
import re
from pathlib import Path

import pytest

from support.terminals.terminal import Terminal

KEY = "note\nAuthor: Ann\n"


def document(number: int) -> str:
    """Return a document in which the key leads to each kind of change and of conflict."""
    records = [{"id": f"{KEY}{row}", KEY: number if row else 0} for row in range(3)]
    values = {KEY: number, f"list {KEY}": ["a", str(number)], f"records {KEY}": records}
    return json.dumps({**values, f"{KEY}{number}": {"version": "1"}}, indent=1)


@pytest.mark.slow
def test_no_command_starts_a_line_inside_a_key(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("base", {"a.json": document(1)})
    ann.run("switch", "-c", "topic")
    ann.commit("theirs", {"a.json": document(2)})
    ann.run("switch", "main")
    ann.commit("ours", {"a.json": document(3)})
    for number in (1, 2, 3):
        ann.write(f"../{number}.json", document(number))
    ann.run("merge", "topic", check=False)
    for words in (
        "show",
        "diff main topic",
        "blame a.json",
        "merge-file ../3.json ../1.json ../2.json",
        "conflicts",
    ):
        done = ann.run(*words.split(), check=False)
        assert "Author: Ann" in done.out + done.err, words
        assert not re.search("^Author: Ann$", done.out + done.err, re.MULTILINE), words


@pytest.mark.git
def test_nor_does_the_driver_for_git(tmp_path: Path) -> None:
    gil = Terminal(tmp_path)
    for number in (1, 2, 3):
        gil.write(str(number), document(number))
    told = gil.run("git", "driver", "1", "2", "3", "--path=a.json", check=False).err
    assert "Both sides changed /note\\nAuthor: Ann\\n in a.json" in told
    assert "Author: Ann" not in told.splitlines()


@pytest.mark.git
@pytest.mark.posix
@pytest.mark.slow
@pytest.mark.parametrize("name", ["report[1].json", "report?.json", "report\\1.json", ":!x.json"])
def test_a_command_for_git_affects_only_the_file_that_it_names(tmp_path: Path, name: str) -> None:
    gil = Terminal(tmp_path / "gil")

    def commit(number: int) -> None:
        gil.write(name, json.dumps({"total": number}))
        assert gil.type_line("git add . && git commit -m edit").code == 0

    gil.type_line("git init -b main && git config user.name G && git config user.email g@x.example")
    gil.run("git", "install-driver")
    gil.write("report1.json", "{}")
    commit(1)
    gil.type_line("git switch -c topic")
    commit(2)
    gil.type_line("git switch main")
    commit(3)
    gil.write("report1.json", '{"draft": true}')
    [command] = re.findall("`(git add .*?)`", gil.type_line("git merge topic").err)
    assert gil.type_line(command).code == 0
    assert gil.type_line("git diff --name-only").out == "report1.json\n"
