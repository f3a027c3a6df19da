"""Replicas under different Pythons merge the same commits to the same bytes."""

import glob
import json
import os
import subprocess
import sys
import sysconfig
from functools import cache
from pathlib import Path

import pytest

OLDEST = 14
"""It can run the engine, and stands in for later Pythons, which will have other Unicode tables."""
SUPPORT = Path(__file__).parents[1] / "support"
START = """
import runpy, site, sys
site.addsitedir(sys.argv[1])
bridge = runpy.run_path(sys.argv[2])
runpy.run_path(sys.argv[3], run_name="__main__")
"""


@cache
def other_pythons() -> dict[str, str]:
    """Return Pythons of this machine: one for each version of Unicode."""
    root = os.environ.get("PYENV_ROOT") or Path.home() / ".pyenv"
    folders = [*os.get_exec_path(), *glob.glob(f"{root}/versions/*/bin")]
    question = "import sys, unicodedata as u; print(u.unidata_version, sys.version_info[1])"
    found: dict[str, str] = {}
    for python in (
        each for folder in folders for each in glob.glob(f"{folder}/python3.[1-9][0-9]")
    ):
        asked = subprocess.run(
            [python, "-c", question], capture_output=True, text=True, check=False
        )
        unicode, _, minor = asked.stdout.partition(" ")
        if asked.returncode == 0 and int(minor) >= OLDEST:
            found.setdefault(unicode, python)
    return found


def merges_of(python: str) -> dict[str, str]:
    """Return the hashes of all merges under a Python, with the packages of this one."""
    packages = sysconfig.get_paths()["purelib"]
    scripts = SUPPORT / "python314.py", SUPPORT / "awkward_merges.py"
    command = [python, "-B", "-c", START, packages, *scripts]
    return dict(json.loads(subprocess.run(command, capture_output=True, check=True).stdout))


@pytest.mark.slow
@pytest.mark.skipif(os.name == "nt", reason="it looks for Pythons by their names on POSIX")
def test_every_python_merges_to_the_same_bytes() -> None:
    pythons = other_pythons()
    assert len(pythons) >= 2, "install another version of Python, in PATH or with pyenv"
    here = merges_of(sys.executable)
    assert here
    for unicode, python in pythons.items():
        there = merges_of(python)
        differing = [name for name in here if there.get(name) != here[name]]
        assert differing == [], f"{python}, Unicode {unicode}"
