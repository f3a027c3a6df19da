"""The refs that an export gives to git. As refs are files there, `a` excludes `a/b`."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from pyvcs.objects.oid import Oid
from pyvcs.refs.ref import Refs
from pyvcs.state.git_folder import HEADS, TAGS


def refs_for_git(refs: Refs) -> dict[str, Oid]:
    """Return the tips of branches, and the tags, by full name. A tag with several heads is skipped.

    Call `remove_clashes` with them afterwards.
    """
    tags = {TAGS + name: ref.oids[0] for name, ref in refs.tags.items() if len(ref.heads) == 1}
    return {HEADS + name: oid for name, oid in refs.tips.items()} | tags


def remove_clashes(wanted: dict[str, Oid], there: Iterable[str]) -> list[str]:
    """Remove refs that git can't have next to those `there`; return a note for each.

    >>> wanted = dict.fromkeys(["refs/heads/a", "refs/heads/a/b", "refs/heads/c"])
    >>> remove_clashes(wanted, ["refs/heads/a/b"])
    ["git can't have refs/heads/a together with its other branches and tags"]
    >>> list(wanted)
    ['refs/heads/a/b', 'refs/heads/c']
    """
    clashes = list(_clashes(wanted, set(there)))
    for name in clashes:
        del wanted[name]
    return [f"git can't have {name} together with its other branches and tags" for name in clashes]


def _clashes(wanted: Iterable[str], taken: set[str]) -> Iterator[str]:
    folders = {folder for name in taken for folder in _folders(name)}
    for name in sorted(set(wanted) - taken):
        if name in folders or not taken.isdisjoint(_folders(name)):
            yield name
        else:
            taken.add(name)
            folders.update(_folders(name))


def _folders(name: str) -> Iterator[str]:
    while name := name.rpartition("/")[0]:
        yield name
