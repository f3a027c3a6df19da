"""Find the files that are gone, and commit an old version of a file or folder."""

import sys

from pyvcs.errors import NothingToCommit, Refused, Usage
from pyvcs.ext.server.browse.once import commit_once
from pyvcs.ext.server.documents import Documents, path_json
from pyvcs.history.later_names import name_in
from pyvcs.merge.conflicts.names import subject_of
from pyvcs.merge.json.value import Json
from pyvcs.objects.kind import Mode
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.tree_files import File, differences, entry_at
from pyvcs.operations.steps.claims import Claim
from pyvcs.operations.steps.commit_contents import NewEdit, commit_one
from pyvcs.paths.tree_paths import join
from pyvcs.queries.commit_files import entry_in
from pyvcs.queries.id_in_git import id_for_message
from pyvcs.refs.names import HEADS
from pyvcs.refs.operation_log import command_text
from pyvcs.replica import Replica
from pyvcs.transaction import transaction
from pyvcs.worktree.ignore_rules import committed_ignore
from pyvcs.worktree.repeated_folders import listed_files


def deleted_files(documents: Documents) -> Json:
    """Return the `files` that the current branch has had, and now lacks. The walk is cached."""
    replica, tip = documents.replica, documents.tip()
    history, graph, cache = replica.history, replica.history.graph, replica.query_cache
    paths: set[bytes] = set()
    known = []
    for commit in history.latest_first([tip]):
        if (cached := cache.get(("deleted", commit))) is not None:
            paths, known = set(cached), [commit]
            break
    for commit in history.missing(wants=[tip], haves=known):
        for parent in graph.parents(commit):
            changes = differences(replica.store, graph.tree(parent), graph.tree(commit))
            paths.update(path for path, _, after in changes if after is None)
    cache.put(("deleted", tip), paths, size=sys.getsizeof(paths) + sum(map(sys.getsizeof, paths)))
    return {"files": [path_json(path) for path in sorted(paths) if _is_gone(replica, tip, path)]}


def _exists(replica: Replica, commit: Oid, path: bytes) -> bool:
    return entry_at(replica.store, replica.history.graph.tree(commit), path) is not None


def _is_gone(replica: Replica, commit: Oid, path: bytes) -> bool:
    """Return whether a commit lacks a file. A conflict file doesn't count: it was resolved."""
    return subject_of(path) == path and not _exists(replica, commit, path)


def restore_choices(documents: Documents, revision: str, path: bytes, branch: str) -> Json:
    """Return the `targets` that a version of a file can go to, or a folder's `missing` files."""
    replica = documents.replica
    source, tip = documents.commit(revision), documents.commit(HEADS + branch)
    if entry_in(replica, source, path).mode is Mode.TREE:
        return {"missing": len(_missing_files(replica, path, source=source, tip=tip))}
    names = dict.fromkeys([path, _later_name(replica, path, source=source, tip=tip)])
    return {"targets": [{"path": path_json(n), "exists": _exists(replica, tip, n)} for n in names]}


def _later_name(replica: Replica, path: bytes, *, source: Oid, tip: Oid) -> bytes:
    """Guess what a file is called now. A similar file may only look like its new name."""
    name = name_in(replica.store, replica.history, path, source=source, target=tip)
    if name is None:
        raise Refused(
            "this file is gone, and another one has taken its name",
            hint="download this version, or rename the other file first",
        )
    return name


def _missing_files(replica: Replica, folder: bytes, *, source: Oid, tip: Oid) -> dict[bytes, File]:
    """Return the files that a folder has lost. What is ignored now was untracked on purpose."""
    files = listed_files(replica.store, entry_in(replica, source, folder).oid, join(folder, b""))
    gone = {path: file for path, file in files if _is_gone(replica, tip, path)}
    ignored = committed_ignore(replica.store, tip).ignored_files(gone)
    return {path: file for path, file in gone.items() if path not in ignored}


def restore(documents: Documents, request: Json) -> Json:
    """Commit `path` to `branch` as it is in `rev`, and return the commit.

    Of a folder, only the files that the branch lacks come back. With a `source`, that is the name
    of a file in `rev`, and `path` is the file to write, whatever is there now.
    Raises Usage for an invalid request, NotFound if the client sees no such version, and
    Refused without the right, if nothing would change, or if `path` may be another file by now.
    """
    match request:
        case {"branch": str(branch), "rev": str(revision), "path": str(name), **more}:
            path = name.encode(errors="replace")
            old_path = str(more.get("source") or name).encode(errors="replace")
        case _:
            raise Usage("to restore a file, send its path, the rev of its version, and a branch")
    if branch not in documents.visible_refs().tips or not documents.may_edit(branch):
        raise Refused("your token may not edit this branch")
    documents.check_files_can_follow(branch)
    replica = documents.replica
    source = documents.commit(revision)
    entry = entry_in(replica, source, old_path)
    message = f"restore {path_json(path)} from {id_for_message(replica, source, short=True)}"

    def files_for(tip: Oid) -> dict[bytes, File]:
        if entry.mode is Mode.TREE:
            return _missing_files(replica, old_path, source=source, tip=tip)
        may_be_another = not more.get("source") and _exists(replica, tip, path)
        if may_be_another and _later_name(replica, path, source=source, tip=tip) != path:
            raise Refused(f"{name} may be another file by now", hint="reload, and choose again")
        return {path: File(entry.mode, entry.oid)}

    def commit(claim: Claim) -> Oid:
        try:
            with transaction(replica, "restore") as tx:
                files, author = files_for(tx.refs.tips[branch]), documents.identity
                edit = NewEdit(message, files, author=author, claim=claim, branch=branch)
                return commit_one(replica, tx, edit, command=command_text("restore", [path]))
        except NothingToCommit:
            raise Refused(f"{branch} already has this version of {path_json(path)}") from None

    return {"rev": replica.rev(commit_once(documents, branch, request, commit))}
