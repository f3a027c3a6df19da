"""Build the standard input of the pre-push hook, in the same format as git."""

from collections.abc import Callable

from pyvcs.objects.oid import OID_BYTES, Oid
from pyvcs.refs.names import HEADS, TAGS
from pyvcs.refs.ref import Ref, Refs

type PrePush = Callable[[str], None]
"""Runs the pre-push hook with the text from `hook_input`. It raises Refused to cancel the push."""

_NO_COMMIT = Oid(bytes(OID_BYTES))


def hook_input(*, ours: Refs, theirs: Refs) -> str:
    """Return the standard input for the pre-push hook, in the same format as git.

    There is a line `LOCAL_REF LOCAL_ID REMOTE_REF REMOTE_ID` for each ref that the push would
    change. A ref that doesn't exist has an id of zeros. For a deletion, LOCAL_REF is `(delete)`.
    """
    changes = [
        *((HEADS + name, ref, theirs.branch(name)) for name, ref in ours.branches.items()),
        *((HEADS + name, ref, theirs.pushed_branch(name)) for name, ref in ours.pushed.items()),
        *((TAGS + name, ref, theirs.tag(name)) for name, ref in ours.tags.items()),
    ]
    lines = []
    for name, new, old in changes:
        if new != Ref() and new.oids != old.oids:
            source = name if new.heads else "(delete)"
            lines += [f"{source} {oid} {name} {_ids(old)[0]}\n" for oid in _ids(new)]
    return "".join(lines)


def _ids(ref: Ref) -> tuple[Oid, ...]:
    """Return the object ids that a ref points to, or an id of zeros if it doesn't exist.

    There are several if two repositories have set the same tag to different commits.
    """
    return (ref.tip,) if ref.tip else ref.oids or (_NO_COMMIT,)
