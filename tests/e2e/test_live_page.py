"""The example in docs/guides/live.md of a program that runs on another machine."""

import re
from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.ext.server import add_token, create_app
from support.people import ADA
from support.project_files import ROOT
from support.replication.servers import running
from support.waiting import wait_until

PAGE = (ROOT / "docs/guides/live.md").read_text(encoding="utf-8")


@pytest.mark.slow
def test_a_watching_program_receives_edits_and_sends_its_last_one(tmp_path: Path) -> None:
    [example] = re.findall(r"(?s)```python\n(from pyvcs.ext.watch .*?)```", PAGE)
    server = Repository.init(tmp_path / "server", bare=True)
    server.save({"board.json": {"title": "Paint"}}, "add the board", author=ADA)
    token = add_token(server, "robot")
    with running(create_app(server)) as url:
        notes = Repository.clone(url, tmp_path / "notes", bare=True, token=token)
        edited = server.save(
            {"board.json": {"title": "Clean"}}, "edit", onto="main", author=ADA
        ).merged

        def work() -> None:
            wait_until(lambda: notes.lookup() == edited, "the edit to arrive")
            notes.save({"board.json": {"title": "Clean it"}}, "edit", onto=edited, author=ADA)

        variables = {"notes": notes, "TOKEN": token, "work": work}
        exec(example.replace("...", "work()"), variables)  # noqa: S102
    assert server.read_json("board.json") == {"title": "Clean it"}
