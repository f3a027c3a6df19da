"""Deletions that the next sync passes on, as a program or a bare repository makes them."""

from pyvcs.operations.branch import delete_branch
from pyvcs.operations.tag import delete_tag
from pyvcs.refs.ref import TAG_PREFIX
from pyvcs.replica import Replica
from support.terminals.terminal import Terminal


def delete_for_everybody(person: Terminal, name: str) -> None:
    """Delete a branch or `tag:NAME` in someone's repository, without sending that yet."""
    with Replica.open(person.folder) as replica:
        if name.startswith(TAG_PREFIX):
            delete_tag(replica, name.removeprefix(TAG_PREFIX), force=True)
        else:
            delete_branch(replica, name, force=True)
