"""A program with many open files can sync through pipes."""

import os
from contextlib import ExitStack

import pytest

from pyvcs.sync.peer.transports.pipe import PipeTransport


@pytest.mark.posix
def test_a_pipe_may_have_a_descriptor_above_1023() -> None:
    import resource

    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    with ExitStack() as stack:
        resource.setrlimit(resource.RLIMIT_NOFILE, (max(soft, 2048), hard))
        stack.callback(resource.setrlimit, resource.RLIMIT_NOFILE, (soft, hard))
        for _ in range(1024):
            stack.callback(os.close, os.open(os.devnull, os.O_RDONLY))
        with PipeTransport(["cat"], "echo") as transport:
            assert next(transport.exchange([b"hello"])) == b"hello"
