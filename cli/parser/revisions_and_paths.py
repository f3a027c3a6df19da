"""Parse revisions, ranges and paths."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import TYPE_CHECKING

from pyvcs.errors import RevisionUnknown, Usage

if TYPE_CHECKING:
    from pyvcs.cli.session import Session
    from pyvcs.objects.oid import Oid


@dataclass(frozen=True, slots=True)
class Range:
    """A set of commits: the ancestors of `tips` that are not ancestors of `hidden`.

    `ends` are the two commits that `diff` compares, or one for a plain revision.
    """

    tips: tuple[Oid, ...]
    hidden: tuple[Oid, ...]
    ends: tuple[Oid, ...]


def ranges_and_paths(
    session: Session,
    words: Sequence[str],
    after: Sequence[str] | None,
    *,
    max_ranges: int | None = None,
) -> tuple[list[Range], list[bytes]]:
    """Return the revisions (at most `max_ranges`) and the paths among the typed words.

    `after` are the words after `--`, which are paths. Without `--`, the first word that is not a
    revision is the first path. Raises RevisionUnknown if no such path exists either.
    """
    ranges: list[Range] = []
    rest = list(words)
    while rest and (max_ranges is None or len(ranges) < max_ranges):
        try:
            ranges.append(parse_range(session, rest[0]))
        except RevisionUnknown as error:
            if after is not None or not is_path(session, ranges, rest[0]):
                raise RevisionUnknown(
                    error.message,
                    hint="there is no such path either; put deleted paths after `--`",
                ) from None
            break
        rest.pop(0)
    for word in rest:
        if after is not None or not is_path(session, ranges, word):
            raise RevisionUnknown(
                f"{word!r} is neither a revision nor a path",
                hint="put deleted paths after `--`",
            )
    return ranges, session.paths([*rest, *(after or [])])


def commit_and_paths(
    session: Session, words: Sequence[str], after: Sequence[str] | None
) -> tuple[Oid, list[bytes]]:
    """Return the commit that the first word names, by default HEAD, and the paths.

    Raises the errors of `ranges_and_paths`, and Usage for a range.
    """
    ranges, paths = ranges_and_paths(session, words, after, max_ranges=1)
    if not ranges:
        return session.repository.resolve("HEAD"), paths
    if len(ranges[0].ends) > 1 or not ranges[0].tips:
        raise Usage(f"{words[0]!r} is a range, not one commit", hint="`pyvcs log -p A..B` shows it")
    return ranges[0].tips[0], paths


def parse_range(session: Session, word: str) -> Range:
    """Parse a revision, `A..B`, `A...B`, or `^A`. Raises RevisionUnknown."""
    repository = session.repository
    if word.startswith("^"):
        oid = repository.resolve(word[1:])
        return Range((), (oid,), (oid,))
    left, dots, right = word.partition("...") if "..." in word else word.partition("..")
    if not dots or _is_plain_path(word):
        oid = repository.resolve(word)
        return Range((oid,), (), (oid,))
    ours, theirs = (repository.resolve(name or "HEAD") for name in (left, right))
    if dots == "..":
        return Range((theirs,), (ours,), (ours, theirs))
    bases = repository._replica.history.merge_bases([ours], [theirs])
    return Range((ours, theirs), bases, (*bases[:1], theirs))


def commits_of(session: Session, words: Sequence[str], *, newest_first: bool) -> list[Oid]:
    """Return the commits that the words name, in order; `A..B` is a range.

    Automatic merges in a range are skipped, because they add nothing to their parents. Raises Usage
    if a range contains no commits.
    """
    from pyvcs.queries.log import walk

    graph = session.repository._replica.history.graph
    found: list[Oid] = []
    for word in words:
        named = parse_range(session, word)
        steps = (
            walk(session.repository._replica, named.tips, hidden=named.hidden)
            if named.hidden
            else ()
        )
        within = [step.oid for step in steps if not graph.is_automatic(step.oid)]
        if named.hidden and not within:
            raise Usage(f"{word!r} contains no commits", hint="`pyvcs log A..B` shows a range")
        within = within or list(named.tips)
        found += within if newest_first else reversed(within)
    return found


def _is_plain_path(word: str) -> bool:
    return word.startswith(("./", "../", ":/")) or word == ".."


def is_path(session: Session, ranges: Sequence[Range], word: str) -> bool:
    """Return whether a word is a path in the working tree, or in one of the commits."""
    from pyvcs.objects.store.tree_files import entry_at

    repository = session.repository
    path = session.path(word)
    commits = {oid for each in ranges for oid in each.ends}
    with suppress(RevisionUnknown):
        commits.add(repository.resolve("HEAD"))
    trees = {repository._replica.store.commit(oid).tree for oid in commits}
    if any(entry_at(repository._replica.store, tree, path) is not None for tree in trees):
        return True
    if not repository._replica.has_worktree:
        return False
    worktree = repository._replica.worktree
    return worktree.look(path) is not None or worktree.is_folder(path)
