"""A clone that loses its connection leaves nothing behind.

An interrupted clone starts again, because a folder that is neither empty nor a repository would
need its own rules of trust. On an unreliable connection, use `init` and `sync`.
"""

import random
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from pyvcs.errors import ConnectionLost, PyvcsError, Refused
from pyvcs.replica import Replica
from pyvcs.sync.clone import clone
from support.people import commit, files_in, new_repository, write
from support.replication.dying_link import DyingLink
from support.replication.servers import serving
from support.terminals.terminal import Terminal

PHOTO = random.Random(1).randbytes(2_000_000)
LINK_BYTES = 1_500_000


@pytest.fixture
def there(tmp_path: Path) -> Replica:
    replica = new_repository(tmp_path / "there")
    commit(replica, {"photo": PHOTO})
    return replica


@pytest.fixture
def link(there: Replica) -> Iterator[DyingLink]:
    with serving(there, public_read=True) as url, DyingLink(url) as link:
        yield link


def interrupted_clone(link: DyingLink, target: Path) -> str:
    """Let a clone lose its connection, and return its hint. The link then carries as much again."""
    link.bytes_left = LINK_BYTES
    with pytest.raises(ConnectionLost) as told:
        clone(link.url, target)
    link.bytes_left = LINK_BYTES
    return told.value.hint


@pytest.mark.slow
def test_the_first_sync_of_a_watcher_resumes(link: DyingLink, tmp_path: Path) -> None:
    here = Terminal(tmp_path / "here")
    for has_finished in (False, True):
        link.bytes_left = LINK_BYTES
        assert (
            here.run("watch", "--once", "--pull", link.url, check=False).code == 0
        ) == has_finished
    assert files_in(here.folder) == {"photo": PHOTO}


@pytest.mark.slow
def test_a_clone_that_is_cut_leaves_nothing(link: DyingLink, tmp_path: Path) -> None:
    interrupted_clone(link, tmp_path / "clone")
    assert not (tmp_path / "clone").exists()


@pytest.mark.slow
def test_the_commands_in_the_hint_finish_the_download(link: DyingLink, tmp_path: Path) -> None:
    hint = interrupted_clone(link, tmp_path / "clone").replace("URL", link.url)
    init, add_remote, pull = (command.split() for command in re.findall("`pyvcs (.*?)`", hint))
    here = Terminal(tmp_path / "here")
    here.run(*init)
    here.run(*add_remote)
    assert here.run(*pull, check=False).code != 0
    link.bytes_left = LINK_BYTES
    here.run(*pull)
    assert files_in(here.folder) == {"photo": PHOTO}


@pytest.mark.slow
@pytest.mark.parametrize("bare", [False, True])
@pytest.mark.parametrize("error", [ConnectionLost, Refused])
def test_a_clone_that_fails_keeps_a_file_that_you_have_put_there_meanwhile(
    link: DyingLink, tmp_path: Path, bare: bool, error: type[PyvcsError]
) -> None:
    def write_and_fail(*_: object) -> None:
        write(target, {"d/mine": "1"})
        raise error("it fails")

    target = tmp_path / "clone"
    with pytest.raises(error):
        clone(link.url, target, bare=bare, progress=write_and_fail)
    assert files_in(target) == {"d/mine": b"1"}
