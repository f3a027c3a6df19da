"""Remember which addresses are encrypted, and with which key.

The host controls every file of a storage, also the one that says whether it is encrypted. So a
replica trusts that file only at first use, as ssh does with the key of a host.
"""

from __future__ import annotations

import os
import re

from blake3 import blake3

from pyvcs.operations.remotes import address_of, remotes
from pyvcs.replica import Replica
from pyvcs.state.config import Setting
from pyvcs.state.location import is_bucket, is_same_place
from pyvcs.sync.segments.files import HASH, KnownEncryption, StorageFiles
from pyvcs.sync.segments.segment import SEGMENTS

_STORAGE_ID = re.compile(f"({HASH})?")
"""The id of a storage. It is empty in format 2."""


def key_for(replica: Replica | None, address: str) -> str | None:
    """Return the key for an address: that of the remote there, else PYVCS_KEY, else None."""
    if replica is None:
        return os.environ.get("PYVCS_KEY") or None
    for setting in _key_settings(replica, address):
        key = replica.config.get(setting)
        if key is not None:
            return str(key)
    return replica.environ.get("PYVCS_KEY") or None


def known_encryption(replica: Replica, address: str) -> KnownEncryption | None:
    """Return what the settings say about an address, or None if it was never encrypted."""
    settings = dict(replica.config.items())
    records = [name for name in _id_settings(address) if name in settings]
    if not records:
        return None
    keys = [name for name in _key_settings(replica, address) if name in settings]
    forget_command = " && ".join(f"pyvcs config --unset {name}" for name in records + keys)
    recorded = str(settings[records[0]])
    # For a storage that was still empty, the record is `true`.
    storage_id = recorded if _STORAGE_ID.fullmatch(recorded) else None
    return KnownEncryption(storage_id, forget_command)


def check_never_encrypted(replica: Replica, address: str) -> None:
    """Raise RemoteMismatch if an address was encrypted, or if its remote has a key."""
    known = known_encryption(replica, address)
    if known is not None:
        raise known.mismatch_error(address)
    for setting in _key_settings(replica, address):
        if replica.config.get(setting) is not None:
            raise KnownEncryption(None, f"pyvcs config --unset {setting}").mismatch_error(address)


def remember_encryption(replica: Replica, address: str, files: StorageFiles) -> None:
    """Store the id of an encrypted storage in the settings, and its key with the remotes there.

    This makes no request once they are stored. A wrong key raises Refused, and is not stored.
    """
    key = key_for(replica, address)
    has_settings = replica.directory is not None and replica.is_trusted
    if key is None or files.storage_id is None or not has_settings:
        return
    config = replica.config
    new_keys = [name for name in _key_settings(replica, address) if config.get(name) is None]
    new_ids = [name for name in _id_settings(address) if config.get(name) != files.storage_id]
    is_stored = not new_keys and not new_ids
    if is_stored or not files.check_format():
        return
    # The id of an empty storage may still change, because two machines may be creating it.
    record: Setting = files.storage_id if files.storage.list(SEGMENTS) else True
    for name in new_ids:
        if config.get(name) != record:
            config.set(name, record)
    for name in new_keys:
        config.set(name, key.strip())


def _key_settings(replica: Replica, address: str) -> list[str]:
    return [
        f"remote.{remote.name}.key"
        for remote in remotes(replica)
        if is_same_place(address, address_of(replica, remote.name))
    ]


def _id_settings(address: str) -> list[str]:
    """Return the names of the settings for an address.

    A path counts both as it is written and as it resolves, because the host can make it a symlink.
    The written one comes first: the host can't choose it.
    """
    if is_bucket(address):
        prefix, _, options = address.partition("?")
        spellings = [f"{prefix.rstrip('/')}?{options}"]
    else:
        paths = (os.path.abspath(address), os.path.realpath(address))
        spellings = list(dict.fromkeys(os.path.normcase(path) for path in paths))
    return [f"encrypted.{blake3(os.fsencode(place)).hexdigest(8)}" for place in spellings]
