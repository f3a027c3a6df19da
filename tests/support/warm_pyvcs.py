"""Start servers, watchers and ssh peers by a fork, which saves the time of their imports.

`warm_pyvcs()` returns a command that stands in for `python -m pyvcs`. Its process hands its words,
folder, environment and streams to a fork, passes signals on, and ends with the fork's exit code.

The fork has another id, parent and process group, and has imported much. So tests of imports,
limits, terminals, namespaces, SIGSTOP or leftover processes need a real `python -m pyvcs`.
"""

import atexit
import gc
import marshal
import os
import signal
import socket
import sys
from contextlib import ExitStack, suppress
from functools import cache
from select import select

_UNTIL_EXIT = ExitStack()

_PRELOADED = (
    "anyio._backends._asyncio",
    "encodings.idna",
    "pyvcs.cli.commands.serve",
    "pyvcs.cli.commands.ui",
    "pyvcs.cli.commands.watch",
    "pyvcs.cli.main",
    "pyvcs.cli.reports.service_log",
    "pyvcs.cli.root",
    "pyvcs.ext.server.app",
    "pyvcs.ext.server.plain_http",
    "pyvcs.ext.server.repositories",
    "pyvcs.ext.server.run",
    "pyvcs.ext.server.serve",
    "pyvcs.ext.watch.watcher",
    "pyvcs.history.repacker",
    "pyvcs.sync.peer.client",
    "pyvcs.sync.peer.server",
    "pyvcs.worktree.update.updater",
    "tomlkit",
    "uvicorn.lifespan.off",
    "uvicorn.loops.asyncio",
    "uvicorn.loops.auto",
    "uvicorn.protocols.http.auto",
)


@cache
def warm_pyvcs() -> tuple[str, ...]:
    """Return the command, after starting the process that forks. That ends with this one."""
    if sys.platform != "linux":
        return sys.executable, "-m", "pyvcs"
    import subprocess  # A stand-in needs neither, and must start fast.
    from tempfile import TemporaryDirectory

    address = os.path.join(_UNTIL_EXIT.enter_context(TemporaryDirectory()), "socket")
    with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as listener:
        listener.bind(address)
        listener.listen()
        command = [sys.executable, "-P", __file__]
        forker = subprocess.Popen(command, cwd="/", stdin=subprocess.PIPE, stdout=listener)
    _UNTIL_EXIT.enter_context(forker)  # It ends when its input closes.
    atexit.register(_UNTIL_EXIT.close)
    return sys.executable, "-I", "-S", __file__, address


def _stand_in(address: str, *words: str) -> None:
    """Let a fork run the command, and behave as if this process did."""
    with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as line:
        line.connect(address)
        request = marshal.dumps((words, os.getcwd(), dict(os.environ), os.umask(0)))
        socket.send_fds(line, [request], range(3))
        fork = int(line.recv(20))

        def pass_on(number: int, _frame: object) -> None:
            with suppress(ProcessLookupError):
                os.kill(fork, number)

        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, pass_on)
        os._exit(int(line.recv(20)))


def _fork_for_each_command() -> socket.socket:
    """Import pyvcs, and wait for commands. Return only in a fork, with the line to its stand-in."""
    for name in _PRELOADED:
        __import__(name)
    gc.freeze()
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    with socket.socket(fileno=os.dup(1)) as listener:
        while select([sys.stdin, listener], [], [])[0] == [listener]:
            line, _ = listener.accept()
            if os.fork() == 0:
                signal.signal(signal.SIGCHLD, signal.SIG_DFL)
                return line
            line.close()
    sys.exit()


def _supervise(line: socket.socket) -> None:
    """Run the command of a stand-in in a child, and tell the stand-in its id and its exit code."""
    import fcntl  # Windows lacks it.

    request, streams, *_ = socket.recv_fds(line, 2**20, 3)
    child = os.fork()
    if child == 0:
        line.close()
        _run(streams, *marshal.loads(request))
    for stream in streams:
        os.close(stream)
    # If a test kills the stand-in, the line closes, and the kernel kills the child.
    fcntl.fcntl(line, fcntl.F_SETOWN, child)
    fcntl.fcntl(line, fcntl.F_SETSIG, signal.SIGKILL)
    fcntl.fcntl(line, fcntl.F_SETFL, os.O_ASYNC)
    with suppress(BrokenPipeError):
        line.send(b"%d" % child)
        line.send(b"%d" % os.waitstatus_to_exitcode(os.wait()[1]))
    os._exit(0)


def _run(streams: list[int], words: list[str], folder: str, environ: dict, umask: int) -> None:
    """Run pyvcs in the situation of its stand-in."""
    from pyvcs.cli.main import main

    for number, stream in enumerate(streams):
        os.dup2(stream, number)
        os.close(stream)
    sys.stdin = open(0, closefd=False)  # noqa: SIM115
    sys.stdout = open(1, "w", closefd=False)  # noqa: SIM115
    sys.stderr = open(2, "w", 1, errors="backslashreplace", closefd=False)  # noqa: SIM115
    os.chdir(folder)
    os.umask(umask)
    os.environ.clear()
    os.environ.update(environ)
    signal.signal(signal.SIGINT, signal.default_int_handler)
    main(words)


if __name__ == "__main__":
    if sys.argv[1:]:
        _stand_in(*sys.argv[1:])
    else:
        _supervise(_fork_for_each_command())
