"""import-linter reads only import statements, so no other import may hide a cycle from it."""

import re
from pathlib import Path

import pytest

from support.project_files import ROOT

LOADS_BY_NAME = re.compile(
    r"\b(import_module|__import__|entry_points|EntryPoint|exec_module|pkgutil|runpy)\b"
)


def source_files() -> list[Path]:
    folders = ("vcs", "merge", "objects", "cli")
    return [path for folder in folders for path in (ROOT / folder).rglob("*.py")]


@pytest.mark.slow
def test_only_the_lists_of_commands_and_public_names_load_a_module_by_a_string() -> None:
    loaders = {path for path in source_files() if LOADS_BY_NAME.search(path.read_text("utf-8"))}
    assert loaders == {ROOT / "cli/parser/groups.py"}


def test_every_folder_is_a_package_because_the_linter_skips_others() -> None:
    files = source_files()
    assert {path.with_name("__init__.py") for path in files} <= set(files)
