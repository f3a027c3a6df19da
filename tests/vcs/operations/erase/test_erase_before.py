"""Make room: `erase --before` takes old large versions, and a folder can have its own history."""

from __future__ import annotations

import json
import random
from pathlib import Path

import pytest

from pyvcs.objects.commit import Timestamp
from pyvcs.operations.commit import commit_worktree
from pyvcs.operations.erase.erase import erase_before
from pyvcs.replica import Replica
from pyvcs.sync.sync import sync
from support.replication.absent_blobs import make_absent
from support.replication.blobs import oid_of_blob
from support.terminals.terminal import IDENTITY, Terminal

pytestmark = pytest.mark.usefixtures("also_with_copied_packs")

SIZE = 600_000
FILMS = [b"\0" + random.Random(seed).randbytes(SIZE) for seed in range(4)]
ERASE = ("erase", "--yes", "--before", "now")


@pytest.fixture
def ann(tmp_path: Path) -> Terminal:
    """Ann, who has saved three versions of a film, of a long text and of a small icon."""
    ann = Terminal.init(tmp_path / "ann")
    for number, film in enumerate(FILMS[:3]):
        ann.commit("save", {"film": film, "text": str(number) * SIZE, "icon": f"\0{number}"})
    return ann


def erased_films(terminal: Terminal) -> list[int]:
    with Replica.open(terminal.folder) as replica:
        return [n for n, film in enumerate(FILMS) if replica.store.is_stub(oid_of_blob(film))]


def let_a_minute_pass(replica: Replica) -> Timestamp:
    """Set the clock of a replica forward, and return the time before."""
    time = replica.timestamp()
    replica.now_ms = lambda: (time.seconds + 60) * 1000
    return time


def test_text_and_small_tagged_and_current_versions_stay(ann: Terminal) -> None:
    ann.run("tag", "-m", "audited", "v1", "HEAD~2")
    report = json.loads(ann.run(*ERASE, "--json").out)
    assert (len(report["erased"]), erased_films(ann)) == (1, [1])
    assert report["freed"] == pytest.approx(SIZE, rel=0.1)
    assert "Nothing to erase" in ann.run(*ERASE).out
    ann.run("fsck")


@pytest.mark.slow
def test_the_advised_order_takes_no_room_on_other_machines(ann: Terminal, tmp_path: Path) -> None:
    ann.run("init", "--folder", "../stick")
    ann.run("sync", "../stick")
    ann.run("clone", "../stick", "../ben")
    ben = ann.at(tmp_path / "ben")
    ann.run(*ERASE)
    ann.run("sync", "../stick")
    ben.run("sync")
    packs = set(ben.folder.rglob("*.pack"))
    ann.run("sync", "--repack", "../stick")
    ben.run("sync")
    assert packs
    assert set(ben.folder.rglob("*.pack")) == packs


@pytest.mark.slow
def test_age_counts_from_the_replacement(ann: Terminal) -> None:
    with Replica.open(ann.folder) as replica:
        time = let_a_minute_pass(replica)
        ann.write("film", FILMS[3])
        commit_worktree(replica, "later")
        erase_before(replica, time)
    assert erased_films(ann) == [0, 1]


@pytest.mark.slow
def test_a_version_stays_whose_replacement_arrived_late(ann: Terminal, tmp_path: Path) -> None:
    ann.run("clone", ".", "../ben")
    ann.at(tmp_path / "ben").commit("offline", {"film": FILMS[3]})
    with Replica.open(ann.folder) as replica:
        time = let_a_minute_pass(replica)
        sync(replica, str(tmp_path / "ben"))
        erase_before(replica, time)
    assert erased_films(ann) == [0, 1]


@pytest.mark.slow
def test_a_concurrent_commit_keeps_no_old_version(ann: Terminal, tmp_path: Path) -> None:
    ann.run("clone", ".", "../ben")
    ann.at(tmp_path / "ben").commit("offline", {"note": "1"})
    ann.commit("replace", {"film": FILMS[3]})
    ann.run("sync", "../ben")
    ann.run(*ERASE)
    assert erased_films(ann) == [0, 1, 2]


@pytest.mark.slow
def test_a_concurrent_head_still_merges_without_its_version(ann: Terminal, tmp_path: Path) -> None:
    ann.run("clone", ".", "../ben")
    ben = ann.at(tmp_path / "ben")
    ben.commit("offline", {"note": "1"})
    ann.commit("replace", {"film": FILMS[3]})
    ann.run("sync", "--pull", "../ben")
    ann.run(*ERASE)
    ann.run("clone", ".", "../new")
    ben.run("mv", "film", "renamed")
    ben.commit("still offline", {"note": "2"})
    for terminal in (ann, ben, ann.at(tmp_path / "new")):
        terminal.run("sync", "../ben" if terminal is ann else "../ann")
        assert (terminal.folder / "renamed").read_bytes() == FILMS[3]
        terminal.run("fsck")


@pytest.mark.slow
def test_a_bare_hub_needs_no_author(ann: Terminal, tmp_path: Path) -> None:
    ann.run("clone", "--bare", ".", "../hub")
    hub = Terminal(tmp_path / "hub")
    for variable in IDENTITY:
        del hub.environ[variable]
    hub.run(*ERASE)
    assert erased_films(hub) == [0, 1]
    ann.run("sync", "../hub")
    assert erased_films(ann) == []


@pytest.mark.slow
def test_a_version_that_a_fast_clock_keeps_is_named(ann: Terminal, tmp_path: Path) -> None:
    ann.run("clone", ".", "../ben")
    ann.write("../ben/note", "1")
    with Replica.open(tmp_path / "ben") as replica:
        let_a_minute_pass(replica)
        commit_worktree(replica, "early")
    ann.run("sync", "../ben")
    ann.commit("replace", {"film": FILMS[3]})
    assert "from a clock that is ahead" in ann.run(*ERASE).err
    assert erased_films(ann) == [0, 1]


def test_only_the_named_paths_count(ann: Terminal) -> None:
    assert "Nothing to erase" in ann.run(*ERASE, "text").out
    assert ann.run(*ERASE, "typo", check=False).code == 4
    assert "Erased 2 versions, which freed" in ann.run(*ERASE, ".").out


def test_you_are_asked_and_nothing_is_banned(ann: Terminal) -> None:
    done = ann.run("erase", "--before", "now", stdin="n\n", check=False)
    assert "To erase:" in done.out
    assert "can't be committed again" not in done.out
    assert erased_films(ann) == []


@pytest.mark.slow
def test_a_backup_keeps_all_and_can_go_back(ann: Terminal, tmp_path: Path) -> None:
    ann.run("clone", ".", "../backup")
    ann.run(*ERASE)
    assert "request" not in ann.run("undo").err
    backup = ann.at(tmp_path / "backup")
    assert "warning" not in backup.run("sync").err
    assert erased_films(backup) == []
    assert "placeholder" not in backup.run("revert", "HEAD").err
    ann.run("sync", "../backup")
    assert (ann.folder / "film").read_bytes() == FILMS[1]


@pytest.mark.slow
def test_you_are_warned_of_a_ban_that_an_older_release_has_written(
    ann: Terminal, tmp_path: Path
) -> None:
    ann.run("clone", ".", "../backup")
    with Replica.open(ann.folder) as replica:
        make_absent(replica, FILMS[0], FILMS[1])  # It listed them, and gave no reason.
    backup = ann.at(tmp_path / "backup")
    backup.run("sync")
    assert "placeholder" in backup.run("revert", "HEAD").err
    assert "placeholder" in backup.commit("back", {"film": FILMS[0]}).err
    assert "placeholder" not in backup.commit("new", {"film": FILMS[3]}).err


def test_a_folder_with_its_own_repository_stays_off_a_small_machine(tmp_path: Path) -> None:
    """Follow the recipe in docs/guides/watch.md."""
    desktop = Terminal.init(tmp_path / "desktop")
    desktop.write("videos/film", FILMS[0])
    desktop.write(".pyvcsignore", "/videos/\n")
    desktop.run("init", "videos")
    desktop.commit("notes", {"todo": "milk\n"})
    desktop.run("-C", "videos", "commit", "-m", "videos")
    desktop.run("clone", ".", "../laptop")
    laptop = desktop.at(tmp_path / "laptop")
    assert sum(path.stat().st_size for path in laptop.folder.rglob("*")) < SIZE
    laptop.run("clone", "../desktop/videos", "videos")
    assert (laptop.folder / "videos/film").read_bytes() == FILMS[0]
    assert laptop.run("status", "--short").out == ""
