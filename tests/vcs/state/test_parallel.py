"""Two processes return what one returns, also when the child fails."""

from __future__ import annotations

import select
import subprocess
import sys

import pytest
from cores import CORES

from pyvcs.state.parallel import in_two_processes

two_cores = pytest.mark.skipif(CORES < 2, reason="there is no second core to work on")

START = """
import _thread, os, signal, threading
from pyvcs.state.parallel import in_two_processes
HERE = os.getpid()
def no_child_is_left():
    try:
        return os.waitpid(-1, os.WNOHANG) is None
    except ChildProcessError:
        return True
"""


def check(code: str) -> None:
    """Run assertions as a program of its own: the one that runs the tests has threads."""
    subprocess.run([sys.executable, "-c", START + code], check=True, timeout=60)


def test_without_permission_all_is_done_here() -> None:
    assert in_two_processes(sum, [1, 2, 3, 4], may_fork=False) == [10]


@two_cores
@pytest.mark.parametrize("count", [2, 7, 10_000])
def test_each_process_does_one_half(count: int) -> None:
    check(
        f"things = [*range({count})]\n"
        "work = lambda things: (os.getpid(), [*things])\n"
        "here, there = in_two_processes(work, things, may_fork=True)\n"
        "assert here[0] == HERE != there[0] and len(here[1]) == len(things) // 2\n"
        "assert here[1] + there[1] == things\n"
        "assert no_child_is_left()"
    )


@two_cores
def test_an_answer_may_be_larger_than_a_pipe() -> None:
    check(
        "work = lambda things: b'x' * (1_000_000 * len([*things]))\n"
        "assert [*map(len, in_two_processes(work, [1] * 6, may_fork=True))] == [3_000_000] * 2"
    )


@two_cores
@pytest.mark.parametrize("ending", ["1 / 0", "os._exit(3)", "os.kill(os.getpid(), signal.SIGKILL)"])
def test_the_half_of_a_child_that_fails_is_done_here(ending: str) -> None:
    check(
        "def work(things):\n"
        "    found = 0\n"
        "    for thing in things:\n"
        "        found += thing\n"
        f"        if os.getpid() != HERE and thing > 6: {ending}\n"
        "    return found\n"
        "assert in_two_processes(work, [*range(9)], may_fork=True) == [6, 30]\n"
        "assert no_child_is_left()"
    )


@two_cores
def test_an_error_here_is_raised_and_ends_the_child() -> None:
    check(
        "def work(things):\n"
        "    if os.getpid() == HERE: raise KeyError('mine')\n"
        "    signal.pause()\n"
        "try:\n"
        "    in_two_processes(work, [1, 2], may_fork=True)\n"
        "except KeyError:\n"
        "    assert no_child_is_left()\n"
        "else:\n"
        "    raise AssertionError"
    )


@two_cores
def test_a_program_that_ignores_its_children_gets_the_same() -> None:
    check(
        "signal.signal(signal.SIGCHLD, signal.SIG_IGN)\n"
        "assert sum(in_two_processes(sum, [*range(9)], may_fork=True)) == 36"
    )


@pytest.mark.parametrize(
    "start", ["threading.Thread(target=wait).start()", "_thread.start_new_thread(wait, ())"]
)
def test_a_process_with_threads_is_not_forked(start: str) -> None:
    check(
        "begun, done = threading.Event(), threading.Event()\n"
        "def wait():\n"
        "    begun.set()\n"
        "    done.wait()\n"
        f"{start}\n"
        "begun.wait()\n"
        "found = in_two_processes(lambda things: os.getpid(), [1, 2], may_fork=True)\n"
        "done.set()\n"
        "assert found == [HERE]"
    )


@two_cores
def test_a_child_ends_when_its_parent_is_killed() -> None:
    code = (
        "def work(things):\n"
        "    if os.getpid() == HERE: signal.pause()\n"
        "    next(things)\n"
        "    os.write(1, b'begun')\n"
        "    while os.getppid() == HERE: os.sched_yield()\n"
        "    os.write(1, b'%d more' % len([*things]))\n"
        "in_two_processes(work, range(9), may_fork=True)"
    )
    command = [sys.executable, "-c", START + code]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        assert process.stdout is not None
        assert process.stdout.read(5) == b"begun"
        process.kill()
        ended, _, _ = select.select([process.stdout], [], [], 60)
        assert ended  # the child has it open, too
        assert process.stdout.read() == b""
