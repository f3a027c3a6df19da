"""A step is what a person saw and did. The model knows nothing else."""

from collections.abc import Collection
from dataclasses import dataclass
from functools import cached_property

from pyvcs.objects.oid import Oid
from small_histories.actions import Kind
from small_histories.shapes import Tokens, tokens
from small_histories.view import View


@dataclass(frozen=True, eq=False, repr=False)
class Step:
    """A commit of a person, who found `before` as the merge of `parents`, and left `after`."""

    name: str
    kind: Kind
    writer: int | None
    """The root has no writer."""
    parents: tuple[Step, ...]
    before: View
    after: View
    oid: Oid

    @cached_property
    def past(self) -> frozenset[Step]:
        """All earlier steps that the person knew."""
        return history_of(self.parents)

    @property
    def newly_shown(self) -> Tokens:
        return self.after.shown - self.before.shown

    @cached_property
    def written(self) -> Tokens:
        if not self.parents:  # the root writes the first content
            return self.after.shown
        return self.newly_shown if self.kind is Kind.EDIT else Tokens()

    @cached_property
    def removed(self) -> Tokens:
        """The tokens that a resolution rejected, or that an edit took out of the file."""
        if self.kind is Kind.RESOLUTION:
            return self.before.contents - self.after.contents
        return self.before.shown - self.after.shown

    @cached_property
    def superseded(self) -> Tokens:
        """The tokens that may go because of this step, even if it still holds them somewhere."""
        shown_less_often = Tokens(self.before.times_shown - self.after.times_shown)
        if self.kind is Kind.RESOLUTION:
            closed = self.before.hunks - self.after.hunks
            offered = self.before.shown.union(*(tokens(*hunk.contents) for hunk in closed))
            return (offered - self.after.shown) | shown_less_often
        if self.kind is Kind.EDIT and self.after.shape.path.endswith(b".json"):
            # A document keeps only the latest side of each writer.
            own = (step.newly_shown for step in self.past if step.writer == self.writer)
            return Tokens().union(*own) - self.after.shown
        return shown_less_often & self.after.shown


def history_of(heads: Collection[Step]) -> frozenset[Step]:
    """Return some steps, and all that they knew."""
    return frozenset(heads).union(*(head.past for head in heads))


def heads_of(steps: Collection[Step]) -> tuple[Step, ...]:
    """Return the steps that none of the others knew, in their order."""
    return tuple(step for step in steps if not is_known_to(step, steps))


def is_known_to(step: Step, others: Collection[Step]) -> bool:
    return any(step in other.past for other in others)


def written_in(steps: Collection[Step]) -> Tokens:
    return Tokens().union(*(step.written for step in steps))
