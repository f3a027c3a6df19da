"""The set-up of `pyvcs watch`: it creates what is missing, and nothing else."""

import os
import platform
import re
from concurrent.futures import ThreadPoolExecutor
from contextlib import chdir
from pathlib import Path
from threading import Barrier

import pytest

from pyvcs.conflicts.open_conflicts import conflicts_in_commit
from pyvcs.errors import NotARepository, Refused
from pyvcs.ext.watch.background import new_gossip
from pyvcs.ext.watch.prepare.advice import global_excludes_notes
from pyvcs.ext.watch.prepare.prepare_watch import prepare_watch
from pyvcs.identity import Identity
from pyvcs.operations.commit import commit_worktree
from pyvcs.operations.remotes.settings import add_remote
from pyvcs.operations.status import status
from pyvcs.queries.commit_files import list_files, read_commit
from pyvcs.queries.remotes import remotes
from pyvcs.replica import Replica
from pyvcs.state.remote import parse_remote
from pyvcs.sync.storage.file_codec import new_key
from pyvcs.sync.storage.open_storage import init_folder
from pyvcs.sync.sync import sync
from support.replication.moto_service import moto_bucket
from support.terminals.terminal import Terminal


@pytest.fixture(autouse=True)
def nobody(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Start in an empty folder, as a person without any settings."""
    monkeypatch.chdir(tmp_path)
    for name in ("HOME", "XDG_CONFIG_HOME", "GIT_CONFIG_GLOBAL", "GIT_CONFIG_SYSTEM"):
        monkeypatch.setenv(name, os.fspath(tmp_path / "nothing"))
    for name in ("PYVCS_AUTHOR_NAME", "PYVCS_AUTHOR_EMAIL", "PYVCS_KEY"):
        monkeypatch.delenv(name, raising=False)


def machine(name: str, files: dict[str, str], address: str = "stick") -> Replica:
    """Set up a folder with these files, then commit and sync, as the loop would."""
    Path(name).mkdir(exist_ok=True)
    for path, text in files.items():
        Path(name, path).write_text(text)
    folder = prepare_watch(name, parse_remote(address))
    replica = Replica.open(folder.root)
    if not status(replica).is_clean:
        commit_worktree(replica, "edit")
    assert folder.remote is not None
    sync(replica, folder.remote)
    return replica


@pytest.mark.slow
def test_a_first_machine_needs_no_settings_and_commits_no_litter() -> None:
    litter = (".DS_Store", ".n.md.swp", "~$Letter.docx", ".~lock.a.odt#", "#n.md#", "n.md~")
    first = machine("a", dict.fromkeys(("n.md", "Cargo.lock", *litter), ""))
    assert list_files(first) == [".pyvcs.toml", "Cargo.lock", "n.md"]
    assert str(read_commit(first).author).endswith(f"@{platform.node()}>")
    assert prepare_watch("a", parse_remote("./stick/")).notes == ()


@pytest.mark.slow
def test_a_name_that_you_set_later_wins_over_the_made_up_one() -> None:
    machine("a", {"n.md": "1"}).config.set("user.name", "Kim", "user")
    assert str(read_commit(machine("a", {"n.md": "2"})).author).startswith("Kim <")


@pytest.mark.slow
def test_obsidian_shares_its_settings_but_not_its_open_tabs() -> None:
    tabs, settings = "vault/.obsidian/workspace.json", "vault/.obsidian/app.json"
    for name in "ab":
        Path(name, tabs).parent.mkdir(parents=True)
        replica = machine(name, {tabs: name, settings: "{}"})
        assert list_files(replica) == [".pyvcs.toml", settings]
        assert Path(name, tabs).read_text() == name


@pytest.mark.slow
def test_an_empty_second_machine_gets_the_notes_and_they_merge_by_sentences() -> None:
    machine("a", {"n.md": "Tea. Pie.\n"})
    machine("b", {})
    machine("a", {"n.md": "Milk. Pie.\n"})
    machine("b", {"n.md": "Tea. Jam.\n"})
    assert Path("b/n.md").read_text() == "Milk. Jam.\n"


@pytest.mark.slow
def test_two_changes_of_one_amount_in_a_note_conflict() -> None:
    machine("a", {"n.md": "1,000 euro\n"})
    machine("b", {})
    machine("a", {"n.md": "2,000 euro\n"})
    assert conflicts_in_commit(machine("b", {"n.md": "1,500 euro\n"}))


@pytest.mark.slow
def test_a_second_machine_with_files_loses_none_and_adds_no_rules() -> None:
    first = Replica.init("a", branch="trunk")
    Path("a/a").touch()
    commit_worktree(first, "before it was watched", author=Identity("Ada", "ada@example.org"))
    machine("a", {"same": "1\n", "other": "laptop\n"})
    second = machine("b", {"same": "1\n", "other": "desktop\n", "b": ""})
    assert list_files(second, "trunk") == ["a", "b", "other", "other.b14d3efa27.conflict", "same"]
    assert [conflict.path for conflict in status(second).conflicts] == [b"other"]
    assert set(conflicts_in_commit(second)[0].hunk.contents) == {b"laptop\n", b"desktop\n"}


@pytest.mark.slow
def test_the_mount_point_of_a_known_stick_stays_empty() -> None:
    machine("a", {"n.md": ""})
    Path("stick").rename("away")
    Path("stick").mkdir()
    assert prepare_watch("a", parse_remote("stick")).remote == "origin"
    assert os.listdir("stick") == []
    with pytest.raises(NotARepository, match="nothing to sync with"):
        prepare_watch("a", parse_remote("second stick"))
    init_folder(parse_remote("second stick"))
    assert prepare_watch("a", parse_remote("second stick")).remote == "remote2"


@pytest.mark.parametrize("address", ["absent/notes", "/media/pyvcs-notes", "a/inside", "photos"])
def test_a_wrong_address_leaves_nothing_behind(address: str) -> None:
    Path("a").mkdir()
    Path("photos/2026").mkdir(parents=True)
    if os.path.ismount("/media"):
        pytest.skip("/media is a drive here")
    with pytest.raises((NotARepository, Refused)):
        prepare_watch("a", parse_remote(address))
    assert sorted(map(Path.as_posix, Path().rglob("*"))) == ["a", "photos", "photos/2026"]


def test_the_folder_to_sync_through_is_not_made_a_repository() -> None:
    machine("a", {"n.md": ""})
    with pytest.raises(NotARepository, match="a folder to sync through"):
        prepare_watch("stick", parse_remote("second stick"))


@pytest.mark.slow
def test_with_a_key_the_stick_is_encrypted(monkeypatch: pytest.MonkeyPatch) -> None:
    key = new_key()
    monkeypatch.setenv("PYVCS_KEY", key)
    machine("a", {"n.md": "secret\n"})
    machine("b", {})
    assert Path("b/n.md").read_text() == "secret\n"
    for other, message in (("", "gave no key"), (new_key(), "is wrong")):
        monkeypatch.setenv("PYVCS_KEY", other)
        with pytest.raises(Refused, match=message):
            machine("c", {})
        assert os.listdir("c") == []


def test_with_a_key_a_new_machine_joins_no_repository(monkeypatch: pytest.MonkeyPatch) -> None:
    planted_by_the_host = Replica.init("stick", bare=True)
    monkeypatch.setenv("PYVCS_KEY", new_key())
    with pytest.raises(Refused, match="not encrypted, but you gave a key"):
        machine("a", {"n.md": "secret\n"})
    assert not planted_by_the_host.refs.tips


def test_an_empty_key_creates_no_plain_folder(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PYVCS_KEY", "")  # what the guide's command leaves if `init` fails
    with pytest.raises(Refused, match="PYVCS_KEY is empty"):
        machine("a", {"n.md": "secret\n"})
    assert not Path("stick").exists()


@pytest.mark.slow
def test_a_new_watcher_joins_the_first_history_that_it_meets_and_no_other() -> None:
    Path("a").mkdir()
    folder = prepare_watch("a", parse_remote("stick"))
    machine("b", {"b.md": ""})
    machine("stranger", {"other.md": ""}, "other stick")
    here = Replica.open(folder.root)
    gossip = new_gossip(here)
    commit_worktree(here, "first")
    [first] = gossip.step()
    Path("stick").rename("away")
    Path("other stick").rename("stick")
    [second] = gossip.step()
    assert (first.error, second.error) == ("", "the two repositories have no commit in common")
    assert list_files(here, "main") == [".pyvcs.toml", "b.md"]


@pytest.mark.slow
def test_an_empty_bucket_is_set_up() -> None:
    address = moto_bucket().address()
    machine("a", {"n.md": "1\n"}, address)
    assert list_files(machine("b", {}, address)) == [".pyvcs.toml", "n.md"]


def test_a_start_at_login_creates_nothing_where_a_drive_is_not_mounted() -> None:
    Path("mount point").mkdir()
    with pytest.raises(NotARepository):
        prepare_watch("mount point")
    assert list(Path("mount point").iterdir()) == []


@pytest.mark.slow
def test_a_folder_that_another_watcher_has_begun_to_create_is_used() -> None:
    Path("stick").mkdir()
    Path("stick/.~pyvcs-0123456789abcdef.tmp").touch()
    machine("a", {"n.md": ""})
    assert "n.md" in list_files(machine("b", {}))


@pytest.mark.slow
@pytest.mark.parametrize("encrypted", [False, True])
def test_watchers_that_start_at_the_same_moment_all_work(
    monkeypatch: pytest.MonkeyPatch, encrypted: bool
) -> None:
    if encrypted:
        monkeypatch.setenv("PYVCS_KEY", new_key())
    names = ["a", "b", "c", "d"]
    barrier = Barrier(len(names))

    def start(name: str) -> None:
        Replica.init(name)
        barrier.wait(60)
        prepare_watch(name, parse_remote("stick"))

    with ThreadPoolExecutor(len(names)) as threads:
        list(threads.map(start, names))
    machine("a", {"n.md": ""})
    for name in names:
        assert "n.md" in list_files(machine(name, {}))


@pytest.mark.slow
def test_the_global_ignore_file_of_git_is_named_if_it_hides_something() -> None:
    Path("nothing/git").mkdir(parents=True)
    Path("nothing/git/ignore").write_text("*.zip\n")
    here = machine("a", {"letter.md": ""})
    assert global_excludes_notes(here) == []
    Path("a/receipts.zip").touch()
    [note] = global_excludes_notes(here)
    assert "ignore: receipts.zip" in note


@pytest.mark.slow
def test_a_subfolder_needs_its_own_repository_for_a_new_address() -> None:
    machine("a", {"diary": "private\n"})
    Path("a/recipes").mkdir()
    with chdir("a/recipes"):
        assert prepare_watch(".", parse_remote("../../stick")).remote == "origin"
        with pytest.raises(Refused, match="inside the repository"):
            prepare_watch(".", parse_remote("../../family"))
    assert not Path("family").exists()
    Replica.init("a/recipes")
    assert list_files(machine("a/recipes", {"soup": ""}, "family")) == [".pyvcs.toml", "soup"]


@pytest.mark.slow
@pytest.mark.parametrize("private", ["day.md", ".diary"])
def test_a_folder_with_only_other_files_is_not_sent(private: str) -> None:
    machine("team", {"plan.md": ""})
    with pytest.raises(Refused, match=f"no file in common.*would receive {private}"):
        machine("diary", {private: ""})
    assert os.listdir("diary") == [private]
    prepare_watch("diary", parse_remote("stick"), allow_unrelated=True)
    assert list_files(machine("diary", {})) == sorted([".pyvcs.toml", private, "plan.md"])


@pytest.mark.slow
@pytest.mark.parametrize(("namesake", "others"), [("README.md", 1), ("todo.md", 3)])
def test_one_namesake_does_not_make_two_folders_the_same(namesake: str, others: int) -> None:
    machine("team", {namesake: "", **{f"plan{number}": "" for number in range(others)}})
    with pytest.raises(Refused, match="almost no file in common"):
        machine("diary", {namesake: "", **{f"day{number}": "" for number in range(others)}})


@pytest.mark.slow
def test_the_settings_of_an_editor_do_not_make_two_folders_the_same() -> None:
    machine("team", {"plan.md": "", ".editorconfig": ""})
    with pytest.raises(Refused, match="no file in common"):
        machine("diary", {"day.md": "", ".editorconfig": ""})
    assert "plan.md" in list_files(machine("new", {".editorconfig": ""}))


@pytest.mark.slow
@pytest.mark.parametrize("address", ["stick", "team"])
def test_a_remote_that_you_added_by_hand_is_checked_until_you_confirm(address: str) -> None:
    machine("team", {"plan.md": ""})
    add_remote(Replica.init("diary"), "origin", os.path.abspath(address))
    Path("diary/day.md").touch()
    for _ in range(2):
        with pytest.raises(Refused, match="no file in common"):
            prepare_watch("diary")
    prepare_watch("diary", confirm=lambda question: "day.md" in question)
    assert Path("diary/plan.md").exists()


@pytest.mark.slow
@pytest.mark.parametrize("address", ["stick", "team"])
def test_the_address_of_another_history_is_not_saved(address: str) -> None:
    machine("team", {"plan.md": ""})
    machine("diary", {"day.md": ""}, "own stick")
    with pytest.raises(Refused, match="no commit in common"):
        prepare_watch("diary", parse_remote(address))
    assert [remote.name for remote in remotes(Replica.open("diary"))] == ["origin"]


@pytest.mark.slow
def test_the_folder_around_a_copy_is_not_sent() -> None:
    shared = {"plan.md": "swim", "list.md": "towels"}
    machine("team", shared)
    Path("documents/team").mkdir(parents=True)
    copy = {f"team/{name}": text for name, text in shared.items()}
    with pytest.raises(Refused, match=r"no file in common.*would receive day\.md"):
        machine("documents", {"day.md": "mine", **copy})


@pytest.mark.slow
@pytest.mark.parametrize("situation", ["joins", "joins without files", "starts"])
def test_a_mistyped_remote_is_corrected_by_following_the_hint(situation: str) -> None:
    def watch(here: Terminal, *words: str) -> str:
        return here.run("watch", "--once", "--every=0.01", *words, check=False).err

    if situation != "starts":
        machine("desktop", {"one.md": "1"})
    Path("laptop").mkdir()
    laptop = Terminal(Path("laptop").absolute())
    if situation != "joins without files":
        laptop.write("two.md", "2")
    watch(laptop, "../stikc")
    (commands,) = re.findall("stikc.* mistake, run `(.*?)`", watch(laptop, "../stick"))
    for command in commands.split(" && "):
        laptop.run(*command.split()[1:])
    assert "mistake" not in watch(laptop, "../stick", "--allow-unrelated-histories")
    (origin,) = remotes(Replica.open("laptop"))
    assert (origin.name, Path(origin.address).name) == ("origin", "stick")
    assert "Up to date with origin" in laptop.run("status").out
