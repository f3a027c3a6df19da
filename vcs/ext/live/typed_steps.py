"""Remember what was typed between two commits. A diff could only guess where it was typed."""

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property

from pyvcs.merge.json.json_patch import PatchOperation, Splice
from pyvcs.merge.json.write_json import dump_json
from pyvcs.objects.oid import Oid

type Operation = PatchOperation | Splice

MAX_BYTES = 16 * 1024 * 1024
"""About the memory that the steps of one repository take. The oldest are forgotten first."""

_OVERHEAD = 200
"""The bytes of a step, and of an operation, without their text."""


@dataclass(frozen=True, slots=True)
class Step:
    """The operations that lead to the document `path` in the commit `child`.

    `is_all` means that no other document has changed. Without a `path`, nothing is known but the
    child: the step spans commits that weren't typed here.
    """

    child: Oid
    path: bytes | None = None
    is_text: bool = False
    operations: Sequence[Operation] = ()
    is_all: bool = False

    def operations_on(self, path: bytes, *, is_text: bool) -> Sequence[Operation] | None:
        """Return the operations on a document, or None if they are unknown."""
        if self.path != path:
            return () if self.is_all else None
        return self.operations if self.is_text == is_text else None

    @property
    def size(self) -> int:
        """About the bytes that this takes in memory."""
        return _OVERHEAD + sum(_OVERHEAD + _length(each) for each in self.operations)


def _length(operation: Operation) -> int:
    if isinstance(operation, Splice):
        return len(operation.path) + len(operation.value)
    return len(dump_json(operation.as_json()))


class TypedSteps:
    """The latest steps that one server has made in one repository.

    One thread may add steps while others read. A step stays true if its commit is refused or
    dropped, so a reader has to check that the steps lead into the history that it may show.
    """

    def __init__(self, max_bytes: int = MAX_BYTES) -> None:
        self.last_child: Oid | None = None
        """Where the newest step has led."""
        self._steps: dict[Oid, Step] = {}
        self._free_bytes = max_bytes

    @cached_property
    def postponed(self) -> TypedSteps:
        """Keys that aren't united yet. Each step leads back to the commit before the first key."""
        return TypedSteps()

    def add(self, parent: Oid, step: Step) -> None:
        """Remember the step from a commit to its child, instead of any earlier one."""
        self.forget(parent)
        self._steps[parent] = step
        self.last_child = step.child
        self._free_bytes -= step.size
        while self._free_bytes < 0:
            self.forget(next(iter(self._steps)))

    def forget(self, parent: Oid) -> None:
        """Drop the step from a commit, if there is one."""
        if step := self._steps.pop(parent, None):
            self._free_bytes += step.size

    def after(self, commit: Oid) -> Step | None:
        """Return the step from a commit, if there is one."""
        return self._steps.get(commit)
