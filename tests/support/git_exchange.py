"""Convert whole histories to and from git, as a mirror does, but without the rules of a host."""

import os
from pathlib import Path
from typing import NamedTuple

from pyvcs.git.run_git import GitRepository
from pyvcs.operations.steps.heads import with_heads
from pyvcs.refs.names import HEADS, TAGS
from pyvcs.refs.ref import Ref
from pyvcs.replica import Replica
from pyvcs.sync.git.import_git import importing
from pyvcs.sync.git.mirror import Mirror
from pyvcs.transaction import transaction


class Converted(NamedTuple):
    """The number of new commits, the refs in git, and what was skipped or renamed."""

    commits: int
    refs: dict[str, str]
    notes: tuple[str, ...] = ()


def git_at(folder: str | Path) -> GitRepository:
    """Open a git repository, or create a bare one."""
    if not os.path.exists(folder):
        os.makedirs(folder)
        GitRepository(os.fspath(folder)).run("init", "--quiet", "--bare", "-b", "main", ".")
    return GitRepository.at(os.fspath(folder))


def import_git(replica: Replica, git: GitRepository) -> Converted:
    """Add all branches and tags of git to ours."""
    in_git = git.refs(HEADS, TAGS)
    before = {oid for oid, _ in replica.store.oids()}
    with transaction(replica, "import") as tx:
        with importing(replica, git) as importer:
            importer.commits(in_git.values())
            targets, notes = importer.refs(in_git)
        refs = tx.refs
        for full_name, oid in targets.items():
            name = full_name.split("/", 2)[2]
            if full_name.startswith(TAGS):
                refs = refs.with_tag(name, Ref().moved([oid]))
            else:
                refs = with_heads(replica, refs, name, [*refs.branch(name).oids, oid])
        tx.commit(refs, "import")
        replica.repacker.repack()
    new = set(importer.known.values()) - before
    return Converted(len(new), in_git, (*notes, *importer.rename_notes(targets)))


def export_git(replica: Replica, git: GitRepository) -> Converted:
    """Set all our branches and tags in git."""
    refs = {HEADS + name: tip for name, tip in replica.refs.tips.items()}
    refs |= {TAGS + name: tag.oids[0] for name, tag in replica.refs.tags.items()}
    before = git.refs(HEADS, TAGS)
    mirror = Mirror(replica, git, "", None)
    mirror.export(refs.values())
    shas = {name: mirror.shas[oid] for name, oid in refs.items()}
    git.move_refs(before=before, after=before | shas)
    new = set(git.commits(shas.values())).difference(git.commits(before.values()))
    return Converted(len(new), shas)


def import_history(replica: Replica, folder: str | Path) -> Converted:
    """Like `import_git`, for a folder."""
    return import_git(replica, git_at(folder))


def export_history(replica: Replica, folder: str | Path) -> Converted:
    """Like `export_git`, for a folder."""
    return export_git(replica, git_at(folder))
