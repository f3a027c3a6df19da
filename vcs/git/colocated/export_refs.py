"""Export refs that pyvcs changed to git, in a working tree that both share."""

from __future__ import annotations

from collections.abc import Mapping

from pyvcs.errors import Refused
from pyvcs.git.colocated.agreed_refs import AgreedRefs
from pyvcs.git.export_commits import exporting
from pyvcs.git.git_objects import Sha
from pyvcs.git.refs_for_git import refs_for_git, remove_clashes
from pyvcs.git.run_git import GitRepository
from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import Refs
from pyvcs.replica import Replica
from pyvcs.state.git_folder import HEAD, HEADS, TAGS, GitRefs

_EMPTY_TREE = "4b825dc642cb6eb9a060e54bf8d69288fbee4904"


def export_refs(
    replica: Replica, git: GitRepository, agreed: AgreedRefs, elsewhere: Mapping[str, str]
) -> tuple[AgreedRefs, list[str]]:
    """Export the changes since both last agreed; return the refs that agree now, and notes.

    Git's index gets the files of a new commit, so that `git status` is right. Other staged files
    stay staged. Branches that are checked out `elsewhere`, in the folders given there, don't
    change.
    """
    refs, before = replica.refs, agreed.git
    branch = refs.position.branch
    if branch is not None and branch in elsewhere:
        raise Refused(
            f"{branch} is checked out in {elsewhere[branch]} too",
            hint="git allows this only once: switch to another branch here or there",
        )
    kept = {name for name in before.ids if name not in agreed.oids}
    kept |= {HEADS + name for name in elsewhere}
    wanted = {name: oid for name, oid in _wanted(refs).items() if name not in kept}
    notes = remove_clashes(wanted, before.ids)
    oids = {name: oid for name, oid in agreed.oids.items() if name in kept} | wanted
    changed = {name: oid for name, oid in wanted.items() if agreed.oids.get(name) != oid}
    ids = {name: sha for name, sha in before.ids.items() if name in kept or name in wanted}
    ids |= _export_objects(replica, git, agreed, changed)
    there = GitRefs(branch, ids)
    if there != before:
        _update_git(git, before, there, _message(replica, refs, before))
    return AgreedRefs(refs.operation, there, oids), notes


def _wanted(refs: Refs) -> dict[str, Oid]:
    """Return the refs that git should have. The checked-out branch has the commit of the files."""
    wanted = refs_for_git(refs)
    branch, commit = refs.position.branch, refs.position.commit
    names = [HEAD] if branch is None else [HEAD, HEADS + branch]
    if commit is not None:
        return wanted | dict.fromkeys(names, commit)
    return {name: oid for name, oid in wanted.items() if name not in names}


def _export_objects(
    replica: Replica, git: GitRepository, agreed: AgreedRefs, refs: Mapping[str, Oid]
) -> dict[str, Sha]:
    """Export the commits and tags that refs point to; return their hashes."""
    if not refs:
        return {}
    haves = {oid for name, oid in agreed.oids.items() if not name.startswith(TAGS)}
    with exporting(replica, git) as run:
        return run.refs(refs, haves)


def _message(replica: Replica, refs: Refs, before: GitRefs) -> str:
    """Return the message for git's reflog. `git switch -` reads the previous branch from it."""
    branch, commit = refs.position.branch, refs.position.commit
    if branch != before.branch:
        return f"checkout: moving from {before.branch or before.ids.get(HEAD)} to {branch or HEAD}"
    return "pyvcs" if commit is None else f"pyvcs: {replica.store.commit(commit).subject}"


def _update_git(git: GitRepository, before: GitRefs, after: GitRefs, message: str) -> None:
    """Update git's index first, then all refs in one step, then HEAD.

    Raises GitFailed if a ref has moved in the meantime.
    """
    old, new = (refs.ids.get(HEAD, _EMPTY_TREE) for refs in (before, after))
    if old != new:
        _update_index(git, old, new)
    names = {*before.ids, *after.ids} - {HEAD}
    orders = [_order(name, before, after) for name in sorted(names)]
    if after.branch is None:
        orders += ["option no-deref\n", _order(HEAD, before, after)]
    git.run("update-ref", "-m", message, "--stdin", stdin="".join(orders).encode())
    if after.branch is not None and after.branch != before.branch:
        git.run("symbolic-ref", "-m", message, HEAD, HEADS + after.branch)


def _update_index(git: GitRepository, old: Sha, new: Sha) -> None:
    """Stage the files that differ between two commits."""
    rows = git.run("diff-tree", "-r", "-z", "--no-renames", old, new).split(b"\0")
    staged = [
        b"%s %s\t%s\0" % (*facts.split()[1:4:2], path)
        for facts, path in zip(rows[0::2], rows[1::2], strict=False)
    ]
    git.run("update-index", "-z", "--index-info", stdin=b"".join(staged))


def _order(name: str, before: GitRefs, after: GitRefs) -> str:
    """Return a line for `git update-ref --stdin`."""
    old, new = before.ids.get(name), after.ids.get(name)
    if old == new:
        return ""
    if new is None:
        return f"delete {name} {old}\n"
    return f"update {name} {new} {old or '0' * 40}\n"
