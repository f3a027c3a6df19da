"""Record what `pyvcs filter` has removed from a history, and refuse the unfiltered history.

Without this check, a sync with a replica that hasn't run the filter would bring the removed content
back.

Idea.        A filter gives each root commit a new parent, the *notice*. This empty commit lists the
             filters, and identifies the history by a hash of the original root's author, times and
             replica id. A commit never arrives without its ancestors, so we only have to check the
             root commits that arrive. If one identifies a history that we have, but with different
             filters, we refuse it.
Invariant.   A store accepts each history with only one set of filters. If it has two versions
             anyway, as after a crash, it refuses to merge incoming refs.
Git.         Anyone can put a notice in a pull request, so an import makes it an ordinary commit,
             unless we have that notice already. A clone from git therefore has a *copy* of a
             filtered history, with other ids. No store accepts both the copy and the notice.
Cost.        Usually nothing. One pass over the commit graph at the first sync with a remote, when a
             root commit arrives, or when a filtered replica receives commits.
Format.      docs/formats/filters.md. vcs/ext/filter/ has the code that rewrites a history.
"""

import json
import re
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from blake3 import blake3

from pyvcs.errors import (
    DECODE_ERRORS,
    Corrupt,
    FilterMismatch,
    InvalidObject,
    ObjectMissing,
    Refused,
)
from pyvcs.identity import Identity
from pyvcs.objects import codec
from pyvcs.objects.clock import ZERO
from pyvcs.objects.commit import Commit
from pyvcs.objects.graph.commit_graph import CommitGraph
from pyvcs.objects.oid import Oid
from pyvcs.objects.store.object_store import ObjectStore
from pyvcs.objects.tree import Tree
from pyvcs.paths.path_text import quoted_path, some_of
from pyvcs.state.location import is_filtered, mark_as_filtered

MAX_NUMBER = 2**32 - 1

GET_RID_OF_IT = "delete the branches that have it, and run `pyvcs gc --prune=now`"
"""The advice for a commit that no filter can handle."""

_NAME_FIELD = "history"
_COPY_FIELD = "git-history"
_FILTER_FIELD = "filter"
_AUTHOR = Identity("pyvcs filter", "filter@pyvcs.invalid")
_HEX = re.compile("[0-9a-f]{8,64}")


@dataclass(frozen=True, slots=True)
class DropPath:
    """A filter that drops all files at a path, below it, or matching it as a pattern."""

    path: bytes
    number: int = 0


@dataclass(frozen=True, slots=True)
class DropVersions:
    """A filter that drops the files with these ids, wherever they are."""

    oids: frozenset[Oid]
    number: int = 0


@dataclass(frozen=True, slots=True)
class ReplaceText:
    """A filter that replaces a text. It only has a short, slow hash, which detects a typo."""

    text_hash: str
    number: int = 0


type Filter = DropPath | DropVersions | ReplaceText
"""Its `number` is higher than that of each earlier filter that must be applied before it."""


@dataclass(frozen=True, slots=True)
class Notice:
    """The name of a history, and the filters that it has been through, which may be none."""

    history: str
    filters: frozenset[Filter] = frozenset()

    @classmethod
    def of(cls, root: Commit) -> Notice:
        """Return what a commit without parents says. Raises InvalidObject for a malformed one."""
        fields = dict(root.extra)
        if not is_notice(root):
            if is_copy(root):
                return cls(_name_of_copy(fields[_COPY_FIELD]))
            facts = f"{root.author} {root.authored.seconds} {root.clock} {root.replica}"
            return cls(blake3(facts.encode()).hexdigest(length=16))
        with suppress(*DECODE_ERRORS):
            filters = (json.loads(value) for key, value in root.extra if key == _FILTER_FIELD)
            notice = _decode_notice(fields[_NAME_FIELD].decode(), filters)
            if notice.commit(replacing=root) == root:
                return notice
        oid = codec.oid_of(codec.encode(root))
        raise InvalidObject(
            f"the commit {oid.short()} has a notice of `pyvcs filter` that is malformed",
            hint=f"if a newer pyvcs has written it, use that; otherwise {GET_RID_OF_IT}",
        )

    @property
    def copy(self) -> Notice:
        """The notice that a clone from git has for this history: another name, and no filters."""
        return Notice(_name_of_copy(self.history.encode()))

    def commit(self, *, replacing: Commit) -> Commit:
        """Return this notice as a commit, with the times of the root that it is `replacing`."""
        filters = (json.dumps(_encode_filter(each)).encode() for each in in_order(self.filters))
        return Commit(
            tree=codec.oid_of(codec.encode(Tree.of(()))),
            parents=(),
            message="This history was filtered\n",
            authored=replacing.authored,
            committed=replacing.committed,
            clock=ZERO,
            author=_AUTHOR,
            committer=_AUTHOR,
            extra=(
                (_NAME_FIELD, self.history.encode()),
                *((_FILTER_FIELD, encoded) for encoded in filters),
            ),
        )


def is_notice(commit: Commit) -> bool:
    """Return whether a commit claims to be a notice, even a malformed one."""
    return not commit.parents and _FILTER_FIELD in dict(commit.extra)


def is_copy(root: Commit) -> bool:
    """Return whether a commit without parents is what an import has made of a notice."""
    return _COPY_FIELD in dict(root.extra)


def copy_field(notice: Commit) -> tuple[str, bytes]:
    """Return the extra field for the ordinary commit that an import makes of a notice."""
    return _COPY_FIELD, dict(notice.extra).get(_NAME_FIELD, b"")


def _name_of_copy(history: bytes) -> str:
    return blake3(b"git " + history).hexdigest(length=16)


def by_history(notices: Iterable[Notice]) -> dict[str, frozenset[Filter]]:
    """Return all filters that some notices list for each history."""
    filters: dict[str, frozenset[Filter]] = {}
    for notice in notices:
        filters[notice.history] = filters.get(notice.history, frozenset()) | notice.filters
    return filters


def in_order(filters: Iterable[Filter]) -> list[Filter]:
    """Sort filters into the order in which every replica applies them."""
    return sorted(filters, key=lambda each: (each.number, json.dumps(_encode_filter(each))))


def _describe(filters: Iterable[Filter]) -> str:
    """Say what some filters have removed.

    >>> _describe([DropPath(b".env"), ReplaceText("0a1b2c3d", number=1)])
    '.env, a removed text'
    """
    return some_of(list(dict.fromkeys(map(_describe_one, in_order(filters)))))


def _describe_one(applied: Filter) -> str:
    if isinstance(applied, DropPath):
        return quoted_path(applied.path) or "all files"
    return "a removed text" if isinstance(applied, ReplaceText) else "old versions of files"


# -- as JSON -------------------------------------------------------------------------------------


def encode_notices(notices: Iterable[Notice]) -> bytes:
    """Return notices as one line of JSON, without a line break."""
    document = [
        {"history": notice.history, "filters": list(map(_encode_filter, in_order(notice.filters)))}
        for notice in sorted(notices, key=lambda notice: notice.history)
    ]
    return json.dumps(document).encode()


def decode_notices(line: bytes, *, source: str) -> list[Notice]:
    """Return the notices in such a line. Raises InvalidObject, which names their `source`."""
    try:
        return [
            _decode_notice(each["history"], each["filters"]) for each in _list(json.loads(line))
        ]
    except DECODE_ERRORS:
        raise InvalidObject(
            f"the filters from {source} are malformed",
            hint="`pyvcs filter --show` prints a valid line; a newer pyvcs may have other filters",
        ) from None


def _decode_notice(history: Any, filters: Iterable[Any]) -> Notice:
    return Notice(_hex(history), frozenset(map(_decode_filter, filters)))


def _encode_filter(applied: Filter) -> dict[str, Any]:
    if isinstance(applied, DropPath):
        return {"number": applied.number, "path": applied.path.decode("utf-8", "surrogateescape")}
    if isinstance(applied, DropVersions):
        return {"number": applied.number, "versions": sorted(map(str, applied.oids))}
    return {"number": applied.number, "text": applied.text_hash}


def _decode_filter(document: Any) -> Filter:
    number = document["number"]
    if type(number) is not int or not 0 <= number <= MAX_NUMBER:
        raise ValueError("the number of a filter is not valid")
    (kind,) = document.keys() - {"number"}
    value = document[kind]
    if kind == "path" and "\0" not in value:
        return DropPath(value.encode("utf-8", "surrogateescape"), number)
    if kind == "versions":
        return DropVersions(frozenset(map(Oid.from_hex, _list(value))), number)
    if kind == "text":
        return ReplaceText(_hex(value), number)
    raise ValueError("a filter is not valid")


def _list(value: Any) -> list[Any]:
    if not isinstance(value, list):
        raise TypeError("a list is missing")
    return value


def _hex(text: Any) -> str:
    if not _HEX.fullmatch(text):
        raise ValueError("a hash is not valid")
    return str(text)


# -- the refusal ---------------------------------------------------------------------------------


def _mismatch(*, ours: Notice, theirs: Notice) -> FilterMismatch:
    """Return the error for two forms. A server sends it on, so it is worded for both sides."""
    we_lack = _describe(theirs.filters - ours.filters)
    they_lack = _describe(ours.filters - theirs.filters)
    behind, ahead = ("receiving", "sending") if we_lack else ("sending", "receiving")
    error = FilterMismatch(
        f"the {behind} repository still has what `pyvcs filter` has removed from the {ahead} one:"
        f" {we_lack or they_lack}",
        hint=f"run `pyvcs filter --like ADDRESS` in the {behind} one, with the other's address",
    )
    error.we_lack, error.they_lack = we_lack, they_lack
    return error


def check_no_copy(notices: Collection[Notice]) -> None:
    """Raise FilterMismatch if a filtered history is among these, and also its copy from git."""
    if any(notice.filters and notice.copy in notices for notice in notices):
        raise FilterMismatch(
            "one repository has run `pyvcs filter`, and the other has cloned the result from git,"
            " which gave its commits other ids",
            hint="exchange their work through the git repository; or replace one of them by a"
            " clone of the other",
        )


class NoticeGuard:
    """Keeps a store from getting a second form of a history that it has.

    `heads` returns the commits and tags that the refs of the store name.
    """

    def __init__(
        self, store: ObjectStore, graph: CommitGraph, heads: Callable[[], Iterable[Oid]]
    ) -> None:
        self._store = store
        self._graph = graph
        self._heads = heads

    def check(self, theirs: Collection[Notice]) -> None:
        """Raise FilterMismatch if one of these histories is here, or among them, in two forms."""
        if not theirs:
            return
        forms: dict[str, set[Notice]] = defaultdict(set)
        for notice in self.stored().values():
            forms[notice.history].add(notice)
        for notice in theirs:
            if others := forms[notice.history] - {notice}:
                raise _mismatch(ours=others.pop(), theirs=notice)
            forms[notice.history].add(notice)
        check_no_copy(set[Notice]().union(*forms.values()))

    def accept(self, roots: Iterable[Commit]) -> None:
        """Check the commits without parents among arriving objects, before these are published.

        Raises FilterMismatch or InvalidObject. The caller must hold the lock.
        """
        notices = [Notice.of(root) for root in roots]
        self.check(notices)
        if any(notice.filters for notice in notices):
            mark_as_filtered(self._store.backend)

    def check_joining(self, heads: Iterable[Oid]) -> None:
        """Raise Refused if the store has a history in two forms, before it joins these heads.

        That is so after a crash, or if a backup has kept the old packs beside the new ones. An old
        first commit then doesn't have to arrive, so `accept` would never see it.
        """
        if not is_filtered(self._store.backend):
            return
        self._add_to_graph(heads)
        notices = set(self.stored().values())
        if len(notices) > len({notice.history for notice in notices}):
            raise Refused(
                "the repository has both the old and the filtered history, so it receives nothing",
                hint="if `pyvcs filter` was interrupted there, run it again;"
                " otherwise run `pyvcs filter --show | pyvcs filter --yes --like -` there",
            )
        check_no_copy(notices)

    def stored(self) -> dict[Oid, Notice]:
        """Return the notice of each readable commit without parents, by its id."""
        self._add_to_graph(self._heads())
        notices = {}
        for oid in self._graph.roots():
            with suppress(ObjectMissing, Corrupt, InvalidObject):
                notices[oid] = Notice.of(self._store.commit(oid))
        return notices

    def _add_to_graph(self, heads: Iterable[Oid]) -> None:
        """Make sure that the graph, which is only a cache, has the roots of these heads."""
        for head in heads:
            with suppress(ObjectMissing, Corrupt):  # A sync must be able to repair damage.
                self._graph.extend(self._store.commits_of([head]))
