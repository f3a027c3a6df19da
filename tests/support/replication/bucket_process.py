"""A writer as a process of its own, which adds files to a bucket until it is killed.

Usage: python bucket_process.py ADDRESS NAME KIND. The kind `replica` commits and syncs; `server`
opens the repository in the bucket. It prints the path of each file that the bucket has confirmed.
"""

import os
import sys
import time
from collections.abc import Callable
from functools import partial
from itertools import count

from pyvcs import Repository
from pyvcs.errors import ConnectionLost
from pyvcs.find_replica import find_replica
from pyvcs.identity import Identity
from pyvcs.replica import Replica
from pyvcs.sync.sync import sync


def retried[T](work: Callable[[], T]) -> T:
    """Try again as often as the error says so."""
    while True:
        try:
            return work()
        except ConnectionLost as error:
            sys.stderr.write(f"{error.message}\n")
            time.sleep(0.5)  # During an outage, calls fail at once, so this loop would spin.


def main(address: str, name: str, kind: str) -> None:
    is_server = kind == "server"
    writer = retried(partial(find_replica, address)) if is_server else Replica.in_memory()
    publish: Callable[[], object] = (lambda: None) if is_server else partial(sync, writer, address)
    retried(publish)
    paths = (f"{name}/{number}" for number in count())

    def commit() -> str:
        path = next(paths)  # a new one for each attempt, because a failed one may have arrived
        content = os.urandom(100_000 if path.endswith("2") else 10)  # some need a pack
        Repository(writer).save({path: content}, path, author=Identity(name, ""))
        return path

    while True:
        path = retried(commit)
        retried(publish)
        os.write(sys.stdout.fileno(), f"{path}\n".encode())


if __name__ == "__main__":
    main(*sys.argv[1:])
