"""Restore a version of a file for a page: with a commit on the tip of a branch."""

from __future__ import annotations

from pyvcs.errors import NothingToCommit, Refused, Usage
from pyvcs.ext.server.documents import Documents, path_json
from pyvcs.merge.json.value import Json
from pyvcs.objects.store.tree_files import File
from pyvcs.operations.commit_changes import NewEdit, commit_one
from pyvcs.queries.commit_files import entry_in, readable_file_in
from pyvcs.refs.operation_log import command_text


def restore(documents: Documents, request: Json) -> Json:
    """Commit the file at `path` to `branch` as it is in `rev`, and return the commit.

    Raises Usage for an invalid request, NotFound if the client sees no such version, and
    ContentAbsent if it was erased. Raises Refused without the right, or if nothing would change.
    """
    match request:
        case {"branch": str(branch), "rev": str(revision), "path": str(name)}:
            path = name.encode(errors="replace")
        case _:
            raise Usage("to restore a file, send its path, the rev of its version, and a branch")
    if branch not in documents.visible_refs().tips or not documents.may_edit(branch):
        raise Refused("your token may not edit this branch")
    replica = documents.replica
    source = documents.commit(revision)
    file = File(entry_in(replica, source, path).mode, readable_file_in(replica, source, path))
    message = f"restore {path_json(path)} from {source.short()}"
    edit = NewEdit(message, {path: file}, author=documents.identity, branch=branch)
    try:
        with replica.transaction("restore") as tx:
            commit = commit_one(replica, tx, edit, command=command_text("restore", [path]))
    except NothingToCommit:
        raise Refused(f"{branch} already has this version of {path_json(path)}") from None
    return {"rev": replica.rev(commit)}
