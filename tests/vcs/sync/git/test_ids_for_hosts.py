"""With a git remote, you see and write ids that your colleagues can look up."""

import json
import re
from pathlib import Path

import pytest

from pyvcs.state.git_hosts import delete_mirrors
from support.generators.git_histories import GitHistory
from support.terminals.teams import add_pre_push
from support.terminals.terminal import Terminal

pytestmark = [pytest.mark.git, pytest.mark.slow]


@pytest.fixture
def host(tmp_path: Path) -> GitHistory:
    host = GitHistory(tmp_path / "host")
    host.commit({"soup": b"leek"})
    host.git("config", "receive.denyCurrentBranch", "ignore")
    return host


@pytest.fixture
def ann(host: GitHistory, tmp_path: Path) -> Terminal:
    ann = Terminal(tmp_path / "ann")
    ann.run("clone", host.folder.as_uri(), ".")
    ann.write("soup", "onion")
    ann.run("commit", "-am", "onion")
    return ann


def test_people_see_the_id_that_the_host_gets(host: GitHistory, ann: Terminal) -> None:
    """Law: If origin is a git host, people see the id that a commit has there."""
    own = ann.run("rev-parse", "HEAD").out
    commands = "log", "log --oneline", "blame soup", "describe --always", "branch", "reflog", "push"
    for said in [ann.run(*command.split()).out for command in commands]:
        assert host.git("rev-parse", "main")[:8] in said
        assert own[:8] not in said
    assert ann.run("rev-parse", host.git("rev-parse", "main")).out == own


def test_scripts_get_the_same_id_everywhere(ann: Terminal) -> None:
    """Law: Plain `rev-parse`, `%H`, `--json` and hooks always get the pyvcs id, even if origin is a
    git host.
    """
    own = ann.run("rev-parse", "HEAD").out.strip()
    for command in ("log --json", "log --format=%H", "merge-base HEAD HEAD"):
        assert own in ann.run(*command.split()).out


def test_a_backup_in_git_changes_no_id(host: GitHistory, ann: Terminal) -> None:
    ann.run("remote", "remove", "origin")
    ann.run("remote", "add", "backup", host.folder.as_uri())
    assert ann.run("rev-parse", "HEAD").out[:12] in ann.run("log", "--oneline").out


def test_a_revert_names_a_commit_that_the_host_knows(host: GitHistory, ann: Terminal) -> None:
    ann.run("revert", "HEAD")
    ann.run("push")
    assert f"reverts commit {host.git('rev-parse', 'main~')}." in host.git("log", "-1")


def test_a_merge_of_an_id_names_one_that_the_host_knows(host: GitHistory, ann: Terminal) -> None:
    typed = ann.run("rev-parse", "HEAD").out[:12]
    ann.run("reset", "--hard", "HEAD~")
    ann.run("merge", "--no-ff", typed)
    ann.run("push")
    assert f"Merge {host.git('rev-parse', 'main^2')[:12]} into main" in host.git("log", "-1")


def test_without_a_git_remote_only_rev_parse_prints_the_id(ann: Terminal) -> None:
    ann.run("remote", "remove", "origin")
    in_git = ann.run("rev-parse", "--git", "HEAD").out.strip()
    ann.run("revert", "HEAD")
    assert in_git not in ann.run("log").out
    assert "is a file" in ann.run("rev-parse", "--git", "HEAD:soup", check=False).err


def shown_id(person: Terminal) -> str:
    return person.run("log", "-1", "--format=%h").out.strip()


def own_id(person: Terminal, revision: str = "HEAD") -> str:
    return person.run("rev-parse", revision).out.strip()


def clone(source: str | Path, folder: Path) -> Terminal:
    person = Terminal(folder)
    person.run("clone", str(source), ".")
    return person


def test_replicas_with_and_without_git_compute_the_same_conflict(
    ann: Terminal, tmp_path: Path
) -> None:
    bob = clone(ann.folder, tmp_path / "bob")
    for person in (ann, bob):
        person.commit("change", {"soup": person.folder.name})
        person.run("clone", "--bare", ".", f"{person.folder}-copy")
    ann.run("sync", "--pull", "--no-stop-on-conflict", "../bob-copy", check=False)
    bob.run("sync", "--pull", "--no-stop-on-conflict", "../ann-copy", check=False)
    assert list(ann.folder.glob("*.conflict"))
    assert shown_id(ann) != shown_id(bob)
    assert own_id(ann, shown_id(ann)) == own_id(bob, shown_id(ann)) == own_id(bob)


@pytest.mark.parametrize("commands", [["undo", "gc"], ["pull --rebase"]])
def test_a_printed_id_works_after_its_commit_has_left_the_branch(
    host: GitHistory, ann: Terminal, commands: list[str]
) -> None:
    shown, own = shown_id(ann), own_id(ann)
    host.commit({"bread": b"rye"})
    for command in commands:
        ann.run(*command.split())
    assert own_id(ann, shown) == own != own_id(ann)


@pytest.mark.parametrize("lost", ["mirror", "cache", "mirror and cache", "objects and cache"])
def test_a_printed_id_depends_on_no_cache(ann: Terminal, lost: str) -> None:
    shown, directory = shown_id(ann), ann.folder / ".pyvcs"
    if "mirror" in lost:
        delete_mirrors(str(directory))
    if "objects" in lost:
        for folder in list(directory.glob("git-mirrors/*/objects/*")):
            folder.rename(f"{folder}-lost")
    for revision in (shown, "HEAD"):
        if "cache" in lost:
            (directory / "git-hashes").unlink()
        assert ann.run("log", "--oneline", revision).out.startswith(shown)


def test_a_printed_id_works_on_the_host_and_in_its_clones(
    host: GitHistory, ann: Terminal, tmp_path: Path
) -> None:
    ann.commit("second", {"bread/rye": "1"})
    shown = shown_id(ann)
    ann.run("push")
    assert host.git("rev-parse", shown) == host.git("rev-parse", "main")
    assert own_id(clone(host.folder.as_uri(), tmp_path / "bob"), shown) == own_id(ann)


@pytest.mark.parametrize("branch", ["main", "topic"])
def test_a_printed_id_works_on_a_hub_and_in_its_clones(
    ann: Terminal, tmp_path: Path, branch: str
) -> None:
    ann.run("init", "--bare", "../hub")
    ann.run("push", "../hub", "main")
    ann.run("switch", "-C", branch)
    ann.commit("second", {"bread": "rye"})
    ann.run("push", "../hub", branch)
    for person in (clone(tmp_path / "hub", tmp_path / "bob"), ann.at(tmp_path / "hub")):
        assert own_id(person, shown_id(ann)) == own_id(ann)


def test_rev_parse_agrees_with_json_and_between_machines(ann: Terminal, tmp_path: Path) -> None:
    bob = clone(ann.folder, tmp_path / "bob")
    [main] = json.loads(ann.run("branch", "--json").out)
    assert own_id(ann) == own_id(bob) == main["tip"]


def test_a_pre_push_hook_recognizes_head(ann: Terminal) -> None:
    add_pre_push(ann, 'read _ id _; [ "$id" = "$(pyvcs rev-parse HEAD)" ] && touch ../checked')
    ann.run("push")
    assert (ann.folder.parent / "checked").exists()


def test_a_stash_stores_no_git_id_and_is_found_after_a_drop(ann: Terminal) -> None:
    ann.write("soup", "pea")
    assert f"WIP after {shown_id(ann)}" in ann.run("stash").out
    assert f"WIP after {own_id(ann)[:12]}" in ann.run("stash", "list", "--json").out
    [dropped] = re.findall(r"it was (\w+)", ann.run("stash", "drop").err)
    assert ann.run("cat", f"{dropped}:soup").out == "pea"


def test_a_todo_list_and_a_fixup_can_name_git_ids(ann: Terminal) -> None:
    ann.commit(f"fixup! {shown_id(ann)}", {"soup": "onions"})
    ann.environ["PYVCS_SEQUENCE_EDITOR"] = f"grep -q 'fixup {shown_id(ann)}'"
    ann.run("rebase", "-i", "--autosquash", "origin/main")
    assert ann.run("log", "--format=%s", "origin/main..").out == "onion\n"


def test_a_mistyped_id_converts_nothing_in_a_project_without_git(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("first", {"soup": "leek"})
    assert ann.run("show", "0123456789ab", check=False).code == 4
    assert not (ann.folder / ".pyvcs/git-hashes").exists()


def test_rev_parse_short_prints_the_id_that_lists_show(ann: Terminal) -> None:
    in_git, file = shown_id(ann), own_id(ann, "HEAD:soup")[:12]
    assert ann.run("rev-parse", "--short", "HEAD:soup", "HEAD").out.split() == [file, in_git]
    ann.run("remote", "remove", "origin")
    assert ann.run("rev-parse", "--short", "HEAD").out.strip() == shown_id(ann) != in_git
    assert ann.run("rev-parse", "--short", "--git", "HEAD").out.strip() == in_git
