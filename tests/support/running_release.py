"""Run many commands of an earlier release in one process, which imports it only once.

That suits the steps that prepare a test. The step that a test is about should use `run_process`.
"""

import os
import pickle
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from support.project_files import ROOT
from support.terminals.terminal import Done, Terminal


class RunningRelease:
    """A process that has imported the release in `folder`, and waits for commands."""

    def __init__(self, folder: Path, process: subprocess.Popen[bytes]) -> None:
        self.folder = folder
        self._process = process

    def run(self, terminal: Terminal, *arguments: str, check: bool = True) -> Done:
        """Do what `terminal.run` does, but with this release."""
        requests, answers = self._process.stdin, self._process.stdout
        assert requests is not None
        assert answers is not None
        pickle.dump((terminal, arguments), requests)
        requests.flush()
        done: Done = pickle.load(answers)
        assert not check or done.code == 0, done
        return done


@contextmanager
def running_release(folder: Path) -> Iterator[RunningRelease]:
    """Start the release that `unpack_release` has put into a folder."""
    environ = os.environ | {"PYTHONPATH": f"{folder}{os.pathsep}{ROOT / 'tests'}"}
    environ.pop("PYTHONDONTWRITEBYTECODE", None)  # or else `run_process` compiles it again
    command = [sys.executable, "-P", __file__]
    with subprocess.Popen(
        command, env=environ, stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as process:
        yield RunningRelease(folder, process)


def _answer_commands() -> None:
    """Run commands until stdin ends. The programs that they start get other streams."""
    with open(os.dup(0), "rb") as requests, open(os.dup(1), "wb") as answers:
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        os.dup2(2, 1)
        while requests.peek(1):
            terminal, arguments = pickle.load(requests)
            pickle.dump(terminal.run(*arguments, check=False), answers)
            answers.flush()


if __name__ == "__main__":
    _answer_commands()
