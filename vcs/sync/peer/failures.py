"""Explain why a call to a peer over ssh has failed. Its record keeps only the message."""

from __future__ import annotations

import re

from pyvcs.paths import shell_word
from pyvcs.state.remote import Remote
from pyvcs.sync.transfer.merge_refs import unrelated

_REFUSAL = re.compile(
    r"exited with 127|Permission denied \(|Host key verification failed|authentication failures"
)
"""How a machine that is on fails: its shell finds no pyvcs, or ssh rejects one of the keys."""


def is_refusal(error: str) -> bool:
    """Return whether a call has failed although the machine is on, so that waiting won't help."""
    return _REFUSAL.search(error) is not None


def joining_hint(machine: Remote, error: str) -> str:
    """Return how to join a machine that has started apart, or "" for any other `error`."""
    if error != str(unrelated()):
        return ""
    return (
        f"if it is this folder on another machine, `{join_command(machine)}` joins them;"
        f" if it is another project, run `pyvcs peers remove {shell_word(machine.address)}`"
    )


def join_command(machine: Remote) -> str:
    """Return the command that joins our history with that of `machine`."""
    return f"pyvcs sync --allow-unrelated-histories {shell_word(machine.address)}"
