"""The label of a side that is in no commit: an uncommitted edit, or a stash."""

from __future__ import annotations

from pyvcs.errors import IdentityUnknown
from pyvcs.merge.conflicts.labels import format_label
from pyvcs.replica import Replica
from pyvcs.state.config import machine_name


def uncommitted_label(replica: Replica) -> str:
    """Return the label for this replica's edits. Others see it once the conflict is committed."""
    try:
        name = replica.identity().name
    except IdentityUnknown:
        name = "somebody"
    if machine := machine_name(replica.config):
        name += f" on {machine}"
    return format_label(name, replica.timestamp().seconds, _source(replica))


def is_uncommitted(label: str) -> bool:
    """Return whether a side with this label was an uncommitted edit, on any replica."""
    return "(uncommitted in " in label


def is_own_edit(replica: Replica, label: str) -> bool:
    """Return whether a side with this label was an uncommitted edit of this replica."""
    return label.endswith(f"({_source(replica)})")


def _source(replica: Replica) -> str:
    return f"uncommitted in {str(replica.id)[:8]}"
