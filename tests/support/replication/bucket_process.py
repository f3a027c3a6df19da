"""A replica as a process of its own, which commits and syncs with a bucket again and again.

Usage: python bucket_process.py ADDRESS NAME ROUNDS. It prints a line for each round. Then it waits
for a line of input, syncs once more, and prints its tip, its number of files, and what fsck found.
"""

from __future__ import annotations

import sys

from pyvcs.errors import ConnectionLost, StaleRefs
from pyvcs.objects.commit import Identity
from pyvcs.operations.fsck import check
from pyvcs.repository import Repository


def tell(*words: object) -> None:
    sys.stdout.write(" ".join(map(str, words)) + "\n")
    sys.stdout.flush()


def sync(replica: Repository, address: str) -> None:
    """Sync, and try again as often as the error says so."""
    while True:
        try:
            replica.sync(address)
        except (ConnectionLost, StaleRefs) as error:
            sys.stderr.write(f"{error.message}\n")
        else:
            return


def main(address: str, name: str, rounds: int) -> None:
    replica = Repository.in_memory()
    sync(replica, address)
    for number in range(rounds):
        author = Identity(name, f"{name}@example.org")
        replica.commit(f"{name} {number}", changes={f"{name}/{number}": b"1"}, author=author)
        sync(replica, address)
        tell("round", number)
    sys.stdin.readline()
    sync(replica, address)
    tell(replica.tip(), len(replica.files()), len(check(replica._replica).problems))


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2], int(sys.argv[3]))
