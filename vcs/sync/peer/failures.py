"""Explain why a call to a peer over ssh has failed. Its record keeps only the message."""

import re

from pyvcs.paths.tree_paths import shell_word
from pyvcs.state.remote import Remote
from pyvcs.sync.transfer.merge_refs import unrelated

_REFUSED_LOGIN = re.compile(r"Permission denied \(|Too many authentication failures")
"""What ssh says if the host accepts none of our keys."""

_OTHER_REFUSAL = re.compile(r"Host key verification failed|exited with 127")
"""What ssh says if it distrusts the host, and how a shell exits if it finds no pyvcs."""


def is_refused_login(error: str) -> bool:
    """Return whether a host has refused our keys. It may ban us if that happens often."""
    return _REFUSED_LOGIN.search(error) is not None


def is_refusal(error: str) -> bool:
    """Return whether a call has failed although the machine is on, so that waiting won't help."""
    return is_refused_login(error) or _OTHER_REFUSAL.search(error) is not None


def is_out_of_reach(error: str) -> bool:
    """Return whether ssh has found nobody to talk to, as with a laptop that takes no calls."""
    return not is_refusal(error) and ("exited with 255" in error or "said nothing for" in error)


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
