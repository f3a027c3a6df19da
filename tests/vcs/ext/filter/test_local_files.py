"""A filter loses no file of this machine, and no commit brings a removed one back."""

import os
from pathlib import Path

import pytest

from pyvcs.replica import Replica
from support.leaks import (
    SECRET,
    Team,
    leaking_team,
    own_files_with,
    paths_in,
    run_filter,
    set_aside,
)
from support.terminals.terminal import Terminal

OLD, NEW = (b"\0" + bytes([number]) * 600_000 for number in (1, 2))


@pytest.fixture
def team(tmp_path: Path) -> Team:
    return leaking_team(tmp_path)


def filter_hub(team: Team, *words: str) -> None:
    run_filter(team.ann, *words)
    run_filter(team.hub, "--like", "../ann")


@pytest.mark.slow
def test_your_file_stays_on_disk_and_out_of_the_next_commit(team: Team) -> None:
    ann = team.ann
    ann.commit("odd", {"a [1].csv": "key", "a 1.txt": "text"})
    ann.write("login", "an edit")
    run_filter(ann, "login", "*.csv")
    assert (ann.read("login"), ann.read("a [1].csv")) == ("an edit", "key")
    ann.commit("next", {"b.csv": "another file"})
    assert paths_in(ann) == ["a 1.txt", "b.csv", "notes"]


@pytest.mark.slow
def test_a_file_that_an_ignore_rule_would_let_in_again_is_moved(team: Team) -> None:
    team.ann.commit("rules", {".gitignore": "!login\n"})
    assert "set-aside" in run_filter(team.ann, "login").out
    assert set_aside(team.ann) == [f"password {SECRET}\n".encode()]
    assert "clean" in team.ann.run("status").out


@pytest.mark.slow
def test_a_dropped_file_that_only_you_have_is_set_aside(team: Team) -> None:
    """Law: If a filter drops a file that only you have, it sets that file aside first."""
    ben = team.ben
    ben.commit("unsent", {"login": "in a commit"})
    ben.commit("unsent, too", {"login": "on the disk"})
    ben.write("login", "in a stash")
    ben.run("stash")
    filter_hub(team, "login")
    done = run_filter(ben, "--like", "origin")
    assert set_aside(ben) == [b"in a commit", b"in a stash"]
    assert ben.read("login") == "on the disk"
    assert os.fspath(ben.folder / ".pyvcs/set-aside") in done.err
    assert set_aside(team.ann) == set_aside(team.hub) == []


@pytest.mark.slow
def test_a_commit_that_the_remote_has_refused_counts_as_unsent(team: Team) -> None:
    ben = team.ben
    ben.run("sync")
    ben.commit("unsent", {"login": "in a commit"})
    ben.commit("unsent, too", {"login": "on the disk"})
    filter_hub(team, "login")
    with Replica.open(ben.folder) as replica:
        replica.shared.add([replica.refs.tips["main"]])  # as a refused push does
    run_filter(team.hub, "notes")
    run_filter(ben, "notes")  # An earlier filter must not make us forget what was sent.
    run_filter(ben, "--like", "origin")
    assert set_aside(ben) == [b"in a commit"]


@pytest.mark.slow
def test_a_file_that_you_sent_after_the_filter_was_made_is_set_aside(team: Team) -> None:
    ann, ben, hub = team
    run_filter(ann, "data")
    ben.run("switch", "-c", "thesis")
    ben.commit("thesis", {"data/thesis": "three years"})
    ben.run("sync", "-b", "thesis")
    ben.run("switch", "main")
    for person in (hub, ben):
        run_filter(person, "--like", "../ann")
    assert set_aside(ben) == [b"three years"]


@pytest.mark.slow
def test_a_version_that_is_still_current_here_is_set_aside(team: Team) -> None:
    ann, ben, _ = team
    ann.commit("photo", {"photo": OLD})
    for person in (ann, ben):
        person.run("sync")
    ben.run("branch", "release")
    ann.commit("better", {"photo": NEW})
    ann.run("sync")
    filter_hub(team, "--before", "2100-01-01")
    run_filter(ben, "--like", "origin")
    assert set_aside(ben) == [OLD]
    assert set_aside(ann) == []
    ben.run("sync")
    assert (ben.folder / "photo").read_bytes() == NEW


@pytest.mark.slow
def test_an_old_version_that_you_have_renamed_stays_on_disk(team: Team) -> None:
    ann, ben, _ = team
    ann.commit("photo", {"photo": OLD})
    for person in (ann, ben):
        person.run("sync")
    ben.run("mv", "photo", "favourite")
    ben.run("commit", "-A", "-m", "rename")
    ann.commit("better", {"photo": NEW})
    ann.run("sync")
    filter_hub(team, "--before", "2100-01-01")
    run_filter(ben, "--like", "origin")
    assert (ben.folder / "favourite").read_bytes() == OLD


@pytest.mark.slow
@pytest.mark.posix
def test_a_text_goes_from_edits_and_symlinks_and_modes_stay(team: Team) -> None:
    ann = team.ann
    (ann.folder / "link").symlink_to(f"to/{SECRET}")
    (ann.folder / "login").chmod(0o700)
    ann.run("commit", "-A", "-m", "link")
    ann.write("notes", f"an edit with {SECRET}")
    run_filter(ann, "--text", texts=SECRET)
    assert os.readlink(ann.folder / "link") == "to/REMOVED"
    assert (ann.folder / "login").stat().st_mode & 0o777 == 0o700
    assert ann.read("notes") == "an edit with REMOVED"
    assert ann.run("status", "--porcelain").out.split() == ["M", "notes"]


@pytest.mark.slow
def test_an_old_folder_that_joins_does_not_publish_a_dropped_file(team: Team) -> None:
    filter_hub(team, "login")
    cid = Terminal(team.ann.folder.parent / "cid")
    cid.write("login", f"password {SECRET}\n")
    cid.write("new", "mine")
    cid.run("watch", "--once", "--every", "0.1", "--allow-unrelated-histories", "../hub")
    assert team.hub.run("cat", "main:new").out == "mine"
    assert own_files_with(team.hub) == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("path", "form"),
    [("a.zip", b"\0%b 4711"), ("a.msgpack", b"%b\xa44711"), ("a.json", b'["%b", 4711]')],
)
def test_a_current_file_that_may_break_is_set_aside(tmp_path: Path, path: str, form: bytes) -> None:
    """Law: If a filter replaces a text, it first sets aside each current file that this
    may break.
    """
    ann = Terminal.init(tmp_path)
    ann.commit("old", {path: form % b"old", "valid.json": '["4711"]', "plain": "4711"})
    ann.commit("main", {path: form % b"main"})
    ann.run("switch", "-c", "topic")
    ann.commit("topic", {path: form % b"topic"})
    ann.write(path, form % b"edited")
    warnings = run_filter(ann, "--text", texts="4711").err
    assert f"may break {path};" in warnings
    assert "still have the text" in warnings
    assert set_aside(ann) == [form % word for word in (b"edited", b"main", b"topic")]


def clone_after_a_filter(team: Team) -> Terminal:
    filter_hub(team, "login")
    team.ann.run("clone", "../hub", "../cat")
    return team.ann.at(team.ann.folder.parent / "cat")


@pytest.mark.slow
@pytest.mark.parametrize("path", ["login", "login/below"])
def test_a_new_clone_commits_a_filtered_path_only_if_you_name_it(team: Team, path: str) -> None:
    """Law: A new file at a dropped path counts as a secret on every replica that has the filter,
    unless the filter gave only a pattern for it.
    """
    cat = clone_after_a_filter(team)
    cat.write(path, "swordfish\n")
    assert (
        f"{path} (a filter has removed"
        in cat.run("commit", "-A", "-m", "all", ".", check=False).err
    )
    assert paths_in(cat) == ["notes"]
    cat.run("commit", "-m", "on purpose", path)
    cat.commit("an ordinary edit", {path: "no password\n"})
    assert cat.run("cat", f"main:{path}").out == "no password\n"


@pytest.mark.slow
def test_an_arriving_file_does_not_publish_yours_at_a_filtered_path(team: Team) -> None:
    cat = clone_after_a_filter(team)
    for person in (team.ann, cat):
        person.write("login", "a template\n")
    team.ann.write(".pyvcs/exclude", "")
    team.ann.run("commit", "-m", "template", "login")
    team.ann.run("sync")
    cat.run("sync", check=False)
    cat.write("login", "swordfish\n")
    cat.run("commit", "-A", "-m", "all", check=False)
    cat.run("sync", check=False)
    assert own_files_with(team.hub, "swordfish") == []


@pytest.mark.slow
def test_uncommitted_files_with_the_text_in_utf16_are_named(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path)
    ann.commit("first", {"login": SECRET, "edited.ps1": "nothing"})
    for path in ("edited.ps1", "new.ps1"):
        ann.write(path, SECRET.encode("utf-16"))
    assert "stays in edited.ps1, new.ps1" in run_filter(ann, "--text", texts=SECRET).err
