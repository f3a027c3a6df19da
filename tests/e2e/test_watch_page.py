"""docs/watch.md: the files that start a watcher at login, as far as they can be checked here."""

from __future__ import annotations

import plistlib
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from command_lines import usage_problem
from house import ROOT

PAGE = (ROOT / "docs" / "watch.md").read_text(encoding="utf-8")


def block(language: str) -> str:
    found = re.search(rf"^```{language}\n(.*?)^```", PAGE, re.MULTILINE | re.DOTALL)
    assert found
    return found[1]


def test_all_three_systems_start_the_same_valid_command() -> None:
    commands = [
        re.findall("ExecStart=(.*)", block("ini"))[0].split(),
        plistlib.loads(block("xml").encode())["ProgramArguments"],
        shlex.split(block("bat"))[3:],
    ]
    [(option, *words)] = {(command[1], *command[3:]) for command in commands}
    assert usage_problem([option, ".", *words]) is None


@pytest.mark.skipif(not shutil.which("systemd-analyze"), reason="systemd is not installed")
def test_systemd_accepts_the_unit(tmp_path: Path) -> None:
    unit = tmp_path / "pyvcs-notes.service"
    unit.write_text(block("ini").replace("%h/.local/bin/pyvcs", sys.executable))
    done = subprocess.run(["systemd-analyze", "verify", unit], capture_output=True, check=False)
    assert done.returncode == 0, done.stderr
    assert unit.name.encode() not in done.stderr  # an unknown key is only a warning
