"""Decide which of several overlapping attempts of a request counts, in a bucket without a lock.

Idea.        An attempt uploads its commit without moving a branch. Then it tries to create the
             *claim* of the request, a file that names this commit, with a conditional write. Only
             one attempt succeeds, and all of them put that attempt's commit on the branch.
Invariant.   A claim names a commit that is already in the bucket. So nobody has to wait for the
             winner, which may have been killed.
Cost.        Two more writes. The commit of an attempt that loses stays in the bucket, on no branch.
Not handled. A service without conditional writes, on which each attempt wins.
"""

from collections.abc import Sequence

from pyvcs.errors import ConnectionLost
from pyvcs.objects.oid import Oid
from pyvcs.sync.storage.bucket import BucketStorage
from pyvcs.sync.storage.file_codec import StorageFiles
from pyvcs.sync.storage.segment import REQUESTS


def write_claim(
    files: StorageFiles, key: bytes, branch: str, commit: Oid, *, void: Sequence[Oid]
) -> Oid:
    """Claim a request for an uploaded commit, and return the commit that has the claim.

    `void` are the commits of earlier claims that can't count any more. Deleting such a claim could
    hit a new one, so each of them leads to another name.
    """
    subject = " ".join(["request", key.decode(), branch, *map(str, void)])
    name = f"{REQUESTS}/{files.hashed_name(subject.encode())}"
    assert isinstance(files.storage, BucketStorage)
    if files.storage.put_if_absent(name, files.encode(name, commit)):
        return commit
    claimed = files.read(name)  # It may be ours, if a response was lost.
    if claimed is None:
        raise ConnectionLost(f"{name} in {files.name} has just been deleted", hint="try again")
    return Oid(claimed)
