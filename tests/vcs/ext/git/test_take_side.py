"""In a merge of git, `resolve` takes one side of only the disputed values."""

from __future__ import annotations

from pathlib import Path

import pytest

from support.terminals.terminal import Terminal


@pytest.mark.parametrize(
    ("command", "option", "time"),
    [("merge", "--ours", 2), ("merge", "--theirs", 3), ("rebase", "--side=yours", 2)],
)
def test_other_changes_stay(tmp_path: Path, command: str, option: str, time: int) -> None:
    ann = Terminal(tmp_path / "ann")
    ann.type_line("git init -b main && git config user.name A && git config user.email a@b.c")
    ann.run("git", "install-driver")
    for values, then in ((1, 1, 1), "-c topic"), ((3, 5, 1), "main"), ((2, 1, 7), "main"):
        ann.write("s.yaml", "time: {}\nstars: {}\nforks: {}\n".format(*values))
        ann.type_line(f"git add . && git commit -m edit && git switch {then}")
    ann.type_line(f"git {command} topic")
    assert "clone" not in ann.run("conflicts", check=False).err
    assert f"dropped {5 - time}" in ann.run("resolve", option, ".").out
    assert ann.read("s.yaml") == f"time: {time}\nstars: 5\nforks: 7\n"
