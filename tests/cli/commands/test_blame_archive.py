"""`blame` and `archive` as people type them."""

import json
import os
import re
import subprocess
import sys
import tarfile
import zipfile
from pathlib import Path

import pytest

from support.terminals.terminal import Terminal

pytestmark = pytest.mark.posix


@pytest.fixture
def terminal(tmp_path: Path) -> Terminal:
    terminal = Terminal.init(tmp_path / "here")
    terminal.write("soup.json", '{"title": "Soup", "serves": 4}\n')
    terminal.write("old", "one\ntwo\nthree\nfour\n")
    terminal.write("bin/run", "#!/bin/sh\n")
    os.chmod(terminal.folder / "bin/run", 0o755)
    (terminal.folder / "link").symlink_to("old")
    terminal.write("bytes", b"\0two\0")
    terminal.run("commit", "-A", "-m", "first", "--date", "2020-01-01 12:00 +0000")
    (terminal.folder / "old").rename(terminal.folder / "new")
    terminal.write("new", "one\nTWO\nthree\nfour\n")
    terminal.write("soup.json", '{"title": "Leek soup", "serves": 4}\n')
    terminal.run("commit", "-A", "-m", "second", "--author", "Bob <b@example.org>")
    return terminal


@pytest.mark.slow
def test_blame_by_line_and_by_pointer(terminal: Terminal) -> None:
    shown = re.sub(r"\b[0-9a-f]{12}\b", "oid", terminal.run("blame", "new").out)
    shown = re.sub(r"\d{4}-\d\d-\d\d", "day", shown)
    assert shown.splitlines() == [
        "oid old Ada day 1) one",
        "oid new Bob day 2) TWO",
        "oid old Ada day 3) three",
        "oid old Ada day 4) four",
    ]
    assert terminal.run("blame", "-L", "2,3", "HEAD~1", "--", "old").out.count("\n") == 2
    assert terminal.run("blame", "-L", "2,+1", "HEAD~1", "--", "old").out.count("\n") == 1
    assert terminal.run("blame", "-L", "2", "HEAD~1", "--", "old").out.count("\n") == 3
    found = json.loads(terminal.run("blame", "new", "--json").out)
    assert [line["subject"] for line in found] == ["first", "second", "first", "first"]
    found = json.loads(terminal.run("blame", "soup.json", "--pointer", "", "--json").out)
    assert [(each["pointer"], each["subject"]) for each in found] == [
        ("", "second"),
        ("/title", "second"),
        ("/serves", "first"),
    ]
    line = terminal.run("blame", "soup.json", "--pointer", "/serves").out
    assert line.endswith("/serves: 4\n")
    assert terminal.run("blame", "soup.json", "--pointer", "/x", check=False).code == 4
    assert terminal.run("blame", "soup.json", "--pointer", "x", check=False).code == 2


def unpacked(archive: Path, folder: Path) -> dict[str, tuple[str, bytes]]:
    """What tar, or Python for a zip file, unpacks: kind and content by path."""
    folder.mkdir()
    if archive.suffix == ".zip":
        with zipfile.ZipFile(archive) as found:
            return {
                info.filename: (f"{info.external_attr >> 16:o}", found.read(info))
                for info in found.infolist()
            }
    subprocess.run(["tar", "xf", archive, "-C", folder], check=True)
    files = {}
    for path in folder.rglob("*"):
        name = path.relative_to(folder).as_posix()
        mode = f"{path.lstat().st_mode:o}"
        if path.is_symlink():
            files[name] = ("120777", os.readlink(path).encode())
        elif path.is_file():
            files[name] = (mode, path.read_bytes())
    return files


@pytest.mark.slow
@pytest.mark.parametrize("name", ["x.tgz", "x.zip", "x.tar", "x.tar.gz"])
def test_archives_hold_the_files_with_the_same_bytes_each_time(
    terminal: Terminal, tmp_path: Path, name: str
) -> None:
    terminal.run("archive", "HEAD~1", "-o", f"../{name}", "--prefix", "soup-1/")
    terminal.environ["TZ"] = "Asia/Tokyo"
    terminal.run_process("archive", "HEAD~1", "-o", f"../2{name}", "--prefix", "soup-1/")
    assert (tmp_path / name).read_bytes() == (tmp_path / f"2{name}").read_bytes()
    assert unpacked(tmp_path / name, tmp_path / "out") == {
        "soup-1/bin/run": ("100755", b"#!/bin/sh\n"),
        "soup-1/bytes": ("100644", b"\0two\0"),
        "soup-1/link": ("120777", b"old"),
        "soup-1/old": ("100644", b"one\ntwo\nthree\nfour\n"),
        "soup-1/soup.json": ("100644", b'{"title": "Soup", "serves": 4}\n'),
    }
    if name != "x.zip":
        with tarfile.open(tmp_path / name) as archive:
            assert {(member.uid, member.uname) for member in archive} == {(0, "")}


@pytest.mark.slow
def test_an_archive_that_fails_leaves_what_was_there(terminal: Terminal, tmp_path: Path) -> None:
    terminal.run("archive", "-o", "../x.zip")
    before = (tmp_path / "x.zip").read_bytes()
    terminal.commit("a name that is not UTF-8", {"n\udcff": ""})
    done = terminal.run("archive", "-o", "../x.zip", check=False)
    assert done.code == 8
    assert r'''the name "n\377"''' in done.err
    assert "tar" in done.err
    assert (tmp_path / "x.zip").read_bytes() == before
    assert [path.name for path in tmp_path.iterdir() if "tmp" in path.name] == []
    terminal.run("archive", "-o", "../x.tar", "HEAD", "new")
    with tarfile.open(tmp_path / "x.tar") as archive:
        assert archive.getnames() == ["new"]


@pytest.mark.slow
@pytest.mark.parametrize(
    "words",
    [
        ["archive", "--format", "tar", "-o"],
        ["archive", "--format", "tar.gz", "-o"],
        ["merge-file", *["soup.json"] * 3, "-o"],
    ],
    ids=" ".join,
)
def test_every_file_to_write_can_be_stdout(
    terminal: Terminal, tmp_path: Path, words: list[str]
) -> None:
    terminal.run(*words, "../file")
    command = [sys.executable, "-m", "pyvcs", *words, "-"]
    piped = subprocess.run(command, cwd=terminal.folder, capture_output=True, check=True).stdout
    assert piped == (tmp_path / "file").read_bytes()
    assert not (terminal.folder / "-").exists()


@pytest.mark.slow
def test_scripts_for_git_find_archives_and_files_where_they_expect_them(
    terminal: Terminal, tmp_path: Path
) -> None:
    terminal.run("archive", "HEAD~1", "-o", "../x.tar")
    command = [sys.executable, "-m", "pyvcs", "archive", "HEAD~1"]
    piped = subprocess.run(command, cwd=terminal.folder, capture_output=True, check=True).stdout
    assert piped == (tmp_path / "x.tar").read_bytes()
    oid = terminal.run("rev-parse", "HEAD~1:old").out.strip()
    assert terminal.run("cat", oid).out == terminal.run("cat", "HEAD~1:old").out


@pytest.mark.parametrize("name", ["plan.tar", "plan.tar.gz", "plan.zip"])
def test_an_archive_replaces_an_archive_and_no_other_file(terminal: Terminal, name: str) -> None:
    terminal.write(name, "the only copy of a plan")
    done = terminal.run("archive", "-o", name, check=False)
    assert done.code == 5
    assert name in done.err
    assert terminal.read(name) == "the only copy of a plan"
    terminal.write(name, "")
    terminal.run("archive", "HEAD~1", "-o", name)
    old = (terminal.folder / name).read_bytes()
    terminal.run("archive", "-o", name)
    assert (terminal.folder / name).read_bytes() != old


def test_an_archive_is_written_into_a_pipe(terminal: Terminal) -> None:
    pipe = terminal.folder.parent / "pipe"
    os.mkfifo(pipe)
    with subprocess.Popen(["tar", "t"], stdin=os.open(pipe, os.O_RDWR), stdout=-1) as reader:
        terminal.run("archive", "-o", "../pipe", "--format", "tar")
        assert b"soup.json" in reader.communicate()[0]
    assert pipe.is_fifo()


def test_blame_of_a_binary_file_says_what_to_do(terminal: Terminal) -> None:
    done = terminal.run("blame", "bytes", check=False)
    assert done.err == (
        "error: 'bytes' is a binary file, so it has no lines\n"
        "hint: `pyvcs log -- PATH` lists the commits that changed it\n"
    )
