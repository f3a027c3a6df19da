"""The one error for the formats that pyvcs no longer reads."""

from __future__ import annotations

from pyvcs.errors import UnsupportedFormat


def retired_format(
    what: str,
    *,
    hint: str = "check out the files with pyvcs 0.3.0, and commit them to a new repository",
) -> UnsupportedFormat:
    """Return the error for data that only pyvcs 0.2.0 wrote.

    It is not Corrupt, because a repair would then discard data that is intact.
    """
    return UnsupportedFormat(f"cannot read {what}: only pyvcs 0.2.0 wrote this format", hint=hint)
