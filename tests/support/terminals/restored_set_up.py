"""Run a set-up once, and restore its files for each test.

Unlike with `copied_fixture`, paths stay the same, so the repositories may have remotes.
"""

import shutil
from collections.abc import Callable, Hashable
from copy import deepcopy
from functools import cache
from pathlib import Path

import pytest


def restored_set_up[Choice: Hashable, Made](
    build: Callable[[Path, Choice], Made], folders: pytest.TempPathFactory
) -> Callable[[Choice], Made]:
    """Return a function that stands in for `build` in a new folder, but builds each choice once.

    A test must not delete a `.pyvcs` folder, or later tests would get a replica with a new id.
    """

    @cache
    def build_once(choice: Choice) -> tuple[Made, Path, Path]:
        top = folders.mktemp("set-up")
        made = build(top, choice)
        return made, top, top.copy(top.with_name(f"backup-{top.name}"), preserve_metadata=True)

    def restored(choice: Choice) -> Made:
        made, top, backup = build_once(choice)
        _restore(top, backup)
        return deepcopy(made)

    return restored


def _restore(top: Path, backup: Path) -> None:
    """Undo all changes below `top`. Folders stay, since a replica knows the inode of its own."""
    for folder, _, files in top.walk(top_down=False):
        for name in files:
            (folder / name).unlink()
        if not (backup / folder.relative_to(top)).is_dir():
            folder.rmdir()
    shutil.copytree(backup, top, symlinks=True, dirs_exist_ok=True)
