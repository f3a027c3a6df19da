"""Send errors to the other side: a Failure message contains the name and text of an error."""

from __future__ import annotations

from pyvcs import errors
from pyvcs.errors import PyvcsError, RemoteProtocolError
from pyvcs.sync.protocol.messages import Failure

_KINDS: dict[str, type[PyvcsError]] = {
    kind.__name__: kind
    for kind in (
        errors.NotFound,
        errors.Ambiguous,
        errors.InvalidObject,
        errors.Corrupt,
        errors.NotARepository,
        errors.UnsupportedFormat,
        errors.Refused,
        errors.Locked,
        errors.StaleRefs,
        errors.Usage,
        errors.RemoteProtocolError,
    )
}

_SYSTEM_HINT = "check permissions and disk space there; `sync(push=False)` only reads"
_HINTS = {"Corrupt": "run `pyvcs fsck` there", "NotARepository": "is the address right?"}
"""Instead of hints for commands, which would run in the wrong repository."""


def failure_of(error: PyvcsError | OSError) -> Failure:
    """Return the message for an error. For a system error it has only the text, not the path."""
    if isinstance(error, OSError):
        return Failure("System", error.strerror or type(error).__name__, _SYSTEM_HINT)
    kind = next((each.__name__ for each in type(error).__mro__ if each.__name__ in _KINDS), "")
    return Failure(kind, error.message, _HINTS.get(kind, error.hint))


def error_of(failure: Failure, address: str) -> PyvcsError:
    """Convert an error message of the peer at `address` to an exception.

    It is one line, so it can't fake lines of ours.
    """
    kind = _KINDS.get(failure.kind, RemoteProtocolError)
    message, hint = (" ".join(text.split()) for text in (failure.message, failure.hint))
    return kind(f"{address} says: {message}", hint=hint)
