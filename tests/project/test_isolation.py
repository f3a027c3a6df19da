"""The tests leave the contributor's repository alone, and don't read their settings."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from support.generators.git_histories import GitHistory
from support.project_files import ROOT


@pytest.mark.git
@pytest.mark.slow
def test_tests_that_git_starts_change_nothing_of_the_contributor(tmp_path: Path) -> None:
    own = GitHistory(tmp_path / "own")
    settings = tmp_path / ".config/pyvcs/config.toml"
    settings.parent.mkdir(parents=True)
    settings.write_text("this is not TOML")

    def files() -> dict[Path, bytes]:
        return {path: path.read_bytes() for path in tmp_path.rglob("*") if path.is_file()}

    before = files()
    tests = ["tests/cli/commands/test_commit_ranges.py", "README.md"]
    environ = {**os.environ, "GIT_DIR": str(own.folder / ".git"), "HOME": str(tmp_path)}
    subprocess.run([sys.executable, "-m", "pytest", *tests], cwd=ROOT, env=environ, check=True)
    assert files() == before
