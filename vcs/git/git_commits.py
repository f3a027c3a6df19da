"""Convert commits from git, and back to the same bytes: docs/formats/git.md.

Idea.        A commit that came from git has extra fields: its git hash, everything that our trees
             can't express, and the original bytes if converting it back would give others. An
             exported commit has a header with everything that git can't express.
Invariant.   Both conversions depend only on the commit and its ancestors. So the same history has
             the same oids and hashes on every machine, and converting it back and forth changes
             nothing. The exception is a filter notice: see vcs/history/notices.py.
Result.      `to_ours` and `to_git`. The `claimed_...` functions read the extra fields, which anyone
             can write. Only git_hashes.py calls them, and decides whether they are true.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from pyvcs.errors import InvalidObject
from pyvcs.git.git_ids import FIELD as SHA
from pyvcs.git.git_objects import (
    GITLINK,
    GitCommit,
    Sha,
    message_of,
    object_hash,
    read_commit,
    read_person,
    write_commit,
    write_person,
)
from pyvcs.git.git_trees import TreeOverride, TreePair
from pyvcs.history.notices import copy_field, is_notice
from pyvcs.identity import Identity
from pyvcs.merge.heads.canonical_merge import MESSAGE
from pyvcs.objects import codec
from pyvcs.objects.clock import ZERO, Clock, tick
from pyvcs.objects.commit import Commit, subject_of
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid

NOBODY = Identity("pyvcs", "canonical-merge@pyvcs.invalid")
"""The committer of canonical merges."""

_MAX_LINES = 20

# The extra fields of an imported commit.
RAW = "git-commit"
ENTRY = "git-entry"
RAW_TREE = "git-tree"

SIGNED = "git-signed"
"""An extra field of a commit that we sign for git: the hashes of its tree and its parents there."""

HEADER = b"pyvcs"
"""The header of a git commit that was exported from one of ours."""

_GPGSIG = b"gpgsig"


class SignedContent(NamedTuple):
    """A signature, and the bytes that it covers.

    If these have git's hashes, the signature counts only for the commit whose git hash is `sha`.
    """

    signature: bytes
    content: bytes
    sha: Sha | None


class MergedParent(NamedTuple):
    """A parent of a merge: the time of the commit, its author, and its subject."""

    seconds: int
    author: Identity
    subject: str

    @classmethod
    def of(cls, commit: Commit) -> MergedParent:
        """Return the data of one of our commits."""
        if commit.author is None:
            return cls(commit.committed.seconds, NOBODY, "")
        return cls(commit.committed.seconds, commit.author, commit.subject)

    @classmethod
    def of_git(cls, git: GitCommit) -> MergedParent:
        """Return the data of a git commit."""
        author, _ = read_person(git.first(b"author"), git.encoding)
        committer, committed = read_person(git.first(b"committer"), git.encoding)
        if committer == NOBODY:
            return cls(committed.seconds, NOBODY, "")
        return cls(committed.seconds, author, subject_of(message_of(git.message, git.encoding)))


def author_of_merge(changes: Sequence[MergedParent]) -> Identity:
    """Return the author of the latest change.

    A canonical merge has no author, but git's log should show who changed what. Both are computed
    from the parents, so that every replica exports the same commit.
    """
    return max(changes, key=lambda change: change.seconds).author


def message_of_merge(changes: Sequence[MergedParent]) -> str:
    r"""Return a message that lists the changes and their authors.

    >>> ada, bob = Identity("Ada", "a@x"), Identity("Bob", "b@x")
    >>> message_of_merge([MergedParent(1, ada, "more guests"), MergedParent(2, bob, "it is leek")])
    'Merge changes by Ada and Bob\n\n* more guests (Ada)\n* it is leek (Bob)\n'
    """
    names = [change.author.name or change.author.email for change in changes]
    people = list(dict.fromkeys(names))
    if len(people) > 3:
        people[2:] = [f"{len(people) - 2} others"]
    all_but_last = ", ".join(people[:-1])
    who = " and ".join(part for part in (all_but_last, people[-1]) if part)
    lines = [f"* {change.subject} ({name})" for change, name in zip(changes, names, strict=True)]
    if len(lines) > _MAX_LINES:
        lines[_MAX_LINES:] = [f"* and {len(lines) - _MAX_LINES} more"]
    return f"Merge changes by {who}\n\n" + "\n".join(lines) + "\n"


def to_ours(
    sha: Sha,
    raw: bytes,
    tree: TreePair,
    parents: Mapping[Oid, Clock],
    merged: Sequence[MergedParent],
    fits: Callable[[Commit], bool],
) -> Commit:
    """Return our commit for the git commit `raw`, whose tree and parents are imported already.

    `merged` are its parents if it `is_canonical`. `fits` checks the git fields of a commit.
    """
    git = read_commit(raw)
    exported = _exported_commit(raw, git, tree, list(parents), merged)
    if exported is not None and is_notice(exported):
        # Anyone can forge one in a pull request, and we would then refuse our own history.
        commit = _with_git_fields(sha, raw, git, tree, parents)
        return replace(commit, extra=(*commit.extra, copy_field(exported)))
    if exported is not None:
        # No export writes a commit that came from git into our header.
        came_from_git = claimed_sha(exported) is not None and fits(exported)
        if not came_from_git:
            return exported
    return _with_git_fields(sha, raw, git, tree, parents)


def _with_git_fields(
    sha: Sha, raw: bytes, git: GitCommit, tree: TreePair, parents: Mapping[Oid, Clock]
) -> Commit:
    """Return our commit for a git commit that was not exported from one of ours."""
    encoding = git.encoding
    author, authored = read_person(git.first(b"author"), encoding)
    committer, committed = read_person(git.first(b"committer"), encoding)
    latest_clock = max(parents.values(), default=ZERO)
    commit = Commit(
        tree=tree.oid,
        parents=tuple(parents),
        message=message_of(git.message, encoding),
        authored=authored,
        committed=committed,
        clock=tick(latest_clock, now_ms=1000 * committed.seconds),
        author=author,
        committer=committer,
        extra=((SHA, sha.encode()), *map(_field, tree.overrides)),
    )
    headers = _headers(commit, git.tree, list(dict.fromkeys(git.parents)))
    if write_commit(headers, commit.message.encode()) == raw:
        return commit
    return replace(commit, extra=(*commit.extra, (RAW, raw)))


def to_git(
    commit: Commit, tree: Sha, parents: Sequence[Sha], merged: Sequence[MergedParent]
) -> bytes:
    """Return the bytes of the git commit for one of ours that did not come from git.

    `merged` are the parents of a canonical merge. A signature goes where git looks for it, if it
    was made for these hashes. Otherwise it stays in our header, so that git doesn't call it bad.
    """
    headers = _headers(commit, tree, parents, author_of_merge(merged) if merged else NOBODY)
    if commit.signature and _extra_of(commit, SIGNED) == " ".join([tree, *parents]).encode():
        headers.append((HEADER, _our_header(replace(commit, signature=b""))))
        headers.append((_GPGSIG, commit.signature))
    else:
        headers.append((HEADER, _our_header(commit)))
    message = message_of_merge(merged) if merged else commit.message
    return write_commit(headers, message.encode())


def signed_bytes(commit: Commit) -> bytes:
    """Return what our signature covers: the unsigned export, with the hashes in SIGNED, or none.

    Its header has all our fields, so the signature doesn't rely on SHA-1.
    """
    return _claimed_export(replace(commit, signature=b""))


def signature_of(commit: Commit) -> SignedContent | None:
    """Return the signature that pyvcs or git has given a commit, unchecked; None if it has none."""
    if commit.signature:
        is_for_git = _extra_of(commit, SIGNED) is not None
        sha = commit_hash(_claimed_export(commit)) if is_for_git else None
        return SignedContent(commit.signature, signed_bytes(commit), sha)
    raw = _extra_of(commit, RAW) or b""
    git = read_commit(raw)
    *headers, (last_key, signature) = git.headers
    # Git writes it last. Moved above the parents, it would hide them, and still be valid.
    if last_key != _GPGSIG or write_commit(git.headers, git.message) != raw:
        return None
    return SignedContent(signature, write_commit(headers, git.message), commit_hash(raw))


def _claimed_export(commit: Commit) -> bytes:
    """Return the export of a commit, assuming that its field SIGNED is true."""
    tree, *parents = (_extra_of(commit, SIGNED) or b"").decode("ascii", "replace").split(" ")
    return to_git(commit, tree, parents, ())


def commit_hash(raw: bytes) -> Sha:
    """Return the hash of the git commit with these bytes."""
    return object_hash("commit", len(raw), [raw])


def _our_header(commit: Commit) -> bytes:
    """Return the value of the header `pyvcs` in the export of a commit: all but its message."""
    _, body = codec.split(codec.encode(commit))
    return body.partition(b"\n\n")[0]


def claimed_commit(commit: Commit, tree: Sha, parents: Sequence[Sha]) -> bytes:
    """Return the bytes of the git commit that the git fields of a commit describe."""
    raw = _extra_of(commit, RAW)
    return raw or write_commit(_headers(commit, tree, parents), commit.message.encode())


def claimed_sha(commit: Commit) -> Sha | None:
    """Return the git hash that a commit claims to have come from, or None."""
    sha = _extra_of(commit, SHA)
    return None if sha is None else sha.decode("ascii", "replace")


def _extra_of(commit: Commit, key: str) -> bytes | None:
    """Return the value of an extra field, or None."""
    return next((value for known, value in commit.extra if known == key), None)


def claimed_overrides(commit: Commit) -> tuple[TreeOverride, ...]:
    """Return what a commit claims about the parts of its git tree that ours can't express."""
    overrides: list[TreeOverride] = []
    for key, value in commit.extra:
        if key == ENTRY:
            mode, _, rest = value.partition(b" ")
            path, _, name = rest.partition(b"\0")
            overrides.append(TreeOverride(path, mode, name))
        elif key == RAW_TREE:
            path, _, body = value.partition(b"\0")
            overrides.append(TreeOverride(path, raw=body))
    return tuple(overrides)


def _field(override: TreeOverride) -> tuple[str, bytes]:
    """Return the key and value of the extra field that `claimed_overrides` reads back."""
    if override.raw:
        return RAW_TREE, override.path + b"\0" + override.raw
    value = override.mode + b" " + override.path
    if override.name:
        value += b"\0" + override.name
    return ENTRY, value


def _headers(
    commit: Commit, tree: Sha, parents: Sequence[Sha], merger: Identity = NOBODY
) -> list[tuple[bytes, bytes]]:
    """Return the headers that every commit has; `merger` is the author of a canonical merge."""
    return [
        (b"tree", tree.encode()),
        *((b"parent", parent.encode()) for parent in parents),
        (b"author", write_person(commit.author or merger, commit.authored)),
        (b"committer", write_person(commit.committer or NOBODY, commit.committed)),
    ]


def _exported_commit(
    raw: bytes,
    git: GitCommit,
    tree: TreePair,
    parents: Sequence[Oid],
    merged: Sequence[MergedParent],
) -> Commit | None:
    """Return the commit that a git commit was exported from, or None.

    Also returns None if the git commit was changed since, because `git commit --amend` keeps our
    header.
    """
    fields = git.first(HEADER)
    if fields is None:
        return None
    # The export gave a canonical merge another message, which lists the `merged` parents.
    our_message = MESSAGE.encode() if merged else git.message
    body = fields + b"\n\n" + our_message
    try:
        commit = codec.decode_canonical(codec.header(Kind.COMMIT, len(body)) + body)
    except InvalidObject:  # the header of another program
        return None
    assert isinstance(commit, Commit)
    if commit.tree != tree.oid or commit.parents != tuple(parents):
        return None
    if commit.is_automatic and len(parents) < 2:  # It merges nothing, and would hide its author.
        return None
    if not commit.is_canonical:
        commit = replace(commit, signature=git.first(_GPGSIG) or commit.signature)
    if len(git.parents) != len(parents):  # Git has a parent twice.
        return None
    if any(override != TreeOverride(override.path, GITLINK) for override in tree.overrides):
        return None  # Except for submodules, an export writes no odd mode, name or order.
    is_unchanged = to_git(commit, git.tree, git.parents, merged) == raw
    return commit if is_unchanged else None


def is_canonical(git: GitCommit) -> bool:
    """Return whether a git commit was exported from a canonical merge."""
    return b"\ncanonical " in (git.first(HEADER) or b"")
