"""Find the symlinks that a path leads through, because a commit could have brought them."""

from __future__ import annotations

import os

from pyvcs.errors import Refused
from pyvcs.state.trust import is_top, upwards


def links_on_the_way(path: str, *, start: str) -> list[str]:
    """Return the real locations of the symlinks that a path leads through, sorted.

    The links that lead to the folder `start` are left out: you chose them to reach your project.
    """
    return sorted(_links(path) - _links(start))


def _links(path: str) -> set[str]:
    """Return the symlinks in a path, and those in their targets. The path need not exist."""
    links = set()
    waiting = [path]
    while waiting:
        for step in upwards(os.fsencode(waiting.pop())):
            folder, name = os.path.split(os.fsdecode(step))
            real_folder = os.path.realpath(folder)
            location = os.path.join(real_folder, name)
            if os.path.islink(location) and location not in links:
                links.add(location)
                waiting.append(os.path.join(real_folder, os.readlink(location)))
    return links


def check_output_path(path: str, *, start: str) -> None:
    """Raise Refused if a path to write to leads through a symlink in the working tree of a project.

    A peer could commit `release.tar` as a link to `../.bash_aliases`.
    """
    for link in links_on_the_way(path, start=start):
        if _is_in_project(link):
            raise Refused(
                f"{path} was not written: the symlink {link} could come from a commit",
                hint=f"choose another path; if you do want {os.path.realpath(path)!r}, name that",
            )


def _is_in_project(link: str) -> bool:
    """Return whether a link is in a working tree that doesn't contain your home folder.

    If your home is a working tree, its commits can change your `.bashrc` without any link.
    """
    home = os.path.realpath(os.path.expanduser(b"~"))
    folders = set(upwards(os.fsencode(os.path.dirname(link))))
    return any(map(is_top, folders.difference(upwards(home))))
