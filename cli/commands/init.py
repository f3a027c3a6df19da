"""`pyvcs init`."""

from __future__ import annotations

import os

from pyvcs.cli.parser.command import argument, command, option, quiet_option
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import write
from pyvcs.repository import Repository
from pyvcs.storage.config import Config


@command("init")
@argument("directory", required=False, completes="folders")
@option("--bare", is_flag=True, help="Don't create a working tree.")
@option("--folder", is_flag=True, help="Create a plain folder to sync through.")
@option(
    "-b", "--initial-branch", metavar="NAME", help="The name of the first branch (default: main)."
)
@quiet_option
def init(
    session: Session,
    directory: str | None,
    bare: bool,
    folder: bool,
    initial_branch: str | None,
) -> None:
    """Create a repository, here or in DIRECTORY.

    With --folder, create a plain folder that replicas can `pyvcs sync` through. Any tool may
    copy it: put it on a USB stick, on a network disk, or in Syncthing or Dropbox.

    \b
    Example:
      pyvcs init notes
    """
    path = os.path.normpath(session.beside(directory or os.curdir))
    if folder:
        from pyvcs.sync.transports.folder import Folder

        write(f"Created a folder to sync through in {Folder.make(path).root}")
        return
    branch = initial_branch or str(Config.load(None, os.environ).get("init.branch") or "main")
    repository = Repository.init(path, branch=branch, bare=bare)
    assert repository.location is not None
    write(f"Created an empty repository in {os.fsdecode(repository.location.folder)}")
