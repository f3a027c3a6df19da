"""The checklist for a lost or stolen machine in docs/reference/security.md works as printed."""

import re
import shlex
import shutil
import time
from contextlib import closing
from pathlib import Path

import pytest

from pyvcs.replica import Replica
from support.project_files import ROOT
from support.replication.servers import serving
from support.terminals.terminal import Terminal

PAGE = (ROOT / "docs/reference/security.md").read_text(encoding="utf-8")
CHECKLIST = PAGE.partition("\n## If a machine is lost or stolen\n")[2].partition("\n## ")[0]
REMOVE_PEER, REVIEW, NEW_REMOTE, USE_NEW_REMOTE = re.findall(
    r"```sh\n(.*?) *```", CHECKLIST, re.DOTALL
)


def type_lines(terminal: Terminal, script: str) -> str:
    """Run each line of a block, and return what the last one has printed."""
    return [terminal.run(*shlex.split(line)[1:]).out for line in script.splitlines()][-1]


def clone(source: Terminal, address: str, name: str) -> Terminal:
    source.run("clone", address, f"../{name}")
    return source.at(source.folder.parent / name)


@pytest.fixture
def desktop(tmp_path: Path) -> Terminal:
    desktop = Terminal.init(tmp_path / "desktop")
    desktop.commit("first", {"todo.md": "milk\n"})
    return desktop


@pytest.mark.slow
def test_a_revoked_token_gets_nothing_new_but_the_thief_keeps_the_history(
    desktop: Terminal,
) -> None:
    [revoke] = re.findall(r"`(pyvcs token revoke .*?)`", CHECKLIST)
    token = desktop.run("token", "add", "laptop").out.strip()
    with closing(Replica.open(desktop.folder)) as replica, serving(replica) as url:
        desktop.environ |= {"PYVCS_TOKEN": token, "PYVCS_HOST": url}
        laptop = clone(desktop, url, "laptop")
        type_lines(desktop, revoke)
        desktop.commit("second", {"todo.md": "tea\n"})
        assert "token" in laptop.run("sync", check=False).err
    assert laptop.run("cat", "main:todo.md").out == "milk\n"


@pytest.mark.slow
def test_the_other_machines_learn_that_a_peer_is_removed(desktop: Terminal) -> None:
    desktop.run("peers", "add", "laptop:notes")
    nas = clone(desktop, ".", "nas")
    nas.run("sync")
    assert "laptop:notes" in nas.run("peers").out
    type_lines(desktop, REMOVE_PEER)
    nas.run("sync")
    assert "laptop:notes" not in nas.run("peers").out


@pytest.mark.slow
def test_the_review_shows_a_change_that_the_thief_has_backdated(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    with monkeypatch.context() as last_week:
        now_ns = time.time_ns()
        last_week.setattr(time, "time_ns", lambda: now_ns - 7 * 86_400 * 10**9)
        laptop = Terminal.init(tmp_path / "laptop")
        laptop.commit("first", {"todo.md": "milk\n"})
        desktop = clone(laptop, ".", "desktop")
        laptop.commit("by the thief", {"todo.md": "milk\npoison\n"})
    assert re.findall(r"^[+-]\w+", type_lines(desktop, REVIEW), re.MULTILINE) == ["+poison"]


@pytest.mark.slow
def test_the_old_key_does_not_open_the_new_remote(desktop: Terminal, tmp_path: Path) -> None:
    old, new = (tmp_path / "old").as_posix(), (tmp_path / "new").as_posix()
    desktop.environ["PYVCS_KEY"] = desktop.run("init", "--folder", "--encrypt", old).out.strip()
    desktop.run("remote", "add", "origin", old)
    desktop.run("sync")
    laptop, nas = clone(desktop, old, "laptop"), clone(desktop, old, "nas")
    del desktop.environ["PYVCS_KEY"]
    desktop.commit("second", {"todo.md": "tea\n"})

    key = type_lines(desktop, NEW_REMOTE.replace("/media/usb/notes-2", new)).strip()
    for machine in (desktop, nas):
        type_lines(machine, USE_NEW_REMOTE.replace("/media/usb/notes-2", new).replace("KEY", key))
    shutil.rmtree(old)

    assert nas.read("todo.md") == "tea\n"
    laptop.run("remote", "set-url", "origin", new)
    refusal = laptop.run("sync", check=False).err
    assert "is wrong" in refusal
    assert "hint: if a key is stored, `pyvcs config remote.NAME.key KEY` replaces it" in refusal
    assert laptop.run("cat", "main:todo.md").out == "milk\n"
