"""The folder of a repository."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from people import commit, new_repository

from pyvcs.errors import NotARepository
from pyvcs.repository import Repository
from pyvcs.state.location import RepositoryLocation
from pyvcs.sync.transports.folder import Folder


def git(folder: Path, *arguments: str) -> str:
    command = ["git", *arguments]
    return subprocess.run(command, cwd=folder, capture_output=True, text=True, check=True).stdout


def test_git_neither_records_nor_deletes_a_repository_next_to_it(tmp_path: Path) -> None:
    git(tmp_path, "init", "--quiet")
    repository = new_repository(tmp_path)
    commit(repository, {"tide": "low"})
    assert git(tmp_path, "status", "--short") == "?? tide\n"
    git(tmp_path, "clean", "--force", "--force", "-d")
    assert len(list(Repository.open(str(tmp_path)).log())) == 1


def test_a_folder_to_sync_through_is_no_place_for_a_repository(tmp_path: Path) -> None:
    stick = Folder.make(f"{tmp_path}/stick").root
    with pytest.raises(NotARepository, match="is a folder to sync through") as error:
        RepositoryLocation.around(stick)
    assert "pyvcs clone" in error.value.hint
