"""Refuse to watch a repository further up, a whole home folder, or what another program syncs."""

import os
import re
from pathlib import Path

from pyvcs.arguments import FilePath
from pyvcs.errors import Refused
from pyvcs.operations.remotes.settings import shares_more_than
from pyvcs.paths.tree_paths import file_argument
from pyvcs.replica import Replica
from pyvcs.state.remote import Remote
from pyvcs.sync.guards.receivers import watched_remotes
from pyvcs.worktree.git_excludes import content_or_empty
from pyvcs.worktree.unusable_ignore_files import contains_home, is_home_without_rules

_SKIPS_REPOSITORY = rb"(?m)^(?!//|!).*\.pyvcs[/*]*\s*$"
"""A line of `.stignore` that is neither a comment nor an exception."""


def check_shares_only(replica: Replica, folder: FilePath, remote: Remote | None) -> None:
    """Raise Refused if `folder` is inside a repository that you may not mean to watch.

    You may start in a subfolder of a repository that already syncs. But a folder that you name, as
    with `-C`, means just that folder, and so does any folder inside a repository of dotfiles.
    """
    name = os.fsdecode(folder)
    if replica.root is None or os.path.samefile(name, replica.root):
        return
    receivers = watched_remotes(replica) if remote is None else [remote]
    is_new_address = any(shares_more_than(replica, folder, each) for each in receivers)
    if is_new_address or name != os.curdir or contains_home(replica.root):
        init = f"pyvcs init {file_argument(os.path.abspath(name))}"
        raise Refused(
            f"this folder is inside the repository {replica.root}, and all of that would sync",
            hint=f"to sync only this folder, give it a repository of its own with `{init}`, and"
            f" try again; to sync everything, run this command in {replica.root}",
        )


def check_home_has_ignore_file(folder: FilePath) -> None:
    """Raise Refused for your home folder and its parents, until you have said what should sync."""
    path = Path(os.fsdecode(folder)).resolve()
    if is_home_without_rules(path):
        raise Refused(
            f"watching {path} would send your whole home folder, with its passwords and tokens",
            hint="change to the folder that should sync; to sync dotfiles, first choose them in"
            f" {path / '.pyvcsignore'}",
        )


def check_no_other_syncer(folder: FilePath) -> None:
    """Raise Refused inside a folder of Syncthing or Dropbox, which copy `.pyvcs` in any order."""
    path = Path(os.fsdecode(folder)).resolve()
    for top in (path, *path.parents):
        skips_us = re.search(_SKIPS_REPOSITORY, content_or_empty(bytes(top / ".stignore")))
        if os.path.exists(top / ".stfolder") and not skips_us:
            program, marker = "Syncthing", top / ".stfolder"
        elif os.path.isfile(top / ".dropbox") or os.path.isdir(top / ".dropbox.cache"):
            program, marker = "Dropbox", top / ".dropbox*"  # The folder ~/.dropbox is no marker.
        else:
            continue
        raise Refused(
            f"{program} syncs {top}, and could damage a repository in there",
            hint="move your files elsewhere, and watch them there; only the remote may be in"
            f" {program}. If {program} no longer syncs this folder, delete {marker}",
        )
