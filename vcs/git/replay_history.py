"""Replay the merges of a git history in several processes, and count the results."""

from __future__ import annotations

import atexit
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, field
from itertools import islice

from pyvcs.git.git_graph import GitGraph
from pyvcs.git.git_objects import Sha
from pyvcs.git.replay_merge import (
    NO_TIME,
    Replay,
    Replayed,
    Spent,
    Verdict,
    checked_version,
    replaying,
)
from pyvcs.git.run_git import GitRepository
from pyvcs.replica import Progress, quiet

_AT_ONCE = 8


@dataclass
class Replays:
    """Number of merges for each verdict. `notable` lists those with different results."""

    version: str
    counts: Counter[Verdict] = field(default_factory=Counter)
    as_committed: Counter[Verdict] = field(default_factory=Counter)
    notable: list[Replayed] = field(default_factory=list)
    ours: Spent = NO_TIME
    git: Spent = NO_TIME

    @property
    def judged(self) -> int:
        """Number of merges that have a verdict."""
        return self.counts.total() - self.counts[Verdict.NOT_JUDGED]

    def add(self, one: Replayed) -> None:
        """Add the result of one merge."""
        self.counts[one.verdict] += 1
        self.as_committed[one.verdict] += bool(one.is_as_committed)
        self.ours = Spent(self.ours.wall + one.ours.wall, self.ours.cpu + one.ours.cpu)
        self.git = Spent(self.git.wall + one.git.wall, self.git.cpu + one.git.cpu)
        if one.verdict is not Verdict.EQUAL:
            self.notable.append(one)


def replay_git(
    source: GitRepository,
    *,
    limit: int | None = None,
    is_text_only: bool = False,
    jobs: int = 1,
    progress: Progress = quiet,
) -> Replays:
    """Replay the merges of two parents, newest first: all, or only `limit` of them.

    The repository is only read. Raises Refused if git is too old.
    """
    found = Replays(checked_version(source.run("version").decode().strip()))
    graph = GitGraph.of(source)
    merges = list(islice(graph.merges(), limit))
    for done, one in enumerate(_replayed(source.folder, graph, merges, is_text_only, jobs)):
        found.add(one)
        progress("replaying merges", done + 1)
    return found


def _replayed(
    folder: str,
    graph: GitGraph,
    merges: Sequence[tuple[Sha, Sha, Sha]],
    is_text_only: bool,
    jobs: int,
) -> Iterator[Replayed]:
    if jobs == 1:
        with replaying(folder, graph, is_text_only=is_text_only) as replay:
            for merge in merges:
                yield replay.merge(*merge)
        return
    from concurrent.futures import ProcessPoolExecutor
    from multiprocessing import get_context

    begin = (folder, graph, is_text_only)
    with ProcessPoolExecutor(
        jobs, mp_context=get_context("spawn"), initializer=_begin, initargs=begin
    ) as pool:
        try:
            yield from pool.map(_merge, merges, chunksize=_AT_ONCE)
        finally:
            pool.shutdown(cancel_futures=True)


_worker: list[Replay] = []
"""The replay of this process, if it belongs to a pool."""


def _begin(folder: str, graph: GitGraph, is_text_only: bool) -> None:
    stack = ExitStack()
    atexit.register(stack.close)
    _worker.append(stack.enter_context(replaying(folder, graph, is_text_only=is_text_only)))


def _merge(merge: tuple[Sha, Sha, Sha]) -> Replayed:
    return _worker[0].merge(*merge)
