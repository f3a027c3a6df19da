"""Convert annotated tags from git, and back to the same bytes: docs/formats/git.md."""

from dataclasses import replace

from pyvcs.errors import InvalidObject
from pyvcs.git.git_objects import (
    Sha,
    message_of,
    read_commit,
    read_person,
    write_commit,
    write_person,
)
from pyvcs.objects.commit import Tag
from pyvcs.objects.kind import Kind
from pyvcs.objects.oid import Oid

TAG_SIGNATURE = b"pyvcs-signature"
"""The header of a git tag with our signature."""

RAW_TAG = "git-tag"


def tag_to_ours(raw: bytes, target: Oid, target_kind: Kind, target_sha: Sha) -> Tag:
    """Return our tag for a git tag whose target is imported already."""
    git = read_commit(raw)
    tagger, tagged = read_person(git.first(b"tagger"), git.encoding)
    name = message_of(git.first(b"tag") or b"?", "utf-8").replace("\n", " ").replace("\0", "")
    tag = Tag(
        target=target,
        target_kind=target_kind,
        name=name or "?",
        tagger=tagger,
        tagged=tagged,
        message=message_of(git.message, git.encoding),
        signature=git.first(TAG_SIGNATURE) or b"",
    )
    if _plain_tag(tag, target_sha) != raw:
        tag = replace(tag, extra=((RAW_TAG, raw),))
    return tag


def tag_to_git(tag: Tag, target: Sha) -> bytes:
    """Return the bytes of a git tag for one of ours. `target` is the object that it refers to."""
    raw = dict(tag.extra).get(RAW_TAG)
    if raw is not None and _fits(raw, tag, target):
        return raw
    return _plain_tag(tag, target)


def _fits(raw: bytes, tag: Tag, target: Sha) -> bool:
    """Return whether importing the git tag `raw` gives this tag; see git_hashes.py."""
    if not raw.startswith(f"object {target}\ntype {tag.target_kind.value}\ntag ".encode()):
        return False
    try:
        return tag_to_ours(raw, tag.target, tag.target_kind, target) == tag
    except InvalidObject:
        return False


def _plain_tag(tag: Tag, target: Sha) -> bytes:
    """Return the bytes of a git tag, without regard to the extra fields of ours."""
    headers = [
        (b"object", target.encode()),
        (b"type", tag.target_kind.value.encode()),
        (b"tag", tag.name.encode()),
        (b"tagger", write_person(tag.tagger, tag.tagged)),
    ]
    if tag.signature:
        headers.append((TAG_SIGNATURE, tag.signature))
    return write_commit(headers, tag.message.encode())
