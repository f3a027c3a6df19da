"""In a folder that is shared with git, pyvcs reads and writes files as git does."""

from __future__ import annotations

import os
import tempfile
import time
from collections.abc import Mapping
from pathlib import Path

import pytest
from git_histories import ENVIRON, GitHistory
from hypothesis import given, settings
from hypothesis import strategies as st
from terminal import Terminal

from pyvcs import Repository
from pyvcs.replica import Replica
from pyvcs.worktree.content import PIECE
from pyvcs.worktree.stat_cache import StatCache

LINES = b"a\nb\nc\nd\ne\n"


def crlf(content: bytes) -> bytes:
    return content.replace(b"\n", b"\r\n")


class Checkout:
    """Files that were committed as they are, and then checked out by git with some settings."""

    def __init__(self, folder: Path, files: Mapping[str, bytes], **core: str) -> None:
        self.folder, self.history = folder / "project", GitHistory(folder / "project")
        self.git, self.person = self.history.git, Terminal(self.folder)
        self.person.environ.update(ENVIRON)
        self.commit_verbatim(files)
        for key, value in core.items():
            self.git("config", f"core.{key}", value)
        for name in files:
            (self.folder / name).unlink()
        self.git("reset", "--quiet", "--hard")
        self.write, self.pyvcs = self.person.write, self.person.run

    def commit_verbatim(self, files: Mapping[str, bytes | None]) -> None:
        override = self.folder / ".git/info/attributes"
        override.parent.mkdir(exist_ok=True)
        override.write_text("* -text -ident -filter -working-tree-encoding\n")
        self.history.commit(files)
        override.unlink()

    def share(self) -> Checkout:
        self.pyvcs("git", "import", ".")
        return self

    def read(self, name: str) -> bytes:
        return (self.folder / name).read_bytes()

    def committed(self, name: str) -> bytes:
        with Repository.open(self.folder) as repository:
            return repository.read("HEAD", name)

    def changes(self) -> str:
        """The changed files, after checking that git and pyvcs see the same ones."""
        found = [line[3:] for line in self.pyvcs("status", "--short").out.splitlines()]
        there = self.git("status", "--porcelain", "--untracked-files=all").splitlines()
        assert sorted(found) == sorted(line[3:] for line in there)
        return " ".join(found)

    def settle(self) -> None:
        """Run `status` until the stat cache has the stats of all files."""
        with Replica.open(self.folder) as replica:
            deadline = time.monotonic() + 60
            self.pyvcs("status")
            while any(x.stat.size < 0 for _, x in StatCache.load(replica.backend).items()):
                assert time.monotonic() < deadline
                self.pyvcs("status")


@pytest.fixture
def windows(tmp_path: Path) -> Checkout:
    return Checkout(tmp_path, {"a.txt": LINES, ".gitignore": b"*.o\n"}, autocrlf="true").share()


_PARTS = [b"\n", b"\r\n", b"\n", b"\r\n", b"a", b"b" * 127, b"\r", b"\0", b"\x01", b"\x1a", b"\t"]
_CONTENTS = st.lists(st.sampled_from(_PARTS), max_size=5).map(b"".join)
_TEXT = [
    "",
    "text",
    "text=auto",
    "-text",
    "binary",
    "crlf",
    "-crlf",
    "crlf=input",
    "text=odd -crlf",
]
_EOL = ["", "", "eol=lf", "eol=crlf", "eol=odd"]
_FILES = st.tuples(st.sampled_from(_TEXT), st.sampled_from(_EOL), _CONTENTS, _CONTENTS)


@settings(max_examples=5, deadline=None)
@given(
    autocrlf=st.sampled_from(["true", "input", "false", "Yes"]),
    eol=st.sampled_from(["crlf", "lf", "native"]),
    files=st.lists(_FILES, min_size=25, max_size=25),
)
def test_checkouts_and_commits_have_the_bytes_that_git_makes(
    autocrlf: str, eol: str, files: list[tuple[str, str, bytes, bytes]]
) -> None:
    named = {f"d/{number}": file for number, file in enumerate(files)}
    rules = "".join(f"{name} {text} {ending}\n" for name, (text, ending, _, _) in named.items())
    with tempfile.TemporaryDirectory() as folder:
        it = Checkout(Path(folder), {"first": b""}, autocrlf=autocrlf, eol=eol)
        it.git("switch", "--quiet", "-c", "topic")
        old = {name: file[2] for name, file in named.items()}
        it.commit_verbatim({".gitattributes": rules.encode(), **old})
        it.git("checkout-index", "--all", "--prefix=../by-git/")
        it.git("switch", "--quiet", "--force", "main")
        it.share().pyvcs("switch", "topic")
        for name in named:
            assert it.read(name) == it.read(f"../by-git/{name}"), name
        assert it.pyvcs("status", "--short").out == ""
        new = {name: b"new" + file[3] for name, file in named.items()}
        for name, content in new.items():
            it.write(name, content)
        it.pyvcs("restore", "d")
        it.pyvcs("undo")
        assert {name: it.read(name) for name in named} == new
        it.git("add", "d")
        by_git = it.git("write-tree")
        it.pyvcs("commit", "-m", "new")
        assert it.git("diff-tree", "-r", by_git, "HEAD") == ""


def test_diff_and_commit_patch_see_the_lines_of_the_commit(windows: Checkout) -> None:
    windows.write("a.txt", crlf(LINES + b"f\n"))
    assert windows.changes() == "a.txt"
    assert windows.pyvcs("diff").out.endswith(" e\n+f\n")
    windows.pyvcs("commit", "-p", "-m", "f", stdin="y\n")
    assert windows.committed("a.txt") == LINES + b"f\n"
    assert windows.changes() == ""


def test_large_files_are_converted_across_their_pieces(windows: Checkout) -> None:
    large = b"x" * (PIECE - 1) + b"\n" + b"".join(b"%d\n" % n for n in range(150_000))
    windows.write("large", crlf(large))
    windows.write("binary", crlf(large) + b"\0")
    windows.pyvcs("commit", "-m", "large")
    assert windows.committed("large") == large
    windows.write("large", large + b"\r\n")
    (windows.folder / "binary").unlink()
    windows.pyvcs("restore", ".")
    assert (windows.read("large"), windows.read("binary")) == (crlf(large), crlf(large) + b"\0")
    assert windows.changes() == ""
    windows.pyvcs("undo")
    assert windows.read("large") == large + b"\r\n"


def _edit_on_topic(it: Checkout, content: bytes) -> None:
    it.git("switch", "--quiet", "-c", "topic")
    it.history.commit({"a.txt": content})
    it.git("switch", "--quiet", "main")


def test_a_sync_carries_an_edit_and_undo_restores_its_bytes(windows: Checkout) -> None:
    windows.pyvcs("clone", ".", "../other")
    other = windows.person.at(windows.folder.parent / "other")
    other.commit("A", {"a.txt": LINES.replace(b"a", b"A")})
    mixed = crlf(LINES) + b"f\n"
    windows.write("a.txt", mixed)
    windows.pyvcs("sync", "../other")
    assert windows.read("a.txt") == crlf(b"A\nb\nc\nd\ne\nf\n")
    windows.pyvcs("undo")
    assert windows.read("a.txt") == mixed


@pytest.mark.parametrize("command", ["rm -f a.txt", "stash", "mv a.txt b.bin"])
def test_undo_restores_every_byte(tmp_path: Path, command: str) -> None:
    edit = b"mixed\r\r\n\0\r\n\n"
    files = {"a.txt": LINES, ".gitattributes": b"*.txt text eol=crlf\n"}
    it = Checkout(tmp_path, files).share()
    it.write("a.txt", edit)
    it.pyvcs(*command.split())
    it.pyvcs("gc", "--prune")
    it.pyvcs("undo")
    assert it.read("a.txt") == edit


def test_a_failed_command_restores_every_byte(windows: Checkout) -> None:
    windows.write("a.txt", b"mixed\r\n\n")
    with Replica.open(windows.folder) as replica:
        update = replica.updater.plan_files(replica.refs.position.commit, {b"a.txt": None})
        with pytest.raises(KeyboardInterrupt), replica.updater.applying(update, lambda: 0):
            raise KeyboardInterrupt
    assert windows.read("a.txt") == b"mixed\r\n\n"


def test_a_stash_comes_back_converted(windows: Checkout) -> None:
    windows.write("a.txt", crlf(LINES + b"f\n"))
    windows.pyvcs("stash")
    assert (windows.read("a.txt"), windows.changes()) == (crlf(LINES), "")
    windows.pyvcs("stash", "pop")
    assert windows.read("a.txt") == crlf(LINES + b"f\n")


def test_markers_have_the_endings_of_their_file_and_can_be_resolved(windows: Checkout) -> None:
    _edit_on_topic(windows, LINES.replace(b"c", b"theirs"))
    windows.history.commit({"a.txt": LINES.replace(b"c", b"ours")})
    assert windows.pyvcs("merge", "topic", check=False).code == 1
    marked = windows.read("a.txt")
    assert b"\r\n=======\r\n" in marked
    assert windows.pyvcs("diff").out == windows.git("status", "--short") == ""
    windows.write("a.txt", marked + b"f\r\n")
    windows.pyvcs("resolve", "--theirs", "a.txt")
    assert windows.read("a.txt") == crlf(b"a\nb\ntheirs\nd\ne\nf\n")
    windows.pyvcs("commit", "-m", "resolved")
    assert windows.committed("a.txt") == b"a\nb\ntheirs\nd\ne\nf\n"


def test_git_sees_no_change_if_restore_writes_other_endings(windows: Checkout) -> None:
    windows.history.commit({"new.txt": LINES})
    windows.write("new.txt", b"edited\n")
    windows.pyvcs("restore", "new.txt")
    assert (windows.read("new.txt"), windows.changes()) == (crlf(LINES), "")


def test_a_checkout_follows_the_attributes_that_it_brings(tmp_path: Path) -> None:
    files = {".gitattributes": b"*.bat eol=crlf\n", "d/.gitattributes": b"*.txt eol=crlf\n"}
    it = Checkout(tmp_path, files)
    it.git("switch", "--quiet", "-c", "topic")
    it.commit_verbatim({"d/.gitattributes": None, "d/a.txt": LINES, "d/:a.bat": LINES})
    it.git("switch", "--quiet", "--force", "main")
    it.share().pyvcs("switch", "topic")
    assert (it.read("d/a.txt"), it.read("d/:a.bat"), it.changes()) == (LINES, crlf(LINES), "")


@pytest.mark.parametrize("place", ["config", "d/.gitattributes", ".git/info/attributes"])
def test_changed_settings_outdate_the_stat_cache(windows: Checkout, place: str) -> None:
    windows.person.commit("new", {"d/new.txt": crlf(LINES), "d/.gitattributes": ""})
    windows.settle()
    if place == "config":
        windows.git("config", "core.autocrlf", "false")
    else:
        windows.write(place, "* -text\n")
    assert "new.txt" in windows.changes()


def test_a_file_from_before_a_change_of_settings_is_unchanged_while_git_says_so(
    tmp_path: Path,
) -> None:
    it = Checkout(tmp_path, {"a.txt": LINES}, autocrlf="true")
    os.utime(it.folder / "a.txt", (1e9, 1e9))  # git reads files again that are as new as its index
    it.git("update-index", "--refresh")
    it.git("config", "core.autocrlf", "false")
    assert it.share().changes() == ""


def test_modes_come_from_the_commit_if_git_ignores_them(tmp_path: Path) -> None:
    it = Checkout(tmp_path, {"a.txt": LINES, "run": LINES}, fileMode="false")
    it.git("update-index", "--chmod=+x", "run")
    it.git("commit", "--quiet", "-m", "executable")
    (it.folder / "a.txt").chmod(0o755)
    assert it.share().changes() == ""
    for name in ("run", "new"):
        it.write(name, "edited\n")
    (it.folder / "new").chmod(0o755)
    it.pyvcs("commit", "-m", "edits")
    modes = it.git("ls-tree", "--format=%(path) %(objectmode)", "HEAD").splitlines()
    assert modes == ["a.txt 100644", "new 100644", "run 100755"]
    it.settle()
    it.git("config", "core.fileMode", "true")
    assert it.changes() == "a.txt new run"


def test_symlinks_are_plain_files_if_git_uses_none(tmp_path: Path) -> None:
    it = Checkout(tmp_path, {"a.txt": LINES}, autocrlf="true")
    (it.folder / "link").symlink_to("a\nb")
    it.history.commit({})
    it.git("config", "core.symlinks", "false")
    (it.folder / "link").unlink()
    it.git("restore", "link")
    assert it.share().changes() == ""
    it.write("link", b"c\r\n")
    it.pyvcs("commit", "-m", "another target")
    assert it.git("ls-tree", "HEAD", "link").startswith("120000")
    assert it.committed("link") == b"c\r\n"
    it.pyvcs("switch", "--detach", "HEAD~1")
    assert (it.read("link"), it.changes()) == (b"a\nb", "")


def test_status_of_an_unchanged_tree_needs_no_git(windows: Checkout) -> None:
    windows.write("a.o", "ignored\r\n")
    windows.git("config", "core.fileMode", "false")
    for name in ("a.o", "a.txt", ".gitignore"):
        (windows.folder / name).chmod(0o755)
    windows.settle()
    windows.person.environ["PATH"] = ""
    assert windows.pyvcs("status", "--short").out == ""
    windows.write("a.txt", crlf(LINES))
    assert "git is not installed" in windows.pyvcs("status", check=False).err


@pytest.mark.parametrize("attribute", ["filter=upper", "ident", "working-tree-encoding=UTF-16LE"])
def test_other_conversions_are_refused_by_name(tmp_path: Path, attribute: str) -> None:
    it = Checkout(
        tmp_path, {"a.txt": b"a $Id$\n", ".gitattributes": b"*.txt %s\n" % attribute.encode()}
    )
    it.git("config", "filter.upper.smudge", "tr a A")
    it.git("config", "filter.upper.clean", "tr A a")
    (it.folder / "a.txt").unlink()
    it.git("reset", "--quiet", "--hard")
    done = it.pyvcs("git", "import", ".", check=False)
    assert done.code == 5
    assert f"'a.txt' ({attribute})" in done.err
    assert not (it.folder / ".git/pyvcs").exists()
    it.history.commit({"a.txt": None})
    it.share().write("b.txt", "A\n")
    assert f"'b.txt' ({attribute})" in it.pyvcs("commit", "-m", "b", check=False).err
