"""A scan that skips quiet folders finds what a full one does. A lost event loses no edit."""

import os
import shutil
from collections.abc import Callable
from contextlib import closing, suppress
from pathlib import Path
from random import Random

import pytest

from pyvcs.ext.watch.auto_commit import AutoCommitter
from pyvcs.ext.watch.background import new_gossip
from pyvcs.ext.watch.file_events import FileEvents
from pyvcs.objects.codec import encode, oid_of
from pyvcs.queries.worktree_scan import WorktreeScan
from pyvcs.replica import Replica
from pyvcs.worktree.skipped import SkipReason
from pyvcs.worktree.stat_scan import QuietFolders
from pyvcs.worktree.worktree import PIECE
from support.counted_work import counted_calls
from support.made_up_tokens import made_up_token
from support.terminals.terminal import Terminal
from support.waiting import wait_until

pytestmark = pytest.mark.posix


@pytest.fixture
def here(tmp_path: Path) -> Terminal:
    there = Terminal.init(tmp_path / "there")
    files = {f"keep/{number % 6}/{number}": f"{number}\n1\n2\n3\n4\n" for number in range(30)}
    there.commit("first", {**files, ".gitignore": "*.private\n"})
    there.run("clone", ".", "../here")
    here = there.at(tmp_path / "here")
    here.run("config", "user.name", "Ada")
    here.run("config", "user.email", "ada@example.org")
    return here


def opened(here: Terminal, quiet: QuietFolders | None) -> Replica:
    replica = Replica.open(here.folder)
    replica.quiet_folders = quiet
    return replica


def scan(replica: Replica) -> object:
    found = WorktreeScan(replica, replica.refs.position.commit)
    return found.changes, found.worktree.skipped, found.skips.noted


def change_something(root: Path, random: Random, *, in_place: bool) -> None:
    folder, other = (root.joinpath(*random.choices("pq", k=random.randint(1, 3))) for _ in "12")
    file = folder / random.choice("xy")

    def save(path: Path, text: str) -> None:
        (root.parent / "new").write_text(text)
        os.renames(root.parent / "new", path)

    steps: list[Callable[[], object]] = [
        lambda: save(file, str(random.random())),
        lambda: save(other / "x", str(random.random())),
        file.unlink,
        lambda: file.rename(other / "y"),
        lambda: os.renames(folder, other),
        lambda: shutil.rmtree(folder),
        lambda: save(folder / random.choice([".env", "k.private"]), "SECRET"),
        lambda: save(folder / ".gitignore", random.choice("xpq")),
        (folder / ".git").mkdir,
        lambda: (folder / "link").symlink_to("x"),
    ]
    if in_place:
        steps.append(lambda: file.write_text(str(random.random())))
        steps.append(lambda: (root / "keep/0/0").write_text(str(random.random())))
        steps.append(lambda: file.chmod(0o755))
    with suppress(OSError):
        random.choice(steps)()


@pytest.mark.slow
@pytest.mark.parametrize("has_events", [True, False])
def test_a_short_scan_equals_a_full_one(here: Terminal, *, has_events: bool) -> None:
    random = Random(1)
    without_events = QuietFolders()
    committer = AutoCommitter()

    def watched() -> Replica:
        replica = opened(here, without_events)
        if has_events:
            events.needs_scan(replica)
        return replica

    with closing(FileEvents(os.fspath(here.folder))) as events:
        for step in range(120):
            change_something(here.folder, random, in_place=has_events)
            wait_until(lambda: scan(watched()) == scan(opened(here, None)), "equal scans")
            if step % 8 == 0:
                committer.poll(watched())
                committer.poll(watched())
    assert "Edit" in here.run("log").out
    assert not opened(here, None).store.has(oid_of(encode(b"SECRET")))


@pytest.mark.slow
def test_an_edit_without_an_event_survives_an_arrival(here: Terminal, tmp_path: Path) -> None:
    replica = opened(here, QuietFolders())
    scan(replica)
    (here.folder / "keep/0/0").write_text("0\n1\n2\n3\nours\n")
    here.at(tmp_path / "there").commit("edit", {"keep/0/0": "theirs\n1\n2\n3\n4\n"})
    new_gossip(replica).step()
    assert (here.folder / "keep/0/0").read_text() == "theirs\n1\n2\n3\nours\n"


@pytest.mark.slow
def test_an_edit_rewrites_only_a_part_of_the_stat_cache(here: Terminal) -> None:
    here.run("status")
    recent = here.folder / ".pyvcs/stat-cache-recent"
    for text in "12":  # One of them may be due for a full rewrite.
        here.commit("edit", {"keep/0/0": text})
    assert recent.stat().st_size < recent.with_name("stat-cache").stat().st_size / 2
    recent.write_bytes(b"damaged")
    assert here.run("status", "--short").out == ""


@pytest.mark.slow
def test_a_long_text_is_searched_for_tokens_only_where_it_has_changed(tmp_path: Path) -> None:
    here = Terminal.init(tmp_path / "here")
    text = "".join(f"{tmp_path} {number}\n" for number in range(20_000))
    committer = AutoCommitter()

    def searches_to_commit(content: str) -> int:
        here.write("log", content)
        with here.inside(), counted_calls() as calls:
            for _ in range(2):
                with opened(here, None) as replica:
                    committer.poll(replica)
        return calls["has_token"]

    pieces = len(text) // PIECE + 1
    assert searches_to_commit(text) == pieces > 10
    assert searches_to_commit(text + "more\n") == 1
    searches_to_commit(text.replace(" 10000\n", f" {made_up_token('ghp_', 36)}\n"))
    assert committer.waiting == {b"log": SkipReason.SECRET}
    assert here.run("cat", "main:log").out == text + "more\n"
