"""The exit code of commands that write stored files, if some of these were erased."""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps

from pyvcs.cli.exit_codes import INCOMPLETE
from pyvcs.cli.session import Session
from pyvcs.queries.placeholders import find_placeholders


def reports_placeholders(command: Callable[..., int | None]) -> Callable[..., int | None]:
    """Make a command exit with 1 if it leaves new placeholders. The checkout has named them.

    To refuse instead would put a whole commit out of reach because of one erased file.
    """

    @wraps(command)
    def run(session: Session, /, **options: object) -> int | None:
        before = find_placeholders(session.replica)
        code = command(session, **options)
        if not code and set(find_placeholders(session.replica)).difference(before):
            return INCOMPLETE
        return code

    return run
