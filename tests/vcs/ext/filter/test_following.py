"""Replicas are refused until they follow a filter, and then they sync as before."""

import json
import shlex
import shutil
from dataclasses import replace
from pathlib import Path

import pytest

from pyvcs.cli.exit_codes import REFUSED
from pyvcs.errors import FilterMismatch
from pyvcs.objects.kind import Mode
from pyvcs.objects.tree import Tree, TreeEntry
from pyvcs.operations.steps.heads import publish_object, with_heads
from pyvcs.replica import Replica
from pyvcs.state.config import ConflictPolicy
from pyvcs.sync.peer.channel import Channel
from pyvcs.sync.sync import SyncPolicy, sync
from pyvcs.transaction import transaction
from support.leaks import (
    NOTES,
    SECRET,
    Team,
    leaking_team,
    own_files_with,
    paths_in,
    run_filter,
    subjects,
    tip,
)
from support.replication.servers import Server
from support.terminals.deletions import delete_for_everybody
from support.terminals.terminal import Terminal

URL = f"db://ann:{SECRET}@vault.example"


@pytest.fixture
def team(tmp_path: Path) -> Team:
    return leaking_team(tmp_path)


def follow_hint(person: Terminal, *words: str) -> None:
    """Run a sync that is refused, and then the command in its hint."""
    refused = person.run("sync", *words, check=False)
    assert refused.code == REFUSED
    person.run(*shlex.split(refused.err.split("`")[1])[1:], "--yes")


@pytest.mark.slow
def test_a_follower_keeps_its_branches_stash_tags_and_edits(team: Team) -> None:
    ann, ben, hub = team
    ben.run("config", "sync.conflicts", "continue")  # for an automatic merge
    ben.commit("unsent", {"notes": NOTES + "by Ben\n"})
    ben.run("tag", "-m", "a release", "v1")
    ben.run("switch", "-c", "draft")
    ben.commit("private", {"idea": "an idea"})
    ben.run("switch", "main")
    ben.write("stashed", "for later")
    ben.run("stash", "-u")
    ben.write("edit", "not committed")
    run_filter(ann, "login")
    follow_hint(ann)
    ann.commit("later", {"notes": "by Ann\n" + NOTES})
    ann.run("sync")
    follow_hint(ben)
    for person in (ben, ann):
        person.run("sync")
    assert tip(ann) == tip(ben) == tip(hub)
    assert ann.read("notes") == f"by Ann\n{NOTES}by Ben\n"
    assert subjects(hub) == ["first", "later", "second", "unsent"]
    assert "a release" in ann.run("show", "v1").out
    assert ben.run("cat", "draft:idea").out == "an idea"
    ben.run("stash", "pop")
    assert (ben.read("stashed"), ben.read("edit")) == ("for later", "not committed")
    assert [own_files_with(person) for person in team] == [[], [], []]


@pytest.mark.slow
def test_a_shared_commit_stays_shared_and_a_deleted_branch_deleted(team: Team) -> None:
    ann, ben, hub = team
    ann.run("switch", "-c", "topic")
    ann.commit("topic", {"topic": "1"})
    ann.run("sync", "-b", "topic")
    ben.run("sync")
    ann.run("switch", "main")
    delete_for_everybody(ann, "topic")
    for person in team:
        run_filter(person, "login")
    assert "shared" in ann.run("commit", "--amend", "-m", "other", check=False).err
    for person in (ann, ben):
        person.run("sync")
    assert "topic" not in ben.run("branch").out + hub.run("branch").out


@pytest.mark.slow
@pytest.mark.parametrize("options", ["", "--pull", "--push", "--reset", "--no-stop-on-conflict"])
def test_no_option_joins_the_two_forms(team: Team, options: str) -> None:
    """Law: A filtered replica refuses to sync with an unfiltered one, whichever options you give.
    No filter runs by itself.
    """
    ann, ben, _ = team
    ben.run("sync", "../ann")
    run_filter(ann, "login")
    tips = tip(ann), tip(ben)
    for unrelated in ([], ["--allow-unrelated-histories"]):
        behind = ben.run("sync", "../ann", *options.split(), *unrelated, check=False)
        assert "run `pyvcs filter --like ../ann` here" in behind.err
        ahead = ann.run("sync", "../ben", *options.split(), *unrelated, check=False)
        assert "its owner has to run `pyvcs -C" in ahead.err
    assert (tip(ann), tip(ben)) == tips
    assert own_files_with(ann) == []


@pytest.mark.slow
def test_a_client_that_ignores_the_notices_is_refused_by_the_server(
    team: Team, monkeypatch: pytest.MonkeyPatch
) -> None:
    run_filter(team.hub, "login")
    monkeypatch.setattr(Channel, "_decode_notices", lambda *_: [])
    ben = Replica.open(team.ben.folder)
    report = sync(
        ben,
        "origin",
        SyncPolicy(pull=False, allow_unrelated=True, conflicts=ConflictPolicy.CONTINUE),
    )
    assert report.pushed.refusal is not None
    assert "the sending repository still has" in report.pushed.refusal.message
    with pytest.raises(FilterMismatch):
        sync(ben, "origin", SyncPolicy(allow_unrelated=True))
    assert own_files_with(team.hub) == []


@pytest.mark.slow
def test_a_hub_behind_a_server_follows_what_is_piped_to_it(team: Team) -> None:
    ann, ben, hub = team
    token = hub.run("token", "add", "team").out.strip()
    ann.environ["PYVCS_TOKEN"] = token
    with Server(hub.folder) as server:
        run_filter(ann, "--text", texts=SECRET)
        assert "`pyvcs filter --yes --like -` there" in ann.run("sync", server.url, check=False).err
        run_filter(hub, "--like", "-", texts=ann.run("filter", "--show").out + SECRET)
        ann.run("sync", server.url)
        run_filter(ben, "--like", server.url, texts=SECRET)
        ben.run("sync", server.url)
    assert tip(ann) == tip(ben) == tip(hub)


@pytest.mark.slow
def test_a_filtered_merge_is_not_blamed_on_another_version(team: Team) -> None:
    ann, ben, hub = team
    hub.run("clone", ".", "../cid")
    ben.run("config", "sync.conflicts", "continue")  # for an automatic merge
    for person, name in ((ann, "one"), (ben, "two"), (ben, "three")):
        person.commit(name, {name: "1"})
        person.run("sync")
    cid = ann.at(ann.folder.parent / "cid")
    for person in (hub, cid):
        run_filter(person, "login")
    assert cid.run("sync").err == ""


@pytest.mark.slow
def test_a_mistyped_text_changes_nothing(team: Team) -> None:
    run_filter(team.ann, "--text", texts=SECRET)
    before = tip(team.ben)
    assert run_filter(team.ben, "--like", "../ann", texts="hunter3", check=False).code == REFUSED
    assert tip(team.ben) == before


@pytest.mark.slow
@pytest.mark.parametrize("order", [(URL, SECRET), (SECRET, URL)])
def test_overlapping_texts_are_removed_in_their_order(team: Team, order: tuple[str, str]) -> None:
    ann, ben, _ = team
    ann.commit("address", {"address": URL})
    ben.run("sync", "../ann")
    for text in order:
        run_filter(ann, "--text", texts=text)
    run_filter(ben, "--like", "../ann", texts="\n".join(sorted(order)))
    assert tip(ben) == tip(ann)
    assert ben.read("address") == ann.read("address")


@pytest.mark.slow
def test_two_people_who_filter_at_the_same_time_follow_each_other(team: Team) -> None:
    ann, ben, hub = team
    run_filter(ann, "--text", texts=SECRET)
    run_filter(ben, "--text", texts="line 11")
    run_filter(ben, "notes")
    run_filter(ben, "--like", "../ann", texts=f"{SECRET}\nline 11")
    run_filter(ann, "--like", "../ben", texts="line 11")
    run_filter(hub, "--like", "../ann", texts=f"{SECRET}\nline 11")
    assert tip(ann) == tip(ben) == tip(hub)


@pytest.mark.slow
def test_overlapping_texts_of_two_people_are_refused(team: Team) -> None:
    ann, ben, _ = team
    run_filter(ann, "--text", texts=SECRET)
    run_filter(ben, "--text", texts=f"password {SECRET}")
    refused = run_filter(ben, "--like", "../ann", texts=f"{SECRET}\npassword {SECRET}", check=False)
    assert "overlap" in refused.err
    assert SECRET not in refused.err


@pytest.mark.slow
def test_a_notice_counts_only_for_the_history_above_it(team: Team) -> None:
    """Guard: A notice counts only for its own history."""
    ann, ben, hub = team
    eve = Terminal.init(ann.folder.parent / "eve")
    eve.run("switch", "-c", "eve/x")
    eve.commit("planted", {"x": "x"})
    run_filter(eve, "*")
    eve.run("sync", "--push", "--allow-unrelated-histories", "-b", "eve/x", "../hub")
    ann.run("sync")
    assert run_filter(ben, "--like", "origin").out == "Nothing to filter\n"
    run_filter(hub, "login")
    for person in (ann, ben):
        run_filter(person, "--like", "origin")
        person.run("sync")
        assert paths_in(person) == ["notes"]
    cid = Terminal(ann.folder.parent / "cid")
    cid.write("new", "mine")
    cid.run("watch", "--once", "--every", "0.1", "--allow-unrelated-histories", "../hub")
    assert hub.run("cat", "main:new").out == "mine"


@pytest.mark.slow
def test_a_history_that_is_merged_with_a_filtered_one_converges(team: Team) -> None:
    ann, ben, hub = team
    other = Terminal.init(ann.folder.parent / "other")
    other.commit("other", {"other": "1"})
    ben.run("sync", "--pull", "--allow-unrelated-histories", "../other")
    ben.commit("above both", {"notes": "2"})
    ann.run("sync", "../ben")
    run_filter(hub, "login")
    for person in (ann, ben):
        run_filter(person, "--like", "origin")
    assert tip(ann) == tip(ben)
    ben.run("sync")
    assert own_files_with(hub) == []


@pytest.mark.slow
@pytest.mark.parametrize(
    "filters",
    [
        None,
        ["login"],
        [{"path": "login"}],
        [{"number": -1, "path": "login"}],
        [{"number": 0, "path": ["login"]}],
        [{"number": 10**4000, "path": "login"}],
        [{"number": 0, "path": "a\0b"}],
        [{"number": 0, "versions": ["12"]}],
        [{"number": 0, "text": 7}],
        [{"number": 0, "unknown": "login"}],
        [{"number": 0, "path": "login", "text": "00000000"}],
    ],
)
def test_a_malformed_notice_changes_nothing(team: Team, filters: object) -> None:
    """Guard: We accept a notice only in its exact form, and never from git."""
    ann, ben, _ = team
    before = tip(ben)
    (notice,) = json.loads(ben.run("filter", "--show").out)
    line = json.dumps([{**notice, "filters": filters}])
    assert "malformed" in run_filter(ben, "--like", "-", texts=line, check=False).err
    with Replica.open(ann.folder) as replica, transaction(replica, "forge") as tx:
        root = replica.store.commit(next(replica.history.graph.roots()))
        fields = (("history", notice["history"].encode()), ("filter", line.encode()))
        forged = publish_object(replica, replace(root, extra=fields))
        tx.commit(with_heads(replica, tx.refs, "forged", [forged]), "forge")
    assert "malformed" in ben.run("sync", "../ann", check=False).err
    assert tip(ben) == before
    assert "forged" not in ben.run("branch").out


@pytest.mark.slow
def test_a_backup_that_has_kept_the_old_packs_does_not_join_the_old_history(team: Team) -> None:
    ann, ben, _ = team
    backup = ann.at(shutil.copytree(ann.folder, ann.folder.parent / "backup"))
    ben.run("sync", "../backup")  # Next time, he builds on what it had, and asks nothing.
    run_filter(ann, "login")
    shutil.copytree(ann.folder, backup.folder, dirs_exist_ok=True, copy_function=replace_by_copy)
    ben.commit("later", {"later": "1"})
    pushed = ben.run("sync", "--no-stop-on-conflict", "../backup", check=False)
    assert "filter" in pushed.err
    assert tip(backup) == tip(ann)
    run_filter(backup, "--like", "-", texts=backup.run("filter", "--show").out)
    assert own_files_with(backup) == []


def replace_by_copy(source: str, target: str) -> None:
    Path(target).unlink(missing_ok=True)  # It may be read-only.
    shutil.copy2(source, target)


@pytest.mark.slow
def test_a_follower_is_told_of_its_own_history_that_has_the_content(team: Team) -> None:
    cid = Terminal.init(team.ann.folder.parent / "cid")
    cid.run("config", "sync.conflicts", "continue")  # for an automatic merge
    cid.commit("a copy", {"copy": SECRET})
    cid.run("sync", "--pull", "--allow-unrelated-histories", "../hub")
    run_filter(team.hub, "--text", texts=SECRET)
    assert "what is removed stays in copy;" in run_filter(cid, "--like", "../hub", texts=SECRET).err
    run_filter(cid, "--text", texts=SECRET)
    assert own_files_with(cid) == []


@pytest.mark.slow
@pytest.mark.parametrize("is_committed", [True, False])
def test_a_follower_is_told_of_its_own_rename(team: Team, is_committed: bool) -> None:
    ann, ben, _ = team
    (ben.folder / "notes").unlink()
    ben.write("renamed", NOTES + "and more\n")
    if is_committed:
        ben.run("commit", "-A", "-m", "rename")
    run_filter(ann, "notes")
    assert "what is removed stays in renamed;" in run_filter(ben, "--like", "../ann").err


@pytest.mark.slow
def test_a_commit_with_endless_folders_is_named_and_the_advice_helps(team: Team) -> None:
    ann = team.ann
    with Replica.open(ann.folder) as replica, transaction(replica, "forge") as tx:
        commit = replica.store.commit(tx.refs.tips["main"])
        tree = commit.tree
        for _ in range(8):
            names = (b"%d" % number for number in range(100))
            tree = publish_object(replica, Tree.of(TreeEntry(n, Mode.TREE, tree) for n in names))
        bomb = publish_object(replica, replace(commit, tree=tree))
        tx.commit(with_heads(replica, tx.refs, "bomb", [bomb]), "forge")
    refused = run_filter(ann, "login", check=False)
    assert bomb.short() in refused.err
    ann.run("branch", "-D", "bomb")
    ann.run(*shlex.split(refused.err.split("`")[1])[1:])
    run_filter(ann, "login")
