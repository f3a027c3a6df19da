"""Once another process has erased content, no new call of an open repository returns it."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

import pytest

from pyvcs import Repository
from pyvcs.errors import ContentAbsent, PyvcsError
from pyvcs.ext.live import open_document
from support.people import ADA, files_in
from support.terminals.terminal import Terminal

pytestmark = pytest.mark.posix  # Windows can't remove a pack that another program has open.

SECRET = "555-0004"


def written_files(repository: Repository) -> object:
    assert repository.root is not None
    return files_in(Path(repository.root))


def switch(repository: Repository) -> object:
    repository.create_branch("old", at="secret")
    repository.switch("old")
    return written_files(repository)


def revert(repository: Repository) -> object:
    repository.revert("main", author=ADA)
    return written_files(repository)


def sync(repository: Repository) -> object:
    other = Repository.in_memory()
    other.sync(repository)
    return other.read_bytes("p.json", at="secret")


READS: dict[str, Callable[[Repository], object]] = {
    "read_bytes": lambda repository: repository.read_bytes("p.json", at="secret"),
    "read_json": lambda repository: repository.read_json("p.json", at="secret"),
    "changes": lambda repository: repository.changes(),
    "changes since": lambda repository: repository.changes(since="secret"),
    "blame": lambda repository: repository.blame("p.json", at="secret"),
    "switch": switch,
    "revert": revert,
    "sync": sync,
}


@pytest.fixture
def owner(tmp_path: Path) -> Terminal:
    owner = Terminal.init(tmp_path / "people")
    owner.commit("add", {"p.json": f'{{"{SECRET}": "phone"}}'})
    owner.run("tag", "secret")
    owner.commit("forget", {"p.json": '{"name": "Ann"}'})
    return owner


def reveals(read: Callable[[], object]) -> bool:
    with suppress(PyvcsError):
        return SECRET in repr(read())
    return False


@pytest.mark.parametrize("is_erased", [False, True])
@pytest.mark.parametrize("name", READS)
def test_no_method_returns_erased_content(owner: Terminal, name: str, is_erased: bool) -> None:
    with Repository.open(owner.folder) as repository:
        assert SECRET in repository.read_json("p.json", at="secret")
        if is_erased:
            owner.run("erase", "--yes", "p.json")
        assert reveals(lambda: READS[name](repository)) != is_erased


@pytest.mark.parametrize("method", ["at", "history"])
def test_an_open_live_document_does_not_either(owner: Terminal, method: str) -> None:
    with Repository.open(owner.folder) as repository:
        document = open_document(repository, "p.json", author=ADA)

        def read() -> object:
            return document.at("secret") if method == "at" else list(document.history())

        assert reveals(read)
        owner.run("erase", "--yes", "p.json")
        assert not reveals(read)


def test_a_version_that_was_erased_to_make_room_is_gone_too(tmp_path: Path) -> None:
    owner = Terminal.init(tmp_path / "photos")
    photo = bytes(600 * 1024)
    owner.commit("add", {"photo": photo})
    owner.commit("replace", {"photo": b"small"})
    with Repository.open(owner.folder) as repository:
        assert repository.read_bytes("photo", at="main~1") == photo
        owner.run("erase", "--yes", "--before", "2999-01-01")
        with pytest.raises(ContentAbsent):
            repository.read_bytes("photo", at="main~1")
