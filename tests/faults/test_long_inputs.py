"""A stranger's long text is refused in linear time.

Nothing counts the steps of a pattern. But in quadratic time, each of these inputs would take hours.
So it is enough that the work ends. A signal stops it otherwise, also inside a pattern.
"""

import signal
from collections.abc import Callable
from pathlib import Path

import pytest

from pyvcs.errors import InvalidObject, RevisionUnknown
from pyvcs.git.git_objects import git_tree_pieces, read_tree
from pyvcs.objects.kind import Kind
from pyvcs.objects.store.untrusted_objects import decode_untrusted
from pyvcs.queries.revision import resolve_commit
from support.people import new_repository
from support.waiting import PATIENCE_SECONDS

pytestmark = pytest.mark.posix

LENGTH = 2_000_000


def assert_is_refused(error: type[Exception], read: Callable[..., object], *given: object) -> None:
    before = signal.signal(signal.SIGALRM, lambda *_: pytest.fail("the work doesn't end"))
    signal.alarm(int(PATIENCE_SECONDS))
    try:
        with pytest.raises(error):
            read(*given)
    finally:
        signal.alarm(0)
        signal.signal(signal.SIGALRM, before)


@pytest.mark.slow
def test_a_revision_with_many_steps_is_refused(tmp_path: Path) -> None:
    """Guard: An invalid revision is refused in linear time."""
    replica = new_repository(tmp_path)
    revision = "main" + "~" * LENGTH + "x"
    assert_is_refused(RevisionUnknown, resolve_commit, replica, revision)


def test_a_pushed_tree_whose_name_never_ends_is_refused() -> None:
    """Guard: An invalid tree is refused in linear time."""
    tree = b"tree %d\0" % (2 * LENGTH) + b"f " * LENGTH
    assert_is_refused(InvalidObject, decode_untrusted, Kind.TREE, tree)


@pytest.mark.slow
@pytest.mark.parametrize("read", [read_tree, git_tree_pieces])
def test_a_tree_of_git_whose_name_never_ends_is_refused(read: Callable[[bytes], object]) -> None:
    assert_is_refused(InvalidObject, read, b"1 " * LENGTH)
