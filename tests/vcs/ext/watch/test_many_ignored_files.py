"""A watcher doesn't look at each ignored file for each edit, and still sends none of them."""

import os
from pathlib import Path

import pytest

from pyvcs.ext.watch.auto_commit import AutoCommitter
from pyvcs.replica import Replica
from pyvcs.worktree import worktree
from pyvcs.worktree.stat_scan import QuietFolders
from support.counted_work import counted_calls
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.posix

PHOTOS = 200


class Album:
    """A watched folder with ignored photos, whose events the test reports."""

    def __init__(self, folder: Path) -> None:
        self.here = Terminal.init(folder)
        self.here.commit("first", {"note": "one\n", ".gitignore": "*.jpg\n"})
        for number in range(PHOTOS):
            self.here.write(f"photos/2027/{number}.jpg", f"photo {number}\n")
        self.quiet = QuietFolders()
        self.committer = AutoCommitter()
        self.after("true")

    def after(self, line: str, *, event_in: str = "") -> set[str]:
        """Run a line and a round of the watcher, and return the new files that it has committed."""
        assert self.here.type_line(line).code == 0
        self.quiet.written.add(os.path.join(self.here.folder, event_in))
        with self.here.inside():
            for _ in range(2):
                with Replica.open(self.here.folder) as replica:
                    replica.quiet_folders = self.quiet
                    self.committer.poll(replica)
        return set(self.here.run("ls-files").out.splitlines()) - {"note", ".gitignore"}


@pytest.fixture
def album(tmp_path: Path) -> Album:
    return Album(tmp_path / "album")


@pytest.mark.slow
def test_an_edit_looks_at_no_ignored_file_of_another_folder(album: Album) -> None:
    with counted_calls() as calls:
        album.after("echo two >> note")
    assert album.here.run("cat", "main:note").out == "one\ntwo\n"
    for function in "absolute", "rule_for", "base_name", "_path_of":
        assert calls[function] < PHOTOS, function


@pytest.mark.slow
@pytest.mark.parametrize(
    "line",
    [
        "mv photos/2027/7.jpg seven",
        "mv photos/2027/7.jpg photos/2027/7.png",
        "cp photos/2027/7.jpg seven",
        "cp -p photos/2027/7.jpg seven; rm photos/2027/7.jpg",
        "gzip photos/2027/7.jpg",
    ],
)
@pytest.mark.parametrize("earlier", ["true", "echo retouched >> photos/2027/7.jpg"])
def test_a_file_that_scans_have_skipped_waits_under_a_new_name(
    album: Album, earlier: str, line: str
) -> None:
    album.after(earlier, event_in="photos/2027")
    album.after("echo two >> note")
    assert album.after(line) == set()
    assert len(album.committer.waiting) == 1


@pytest.mark.slow
def test_a_copy_waits_although_no_event_has_reported_the_edit_of_its_original(album: Album) -> None:
    assert album.after("echo retouched >> photos/2027/7.jpg; cp photos/2027/7.jpg seven") == set()


@pytest.mark.slow
def test_files_that_scans_have_skipped_wait_if_a_move_uncovers_them(album: Album) -> None:
    album.after("echo '/photos/*/*.jpg' > .gitignore")
    album.after("echo two >> note")
    assert album.after("mv photos pictures") == set()


@pytest.mark.slow
@pytest.mark.parametrize("rules", [".gitignore", "photos/.pyvcsignore"])
def test_a_new_rule_applies_to_a_folder_without_events(album: Album, rules: str) -> None:
    assert "photos/2027/7.jpg" in album.after(f"echo '!7.jpg' >> {rules}")


def fill_vault(album: Album, folders: int, files: int) -> Path:
    """Create an ignored folder whose folders are too old to be listed in each poll."""
    vault = album.here.folder / "vault"
    for number in range(folders):
        folder = vault / str(number)
        folder.mkdir(parents=True)
        for name in range(files):
            (folder / str(name)).write_text(f"diary {number} {name}\n")
        os.utime(folder, (1_700_000_000, 1_700_000_000))
    os.utime(vault, (1_700_000_000, 1_700_000_000))
    album.after("echo vault/ >> .gitignore")
    return vault


@pytest.mark.slow
def test_nothing_leaves_a_very_large_ignored_folder(album: Album) -> None:
    fill_vault(album, folders=24, files=1000)
    line = "for n in $(ls vault); do mv vault/$n/7 moved$n; cp vault/$n/8 copy$n; done"
    assert album.after(f"{line}; echo swim > plan") == {"plan"}
    assert len(album.committer.waiting) == 2 * 24


@pytest.mark.slow
def test_an_edit_looks_at_no_file_inside_an_ignored_folder(album: Album) -> None:
    fill_vault(album, folders=2, files=PHOTOS)
    with counted_calls() as calls:
        album.after("echo two >> note")
    assert album.here.run("cat", "main:note").out == "one\ntwo\n"
    assert 0 < calls["listed_stat"] < PHOTOS
    assert calls["_listing"] == 0


@pytest.mark.slow
def test_a_busy_ignored_folder_rewrites_few_listings(album: Album) -> None:
    def contents() -> set[bytes]:
        return {path.read_bytes() for path in album.here.folder.glob(".pyvcs/ignored-folders/*")}

    fill_vault(album, folders=50, files=1)
    before = contents()
    album.after("echo more > vault/7/new")
    assert len(before - contents()) == 1 < len(before)


@pytest.mark.slow
def test_damaged_listings_are_made_anew(album: Album) -> None:
    fill_vault(album, folders=2, files=1)
    album.after("truncate -s 50 .pyvcs/ignored-folders/*")
    assert album.after("mv vault/0/0 diary") == set()


@pytest.mark.slow
@pytest.mark.parametrize("margin", [0, 20_000])
def test_ignored_files_of_equal_size_are_read_only_until_they_differ(
    album: Album, monkeypatch: pytest.MonkeyPatch, margin: int
) -> None:
    size = 1 << 20
    for name in [*(f"scan{number}.jpg" for number in range(20)), "new.bmp"]:
        (album.here.folder / name).write_bytes((bytes(margin) + name.encode()).ljust(size, b"."))
    read_exactly, lengths = worktree.read_exactly, []

    def counted_read(descriptor: int, length: int) -> bytes:
        lengths.append(length)
        return read_exactly(descriptor, length)

    monkeypatch.setattr(worktree, "read_exactly", counted_read)
    assert album.after("true") == {"new.bmp"}
    assert size < sum(lengths) < 10 * size  # Each scan searches the new one for keys.
    assert album.after("cp scan7.jpg copy.bmp") == {"new.bmp"}
    assert album.after(
        "cp scan7.jpg edited.bmp; truncate -s -1 edited.bmp; echo >> edited.bmp"
    ) == {
        "new.bmp",
        "edited.bmp",
    }
