"""Explain how to recover when only one side of a sync has run `pyvcs filter` on its history."""

from pyvcs.errors import FilterMismatch
from pyvcs.paths.tree_paths import shell_word
from pyvcs.replica import Replica
from pyvcs.state.remote import Git, LocalPath, Remote


def explain_mismatch(error: FilterMismatch, replica: Replica, remote: Remote) -> FilterMismatch:
    """Return a more helpful version of the error that only one side has run `pyvcs filter`.

    The new message says which side still has the old history, and the hint says how to fix it.
    """
    if isinstance(remote, Git):  # The import has explained it, with the id of the git commit.
        return error
    if not (error.we_lack or error.they_lack):  # No filter would help.
        return error
    name = remote.name or str(remote)
    # We have no history of our own, so the mismatch is within the remote.
    if not replica.refs.tips and remote.is_storage_now():
        message = f"{name} has both the old and the filtered history"
        hint = "run `pyvcs filter --replace REMOTE` in a repository that has followed the filter"
    elif error.we_lack:
        message = f"{name} was filtered, and this repository still has: {error.we_lack}"
        hint = f"run `pyvcs filter --like {shell_word(name)}` here, which keeps your unsent work"
    else:
        message = f"this repository was filtered, and {name} may still have: {error.they_lack}"
        if remote.is_storage_now():
            hint = f"run `pyvcs filter --replace {shell_word(name)}` here"
        elif isinstance(remote, LocalPath) and replica.address is not None:
            there, here = remote.state_key, replica.address
            hint = (
                "its owner has to run"
                f" `pyvcs -C {shell_word(there)} filter --like {shell_word(here)}`"
            )
        else:
            hint = (
                f"on the machine of {name}, run `pyvcs filter --like ADDRESS` with a filtered"
                " repository; if it reaches none, pipe `pyvcs filter --show` from here into"
                " `pyvcs filter --yes --like -` there"
            )
    explained = FilterMismatch(message, hint=hint)
    explained.we_lack, explained.they_lack = error.we_lack, error.they_lack
    return explained
