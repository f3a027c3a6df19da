"""Build the repository of a fixture once, and give each test a copy."""

import shutil
from collections.abc import Callable
from pathlib import Path

import pytest

from support.terminals.terminal import Terminal


def copied_fixture(build: Callable[[Path], Terminal]) -> object:
    """Make a fixture of a function that fills a folder, and returns a terminal below it.

    A copy has other paths and inodes, and so is a replica of its own. Don't use this for
    repositories with a remote, for ignored files, or for a terminal with variables of its own.
    """

    original: tuple[Path, Terminal] | None = None

    @pytest.fixture(name=build.__name__)
    def copy(tmp_path: Path, tmp_path_factory: pytest.TempPathFactory) -> Terminal:
        nonlocal original
        if original is None:
            top = tmp_path_factory.mktemp(build.__name__)
            original = top, build(top)
        top, terminal = original
        shutil.copytree(top, tmp_path, symlinks=True, dirs_exist_ok=True)
        return Terminal(tmp_path / terminal.folder.relative_to(top))

    return copy
