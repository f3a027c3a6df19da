"""Check the signature of one commit, whether pyvcs or git has signed it."""

from __future__ import annotations

from enum import Enum

from pyvcs.git.git_commits import RAW, signed_bytes
from pyvcs.git.git_hashes import git_id_lookup
from pyvcs.git.git_objects import object_hash, read_commit, write_commit
from pyvcs.objects.commit import Commit
from pyvcs.objects.oid import Oid
from pyvcs.replica import Replica
from pyvcs.state.ssh_signature import BEGIN, AllowedSigners


class Signed(Enum):
    """The result of a check. The values are those of git's `%G?`."""

    GOOD = "G"
    BAD = "B"
    UNKNOWN_KEY = "U"
    UNCHECKED = "E"
    NO = "N"


class Signatures:
    """Checks signatures against the allowed signers. Raises InvalidConfig if there are none."""

    def __init__(self, replica: Replica) -> None:
        self._store = replica.store
        self._signers = AllowedSigners(replica.config, replica.root or replica.directory)
        self._git_id = git_id_lookup(replica)

    def of(self, oid: Oid) -> Signed:
        """Return whether a key of the committer has signed a commit. This starts one process."""
        commit = self._store.commit(oid)
        content, signature = self._content_and_signature(oid, commit)
        if not signature or commit.committer is None:
            return Signed.NO
        if not signature.startswith(BEGIN):
            return Signed.UNCHECKED
        try:
            if not self._signers.lists_key_of(signature):
                return Signed.UNKNOWN_KEY
        except ValueError:
            return Signed.UNCHECKED
        is_good = self._signers.verify(content, signature, commit.committer.email)
        return Signed.GOOD if is_good else Signed.BAD

    def _content_and_signature(self, oid: Oid, commit: Commit) -> tuple[bytes, bytes]:
        raw = dict(commit.extra).get(RAW)
        if commit.signature or raw is None:
            return signed_bytes(commit), commit.signature
        git = read_commit(raw)
        *headers, (last_key, signature) = git.headers
        # A moved header would make a twin. And anyone can put a signed original on other files.
        is_as_git_writes = last_key == b"gpgsig" and write_commit(git.headers, git.message) == raw
        if not is_as_git_writes or self._git_id(oid) != object_hash("commit", len(raw), [raw]):
            return b"", b""
        return write_commit(headers, git.message), signature
