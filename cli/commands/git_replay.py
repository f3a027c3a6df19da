"""`pyvcs git replay`: repeat the merges of a git history, with git and with pyvcs."""

from __future__ import annotations

import os
from collections.abc import Iterator

from pyvcs.cli.format.text import counted
from pyvcs.cli.parser.command import argument, command, number, option
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import write, write_json
from pyvcs.git.mirror import opened
from pyvcs.git.replay_history import Replays, replay_git
from pyvcs.git.replay_merge import Replayed, Verdict
from pyvcs.worktree.path_text import quoted_path

_SHOWN = 10
"""Merges to list for each verdict; `--json` lists all."""


@command("git replay")
@argument("source")
@option("--limit", type=number(1), help="Only the newest N merges.")
@option("--text", "is_text_only", is_flag=True, help="Merge all files as text, including JSON.")
@option("--jobs", type=number(1, 256), help="Number of processes (default: one per processor).")
@option("--json", "as_json", is_flag=True, help="Print the full report as JSON.")
def replay(
    session: Session,
    source: str,
    limit: int | None,
    is_text_only: bool,
    jobs: int | None,
    as_json: bool,
) -> None:
    """Repeat the merges of a git history, and compare with git.

    SOURCE is a folder, or a URL that git understands; it is only read. Every merge of two
    parents is repeated with `git merge-tree` (git 2.38 or later) and with pyvcs, and both
    results are compared with the commit. So you see how many conflicts pyvcs would have avoided.

    \b
    Example:
      pyvcs git replay ../project --limit 500
    """
    with opened(session.git_source(source)) as git:
        found = replay_git(
            git,
            limit=limit,
            is_text_only=is_text_only,
            jobs=jobs or os.cpu_count() or 1,
            progress=session.progress,
        )
    if as_json:
        write_json(_document(found, is_text_only=is_text_only))
        return
    for line in _report(found):
        write(line)


def _document(found: Replays, *, is_text_only: bool) -> dict[str, object]:
    return {
        "git": found.version,
        "rules": "text" if is_text_only else "json",
        "counts": {verdict.value: found.counts[verdict] for verdict in Verdict},
        "as_committed": {verdict.value: found.as_committed[verdict] for verdict in Verdict},
        "time": {"pyvcs": found.ours._asdict(), "git": found.git._asdict()},
        "merges": [_merge(one) for one in found.notable],
    }


def _merge(one: Replayed) -> dict[str, object]:
    return {
        "commit": one.commit,
        "verdict": one.verdict.value,
        "as_committed": one.is_as_committed,
        "paths": [os.fsdecode(path) for path in one.paths],
        "conflicts": [
            {"kind": kind, "path": os.fsdecode(path), "pointer": pointer}
            for kind, path, pointer in one.conflicts
        ],
        "time": {"pyvcs": one.ours._asdict(), "git": one.git._asdict()},
        "why": one.why or None,
    }


def _report(found: Replays) -> Iterator[str]:
    """Yield the report as text."""
    words = {
        Verdict.EQUAL: "clean with both, same result",
        Verdict.DIFFERENT: "clean with both, different results",
        Verdict.ONLY_PYVCS: "conflict with git, clean with pyvcs",
        Verdict.ONLY_GIT: "clean with git, conflict with pyvcs",
        Verdict.NEITHER: "conflict with both",
        Verdict.NOT_JUDGED: "not compared",
    }
    if not found.counts.total():
        yield "this history has no merges to compare"
        return
    yield f"{counted(found.counts.total(), 'merge')}, repeated with git {found.version} and pyvcs:"
    for verdict, said in words.items():
        if found.counts[verdict]:
            yield f"{found.counts[verdict]:8,}  {said}{_committed(found, verdict)}"
    yield from _gain(found)
    for verdict in (Verdict.ONLY_PYVCS, Verdict.ONLY_GIT, Verdict.DIFFERENT, Verdict.NOT_JUDGED):
        listed = [one for one in found.notable if one.verdict is verdict]
        if listed:
            yield f"\n{words[verdict]}:"
            yield from map(_line, listed[:_SHOWN])
            if len(listed) > _SHOWN:
                yield f"  and {len(listed) - _SHOWN:,} more (see --json)"


def _committed(found: Replays, verdict: Verdict) -> str:
    same = found.as_committed[verdict]
    return f", {same:,} of them exactly as committed" if same else ""


def _gain(found: Replays) -> Iterator[str]:
    """Yield the summary: how many conflicts pyvcs avoids, and the time of a merge."""
    if not found.judged:
        return
    both, fewer = found.counts[Verdict.NEITHER], found.counts[Verdict.ONLY_PYVCS]
    left = both + fewer
    if left:
        share = f"{fewer:,} ({100 * fewer / left:.1f} %)"
        yield f"conflicts with git: {left:,}; of those, pyvcs merges cleanly: {share}"
    here, there = (1000 * spent.wall / found.judged for spent in (found.ours, found.git))
    yield f"mean time of a merge: {here:.1f} ms with pyvcs, {there:.1f} ms with git"


def _line(one: Replayed) -> str:
    paths = one.paths or tuple(dict.fromkeys(path for _, path, _ in one.conflicts))
    shown = " ".join(map(quoted_path, paths[:3])) + (" ..." if len(paths) > 3 else "")
    told = "" if one.is_as_committed is not True else "  (as committed)"
    return f"  {one.commit[:12]}  {one.why or shown}{told}"
