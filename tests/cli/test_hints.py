"""Errors of the library name arguments; the command line names its options instead."""

from __future__ import annotations

import ast
import re
from functools import cache
from pathlib import Path

import pytest

from pyvcs.cli.hints import TRANSLATIONS, with_options

ROOT = Path(__file__).parents[2]
OPTION = re.compile(r"(?<![\w-])--?[a-z]")
ARGUMENT = re.compile(r"`(?!Repository)[\w.]+[(=]")  # only programs get errors that name the class


@cache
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
    return isinstance(node, ast.Raise) or (isinstance(node, ast.keyword) and node.arg == "hint")


def texts_in(node: ast.AST) -> list[str]:
    if isinstance(node, ast.JoinedStr):
        parts = (texts_in(it)[0] if isinstance(it, ast.Constant) else "NAME" for it in node.values)
        return ["".join(parts)]
    if isinstance(node, ast.Constant):
        return [str(node.value)]
    return [text for child in ast.iter_child_nodes(node) for text in texts_in(child)]


def test_no_error_of_the_library_names_an_option() -> None:
    texts = [re.sub("`git .*?(`|$)", "", text) for text in texts_of_errors()]
    assert [text for text in texts if OPTION.search(text)] == []


def test_the_command_line_names_no_argument_of_python() -> None:
    assert [text for text in texts_of_errors() if ARGUMENT.search(with_options(text))] == []


@pytest.mark.extension
def test_every_translation_is_used() -> None:
    texts = "\n".join(texts_of_errors())
    assert [each for each in TRANSLATIONS if each.partition("{}")[0] not in texts] == []
