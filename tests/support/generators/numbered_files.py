"""Random trees with so few names that they collide, and with files that can be traced.

Every line of a file has its number, and every edit writes a word that occurs nowhere else. So a
search through the result tells what was lost, without a model of the merge.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import count
from random import Random

from pyvcs.objects.kind import Mode

NAMES = ("a", "b", "c", "A", "d", "e", "a/x", "d/x", "d/y", "e/x", "e/y", "D/x", "d/x/z")

HOSTILE_NAMES = (
    *("a", "A", "b", "a/x", "A/x", "a.conflict", "A.conflict", "a.conflict/x"),
    *("a.0123456789.conflict", "a (conflict 0123456789)", "a (aside 0123456789)"),
)
"""Names that a merge may want for its own files."""


@dataclass(frozen=True)
class NumberedFile:
    """A file whose `kind` is text, binary or symlink. `words` are its edits, by line."""

    number: int
    kind: str
    words: dict[int, str]

    @property
    def tag(self) -> str:
        """What all versions of this file contain, and no other file does."""
        return f"<{self.number}>"

    @property
    def mode(self) -> Mode:
        return Mode.SYMLINK if self.kind == "symlink" else Mode.FILE

    @property
    def content(self) -> str:
        if self.kind == "symlink":
            return self.tag + "".join(self.words.values())
        filler = Random(self.number)
        text = "".join(
            f"{self.tag} {filler.getrandbits(96):x} {self.words.get(line, '')}\n"
            for line in range(12)
        )
        return "\0" + text if self.kind == "binary" else text


NumberedTree = dict[str, NumberedFile]


def words_in(tree: NumberedTree) -> set[str]:
    """Return the words that additions and edits have written into a tree."""
    return {word for file in tree.values() for word in file.words.values()}


def tags_in(tree: NumberedTree) -> set[str]:
    """Return the tags of all files of a tree."""
    return {file.tag for file in tree.values()}


class RandomTrees:
    """Draws a `base`, and heads that come from it."""

    def __init__(self, seed: int, names: Sequence[str] = NAMES) -> None:
        self._rng = Random(seed)
        self._names = names
        self._numbers = count(1)
        self.base: NumberedTree = {}
        for _ in range(7):
            self.base = self._add(self.base)

    def head(self) -> NumberedTree:
        """Return the base after a few changes."""
        steps = [self._add, self._edit, self._move, self._delete, self._move_folder]
        tree = self.base
        for step in self._rng.choices(steps, weights=[2, 2, 3, 1, 1], k=self._rng.randint(2, 6)):
            changed = step(tree) if tree else self._add(tree)
            if all(self._is_traceable(path, file) for path, file in changed.items()):
                tree = changed
        return tree

    def _is_traceable(self, path: str, file: NumberedFile) -> bool:
        """Return whether a merge can tell which file of the base this is, if it is one."""
        for old_path, old in self.base.items():
            if old.number != file.number:
                if old_path.lower() == path.lower():
                    return False  # it looks like an edit of the old file
            elif file.kind == "symlink" and path != old_path and file != old:
                return False
        return True

    def _add(self, tree: NumberedTree) -> NumberedTree:
        path = self._rng.choice(self._names)
        number = next(self._numbers)
        [kind] = self._rng.choices(["text", "binary", "symlink"], weights=[5, 1, 1])
        file = NumberedFile(number, kind, {0: f"[w{number}]"})
        return {**tree, path: file} if _has_room(tree, path) else tree

    def _edit(self, tree: NumberedTree) -> NumberedTree:
        path = self._rng.choice(sorted(tree))
        words = {**tree[path].words, self._rng.choice([2, 6, 10]): f"[w{next(self._numbers)}]"}
        return {**tree, path: replace(tree[path], words=words)}

    def _delete(self, tree: NumberedTree) -> NumberedTree:
        deleted = self._rng.choice(sorted(tree))
        return {path: file for path, file in tree.items() if path != deleted}

    def _move(self, tree: NumberedTree) -> NumberedTree:
        return _moved(tree, {self._rng.choice(sorted(tree)): self._rng.choice(self._names)})

    def _move_folder(self, tree: NumberedTree) -> NumberedTree:
        old, new = self._rng.sample(["d/", "e/", "f/"], 2)
        inside = [path for path in tree if path.startswith(old)]
        return _moved(tree, {path: new + path.removeprefix(old) for path in inside})


def _moved(tree: NumberedTree, moves: dict[str, str]) -> NumberedTree:
    """Return a tree after some moves, or unchanged if there is no room for them."""
    staying = {path: file for path, file in tree.items() if path not in moves}
    if not all(_has_room(staying, path) for path in moves.values()):
        return tree
    return staying | {new: tree[old] for old, new in moves.items()}


def _has_room(tree: NumberedTree, path: str) -> bool:
    return not any(_collide(path, taken) for taken in tree)


def _collide(path: str, taken: str) -> bool:
    """Return whether a disk that ignores case can't have both files."""
    for name, taken_name in zip(path.split("/"), taken.split("/"), strict=False):
        if name != taken_name:
            return name.lower() == taken_name.lower()
    return True
