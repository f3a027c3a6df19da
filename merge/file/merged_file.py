"""The result of merging one file."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Literal, NamedTuple

from pyvcs.merge.assumptions import Assumption
from pyvcs.merge.file.explain_conflict import explain_conflict
from pyvcs.merge.json.items.lookalikes import shared_value
from pyvcs.merge.json.missed_migrations import is_review_of_new_entry
from pyvcs.merge.json.pointer import join_pointer
from pyvcs.merge.json.value import ABSENT, Json
from pyvcs.merge.json.value_conflict import ValueConflict, ValueConflicts, value_of
from pyvcs.merge.json.value_merge import SettledByRule
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.result import ConflictKind, Suggestion
from pyvcs.merge.text.conflict_markers import Text

if TYPE_CHECKING:
    from pyvcs.merge.documents.document import Document

type Format = Literal["json", "jsonl", "yaml", "toml", "ini", "text", "binary", "same"]
"""How a file was merged. With `same`, one side was used unchanged, whatever its format."""

_MAX_NAMED = 5
"""How many dropped edits a message names."""


@dataclass(frozen=True, slots=True)
class FileConflict:
    """A conflict in one file.

    In a document, `pointer` (RFC 6901) is the position in the result, and the sides are the values
    there, or for an order, the items in question. A side without a value is ABSENT. In other files,
    the conflict is about the whole file, and has neither pointer nor sides. Nor has a failed check,
    whose `reason` says what is wrong.

    A conflict `has_rival_increments` if both sides may have changed counters in it. Suggestions
    know no rules, and would count equal increments once, so it gets none.
    """

    kind: ConflictKind
    pointer: str | None = None
    base: Any = ABSENT
    ours: Any = ABSENT
    theirs: Any = ABSENT
    suggestion: Suggestion | None = None
    reason: str = ""
    has_rival_increments: bool = field(default=False, compare=False)
    missed_fields: str = field(default="", compare=False)

    def explanation(self, location: str) -> str:
        """Return what is at stake at a location, or "" if the kind says it all."""
        return explain_conflict(
            self.kind,
            self.base,
            (self.ours, self.theirs),
            pointer=self.pointer,
            location=location,
            missed_fields=self.missed_fields,
        )

    @property
    def shared_by_lookalikes(self) -> str:
        """What the look-alikes in a review have in common, for a message; else empty."""
        is_review = self.kind is ConflictKind.REVIEW
        return shared_value(self.base, [self.ours, self.theirs]) if is_review else ""

    @property
    def is_review_of_new_entry(self) -> bool:
        """Whether this asks about a new entry that has missed the other side's migration."""
        return is_review_of_new_entry(self.kind, self.base, [self.ours, self.theirs])

    @classmethod
    def of(cls, conflict: ValueConflict, document: Json) -> FileConflict:
        """Describe a conflict of the merged `document` with a pointer and plain values."""
        versions = (conflict.base, *conflict.sides)
        base, ours, theirs = (value_of(version, conflict, document) for version in versions)
        pointer = join_pointer(conflict.path)
        return cls(
            conflict.kind,
            pointer,
            base,
            ours,
            theirs,
            has_rival_increments=conflict.has_rival_increments,
            missed_fields=conflict.missed_fields,
        )


@dataclass(frozen=True, slots=True)
class MergedFile:
    """A merged file.

    `note` says why a document was merged as text, or is empty. `settled` lists the values of a JSON
    document that both sides changed and a merge rule merged. `assumed` is what the merge assumed.

    To take a side, you need the `value` and `value_conflicts` of a document, or the blocks in the
    `text` of another file.

    A merge by value keeps the versions that it has `parsed`. Pass them to `parse_document`, so that
    it doesn't parse their text again.
    """

    content: bytes
    conflicts: tuple[FileConflict, ...]
    format: Format
    note: str = ""
    settled: tuple[SettledByRule, ...] = ()
    assumed: tuple[Assumption, ...] = field(default=(), compare=False)
    value: Any = field(default=ABSENT, compare=False)
    value_conflicts: ValueConflicts = field(default=(), compare=False)
    text: Text = field(default=(), compare=False)
    parsed: tuple[Document, ...] = field(default=(), compare=False, repr=False)

    @property
    def is_clean(self) -> bool:
        """Whether there are no conflicts."""
        return not self.conflicts

    @property
    def fails_a_check(self) -> bool:
        """Whether all changes have merged, but into an invalid result. No side can resolve that."""
        return any(conflict.kind is ConflictKind.CHECK for conflict in self.conflicts)


class SideCost(NamedTuple):
    """The names of the edits that a side drops, and by pointer the `keys` that would keep them."""

    dropped: Sequence[str]
    keys: Mapping[str, tuple[str, ...]]

    @property
    def message(self) -> str:
        """Why the side is refused."""
        named = ", ".join(self.dropped[:_MAX_NAMED])
        if len(self.dropped) > _MAX_NAMED:
            named += f", and {len(self.dropped) - _MAX_NAMED} more"
        return f"this side would drop the other side's unrelated edits: {named}"


def trivial_merge(base: bytes | None, ours: bytes, theirs: bytes, rules: FileRules) -> bytes | None:
    """Return the result if both sides are equal or only one changed, else None."""
    if rules.is_never_trivial and not base == ours == theirs:
        return None
    if theirs in (ours, base):
        return ours
    return theirs if base == ours else None
