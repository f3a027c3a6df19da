"""Import history from git: everything the first time, later only new commits."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace

from pyvcs.errors import NotFound, Refused
from pyvcs.ext.git.git_ids import GitIds, index_packs
from pyvcs.ext.git.git_objects import HEADS, TAGS, Sha
from pyvcs.ext.git.import_commits import importing
from pyvcs.ext.git.run_git import GitRepository
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.repack import merge_packs, packs_out_of_order
from pyvcs.operations.heads import rewritten, without_branch
from pyvcs.refs.ref import Position, Refs
from pyvcs.replica import Replica
from pyvcs.sync.transfer.merge_refs import are_related, unrelated
from pyvcs.worktree.path_text import some_of

REMOTES = "refs/remotes/"


@dataclass(frozen=True, slots=True)
class Imported:
    """Result of an import: new commits, branches and tags, and what was skipped."""

    commits: int
    branches: tuple[str, ...]
    tags: tuple[str, ...]
    notes: tuple[str, ...] = ()
    in_the_way: tuple[bytes, ...] = ()
    """Edited files because of which the working tree was not updated."""


def import_git(
    replica: Replica,
    source: GitRepository,
    *,
    branches: Collection[str] = (),
    allow_unrelated: bool = False,
) -> Imported:
    """Import branches (all by default) and tags of a git repository.

    A git commit becomes the same commit on every machine. If a branch already exists here, git's
    head is added to its heads, as in a sync. Raises NotFound for branches that git doesn't have,
    and Refused if both sides have commits but none in common, unless `allow_unrelated` is set.
    """
    refs = {**_wanted(source, branches), **source.refs(TAGS)}
    with replica.transaction("git import", maintenance=True) as tx:
        tx.recover_checkout()
        old = tx.refs
        with importing(replica, source) as run:
            run.all(refs.values())
            found, notes = run.refs(refs)
        if not (
            allow_unrelated
            or are_related(replica, found.values())
            or _has_our_commits(source, replica)
        ):
            raise unrelated()
        new, kept = with_changes_of_git(replica, old, {}, found)
        tx.record(_follow_head(old, new, source), "git import")
        # Git may have tags on no branch. They are shared, like all that comes from there.
        theirs = {name: ref for name, ref in new.tags.items() if TAGS + name in found}
        replica.shared.add(replica.shared.held_back(replace(new, tags=theirs, private=frozenset())))
        keys = packs_out_of_order(replica.store)
        merge_packs(replica.store, keys, heads=new.shared_heads(), progress=replica.progress)
        index_packs(replica.store)  # now, so that the next command need not
    heads, tags = (
        tuple(sorted(name.removeprefix(kind) for name in found if name.startswith(kind)))
        for kind in (HEADS, TAGS)
    )
    return Imported(run.count, heads, tags, (*notes, *kept, *_remote_branches(source, replica)))


def _has_our_commits(source: GitRepository, replica: Replica) -> bool:
    """Return whether any branch or tag of git has a commit of ours. New ones may have a root of
    their own, like `gh-pages`."""
    there = source.commits({**source.refs(HEADS), **source.refs(TAGS)}.values())
    ids = GitIds(replica.store)
    return are_related(replica, [oid for sha in there for oid in ids.find(sha).values()])


def _remote_branches(source: GitRepository, replica: Replica) -> list[str]:
    """Return a note about skipped branches that git only knows from its remotes."""
    ids = GitIds(replica.store)
    remote = [name for name, sha in source.refs(REMOTES).items() if not ids.find(sha)]
    names = some_of([name.removeprefix(REMOTES) for name in remote], limit=3)
    hint = "to import one, create a local branch: `git branch NAME REMOTE/NAME`"
    return [f"remote branches are skipped: {names}; {hint}"] if remote else []


def _wanted(source: GitRepository, branches: Collection[str]) -> dict[str, Sha]:
    """Return the given branches of git, or all, by full name."""
    there = source.refs(HEADS)
    missing = [name for name in branches if HEADS + name not in there]
    if missing:
        known = sorted(name.removeprefix(HEADS) for name in there)
        raise NotFound(
            f"git has no branch {missing[0]!r} in {source.folder}",
            hint=f"it has: {', '.join(known[:20]) or 'none'}",
        )
    wanted = {HEADS + name for name in branches} or there
    return {name: sha for name, sha in there.items() if name in wanted}


def with_changes_of_git(
    replica: Replica, refs: Refs, before: Mapping[str, Oid], after: Mapping[str, Oid]
) -> tuple[Refs, list[str]]:
    """Return `refs` after git has changed its branches and tags, and notes for the user.

    Git asks for no `force` when it resets, amends, rebases or deletes. So commits that other
    replicas may have stay where a command of pyvcs would be refused, and a note names them.
    """
    notes = []
    # Deletions come last, because a branch may have been renamed.
    for name in sorted({*before, *after}, key=lambda name: (name not in after, name)):
        old, new = before.get(name), after.get(name)
        if old != new:
            changed = _with_ref(replica, refs, name, old, new)
            try:
                replica.shared.check(refs, changed, force=False)
            except Refused:
                changed, note = _with_shared_commits(replica, refs, changed, name, new)
                notes.append(note)
            refs = changed
    return refs, notes


def _with_shared_commits(
    replica: Replica, refs: Refs, changed: Refs, full_name: str, target: Oid | None
) -> tuple[Refs, str]:
    """Return the part of git's change that removes no shared commit, and a note about the rest."""
    name = full_name.removeprefix(TAGS if full_name.startswith(TAGS) else HEADS)
    to = "" if target is None else f" {replica.store.commits_of([target])[0].short()}"
    if full_name.startswith(TAGS):
        what, result = f"{'moved' if to else 'deleted'} the shared tag {name}", refs
        command = f"tag --force {'' if to else '-d '}{name}{to}"
    else:
        heads = changed.branch(name).oids
        lost = replica.shared.among(replica.shared.compare.only_in(refs.branch(name).oids, heads))
        newest = f"{lost[0].short()} {replica.store.commit(lost[0]).byline}"
        more = f", and {len(lost) - 1} more" if lost[1:] else ""
        what = f"removed shared commits from {name} ({newest}{more})"
        result = rewritten(replica, refs, name, [*heads, *lost])
        command = f"switch --force -C {name}{to}" if to else f"branch -D {name}"
    return result, f"git {what}, but pyvcs does not; `pyvcs {command}` does it for everybody"


def _with_ref(
    replica: Replica, refs: Refs, full_name: str, before: Oid | None, after: Oid | None
) -> Refs:
    """Return `refs` after git has moved a branch or tag from `before`, or created it."""
    if full_name.startswith(TAGS):
        name = full_name.removeprefix(TAGS)
        ref = refs.tag(name)
        if ref.oids == (after,):
            return refs
        return refs.with_tag(name, ref.moved([] if after is None else [after], deleted=ref.heads))
    if full_name.startswith(HEADS):
        return _with_branch(replica, refs, full_name.removeprefix(HEADS), before, after)
    return refs


def _with_branch(
    replica: Replica, refs: Refs, name: str, before: Oid | None, after: Oid | None
) -> Refs:
    """Return `refs` with git's change to a branch.

    The new head replaces only heads that git's old commit contained. The others came from other
    replicas, and stay.
    """
    is_ancestor = replica.history.is_ancestor
    heads = refs.branch(name).oids
    gone = [head for head in heads if before is not None and is_ancestor(head, before)]
    if after is not None and not gone and any(is_ancestor(after, head) for head in heads):
        return refs
    new = [*(head for head in heads if head not in gone), *([] if after is None else [after])]
    if not new:
        return without_branch(replica, refs, name) if heads else refs
    moved = rewritten(replica, refs, name, new)
    if not heads and _has_private_commits(replica, refs, new):  # it was renamed or copied in git
        moved = replace(moved, private=moved.private | {name})
    return moved


def _has_private_commits(replica: Replica, refs: Refs, heads: Collection[Oid]) -> bool:
    """Return whether these heads reach a commit that only private branches have."""
    shared = replica.shared
    sent = [*refs.shared_heads(), *shared.heads()]
    private = shared.compare.only_in([refs.tips[name] for name in refs.private], sent)
    return bool(private) and not {*private}.isdisjoint(shared.compare.only_in(heads, sent))


def _follow_head(before: Refs, refs: Refs, source: GitRepository) -> Refs:
    """Switch to the branch of git's HEAD if our branch had no commit yet, as `git clone` does."""
    ours, branch = refs.position.branch, (source.head() or "").removeprefix(HEADS)
    if refs.position.commit is not None or ours in before.tips or not refs.tips:
        return refs
    found = next(name for name in (branch, ours, min(refs.tips)) if name in refs.tips)
    return replace(refs, position=Position(found))
