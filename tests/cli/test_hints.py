"""A hint is written for a terminal. A traceback shows it, or other advice for a program."""

import ast
import pickle
import re
import traceback
from pathlib import Path

import pytest

from pyvcs.errors import Corrupt, NotARepository, Refused
from pyvcs.identity import Identity
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from pyvcs.sync.sync import sync
from support.heads import commit_changes

ROOT = Path(__file__).parents[2]
ARGUMENT = re.compile(r"`(?!Repository)[\w.]+[(=]")  # only programs get errors that name the class


def texts_of_errors() -> list[str]:
    """Return the messages and hints in the library, with NAME for what is filled in."""
    found = []
    for folder in ("vcs", "merge", "objects"):
        for file in (ROOT / folder).rglob("*.py"):
            for node in ast.walk(ast.parse(file.read_text(encoding="utf-8"))):
                if is_about_an_error(node):
                    found += texts_in(node)
    return found


def is_about_an_error(node: ast.AST) -> bool:
    if isinstance(node, ast.Assign):
        return bool(re.search("hint|why|repair|only_pull", ast.unparse(node.targets[0]).lower()))
    if isinstance(node, ast.Raise):  # only programs get a TypeError or ValueError
        return not ast.unparse(node).startswith(("raise TypeError", "raise ValueError"))
    return isinstance(node, ast.keyword) and node.arg == "hint"


def texts_in(node: ast.AST) -> list[str]:
    if isinstance(node, ast.keyword) and node.arg == "python":
        return []
    if isinstance(node, ast.JoinedStr):
        parts = (texts_in(it)[0] if isinstance(it, ast.Constant) else "NAME" for it in node.values)
        return ["".join(parts)]
    if isinstance(node, ast.Constant):
        return [str(node.value)]
    return [text for child in ast.iter_child_nodes(node) for text in texts_in(child)]


def in_traceback(error: BaseException) -> str:
    return "".join(traceback.format_exception_only(error))


@pytest.mark.slow
def test_the_command_line_names_no_argument_of_python() -> None:
    assert [text for text in texts_of_errors() if ARGUMENT.search(text)] == []


def test_a_traceback_shows_the_hint_once_even_from_another_process() -> None:
    error = pickle.loads(pickle.dumps(Corrupt("a pack is damaged")))
    assert in_traceback(error).count("pyvcs fsck --repair") == 1


def test_a_traceback_shows_a_hint_that_was_corrected(tmp_path: Path) -> None:
    with pytest.raises(NotARepository) as raised:
        clone("localhost:8080", tmp_path / "copy")
    assert in_traceback(raised.value).splitlines()[1:] == ["hint: write http://localhost:8080/"]


def test_a_person_is_told_the_option_and_a_program_the_argument() -> None:
    ours = Replica.in_memory()
    theirs = Replica.in_memory()
    ada = Identity("Ada", "ada@example.org")
    commit_changes(ours, "soup", {"soup.txt": b"leek"}, author=ada)
    commit_changes(theirs, "tea", {"tea.txt": b"green"}, author=ada)
    with pytest.raises(Refused) as raised:
        sync(ours, theirs)
    assert "--allow-unrelated-histories" in raised.value.hint
    assert "allow_unrelated=True" in in_traceback(raised.value)
    assert "--allow" not in in_traceback(raised.value)
