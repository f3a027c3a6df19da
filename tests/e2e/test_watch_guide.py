"""The guide to watching shows what a watcher prints, and what it holds back."""

import re
import subprocess
from pathlib import Path

import pytest

from pyvcs.worktree.unwanted_files import is_secret
from support.project_files import ROOT
from support.terminals.terminal import Terminal
from support.terminals.transcripts import check, matches, steps
from support.waiting import wait_until

PAGE = (ROOT / "docs/guides/watch.md").read_text(encoding="utf-8")
NOTES = {"soup.md": "Leeks, potatoes and cream.\n", "todo.md": "Buy milk. Call Ann.\n"}
TIME_OR_ID = re.compile(r"\d{4}-\d\d-\d\d[T ][\d:]{8}Z?|\b[0-9a-f]{12}\b")


def section(heading):
    return PAGE.partition(f"# {heading}\n")[2].partition("\n## ")[0]


def spans(text):
    return re.findall("`(.*?)`", text)


def sync_once(terminal, *remote):
    terminal.run("watch", "--once", "--every", "0.01", *remote, check=False)


@pytest.fixture
def laptop(tmp_path: Path):
    """Ada's folder of notes, which has no repository yet."""
    laptop = Terminal(tmp_path / "home/ada/notes")
    laptop.folder.chmod(0o700)
    laptop.run("config", "--global", "user.machine", "laptop")
    for name, text in NOTES.items():
        laptop.write(name, text)
    return laptop


@pytest.mark.slow
@pytest.mark.posix
def test_a_watcher_and_its_status_print_what_the_page_shows(laptop, tmp_path):
    _cd, start, in_sync = steps(section("Start"))
    [waiting] = steps(section("When a file doesn't sync"))
    (tmp_path / "media/usb").mkdir(parents=True)
    log = tmp_path / "log"

    def wait_for(step, read):
        shown = TIME_OR_ID.sub("...", step.text)
        wait_until(lambda: matches(shown, read().replace(str(tmp_path), "")), shown)

    command = start.command.replace("/media", f"{tmp_path}/media").split()
    with (
        log.open("w") as file,
        subprocess.Popen(command, cwd=laptop.folder, env=laptop.environ, stderr=file) as watcher,
    ):
        try:
            wait_for(start, log.read_text)
            wait_for(in_sync, lambda: laptop.type_line(in_sync.command).out)
            laptop.write(".env", "TOKEN=sesame\n")
            wait_for(waiting, lambda: laptop.type_line(waiting.command).out)
        finally:
            watcher.terminate()


@pytest.mark.slow
@pytest.mark.posix
def test_a_deleted_note_and_an_old_version_come_back_on_all_machines(laptop, tmp_path):
    def commit():
        sync_once(laptop, str(tmp_path / "usb"))
        return laptop.run("rev-parse", "HEAD").out[:12]

    ids = {"121617dff784": commit()}
    laptop.write("todo.md", "Buy bread. Call Ann.\n")
    ids["aec8dba4bac8"] = commit()
    (laptop.folder / "soup.md").unlink()
    ids["eb9517a5942b"] = commit()
    laptop.write("ideas.md", "Paint the boat.\n")
    ids["84cb817bef9b"] = commit()
    desktop = Terminal(tmp_path / "desktop")
    sync_once(desktop, "../usb")
    assert not (desktop.folder / "soup.md").exists()

    check(TIME_OR_ID.sub(lambda shown: ids[shown[0]], section("Restore an old version")), laptop)
    commit()
    sync_once(desktop)
    assert {name: desktop.read(name) for name in NOTES} == NOTES


def test_the_names_on_the_page_count_as_secrets():
    names = spans(section("Files that count as secrets").partition("\n### ")[0])
    assert names
    assert [name for name in names if not is_secret(name.encode(), b"")] == []


@pytest.mark.slow
def test_a_secret_syncs_once_you_have_added_it(laptop):
    unrecognized = {"door.md": "password: sesame\n"}
    laptop.write("door.md", unrecognized["door.md"])
    for name, text in {"prod.env": "TOKEN=sesame\n", "passwords.kdbx": "first"}.items():
        assert name in section("Choose what syncs")
        laptop.write(name, text)
    sync_once(laptop, "../usb")
    assert set(laptop.run("ls-files").out.split()) == {".pyvcs.toml", *NOTES, *unrecognized}

    [command] = [
        span for span in spans(PAGE.replace("```", "")) if span.endswith(" passwords.kdbx")
    ]
    assert laptop.type_line(command).code == 0
    laptop.write("passwords.kdbx", "second")
    sync_once(laptop)
    assert laptop.run("cat", "origin/main:passwords.kdbx").out == "second"


@pytest.mark.slow
@pytest.mark.posix
@pytest.mark.parametrize(
    "command",
    [
        "mv private personal",
        "cp private/diary.md diary.md",
        "mv private/diary.md diary.md",
        "mv post.draft post.md",
    ],
)
def test_an_ignored_file_waits_under_a_new_name_until_you_add_it(laptop, command):
    laptop.write(".pyvcsignore", re.search(r"(?s)```text\n(.*?)```", PAGE)[1])
    laptop.write("private/diary.md", "Dear diary, the boat leaks.\n")
    laptop.write("post.draft", "How to fix a boat.\n")
    sync_once(laptop, "../usb")
    before = laptop.run("ls-files").out

    assert laptop.type_line(command).code == 0
    sync_once(laptop)
    assert laptop.run("ls-files").out == before
    new_name = command.split()[-1]
    laptop.run("add", new_name)
    sync_once(laptop)
    assert new_name in laptop.run("diff", "--name-only", "origin/main~1", "origin/main").out
