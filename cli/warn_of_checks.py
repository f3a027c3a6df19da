"""Warn of the checks that the files of a merge commit fail."""

from __future__ import annotations

from pyvcs.cli.format.suggestion import check_hints, check_lines
from pyvcs.cli.format.text import refresh_hints
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import info
from pyvcs.conflicts.check_merge import check_merge
from pyvcs.objects.oid import Oid


def warn_of_checks(
    session: Session,
    merge: Oid,
    *,
    result: Oid | None = None,
    schemas: bool = False,
    branch: str | None = None,
) -> list[bytes]:
    """Print the warnings for a commit, if it is a merge. Return the paths of the files.

    `branch` is named if it is not the current one. The other arguments are those of `check_merge`.
    """
    repository = session.repository
    if len(repository.store.commit(merge).parents) < 2:
        return []  # the usual case, which needs none of the imports
    where = "" if branch in (None, repository.refs.position.branch) else f" (on {branch})"
    found = check_merge(repository, merge, result=result, schemas=schemas)
    for path, failed in found.items():
        for line in check_lines(path, failed):
            info(f"warning: failed check{where}: {line}")
        for hint in check_hints(path, failed):
            info(f"{hint}, then `pyvcs commit`")
        for hint in refresh_hints([path], [path]):
            info(hint)
    return [*found]
