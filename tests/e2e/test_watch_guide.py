"""The guide to watching shows what a watcher prints, and its reference what counts as a secret."""

import re
import subprocess
from pathlib import Path

import pytest

from pyvcs.worktree import credentials, unwanted_files
from pyvcs.worktree.unwanted_files import is_secret
from support.project_files import ROOT
from support.terminals.terminal import Terminal
from support.terminals.transcripts import check, matches, steps
from support.waiting import wait_until

PAGE = (ROOT / "docs/guides/watch.md").read_text(encoding="utf-8")
REFERENCE = (ROOT / "docs/reference/watcher.md").read_text(encoding="utf-8")
NOTES = {"soup.md": "Leeks, potatoes and cream.\n", "todo.md": "Buy milk. Call Ann.\n"}
TIME_OR_ID = re.compile(r"\d{4}-\d\d-\d\d[T ][\d:]{8}Z?|\b[0-9a-f]{12}\b")


def section(heading, page=PAGE):
    return page.partition(f"# {heading}\n")[2].partition("\n## ")[0]


def table(heading):
    """Return the table below a heading of the reference, from its first column to its second."""
    text = section(heading, REFERENCE)
    _header, _rule, *rows = re.search(r"(?m)(^\|.*\n)+", text)[0].splitlines()
    return dict(row.strip("| ").split(" | ") for row in rows)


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


def test_the_names_of_secrets_are_those_of_the_code():
    listed = {
        what: [span.encode() for span in spans(cell)]
        for what, cell in table("Files that count as secrets").items()
    }
    env, variant, *templates = listed.pop("the start of the name")
    assert is_secret(env, b"")
    assert is_secret(variant, b"")
    for name in listed.pop("the name and the content"):
        assert is_secret(name, b"password=hunter2")
        assert not is_secret(name, b"port=80")
    vendors = table("Files that count as secrets")["a token in the content"].partition(" of ")[2]
    assert re.split(", | or ", vendors) == list(credentials._TOKENS)
    assert set(templates) == set(unwanted_files._TEMPLATES)
    assert {what: set(names) for what, names in listed.items()} == {
        "the whole name": unwanted_files._NAMES,
        "the ending": set(unwanted_files._ENDINGS),
        "the ending and the content": set(unwanted_files._KEY_ENDINGS),
        "the content": set(),
        "the whole content": set(),
        "a token in the content": set(),
    }


def test_the_formats_of_keys_are_those_of_the_code():
    starts = {
        "PEM": "-----BEGIN PRIVATE KEY-----\n",
        "OpenSSH": "-----BEGIN OPENSSH PRIVATE KEY-----\n",
        "PGP": "-----BEGIN PGP PRIVATE KEY BLOCK-----\n\n",
        "OpenVPN": "-----BEGIN OpenVPN Static key V1-----\n",
        "PuTTY": "PuTTY-User-Key-File-3: ssh-ed25519\nEncryption: none\n",
        "minisign": "untrusted comment: minisign encrypted secret key\n",
        "signify": "untrusted comment: signify secret key\n",
        "age": "AGE-SECRET-KEY-1",
    }
    listed = table("Files that count as secrets")["the content"].partition("format of ")[2]
    assert re.split(", | or ", listed) == list(starts)
    keys = [start.encode() + b"A" * 64 for start in starts.values()]
    assert all(is_secret(b"note.md", key) for key in keys)
    for pattern in unwanted_files._KEYS:
        assert any(re.search(pattern, key) for key in keys), f"the page lacks {pattern}"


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
