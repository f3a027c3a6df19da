"""What a watcher advises when it starts. Nothing here changes anything."""

import os

from pyvcs.errors import InvalidRules
from pyvcs.ext.watch.machines import was_reached
from pyvcs.merge.file_format import RULES_PATH
from pyvcs.merge.rules.rules import BUILTIN, rules_for_path
from pyvcs.merge.rules.rules_file import read_known_rules
from pyvcs.operations.status import status
from pyvcs.paths.path_text import some_paths
from pyvcs.paths.tree_paths import shell_word
from pyvcs.queries.ignored import ignored_paths
from pyvcs.queries.remotes import DEFAULT_REMOTE, remotes
from pyvcs.replica import Replica
from pyvcs.state.private_folders import is_open_to_all, is_own_home
from pyvcs.state.remote import LocalPath, Remote
from pyvcs.sync.guards.receivers import watched_remotes
from pyvcs.sync.keys import key_for, uses_encryption
from pyvcs.worktree.git_excludes import global_excludes


def first_sync_notes(replica: Replica, remote: Remote | None) -> list[str]:
    """Say how to close `remote`, or the watched remotes, before they first get private files.

    This is for a watcher that doesn't commit. For any other, `prepare_watch` says so.
    """
    receivers = watched_remotes(replica) if remote is None else [remote]
    new = [each for each in receivers if not was_reached(replica, each.address)]
    return [note for each in new for note in open_remote_notes(replica, each)]


def open_remote_notes(replica: Replica, remote: Remote) -> list[str]:
    """Say how to close a remote that every account can read, unlike the files that it gets."""
    if not (replica.has_worktree and isinstance(remote, LocalPath)):
        return []
    if key_for(replica, remote) is not None:
        return []
    root = replica.worktree.root
    has_private_files = is_own_home(root) or not is_open_to_all(root)
    if not (has_private_files and is_open_to_all(os.fsencode(remote.address))):
        return []
    note = (
        f"Every account on this machine may read your files in {remote.address};"
        f" `chmod 700 {shell_word(remote.address)}` keeps them out."
        " On a disk without permissions, use an encrypted remote instead"
    )
    return [note]


def typo_advice(replica: Replica, new: Remote, *, is_added: bool = False) -> str:
    """Say how `new` can replace origin, if no commit has come from there yet, as after a typo."""
    known, tip = remotes(replica), replica.refs.current_tip
    if new.name or tip is None or [each.name for each in known] != [DEFAULT_REMOTE]:
        return ""
    if uses_encryption(replica):  # Another hint says how to go on with a key.
        return ""
    commits = map(replica.store.commit, replica.history.latest_first([tip]))
    if any(each.replica != replica.id for each in commits):
        return ""
    rename = " && pyvcs remote rename remote2 origin" if is_added else ""
    return f"if {known[0]} was a mistake, run `pyvcs remote remove origin{rename}`, and try again"


def global_excludes_notes(replica: Replica) -> list[str]:
    """Name git's global ignore file if it hides something: it was written with code in mind."""
    ignored = list(ignored_paths(replica))
    return [
        f"Not synced because of git's global ignore file {os.fsdecode(source)}:"
        f" {some_paths(hidden)}; `pyvcs status --ignored` shows the rules"
        for source in global_excludes(replica.worktree.root)
        if (hidden := [entry.path for entry in ignored if entry.rule.source == source])
    ]


def line_merge_notes(replica: Replica) -> list[str]:
    """Say how to merge notes by sentences, if the folder has some for which no driver is chosen."""
    try:
        content = replica.worktree.read(RULES_PATH)
        rules = BUILTIN if content is None else read_known_rules(content)
    except InvalidRules, OSError:  # The commit reports that.
        return []
    paths = {path for path, _ in replica.stat_cache(replica.refs.position.commit).items()}
    paths.update(change.path for change in status(replica).changes)
    notes = sorted(path for path in paths if path.endswith((b".md", b".txt")))
    by_lines = [path for path in notes if rules_for_path(rules, path).driver == "auto"]
    advice = "to merge notes by sentences, add the first rule in `pyvcs help rules` to .pyvcs.toml"
    return [f"Edits to {some_paths(by_lines)} merge by lines; {advice}"] if by_lines else []
