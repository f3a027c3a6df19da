"""Work in parallel: in threads if the work waits for the network, else in two processes.

Clones and checkouts split their files between two processes: a forked child does the second half.
Threads would not help, because Python runs one at a time. Forking is unsafe in a process with
several threads, and a program that uses pyvcs may not expect child processes, so only the command
line allows it (`may_fork`).
"""

from __future__ import annotations

import marshal
import os
import signal
import sys
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any, TypeVar

Item = TypeVar("Item")
Result = TypeVar("Result")


def in_threads(
    work: Callable[[Item], Result], items: Iterable[Item], *, at_once: int
) -> Iterator[Result]:
    """Yield the result for each item, in order. At most `at_once` are worked on, or wait for you.

    The items are made in your thread, while others are worked on.
    """
    from concurrent.futures import Future, ThreadPoolExecutor

    with ThreadPoolExecutor(at_once) as threads:
        started: list[Future[Result]] = []
        try:
            for item in items:
                if len(started) == at_once:
                    yield started.pop(0).result()
                started.append(threads.submit(work, item))
            while started:
                yield started.pop(0).result()
        finally:
            for future in started:
                future.cancel()


def in_two_processes(
    work: Callable[[Iterable[Item]], Result], items: Sequence[Item], *, may_fork: bool
) -> list[Result]:
    """Return the results of `work` for the first and the second half of the items.

    Returns only one result for all items without `may_fork`, a second processor, or memory for a
    child. If the child fails, its half is done again here. `marshal` must support the results.
    """
    half = len(items) // 2 if may_fork and _has_second_core() and not _has_threads() else 0
    child = _start(work, items[half:]) if half else None
    if child is None:
        return [work(items)]
    try:
        first = work(items[:half])
    except BaseException:
        os.kill(child[0], signal.SIGKILL)
        _wait(*child)
        raise
    answer = _wait(*child)
    return [first, work(items[half:]) if answer is None else marshal.loads(answer)]


def _has_second_core() -> bool:
    return hasattr(os, "sched_getaffinity") and len(os.sched_getaffinity(0)) > 1


def _has_threads() -> bool:
    """Return whether the process has other threads, also those not started by `threading`."""
    return len(sys._current_frames()) > 1


def _start(work: Callable[[Iterable[Item]], Any], items: Sequence[Item]) -> tuple[int, int] | None:
    """Start a child. Returns its process id, and the pipe for its result."""
    parent = os.getpid()
    reading, writing = os.pipe()
    try:
        child = os.fork()
    except OSError:
        os.close(reading)
        os.close(writing)
        return None
    if child:
        os.close(writing)
        return child, reading
    try:
        os.close(reading)  # so that writing fails if the parent is gone
        answer = marshal.dumps(work(_while_alive(parent, items)))
        with open(writing, "wb") as stream:
            stream.write(answer)
        os._exit(0)
    finally:
        os._exit(1)  # skips exit handlers and open files of the parent


def _while_alive(parent: int, items: Iterable[Item]) -> Iterator[Item]:
    for item in items:
        if os.getppid() != parent:
            os._exit(1)
        yield item


def _wait(child: int, reading: int) -> bytes | None:
    """Wait for a child; return its result, or None if it failed."""
    with open(reading, "rb") as stream:
        answer = stream.read()
    try:
        return answer if os.waitpid(child, 0)[1] == 0 else None
    except ChildProcessError:  # if the parent of our process ignores SIGCHLD
        return None
