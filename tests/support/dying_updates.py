"""Change the files of a working tree in another process, which dies before it updates the refs."""

import multiprocessing
import os
from collections.abc import Callable
from pathlib import Path

from pyvcs.objects.store.tree_files import File
from pyvcs.operations.mv import move
from pyvcs.replica import Replica
from pyvcs.worktree.update import replace_files
from support.people import root_of

_DIED = 9


def replace_and_die(repository: Replica, files: dict[bytes, File | None]) -> None:
    """Let another process replace files, and end before it updates the refs."""
    _in_another_process(_replace, repository, files)


def move_and_die(repository: Replica, source: Path, target: Path) -> None:
    """Let another process move a folder, and end when the operation gets its time."""
    _in_another_process(_move, repository, source, target)


def _replace(repository: Replica, files: dict[bytes, File | None]) -> None:
    refs, updater = repository.refs, repository.updater
    update = repository.planner.plan_overwrite(refs.position.commit, files)
    with updater.applying(update, lambda: refs.operation, log=print):
        os._exit(_DIED)


def _move(repository: Replica, source: Path, target: Path) -> None:
    repository.now_ms = lambda: os._exit(_DIED) if target.exists() else 0
    move(repository, [source.name], target.name)


def _in_another_process(work: Callable[..., None], repository: Replica, *given: object) -> None:
    """A fork would be quicker, but it can deadlock, because the process of a test has threads."""
    arguments = (work, root_of(repository), replace_files.HAS_DIR_FD, *given)
    process = multiprocessing.get_context("spawn").Process(target=_open_and_work, args=arguments)
    process.start()
    process.join()
    assert process.exitcode == _DIED


def _open_and_work(work: Callable[..., None], root: Path, has_dir_fd: bool, *given: object) -> None:
    replace_files.HAS_DIR_FD = has_dir_fd
    work(Replica.open(root), *given)
