"""Check who signed a commit or a tag. `operations/new_commit.py` signs them."""

from __future__ import annotations

import os
from dataclasses import dataclass, replace
from typing import Literal

from pyvcs.errors import InvalidConfig, Refused, RevisionUnknown
from pyvcs.objects import codec
from pyvcs.objects.commit import Commit, Identity, Tag
from pyvcs.objects.kind import Kind
from pyvcs.queries.revision import Revision, resolve_commit
from pyvcs.replica import Replica
from pyvcs.state.ssh_keygen import NAMESPACE, is_allowed, signing_key

SIGNERS_KEY = "sign.allowedSigners"


@dataclass(frozen=True, slots=True)
class Signature:
    """The result of checking a signature. Only the `status` "good" proves who signed.

    "untrusted": the signature fits, but sign.allowedSigners doesn't allow its key for `signer`, the
    e-mail address of the committer or tagger. "bad": it doesn't fit. "none": there is no signature.
    `key` is the fingerprint, and `message` says all this for people.
    """

    status: Literal["good", "untrusted", "bad", "none"]
    message: str
    signer: str | None = None
    key: str | None = None


def verify_commit(replica: Replica, revision: Revision = "HEAD") -> Signature:
    """Check the signature of a commit against the setting sign.allowedSigners, as it is now.

    Raises InvalidConfig if that file is missing, and Refused if ssh-keygen can't be run.

    >>> repository.verify_commit(first).status
    'none'
    """
    commit = replica.store.commit(resolve_commit(replica, revision))
    if commit.committer is None or (commit.is_automatic and not commit.signature):
        return Signature("none", "no signature: an automatic merge")
    return verify_signature(replica, commit, commit.committer)


def verify_tag(replica: Replica, name: str) -> Signature:
    """Check the signature of a tag, as `verify_commit` does. It must have been made for this name.

    Raises RevisionUnknown if there is no such tag, and Refused if it has several heads.

    >>> _ = repository.tag("v1", message="first release")
    >>> repository.verify_tag("v1").message
    'no signature'
    """
    heads = replica.refs.tag(name).oids
    if not heads:
        raise RevisionUnknown(f"there is no tag {name!r}", hint="`pyvcs tag` lists them")
    if len(heads) > 1:
        raise Refused(
            f"the tag {name!r} was set on several replicas at the same time",
            hint=f"`tag('{name}', COMMIT, force=True)` replaces it, on all replicas",
        )
    if replica.store.kind(heads[0]) is not Kind.TAG:
        return Signature("none", "no signature: a tag without a message can't have one")
    tag = replica.store.tag(heads[0])
    if tag.signature and tag.name != name:
        return Signature("bad", f"BAD signature: it was made for the tag {tag.name}")
    return verify_signature(replica, tag, tag.tagger)


def verify_signature(
    replica: Replica, value: Commit | Tag, signer: Identity, setting: str = SIGNERS_KEY
) -> Signature:
    """Check the signature of an object against the file of keys that a `setting` names."""
    if not value.signature:
        is_of_git = any(key.startswith("git") for key, _ in value.extra)
        return Signature("none", "no signature" + " of pyvcs: it came from git" * is_of_git)
    payload, email = codec.encode(replace(value, signature=b"")), signer.email
    key = signing_key(payload, value.signature)
    if key is None:
        return Signature("bad", "BAD signature: it was changed, or is for other content")
    file = replica.configured_file(setting)
    if file is None:
        why = f"{setting} is not set"
    elif not os.path.isfile(file) or not os.access(file, os.R_OK):
        raise InvalidConfig(
            f"{setting} is {file}, which can't be read",
            hint="create it, with a line for each signer: EMAIL PUBLIC-KEY",
        )
    elif is_allowed(payload, value.signature, email=email, signers_file=file):
        return Signature("good", f"good signature by {email} with key {key}", email, key)
    else:
        why = (
            f"{file} doesn't allow it for {email}; a line must not have expired, and its"
            f" namespaces, if any, must include {NAMESPACE}"
        )
    return Signature("untrusted", f"UNTRUSTED signature with key {key}: {why}", email, key)
