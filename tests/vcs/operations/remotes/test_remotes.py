"""The addresses of remotes."""

import os
import re
from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.errors import ConnectionLost, NotARepository, Usage
from pyvcs.operations.remotes.settings import (
    add_remote,
    find_remote,
    remove_remote,
)
from pyvcs.operations.status import status
from pyvcs.replica import Replica
from pyvcs.state.remote import Ssh, parse_remote
from pyvcs.sync.storage.open_storage import init_folder
from pyvcs.sync.sync import sync
from support.people import commit, new_repository
from support.terminals.terminal import Terminal


@pytest.mark.parametrize(
    ("url", "address"),
    [
        ("https://example.org/notes", "https://example.org/notes"),
        ("ada@host:notes", "ada@host:notes"),
        ("s3://shelf/notes", "s3://shelf/notes"),
        ("../other", "{here}{sep}../other"),
        (os.path.abspath("/srv/notes"), os.path.abspath("/srv/notes")),
    ],
)
def test_only_a_relative_path_starts_at_the_repository(
    tmp_path: Path, url: str, address: str
) -> None:
    here = new_repository(tmp_path)
    add_remote(here, "desk", url)
    assert find_remote(here, "desk").address == address.format(here=tmp_path, sep=os.sep)
    assert find_remote(here, url).address == url


def test_a_remote_on_a_drive_that_is_not_connected_is_named(tmp_path: Path) -> None:
    here = new_repository(tmp_path)
    stick = os.path.abspath("/media/stick/notes")
    add_remote(here, "stick", stick)
    with pytest.raises(NotARepository, match=f"'stick' is at {re.escape(stick)}") as error:
        sync(here, "stick")
    assert "connect it" in error.value.hint


def test_status_shows_changes_even_if_the_settings_are_invalid(tmp_path: Path) -> None:
    commit(new_repository(tmp_path), {"a": "1"})
    (tmp_path / "b").write_text("new")
    (tmp_path / ".pyvcs" / "config").write_text("[remote.origin")
    changes = status(Replica.open(str(tmp_path))).changes
    assert [change.path for change in changes] == [b"b"]


def test_a_new_remote_does_not_inherit_the_token_of_a_removed_one(tmp_path: Path) -> None:
    here = new_repository(tmp_path)
    add_remote(here, "origin", "https://example.org/notes")
    here.config.set("remote.origin.token", "secret")
    remove_remote(here, "origin")
    add_remote(here, "origin", "https://example.com/notes")
    assert here.config.get("remote.origin.token") is None


@pytest.mark.parametrize(
    ("address", "url"),
    [
        ("host:~/notes", "ssh://host/~/notes"),
        ("host:", "ssh://host/~/."),
        ("host:2024-notes", "ssh://host/~/2024-notes"),
        ("ada@[::1]:/a:b", "ssh://ada@[::1]/a:b"),
        ("c:/notes", None),
        ("C:notes", None),
        (r"\\?\C:\notes", None),
        ("folder/a:b", None),
        ("localhost:8080", None),
        ("[::1]:8080/", None),
        ("https:notes", None),
        ("S3:/shelf", None),
        ("git+ssh://host/notes", None),
    ],
)
def test_which_addresses_with_a_colon_mean_ssh(address: str, url: str | None) -> None:
    remote = parse_remote(address)
    assert (remote.url if isinstance(remote, Ssh) else None) == url


@pytest.mark.parametrize(
    ("address", "text"),
    [
        ("https://token@host/notes", "https://host/notes"),
        ("https://ada@example.org:p@ss@host/", "https://host/"),
        ("https://host:8080/@ada", "https://host:8080/@ada"),
        ("https://[::1]:8080/@ada", "https://[::1]:8080/@ada"),
        ("https://to[ken@host/", "https://host/"),
        ("ssh://ci[bot]:secret@host/notes", "ssh://ci[bot]@host/notes"),
        ("https://host/?token=secret", "https://host/"),
        ("https://host/#token=secret", "https://host/"),
        ("ssh://ada:secret@host/notes", "ssh://ada@host/notes"),
        ("ssh://ada:sec/ret@host/notes", "ssh://ada@host/notes"),
        ("ssh://ada@host:22/notes", "ssh://ada@host:22/notes"),
        ("ssh://ada@host:22/notes@2026", "ssh://ada@host:22/notes@2026"),
        ("ssh://ada@[::1]/notes@2026", "ssh://ada@[::1]/notes@2026"),
        ("git+ssh://ada:secret@host/notes", "git+ssh://ada@host/notes"),
        ("https://ada@host/notes.git", "https://ada@host/notes.git"),
        ("https://ada:secret@host/notes.git", "https://host/notes.git"),
        (f"https://{40 * 'a'}@host/notes.git", "https://host/notes.git"),
        ("s3://key:sec/ret@shelf/notes", "s3://shelf/notes"),
        ("s3://shelf?key=secret&endpoint=http://a:b@host", "s3://shelf?endpoint=http://host"),
        ("../what?", "../what?"),
    ],
)
def test_a_remote_prints_itself_without_secrets(address: str, text: str) -> None:
    assert str(parse_remote(address)) == text


def test_an_unsupported_protocol_is_blamed_and_not_its_user(tmp_path: Path) -> None:
    with pytest.raises(Usage, match=r"svn\+ssh:// is not a protocol that pyvcs supports"):
        add_remote(new_repository(tmp_path), "origin", "svn+ssh://git@host/notes")


def test_a_parsed_path_works_once_its_drive_is_connected(tmp_path: Path) -> None:
    here = new_repository(tmp_path / "here")
    commit(here, {"a": "1"})
    stick = parse_remote(str(tmp_path / "stick"))
    with pytest.raises(NotARepository):
        sync(here, stick)
    init_folder(stick)
    assert sync(here, stick).pushed.commits == 1


@pytest.mark.slow
@pytest.mark.posix
def test_a_path_object_with_a_colon_is_local(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PYVCS_SSH", "false")
    source = new_repository(tmp_path / "notes:old")
    commit(source, {"a": "1"})
    with Repository.clone(Path("./notes:old"), "copy") as copy:
        commit(source, {"a": "2"})
        assert copy.sync(Path("./notes:old")).pulled == 1


@pytest.mark.posix
def test_a_plain_folder_never_stands_in_for_a_host(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PYVCS_SSH", "false")
    here = new_repository(tmp_path)
    commit(here, {"a": "1"})
    add_remote(here, "attic", "attic:notes")
    init_folder("./attic:notes")
    with pytest.raises(ConnectionLost):
        sync(here, "attic")
    assert sync(here, "./attic:notes").pushed.commits == 1


@pytest.mark.slow
def test_the_hints_about_a_global_remote_work(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("soup", {"soup": "leek\n"})
    ann.run("init", "--bare", "../hub")
    ann.run("config", "--global", "remote.origin.url", str(tmp_path / "hub"))
    ann.run("sync")

    refused = ann.run("remote", "remove", "origin", check=False)
    assert "`pyvcs config --global --unset remote.origin.url`" in refused.err
    assert ann.run("rev-parse", "origin/main").out == ann.run("rev-parse", "main").out

    refused = ann.run("remote", "add", "origin", "../other", check=False)
    assert "`pyvcs remote set-url origin URL`" in refused.err
    ann.run("remote", "set-url", "origin", "../other")
    assert "../other" in ann.run("remote", "-v").out
