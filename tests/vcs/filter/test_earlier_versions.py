"""A real earlier pyvcs refuses all that was filtered, and so can't send the old history to it."""

from __future__ import annotations

from pathlib import Path

import pytest

from support.leaks import leaking_team, own_files_with, run_filter, tip
from support.real_release import unpack_release, with_release

pytestmark = [pytest.mark.slow, pytest.mark.git, pytest.mark.posix]

SSH = """\
#!/bin/sh
# The other machine has the current pyvcs.
unset PYTHONPATH; shift; exec sh -c "$*"
"""


@pytest.mark.parametrize("version", ["0.4.0", "0.7.0"])
def test_an_earlier_version_neither_sends_nor_opens(tmp_path: Path, version: str) -> None:
    ann, ben, folder = leaking_team(tmp_path, "--folder")
    ann.write("../ssh", SSH)
    (tmp_path / "ssh").chmod(0o700)
    old = with_release(ben, unpack_release(version, tmp_path / "release"))
    old.environ["PYVCS_SSH"] = str(tmp_path / "ssh")
    for address in ("origin", "../ann", f"host:{ann.folder}"):
        old.run_process("sync", address)
    run_filter(ann, "login", "--replace", "origin")
    ann.run("clone", "--bare", ".", "../clone")
    ann.run("init", "--bare", "../pushed")
    ann.run("init", "--folder", "../new-folder")
    for address in ("../pushed", "../new-folder"):
        ann.run("sync", address)
    before = tip(ann)
    filtered = ["../ann", "../clone", "../pushed", "../new-folder", f"host:{ann.folder}"]
    for address in ("origin", *filtered):
        refused = old.run_process("sync", "--allow-unrelated-histories", address, check=False)
        assert "use a newer pyvcs" in refused.err, address
    assert "use a newer pyvcs" in old.run_process("-C", "../ann", "status", check=False).err
    assert tip(ann) == before
    assert own_files_with(ann) == own_files_with(folder) == []
