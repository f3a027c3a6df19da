"""Recognize the address of our own folder in a list that all machines share."""

import os
from contextlib import suppress

from pyvcs.errors import Usage
from pyvcs.replica import Replica
from pyvcs.state.location import is_same_location
from pyvcs.state.machine import machine_name
from pyvcs.state.remote import Ssh
from pyvcs.sync.peer.transports.pipe import SshUrl


def is_this_folder(replica: Replica, machine: Ssh) -> bool:
    """Return whether an address names this host and this folder. It connects nowhere."""
    with suppress(Usage):  # A peer can list any text.
        return is_this_host(replica, machine) and is_this_path(replica, machine)
    return False


def is_this_host(replica: Replica, machine: Ssh) -> bool:
    """Return whether the host is called like this machine. Raises Usage for a bad address."""
    host = SshUrl.parse(machine.url).host.partition(".")[0]
    return host.lower() == machine_name(replica.config).lower()


def is_this_path(replica: Replica, machine: Ssh) -> bool:
    """Return whether the path would lead to our folder, if the host were this machine."""
    path = SshUrl.parse(machine.url).path.removeprefix("/~/")
    return is_same_location(os.path.join(os.path.expanduser("~"), path), replica.root or "")
