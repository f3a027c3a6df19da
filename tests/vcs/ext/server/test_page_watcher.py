"""A page and a watcher, in a real browser: the banner of `pyvcs ui`, and edits of one file."""

import subprocess
import sys
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from pyvcs import Repository
from pyvcs.ext.server import add_token
from support.browsers import Person, expect
from support.replication.servers import Server, Ui
from support.terminals.terminal import Terminal
from support.terminals.watched_machines import two_machines
from support.waiting import wait_until

pytestmark = pytest.mark.needs("chromium")


def test_the_owner_sees_that_the_watcher_is_stuck_or_dead(browser: Any, tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "notes")
    ann.commit("base", {"todo": "milk\n"})
    ann.run("branch", "topic")
    for branch in ("topic", "main"):
        ann.run("switch", branch)
        ann.commit(branch, {"todo": f"{branch}\n"})
    ann.run("watch", "--once", "../stick")
    (tmp_path / "stick").rename(tmp_path / "away")

    with Ui(ann.folder, "--no-browser") as ui:
        owner = Person(browser, ui.url, ui.token)

        def banner_after(status: str) -> Any:
            wait_until(lambda: status in ann.run("status").out, status)
            owner.page.evaluate("dispatchEvent(new Event('focus'))")
            return owner.page.locator("#watcher")

        command = [sys.executable, "-m", "pyvcs", "watch", "--every", "0.1"]
        with subprocess.Popen(command, cwd=ann.folder, env=ann.environ) as watcher:
            try:
                expect(banner_after("running, but waiting")).to_contain_text("stick")
                (tmp_path / "away").rename(tmp_path / "stick")
                expect(banner_after("The watcher is running\n")).to_be_hidden()
            finally:
                watcher.kill()
        assert ann.run("merge", "topic", check=False).code == 1  # A merge hides other notices.
        banner = banner_after("it was killed")
        expect(banner).to_contain_text("it is not running")
        expect(banner).to_be_visible()
    assert owner.errors == []


def test_a_saved_edit_arrives_while_you_type_in_that_file(browser: Any, tmp_path: Path) -> None:
    files = {".pyvcs.toml": 'version = 1\nlive = ["plan.md"]\n', "plan.md": "Ann:\n\n\n\nBob:"}
    hub = Repository.init(tmp_path / "hub", bare=True)
    with two_machines(tmp_path, files) as (laptop, _), Server(tmp_path / "hub") as server:
        bob = Person(browser, server.url, add_token(hub, "bob"))
        with closing(bob.context):
            bob.go("#/edit/plan.md")
            field = bob.page.locator("textarea.whole")
            field.press("Control+End")
            laptop.write("plan.md", files["plan.md"].replace("Ann:", "Ann: done"))
            for key in " ok":
                bob.page.keyboard.type(key)
                bob.sees_state("Saved")
                laptop.poll()
                laptop.run("sync")
            expect(field).to_have_value("Ann: done\n\n\n\nBob: ok")
    assert bob.errors == []
