"""If a sync by hand merges your unsent commits, the merge is your commit, and its id lasts."""

from pathlib import Path

import pytest

from pyvcs import Repository
from support.terminals.terminal import Terminal


@pytest.fixture
def hub_kind() -> str:
    return "--bare"


@pytest.fixture
def team(tmp_path: Path, hub_kind: str) -> list[Terminal]:
    """Ann, Bob and Cy have made one commit each. Only Ann has sent hers to the hub."""
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("first", {"menu": "soup\n"})
    ann.run("init", hub_kind, "../hub")
    ann.run("remote", "add", "origin", "../hub")
    ann.run("sync")
    team = [ann, clone(ann, "bob"), clone(ann, "cy")]
    for person in team:
        name = person.folder.name
        person.commit(f"work of {name}", {name: name})
    ann.run("sync")
    return team


def clone(person: Terminal, name: str) -> Terminal:
    person.run("clone", "../hub", f"../{name}")
    return person.at(person.folder.parent / name)


def oid(person: Terminal, revision: str = "main") -> str:
    return person.run("rev-parse", revision).out.strip()


def has_automatic_tip(person: Terminal) -> bool:
    with Repository.open(person.folder) as repository:
        return repository.lookup("main").author is None


def sync_as_program(person: Terminal) -> None:
    with Repository.open(person.folder) as repository:
        repository.sync("origin")


@pytest.mark.slow
@pytest.mark.parametrize("hub_kind", ["--bare", "--folder"])
def test_a_later_clone_knows_the_id_that_you_published(team: list[Terminal]) -> None:
    """Law: If `pyvcs sync` makes a merge that isn't automatic, it is your commit, as after `pull`.
    Later syncs keep it in the history.

    A merge is automatic if a watcher or a program makes it, or if two pushes cross in a folder or
    bucket. `pyvcs sync` makes an automatic merge only in a watched folder, with `sync.conflicts`
    set to `stop` or `continue`, or if you have no work of your own to send.
    """
    ann, bob, cy = team
    own = oid(bob)
    assert "pulled 1 commit " in bob.run("sync").out
    assert (oid(bob, "HEAD~1"), oid(bob, "HEAD^2")) == (own, oid(ann))
    cy.run("sync")
    assert clone(ann, "later").run("cat", f"{oid(bob)}:bob").out == "bob"


@pytest.mark.slow
def test_a_program_merges_automatically_and_your_merge_keeps_its_id(team: list[Terminal]) -> None:
    _, bob, cy = team
    bob.run("config", "sync.conflicts", "resolve")
    sync_as_program(bob)
    assert has_automatic_tip(bob)
    cy.run("sync")
    assert oid(cy, "HEAD^2") == oid(bob)


@pytest.mark.slow
def test_the_heads_of_a_replaced_merge_stay_in_the_history(team: list[Terminal]) -> None:
    """Law: The heads of an automatic merge always stay in the history, even if it is replaced."""
    ann, bob, cy = team
    sync_as_program(bob)
    sync_as_program(cy)
    later = clone(ann, "later")
    assert later.run("rev-parse", oid(bob), check=False).code
    later.run("rev-parse", oid(bob, "main^1"), oid(bob, "main^2"))


@pytest.mark.slow
def test_a_tag_keeps_an_automatic_merge(team: list[Terminal]) -> None:
    """Law: An automatic merge can be replaced when a further head arrives, but a tag that you have
    synced keeps it.
    """
    ann, bob, cy = team
    sync_as_program(bob)
    bob.run("tag", "built", "main")
    sync_as_program(bob)
    sync_as_program(cy)
    assert oid(clone(ann, "later"), "built") == oid(bob)


@pytest.mark.slow
@pytest.mark.parametrize(
    "setting", ["sync.conflicts continue", "sync.conflicts stop", "sync.push false"]
)
def test_some_settings_keep_the_merge_automatic(team: list[Terminal], setting: str) -> None:
    _, bob, _ = team
    bob.run("config", *setting.split())
    bob.run("sync", check=False)
    assert has_automatic_tip(bob)


@pytest.mark.slow
def test_you_do_not_become_the_author_of_a_merge_of_other_people(team: list[Terminal]) -> None:
    reader = clone(team[0], "reader")
    reader.run("sync", "../bob")
    assert has_automatic_tip(reader)


@pytest.mark.slow
def test_a_commit_that_only_a_backup_has_still_gets_your_merge(team: list[Terminal]) -> None:
    _, bob, _ = team
    bob.run("init", "--bare", "../backup")
    bob.run("sync", "../backup")
    bob.run("sync")
    assert not has_automatic_tip(bob)


@pytest.mark.slow
@pytest.mark.parametrize("command", ["sync --pull", "pull"])
def test_revert_of_the_merge_leads_you_to_your_commit(team: list[Terminal], command: str) -> None:
    ann, bob, _ = team
    for number in range(4):  # Bob's commit ends up below several merges of his.
        ann.commit("more", {"more": str(number)})
        ann.run("sync")
        bob.run(*command.split())
    refusal = bob.run("revert", "HEAD", check=False).err
    [line] = (line for line in refusal.splitlines() if "work of bob" in line)
    assert "^" not in line  # With that number, --parent would revert the work of Ann.
    bob.run("revert", line.split()[0])
    assert bob.read("ann") == "ann"
    assert not (bob.folder / "bob").exists()
