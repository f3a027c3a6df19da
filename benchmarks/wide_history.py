"""Generate a git history with the shape of git's own: wide folders, and many merged topics."""

from __future__ import annotations

import random
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from itertools import accumulate
from pathlib import Path

FOLDERS = {"": 400, "builtin/": 100, "docs/": 400, "tests/": 600}
"""The number of files in each folder."""

START = 1_600_000_000


class _Project:
    """Files that change, and the commands for `git fast-import` that record them."""

    def __init__(self) -> None:
        self.rng = rng = random.Random(1)
        self._words = ["".join(rng.choices("abcdefghijklmnop", k=6)) for _ in range(3000)]
        self._paths = [
            f"{folder}{rng.choice(self._words)}-{number}.txt"
            for folder, files in FOLDERS.items()
            for number in range(files)
        ]
        rng.shuffle(self._paths)
        # A few files get most of the edits, and so they grow.
        self._weights = list(accumulate(1 / (rank + 10) for rank in range(len(self._paths))))
        self._texts = {path: self._lines(rng.randrange(20, 300)) for path in self._paths}
        self.count = 0

    def _lines(self, count: int) -> list[str]:
        return [" ".join(self.rng.choices(self._words, k=6)) + "\n" for _ in range(count)]

    def files(self, paths: Sequence[str] = ()) -> dict[str, bytes]:
        """Return the contents of some files, by default all."""
        return {path: "".join(self._texts[path]).encode() for path in paths or self._paths}

    def edit(self) -> dict[str, bytes]:
        """Change a few files in a few places, and return them. Sometimes, one is new."""
        rng = self.rng
        paths = rng.choices(self._paths, cum_weights=self._weights, k=rng.randint(1, 3))
        for path in paths:
            for _ in range(rng.randint(1, 3)):
                at = rng.randrange(len(self._texts[path]))
                self._texts[path][at : at + rng.randrange(4)] = self._lines(rng.randint(1, 6))
        if rng.random() < 0.08:
            paths.append(f"{rng.choice([*FOLDERS])}{rng.choice(self._words)}-{self.count}.new")
            self._texts[paths[-1]] = self._lines(50)
        return self.files(paths)

    def commit(self, parents: Sequence[int], files: Mapping[str, bytes]) -> Iterator[bytes]:
        """Yield the commands for the next commit. Its mark is the new `count`."""
        self.count += 1
        message = "\n".join(self._lines(2)).encode()
        yield b"commit refs/heads/main\nmark :%d\n" % self.count
        yield b"committer Ada <ada@example.org> %d +0000\n" % (START + self.count)
        yield b"data %d\n%s" % (len(message), message)
        for word, parent in zip((b"from", b"merge"), parents, strict=False):
            yield b"%s :%d\n" % (word, parent)
        for path, content in files.items():
            yield b"M 100644 inline %s\ndata %d\n%s\n" % (path.encode(), len(content), content)


def _commands(commits: int) -> Iterator[bytes]:
    """Yield topics of 1 to 5 commits. Each begins at one of the last 50 merges, and is merged."""
    project = _Project()
    yield from project.commit([], project.files())
    merges = [project.count]
    while project.count < commits:
        tip = project.rng.choice(merges[-50:])
        changed: dict[str, bytes] = {}
        for _ in range(project.rng.randint(1, 5)):
            files = project.edit()
            yield from project.commit([tip], files)
            tip, changed = project.count, changed | files
        yield from project.commit([merges[-1], tip], changed)
        merges.append(project.count)


def write_wide_history(folder: Path, commits: int) -> None:
    """Create a bare git repository with about this many commits, a quarter of them merges."""
    subprocess.run(["git", "init", "-q", "--bare", "-b", "main", folder], check=True)
    stream = b"".join(_commands(commits))
    subprocess.run(["git", "-C", folder, "fast-import", "--quiet"], input=stream, check=True)
    subprocess.run(["git", "-C", folder, "repack", "-a", "-d", "-f", "-q"], check=True)
