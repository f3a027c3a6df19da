"""Find the symlinks along a path, so that a committed link can't redirect what pyvcs writes.

For example, a peer could commit `release.tar` as a link to `../.bash_aliases`. Writing an archive
to `release.tar` would then overwrite that file, so `check_output_path` refuses such a path.
"""

import os
from collections.abc import Iterator

from pyvcs.errors import Refused
from pyvcs.state.trust import REPOSITORY_FOLDERS, is_top, upwards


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
        if any(projects_around(os.path.dirname(link))):
            raise Refused(
                f"{path} was not written: the symlink {link} could come from a commit",
                hint=f"choose another path; if you do want {os.path.realpath(path)!r}, name that",
            )


def projects_around(folder: str) -> Iterator[str]:
    """Yield the tops of the working trees whose commits can write into a folder, innermost first.

    One that contains your home folder doesn't count: its commits can change your `.bashrc` anyway.
    """
    home_and_above = set(upwards(os.path.realpath(os.path.expanduser(b"~"))))
    for above in upwards(os.path.realpath(os.fsencode(folder))):
        if above in home_and_above:
            return
        if os.path.basename(above) in REPOSITORY_FOLDERS:
            return  # No commit reaches into `.git`.
        if is_top(above):
            yield os.fsdecode(above)
