"""Help to start real object storage services, and to test beside them."""

import logging
import os
import signal
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager
from typing import IO

from pyvcs.errors import ConnectionLost
from support.waiting import wait_until

KEYS = {"AWS_ACCESS_KEY_ID": "pyvcs-test", "AWS_SECRET_ACCESS_KEY": "not-a-secret"}

PATIENCE_SECONDS = 300.0
"""A busy machine may need so long for a single step."""

WITH_PARENT = ("setpriv", "--pdeathsig", "KILL")
"""Put before a command, this kills its process when the one that started it ends."""


def new_prefix() -> str:
    """Return the address of a new prefix in the service that PYVCS_TEST_STORAGE names."""
    location, _, query = os.environ["PYVCS_TEST_STORAGE"].partition("?")
    return f"{location}/{os.urandom(8).hex()}?{query}"


def retry[T](start: Callable[[], T]) -> T:
    """Repeat a step that opens the bucket. It gives up within seconds if the service is busy."""
    results: list[T] = []

    def has_succeeded() -> bool:
        try:
            results.append(start())
        except (ConnectionLost, AssertionError) as error:  # `Server` asserts that it has started.
            logging.getLogger(__name__).warning("%s", error)
        return bool(results)

    wait_until(has_succeeded, "the bucket opens", patience=PATIENCE_SECONDS)
    return results[0]


def start_daemon(command: Sequence[str], out: IO[bytes]) -> subprocess.Popen[bytes]:
    """Start a process that is killed with this one, however this one ends."""
    return subprocess.Popen([*WITH_PARENT, *command], stdout=out, stderr=out)


def run_beside(
    service: Callable[[], AbstractContextManager[str]], credentials: Mapping[str, str]
) -> None:
    """Run the command in `sys.argv` beside a service, and exit with its exit code.

    PYVCS_TEST_STORAGE has the address that the service yields.
    """
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("ended by a signal"))
    with service() as address:
        environ = {**os.environ, **credentials, "PYVCS_TEST_STORAGE": address}
        sys.exit(subprocess.run(sys.argv[1:], check=False, env=environ).returncode)
