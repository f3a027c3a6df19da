"""A new watcher says so if other accounts may read what arrives."""

from __future__ import annotations

from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from support.terminals.terminal import Terminal


@pytest.mark.posix
@pytest.mark.parametrize(("mode", "is_told"), [(0o755, True), (0o750, False)])
@pytest.mark.parametrize("has_commits", [False, True])
def test_only_an_open_folder_gets_the_note(mode: int, *, is_told: bool, has_commits: bool) -> None:
    with TemporaryDirectory(dir="/tmp") as home:  # The folders of pytest are closed.
        ann = Terminal(Path(home, "notes"))
        if has_commits:
            ann.run("init")
            ann.commit("first", {"todo": "milk\n"})
        ann.folder.chmod(0o755)
        Path(home).chmod(mode)
        watch = "watch", "--once", "--every=0.01", "../stick"
        assert ("chmod 700" in ann.run(*watch).err) == is_told
        assert "chmod 700" not in ann.run(*watch).err
