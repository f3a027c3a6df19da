"""A new branch is private: nothing of it leaves by any way, until it is shared."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import httpx
import pytest
from people import ADA, commit, new_repository, root_of
from servers import Server as HttpServer
from terminal import Terminal

import pyvcs
from pyvcs import Oid, Repository
from pyvcs.refs.ref import Position, Ref, Refs
from pyvcs.sync.client import Client
from pyvcs.sync.protocol.messages import EndOfMessage, Message, RefStates
from pyvcs.sync.protocol.ref_digest import named_refs
from pyvcs.sync.report import SyncOptions
from pyvcs.sync.transfer.receive import object_receiver
from pyvcs.sync.transfer.send import hello
from pyvcs.sync.transports.open_url import open_transport

Way = Callable[[Repository, Path], Repository]


@pytest.fixture
def ada(tmp_path: Path) -> Repository:
    """A repository on the private branch `secret-plan`, whose commit has a tag."""
    repository = new_repository(tmp_path / "ada")
    commit(repository, {"a.json": "1"})
    repository.switch("secret-plan", create=True)
    commit(repository, {"plan.json": '"not yet"'})
    repository.tag("secret-tag")
    return repository


def by_sync(source: Repository, folder: Path) -> Repository:
    other = Repository.init(folder)
    source.sync(other)
    return other


def by_clone(source: Repository, folder: Path) -> Repository:
    return Repository.clone(str(source.root), folder)


def by_folder(source: Repository, folder: Path) -> Repository:
    pyvcs.init_folder(f"{folder}.drop")
    source.sync(f"{folder}.drop")
    return Repository.clone(f"{folder}.drop", folder)


def by_server(source: Repository, folder: Path) -> Repository:
    from pyvcs.ext.server import add_token

    token = add_token(source, folder.name)
    with HttpServer(root_of(source)) as server:
        return Repository.clone(server.url, folder, token=token)


WAYS = pytest.mark.parametrize(
    "way", [by_sync, by_clone, by_folder, pytest.param(by_server, marks=pytest.mark.extension)]
)


def assert_no_trace(other: Repository, private: Oid) -> None:
    assert not other.has_object(private)
    files = [path for path in Path(str(other.directory)).rglob("*") if path.is_file()]
    for path in files:
        content = path.read_bytes()
        assert not any(each in content for each in (b"secret-", private, str(private).encode()))


@WAYS
def test_nothing_leaves_until_the_branch_is_shared(
    ada: Repository, way: Way, tmp_path: Path
) -> None:
    private = ada.resolve("HEAD")
    other = way(ada, tmp_path / "one")
    assert other.branches() == ["main"]
    assert_no_trace(other, private)
    ada.share_branch("secret-plan")
    other = way(ada, tmp_path / "two")
    assert other.tip("secret-plan") == other.resolve("secret-tag") == private


@WAYS
def test_a_deleted_private_branch_leaves_no_trace(
    ada: Repository, way: Way, tmp_path: Path
) -> None:
    private = ada.resolve("HEAD")
    ada.commit("again", amend=True)
    ada.switch("main")
    ada.rename_branch("secret-plan", "secret-idea")
    ada.delete_branch("secret-idea")
    ada.delete_tag("secret-tag")
    assert_no_trace(way(ada, tmp_path / "other"), private)


@pytest.mark.extension
def test_the_pages_of_a_server_show_nothing_private(ada: Repository) -> None:
    from pyvcs.ext.server import add_token

    private, headers = ada.resolve("HEAD"), {"authorization": f"Bearer {add_token(ada, 'ben')}"}
    with HttpServer(root_of(ada)) as server, httpx.Client(headers=headers) as client:
        url = f"{server.url.rstrip('/')}/api/documents/plan.json"
        refused = client.get(url)
        ada.switch("main")
        for revision in ("secret-plan", "secret-tag", str(private)):
            assert client.get(url, params={"rev": revision}).status_code == 404
        ada.share_branch("secret-plan")
        assert "not yet" in client.get(url, params={"rev": "secret-plan"}).text
    assert "private" in refused.text


@pytest.mark.extension
def test_a_client_cannot_claim_a_private_commit_by_its_id(ada: Repository) -> None:
    from pyvcs.ext.server import add_token

    thief, token = Repository.in_memory()._replica, add_token(ada, "eve")
    claim = Refs(Position(None), {"mine": Ref({ada.resolve("HEAD"): 0})})
    with HttpServer(root_of(ada)) as server, open_transport(thief, server.url, token=token) as way:
        request: list[Message] = [hello(thief), RefStates(tuple(named_refs(claim))), EndOfMessage()]
        with pytest.raises(pyvcs.errors.InvalidObject):
            Client(thief, way, SyncOptions())._send(request, object_receiver(thief))
    assert "mine" not in ada.branches()


def test_a_received_branch_of_the_same_name_is_not_merged_with_ours(tmp_path: Path) -> None:
    ann = Terminal.init(tmp_path / "ann")
    ann.commit("first", {"a": "1"})
    ann.run("clone", ".", "../ben")
    ben = ann.at(tmp_path / "ben")
    for person in (ann, ben):
        person.run("switch", "-c", "fix")
        person.commit("try", {person.folder.name: "1"})
    assert "fix is private (1 commit); `pyvcs sync -b fix` shares it" in ben.run("sync").err
    ann.run("branch", "--share")
    assert "your private one is now fix.private" in ben.run("sync", "-q").err
    ben.commit("more", {"ben": "2"})
    ben.run("sync")
    assert ben.run("branch", "--show-current").out == "fix.private\n"
    assert "(private)" in ben.run("branch").out
    assert "fix.private" not in ann.run("branch").out
    assert ann.run("cat", "fix:ben", check=False).code


def test_a_private_branch_may_have_the_name_of_a_deleted_one(tmp_path: Path) -> None:
    ann, hub = new_repository(tmp_path / "ann"), Repository.in_memory()
    first = commit(ann, {"a": "1"})
    ann.create_branch("fix")
    ann.sync(hub, share=["fix"])
    ann.delete_branch("fix")
    ann.create_branch("fix")
    for _ in range(2):
        ann.sync(hub)
        assert (ann.branches(), hub.branches()) == (["fix", "main"], ["main"])
    ann.sync(hub, share=["fix"])
    assert hub.tip("fix") == first


def test_undo_makes_a_branch_private_again_until_it_arrives_from_others(ada: Repository) -> None:
    hub = Repository.in_memory()
    ada.sync(hub, share=["secret-plan"])
    ada.undo()
    assert ada.status().is_private
    assert not ada.sync(hub).renamed
    assert not ada.status().is_private


def test_new_branches_are_shared_by_a_setting_and_without_a_working_tree(ada: Repository) -> None:
    hub = Repository.in_memory()
    ada.config.set("branch.share", True)
    ada.create_branch("open", "main")
    assert ada.sync(hub).held_back == ("secret-tag",)
    hub.create_branch("bare")
    ada.sync(hub)
    assert hub.branches() == ["bare", "main", "open"]
    assert [each.name for each in ada.list_branches() if each.is_private] == ["secret-plan"]


def test_a_tag_of_an_automatic_merge_of_shared_commits_is_sent(ada: Repository) -> None:
    ben = Repository.in_memory()
    ada.sync(ben)
    ben.commit("ben", changes={"b": b"1"}, author=ADA)
    ada.switch("main")
    commit(ada, {"c": "1"})
    ada.sync(ben)
    ada.tag("v1")
    assert len(ada.heads()) == 2
    assert ada.sync(ben).held_back == ("secret-tag",)
    assert ben.resolve("v1") == ada.tip()


def test_restore_does_not_make_a_shared_branch_of_a_deleted_private_one(ada: Repository) -> None:
    ada.sync(Repository.in_memory())
    ada.switch("main")
    ada.delete_branch("secret-plan")
    with pytest.raises(pyvcs.errors.NotFound):
        ada.restore_branch("secret-plan")


def test_a_private_branch_without_commits_does_not_become_that_of_others(ada: Repository) -> None:
    hub = Repository.in_memory()
    ada.switch("fix", create=True, start="main")
    ada.sync(hub)
    hub.create_branch("fix")
    assert ada.sync(hub).renamed == {"fix": "fix.private"}
    assert ada.status().is_private
