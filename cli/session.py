"""The session: the folder that a command runs in, and the repository there."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterable
from typing import TYPE_CHECKING

from pyvcs.cli.hints import with_options
from pyvcs.cli.terminal.output import info, write_notes
from pyvcs.errors import NotARepository, PyvcsError, Usage
from pyvcs.worktree.path_text import show_paths_from

if TYPE_CHECKING:
    from pyvcs.cli.terminal.progress import ProgressBar
    from pyvcs.objects.progress import Progress
    from pyvcs.repository import Repository


class Session:
    """One run of a command. `folder` is where it runs (`-C`)."""

    def __init__(self, folder: str) -> None:
        self.folder = folder
        self._repository: Repository | None = None
        self._progress: ProgressBar | None = None
        self._warned_of = ""

    @property
    def repository(self) -> Repository:
        """The repository that contains the folder. Raises NotARepository if there is none."""
        if self._repository is None:
            from pyvcs.repository import Repository

            repository = Repository.open(self.folder)
            if repository._replica.location is not None:
                show_paths_from(self.folder, repository._replica.location.root)
            return self.use(repository)
        return self._repository

    def use(self, repository: Repository) -> Repository:
        """Work with this repository, and return it."""
        self._repository = self.with_progress(repository)
        self.sync_with_git()
        return repository

    def sync_with_git(self) -> None:
        """Exchange changes with git if both share the working tree. If that fails, only warn."""
        if self._repository is None or self._repository._replica.git is None:
            return
        from pyvcs.git.agreed_refs import are_in_sync

        try:
            if not are_in_sync(self._repository._replica):
                from pyvcs.git.colocated import sync_with_git

                write_notes(sync_with_git(self._repository._replica))
        except (PyvcsError, OSError) as error:
            if str(error) == self._warned_of:
                return
            self._warned_of = str(error)
            info(f"warning: git and pyvcs are not in step: {error}")
            hint = with_options(getattr(error, "hint", ""))
            info(f"hint: {hint or 'the next command tries again'}")

    def catch_up(self, place: str) -> None:
        """Import git's changes into another repository on this disk, before it is read."""
        if os.path.isdir(place):
            from pyvcs.repository import Repository

            try:
                Session(place).use(Repository.open(place)).close()
            except NotARepository:
                return

    @property
    def progress(self) -> Progress:
        """A progress bar on stderr if it is a terminal."""
        if not sys.stderr.isatty():
            from pyvcs.objects.progress import quiet

            return quiet
        if self._progress is None:
            from pyvcs.cli.terminal.progress import ProgressBar

            self._progress = ProgressBar()
        return self._progress

    @property
    def token(self) -> str | None:
        """The token for a server, from the environment."""
        return os.environ.get("PYVCS_TOKEN") or None

    def with_progress(self, repository: Repository) -> Repository:
        """Return the repository. It shows its progress if stderr is a terminal."""
        repository._replica.progress = self.progress
        return repository

    def close(self) -> None:
        """Clear the progress bar, and forget the folder: a program may run many commands."""
        show_paths_from(self.folder, None)
        if self._progress is not None:
            self._progress.clear()

    def setting(self, key: str) -> str | int | float | bool | None:
        """Return a setting of the repository, or your own outside a repository."""
        try:
            return self.repository._replica.config.get(key)
        except NotARepository:
            from pyvcs.state.config import Config

            return Config.load(None, os.environ).get(key)

    def beside(self, path: str) -> str:
        """Return a typed path, relative to the folder that the command runs in.

        With `-C s3://…`, this is the current one. Raises Usage if the path is empty, or a URL:
        that would become a folder `https:`.
        """
        from pyvcs.state.location import is_bucket

        _check_typed(path)
        if "://" in path:
            raise Usage(
                f"{path.partition('://')[0]}://... is an address, not a path on this machine",
                hint="`pyvcs sync URL` and `pyvcs git push URL` send commits to an address",
            )
        is_here = self.folder == os.curdir or is_bucket(self.folder)
        if path == os.curdir:
            return self.folder
        return path if is_here else os.path.join(self.folder, path)

    def output(self, path: str) -> str:
        """Return a typed path to write to, as `beside` does; `-` is stdout."""
        return "/dev/stdout" if path == "-" else self.beside(path)

    def remote(self, remote: str) -> str:
        """Return a remote as typed; a path is relative to the folder that the command runs in."""
        from pyvcs.operations.remotes import is_url, remote_called

        is_path = not is_url(remote) and remote_called(self.repository._replica, remote) is None
        return self.beside(remote) if is_path else remote

    def git_source(self, source: str) -> str:
        """Return the location of a git repository: a folder, or a URL as typed."""
        if "://" in source:
            return source
        beside = os.path.abspath(self.beside(source))
        return beside if os.path.isdir(beside) else source

    def path(self, path: str) -> bytes:
        """Return a typed path relative to the root of the working tree.

        Without a working tree, it is relative to the root of the commits. Raises PathUnknown if the
        path is outside, and Usage if it is empty.
        """
        _check_typed(path)
        start = os.path.abspath(self.folder) if self.repository._replica.has_worktree else ""
        return self.repository._replica.path(path, start=start)

    def paths(self, paths: Iterable[str]) -> list[bytes]:
        """Return several paths, as `path` does."""
        return [self.path(path) for path in paths]


def _check_typed(path: str) -> None:
    """Raise Usage if a path is empty, because the variable of a script may be unset."""
    if not path:
        raise Usage("a path is empty", hint="'.' is the current folder, with all files in it")
