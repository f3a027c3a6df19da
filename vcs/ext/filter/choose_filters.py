"""Decide which filters to apply to each history: new ones, or those that another replica has.

Idea.        The filters of a history form a set. So two people can filter at the same time, and get
             the same history once each has applied the other's filters (`pyvcs filter --like`). The
             order of filters only matters if both replace a text. So each new text filter gets a
             higher number than all earlier ones, and they are applied in that order. If two people
             have independently removed texts that overlap, we refuse to combine their filters.
Not handled. If one person removes a text from a large binary file while another drops that version,
             they get different ids for the commits that have it.
"""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, replace
from itertools import product

from pyvcs.errors import Corrupt, ObjectMissing, Refused
from pyvcs.ext.filter.rewrite import FiltersByHistory, commits_of, is_at_paths, versions_in
from pyvcs.ext.filter.targets import StorageTarget, Target
from pyvcs.history.notices import (
    MAX_NUMBER,
    DropVersions,
    Filter,
    Notice,
    ReplaceText,
    by_history,
    check_no_copy,
)
from pyvcs.merge.file_format import is_binary
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.store.store_writer import MAX_CHUNK
from pyvcs.paths.path_text import in_quotes, path_argument
from pyvcs.queries.pushed_branches import with_pushed_as_branches
from pyvcs.replica import Replica
from pyvcs.state.remote_state import recorded_heads
from pyvcs.worktree.removed_texts import Texts


@dataclass(frozen=True, slots=True)
class Apply:
    """A request to apply these filters to all histories."""

    filters: Collection[Filter]
    force: bool = False
    """Go on even if what they remove stays elsewhere, as in the source of a build's copy."""


@dataclass(frozen=True, slots=True)
class DropOld:
    """A request to drop the large binary versions that were replaced `before` a time.

    The time is in seconds since 1970. With `paths`, only versions at these are dropped.
    """

    before: int
    paths: Collection[bytes] = ()


@dataclass(frozen=True, slots=True)
class DropLost:
    """A request to drop the old versions that can't be read."""


@dataclass(frozen=True, slots=True)
class Follow:
    """A request to apply the filters that the notices of another replica list."""

    notices: Collection[Notice]


type Request = Apply | DropOld | DropLost | Follow


# -- filters that were made before ---------------------------------------------------------------


def applied_filters(
    request: Request, ours: Target, storage: StorageTarget | None, texts: Texts
) -> FiltersByHistory:
    """Return the filters that our histories have, with those that the request follows.

    Raises Refused if the `storage` has another project or further filters, or if texts overlap.
    """
    applied = by_history(ours.notices)
    if isinstance(request, Follow):
        applied = _joined(ours=applied, theirs=by_history(request.notices), texts=texts)
        check_no_copy({Notice(*each) for each in applied.items()})
    if storage is None or not storage.notices:
        return applied
    stored = by_history(storage.notices)
    common = stored.keys() & by_history(ours.notices).keys()
    if ours.notices and not common:
        raise Refused(
            f"{storage.name} has another history than this repository; nothing was changed",
            hint="is the address right?",
        )
    if any(stored[history] - applied[history] for history in common):
        raise Refused(
            f"{storage.name} has a filter that this repository lacks; nothing was changed",
            hint="first follow it, with `pyvcs filter --like REMOTE`",
        )
    return by_history([*storage.notices, *(Notice(*each) for each in applied.items())])


def _joined(
    *, ours: FiltersByHistory, theirs: FiltersByHistory, texts: Texts
) -> dict[str, frozenset[Filter]]:
    """Add their filters to ours. A filter counts only for the history that it was made for.

    If both sides have removed texts that the other has not, this asks for all of them.
    """
    joined = {**theirs, **ours}
    for history in ours.keys() & theirs.keys():
        joined[history] = ours[history] | theirs[history]
        only_ours = _text_hashes(ours[history] - theirs[history])
        only_theirs = _text_hashes(theirs[history] - ours[history])
        if only_ours and only_theirs:
            texts.require(only_ours | only_theirs)
        for our_hash, their_hash in product(only_ours, only_theirs):
            if our_hash != their_hash and texts[our_hash].overlaps(texts[their_hash]):
                raise Refused(
                    "this repository and the other have removed different texts that overlap,"
                    " so they can't get the same history; nothing was changed",
                    hint="clone the other one, copy your unsent work into the clone, and run"
                    " `pyvcs filter --text` there for what is left of your text",
                )
    return joined


def _text_hashes(filters: Iterable[Filter]) -> set[str]:
    return {each.text_hash for each in filters if isinstance(each, ReplaceText)}


# -- new filters ---------------------------------------------------------------------------------


def new_filters(request: Request, ours: Target, storage: Target | None) -> Collection[Filter]:
    """Return the filters that a request makes, without their numbers.

    Whether a version is old or lost differs from one machine to the next. So the first one decides,
    and its filter lists the ids. Raises Refused if a branch has a lost version.
    """
    if isinstance(request, Apply):
        return request.filters
    if isinstance(request, Follow):
        return ()
    if isinstance(request, DropLost):
        versions = _lost_versions(ours)
        if storage is not None:
            versions |= _lost_versions(storage) - _dropped_versions(ours.notices)
    else:
        versions = _old_versions(ours, request)
        if storage is not None:
            unseen = (oid for oid in storage.current if not ours.replica.store.has(oid))
            versions -= versions_in(storage.replica.store, unseen).keys()
    return [DropVersions(frozenset(versions))] if versions else []


def with_new_filters(applied: FiltersByHistory, new: Collection[Filter]) -> FiltersByHistory:
    """Add filters to each history. One that it has already is added again: a secret can leak twice.

    >>> from pyvcs.history.notices import DropPath
    >>> once = with_new_filters({"a": frozenset()}, [DropPath(b".env")])
    >>> sorted(each.number for each in with_new_filters(once, [DropPath(b".env")])["a"])
    [0, 1]
    """
    return {
        history: earlier.union(_numbered(each, after=earlier) for each in new)
        for history, earlier in applied.items()
    }


def _numbered(new: Filter, *, after: Collection[Filter]) -> Filter:
    def must_come_first(earlier: Filter) -> bool:
        are_texts = isinstance(earlier, ReplaceText) and isinstance(new, ReplaceText)
        return are_texts or replace(earlier, number=new.number) == new

    numbers = (earlier.number + 1 for earlier in after if must_come_first(earlier))
    return replace(new, number=min(max(numbers, default=0), MAX_NUMBER))


def has_been_through(notices: Iterable[Notice], new: Collection[Filter]) -> bool:
    """Return whether each of these histories has all the `new` filters, under any number."""
    unnumbered = ({replace(each, number=0) for each in notice.filters} for notice in notices)
    return all(applied.issuperset(new) for applied in unnumbered)


def _old_versions(target: Target, request: DropOld) -> set[Oid]:
    replica, store = target.replica, target.replica.store
    commits = commits_of(replica, target.heads)
    newer = [oid for oid in commits if store.commit(oid).committed.seconds >= request.before]
    parents = [parent for oid in newer for parent in replica.history.graph.parents(oid)]
    not_merged = set(store.commits_of(recorded_heads(replica.backend))).difference(commits)
    in_use = versions_in(store, [*target.current, *not_merged, *newer, *parents])
    old = set()
    for oid, path in _each_version(replica, commits):
        is_selected = not request.paths or is_at_paths(path, request.paths)
        if is_selected and oid not in in_use and _is_large_binary(store, oid):
            old.add(oid)
    return old


def _is_large_binary(store: ObjectStore, oid: Oid) -> bool:
    """Return whether a version is worth dropping. Others compress well against each other."""
    return store.blob_size(oid) > MAX_CHUNK and is_binary(next(iter(store.blob_stream(oid))))


def _lost_versions(target: Target) -> set[Oid]:
    replica, store = target.replica, target.replica.store
    in_use = versions_in(store, with_pushed_as_branches(replica, replica.refs).tips.values())
    commits = commits_of(replica, target.heads)
    lost = {oid for oid, _ in _each_version(replica, commits) if not _is_readable(store, oid)}
    if paths := sorted(in_use[oid] for oid in lost if oid in in_use):
        raise Refused(
            f"a branch still has a version of {in_quotes(paths[0])} that can't be read",
            hint="try `pyvcs fsck --repair`, or commit another version there;"
            f" `pyvcs filter -- {path_argument(paths[0])}` drops all its versions",
        )
    return lost


def _dropped_versions(notices: Iterable[Notice]) -> set[Oid]:
    filters = (each for notice in notices for each in notice.filters)
    return {oid for each in filters if isinstance(each, DropVersions) for oid in each.oids}


def _is_readable(store: ObjectStore, oid: Oid) -> bool:
    try:
        for _ in store.blob_stream(oid):
            pass
    except Corrupt, ObjectMissing:
        return False
    return True


def _each_version(replica: Replica, commits: Iterable[Oid]) -> Iterator[tuple[Oid, bytes]]:
    versions = versions_in(replica.store, commits)
    for done, version in enumerate(versions.items()):
        replica.progress("checking files", done, len(versions))
        yield version
