"""Export history to git. Commits that came from git get their original hashes."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from pyvcs.errors import NotFound, Refused
from pyvcs.git.checked_out_branches import move_checked_out
from pyvcs.git.export_commits import CommitExport, exporting
from pyvcs.git.git_objects import Sha
from pyvcs.git.refs_for_git import refs_for_git, remove_clashes
from pyvcs.git.run_git import GitRepository
from pyvcs.queries.git_ids import commit_by_git_id
from pyvcs.replica import Replica
from pyvcs.state.git_folder import HEADS, TAGS


@dataclass(frozen=True, slots=True)
class Exported:
    """Result of an export: the new commits in git, the refs that were set, and what was skipped."""

    commits: int
    refs: dict[str, Sha]
    notes: tuple[str, ...] = ()


def export_git(
    replica: Replica, target: GitRepository, *, branches: Collection[str] = ()
) -> Exported:
    """Export branches (all by default) and tags to a git repository.

    Each branch is exported as its tip: several heads become one merge commit, the same from every
    replica. Objects that git already has are not written again. If a branch is checked out in git,
    its files are updated, too. Raises NotFound for unknown branches, and Refused if commits or
    edits that only git has would be lost.
    """
    for name in branches:
        if name not in replica.refs.tips:
            raise NotFound(f"there is no branch {name!r}", hint="`pyvcs branch` lists them")
    there = set(target.run("rev-list", "--all").decode().split())
    refs = refs_for_git(replica.refs)
    if branches:
        kept = {HEADS + name for name in branches}
        refs = {name: oid for name, oid in refs.items() if name in kept or name.startswith(TAGS)}
    notes = remove_clashes(refs, target.refs(HEADS, TAGS))
    with exporting(replica, target, there) as run:
        named = run.refs(refs)
    _check_known(replica, target, named, run)
    target.follow(f"{HEADS}{replica.refs.position.branch}", named)
    move_checked_out(target, named)
    target.set_refs(named)
    if len(run.new) > len(there):  # a repack reads the whole history, so wait until it has doubled
        target.repack()
    return Exported(len(run.new), named, tuple(notes))


def _check_known(
    replica: Replica, target: GitRepository, named: dict[str, Sha], run: CommitExport
) -> None:
    """Raise Refused if a branch to update has commits in git that were not imported."""
    known = {*run.shas.values(), *run.exported.values()}
    for name, sha in target.refs(HEADS).items():
        if name not in named or sha in known or commit_by_git_id(replica, sha) is not None:
            continue
        raise Refused(
            f"{name.removeprefix(HEADS)} has commits in git that are not here: {sha[:12]}",
            hint="run `pyvcs git import` first, then export again",
        )
