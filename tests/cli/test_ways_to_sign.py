"""Each way to a commit signs it, and commits nothing if the key is missing.

A new way is a line in `WAYS`. Each starts on an automatic merge, which nobody can sign, and ends at
a git repository in which git verifies every commit.
"""

import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Literal

import httpx
import pytest

from pyvcs import Repository
from pyvcs.errors import CannotSign, WouldConflict
from pyvcs.git.git_commits import SIGNED
from pyvcs.git.git_ids import GitIds
from pyvcs.objects.oid import Oid
from pyvcs.operations.steps.commit_contents import NewEdit, commit_together
from pyvcs.replica import Replica
from support.replication.servers import new_token, serving
from support.signers import SIGNING_MARKS, Team, commit_of, oid_of, run, statuses
from support.terminals.terminal import Terminal
from support.waiting import PATIENCE_SECONDS, wait_until

pytestmark = [*SIGNING_MARKS, pytest.mark.slow]


@dataclass(frozen=True)
class Way:
    """A command or a function that commits, after the commands `before` and an edit of `edits`."""

    commits: str | Callable[[Repository], object]
    before: str = ""
    edits: str = ""
    meets_gil: bool = False
    """Whether the hub has a new commit from git."""


def save_with_a_choice(repository: Repository) -> None:
    """Save an edit that conflicts with the tip, and resolve that in the same call."""
    edit, first = {"menu.json": {"n": 7}}, repository.lookup("topic~1")
    try:
        repository.save(edit, "save", onto=first, on_conflict="raise")
    except WouldConflict as error:
        choices: dict[str, Literal["ours"]] = {each.fingerprint: "ours" for each in error.conflicts}
        saved = repository.save(edit, "save", onto=first, on_conflict="raise", choices=choices)
    merge = Replica.open(str(repository.root)).store.commit(Oid.from_hex(saved.merged.id))
    assert merge.resolved_paths == {b"menu.json"}


RESOLVED = "resolve menu.json --ours"
ON_TOP = "cherry-pick topic"
WAYS = {
    "commit": Way("commit -am work", edits="door"),
    "amend": Way("commit --amend -m other", before=ON_TOP),
    "merge": Way("merge topic"),
    "merge with a conflict": Way("merge --continue", before=f"merge clash; {RESOLVED}"),
    "squash": Way("commit -m squashed", before="merge --squash topic"),
    "cherry-pick": Way("cherry-pick topic"),
    "pick with a conflict": Way(
        "cherry-pick --continue", before="cherry-pick clash; resolve menu.json --theirs"
    ),
    "revert": Way("revert HEAD", before=ON_TOP),
    "rebase": Way("rebase main", before="switch topic"),
    "rebase -i": Way("rebase -i HEAD~2", before=f"{ON_TOP}; commit -am more", edits="door"),
    "pull": Way("pull", meets_gil=True),
    "pull --rebase": Way("pull --rebase", meets_gil=True),
    "sync": Way("sync", before=ON_TOP, meets_gil=True),
    "merge for the host": Way("sync"),
    "watch": Way("watch --once --every 0.01", edits="door"),
    "watch: merge for the host": Way("watch --once", before=ON_TOP, meets_gil=True),
    "library: commit": Way(lambda repository: repository.commit("work"), edits="door"),
    "library: save": Way(lambda repository: repository.save({"saved": b"1"}, "save")),
    "library: save with a merge": Way(save_with_a_choice),
    "library: merge": Way(lambda repository: repository.merge("topic")),
    "library: rules": Way(lambda repository: repository.set_rules("*.json", {"/n": "max"})),
}


def with_two_heads(team: Team) -> Terminal:
    """Give Ada the branches `topic` and `clash`, and check out an automatic merge on main."""
    ada = team.ada
    ada.commit("menu", {"menu.json": '{"n": 1}\n'})
    base = oid_of(ada)
    for branch, files in {"topic": {"new": "1\n"}, "clash": {"menu.json": '{"n": 3}\n'}}.items():
        run(ada, f"switch -c {branch} main")
        ada.commit(branch, files)
    run(ada, "switch main")
    ada.commit("two", {"menu.json": '{"n": 2}\n'})
    with ada.inside():
        commit_together(Replica.open(ada.folder), [NewEdit("beside", {b"beside": b"1"}, base)])
    run(ada, "merge")
    assert commit_of(ada).is_canonical
    return ada


def attempt(ada: Terminal, way: Way) -> str:
    """Commit in a certain way. Return what Ada is told if it fails, and otherwise ""."""
    if isinstance(way.commits, str):
        done = ada.run(*way.commits.split(), check=False)
        return done.out + done.err if done.code else ""
    try:
        with ada.inside(), Repository.open(ada.folder) as repository:
            way.commits(repository)
    except CannotSign as error:
        return str(error)
    return ""


def own_commits(ada: Terminal) -> set[str]:
    """Return the commits on the branches, except Gil's and automatic merges without an author."""
    lines = ada.run("log", "main", "topic", "--format=%H:%an").out.splitlines()
    return {line for line in lines if not line.endswith((":Gil", ":pyvcs"))}


@pytest.mark.parametrize("way", WAYS.values(), ids=WAYS)
def test_a_way_commits_only_with_a_signature_that_git_verifies(tmp_path: Path, way: Way) -> None:
    """Law: With `commit.gpgSign`, each commit of yours is signed or not made, and so is the merge
    that a git host gets. Stashes, other automatic merges, the common parent of reverts, the edits
    of a server's clients and the copies that `filter` makes have no signature.
    """
    team = Team(tmp_path)
    ada = with_two_heads(team)
    ada.environ["PYVCS_SEQUENCE_EDITOR"] = "sed -i.old 2s/pick/fixup/"
    if way.edits:
        ada.write(way.edits, "edited\n")
    run(ada, *filter(None, way.before.split(";")), check=False)
    if way.meets_gil:
        team.gil_sends("gil")
    before = own_commits(ada)

    away = team.key.rename(tmp_path / "away")
    assert f"cannot sign with {team.key}: there is no such file" in attempt(ada, way)
    assert own_commits(ada) == before
    assert set(team.statuses_in_git()) == {"G"}

    away.rename(team.key)
    assert attempt(ada, way) == ""
    assert own_commits(ada) - before
    run(ada, "sync", "push origin topic")
    assert set(team.statuses_in_git("main topic")) == {"G"}
    new = team.clone("new")
    assert (oid_of(new), oid_of(new, "origin/topic")) == (oid_of(ada, "main"), oid_of(ada, "topic"))
    assert set(statuses(new, "main origin/topic")) == {"G"}


def test_a_stash_needs_no_key_as_in_git(tmp_path: Path) -> None:
    team = Team(tmp_path)
    team.key.unlink()
    team.ada.write("door", "ajar\n")
    run(team.ada, "stash")
    assert statuses(team.ada, "stash/1") == "NG"
    run(team.ada, "stash pop")
    assert team.ada.read("door") == "ajar\n"


def test_a_filter_drops_signatures_so_that_all_replicas_get_the_same_ids(tmp_path: Path) -> None:
    team = Team(tmp_path, "folder")
    team.ada.commit("oops", {"dump": "1\n", "door": "ajar\n"})
    run(team.ada, "sync")
    bob = team.clone("bob")
    run(bob, "config commit.gpgSign false")
    for who in (team.ada, bob):
        run(who, "filter --yes dump")
    assert oid_of(team.ada) == oid_of(bob)
    assert set(statuses(team.ada)) == {"N"}


def test_without_a_git_remote_signing_computes_no_hash_of_git(tmp_path: Path) -> None:
    ada = with_two_heads(Team(tmp_path, "folder"))
    ada.commit("on top", {"door": "ajar\n"})
    assert statuses(ada, "-2") == "GN"
    assert SIGNED not in dict(commit_of(ada).extra)
    assert not GitIds(Replica.open(ada.folder).store).has_any()


def test_without_the_key_a_sync_merges_automatically_and_says_so(tmp_path: Path) -> None:
    team = Team(tmp_path, "folder")
    bob = team.clone("bob")
    bob.commit("bob", {"bob": "1\n"})
    run(bob, "sync")
    team.ada.commit("ada", {"ada": "1\n"})
    team.key.unlink()
    assert "main has an automatic merge instead of yours: cannot sign" in run(team.ada, "sync")
    assert commit_of(team.ada).is_canonical


@contextmanager
def ssh_agent(folder: Path) -> Iterator[str]:
    """Run an empty ssh agent, and yield its socket."""
    socket = folder / "agent"
    with subprocess.Popen(["ssh-agent", "-D", "-a", socket], stdout=subprocess.DEVNULL) as agent:
        try:
            wait_until(socket.exists, "the agent listens")
            yield str(socket)
        finally:
            agent.terminate()


@pytest.mark.parametrize("setting", ["PATH.pub", "PUBLIC", "key::PUBLIC"])
def test_an_agent_signs_and_a_watcher_without_one_says_just_that(
    tmp_path: Path, setting: str
) -> None:
    team = Team(tmp_path, "folder")
    ada, secret = team.ada, team.key.rename(tmp_path / "secret")
    setting = setting.replace("PATH", str(team.key)).replace("PUBLIC", team.public_key)
    ada.run("config", "user.signingKey", setting)
    ada.write("door", "ajar\n")
    done = ada.run("watch", "--once", "--every", "0.01", check=False)
    assert done.code == 1
    assert "there is no ssh agent, because SSH_AUTH_SOCK is not set" in done.out + done.err
    assert "keeps changing" not in done.out + done.err
    # A running watcher would report each new wording again.
    assert run(ada, "commit -am ajar", check=False) == run(ada, "commit -am ajar", check=False)

    with TemporaryDirectory() as short_path, ssh_agent(Path(short_path)) as socket:
        ada.environ["SSH_AUTH_SOCK"] = socket
        assert "`ssh-add`" in run(ada, "commit -am ajar", check=False)
        subprocess.run(["ssh-add", "-q", secret], env=ada.environ, check=True)
        run(ada, "watch --once --every 0.01")
    assert statuses(ada) == "GG"


def test_a_host_that_requires_signatures_gets_them_after_the_hint(tmp_path: Path) -> None:
    team = Team(tmp_path)
    ada, hook = team.ada, team.hub / "hooks/pre-receive"
    run(ada, "config commit.gpgSign false")
    for name in ("one", "two"):
        ada.commit(name, {name: "1\n"})
    hook.write_text("#!/bin/sh\necho fix/signed-urls is protected; exit 1\n")
    hook.chmod(0o755)
    assert "commit.gpgSign" not in run(ada, "push", check=False)
    hook.write_text("#!/bin/sh\necho Commits must have verified signatures.; exit 1\n")
    assert "`pyvcs commit --amend --no-edit`" in run(ada, "push", check=False)
    hook.unlink()

    ada.environ["PYVCS_SEQUENCE_EDITOR"] = "sed -i.old 1s/pick/edit/"
    run(ada, "config commit.gpgSign true")
    run(ada, "rebase -i origin/main", check=False)
    run(ada, "commit --amend --no-edit", "rebase --continue", "push")
    assert team.statuses_in_git() == "GGG"


def test_a_server_gives_your_signature_to_no_edit_of_a_client(tmp_path: Path) -> None:
    team = Team(tmp_path)
    with team.ada.inside(), serving(replica := Replica.open(team.ada.folder)) as url:
        headers = {"authorization": f"Bearer {new_token(replica)}"}
        with httpx.Client(headers=headers, timeout=PATIENCE_SECONDS) as client:
            rev = client.get(f"{url}api/status").json()["rev"]
            for name in ("one", "two", "three"):  # None of these edits knows of the others.
                body = {"id": name, "rev": rev, "value": "new\n"}
                client.put(f"{url}api/documents/{name}.txt", json=body).raise_for_status()
    run(team.ada, "sync")
    # It has made no unsigned merge either, which a host would refuse even among signed pushes.
    assert sorted(team.statuses_in_git()) == list("GGNNN")
    assert team.git("ls-tree main", folder="hub").count(b".txt") == 3
