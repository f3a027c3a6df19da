"""Read the versions of a table, or of a list without ids, that meet in a merge commit."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from itertools import combinations

from pyvcs.objects.oid import Oid
from simulation.conflict_files import Question
from simulation.contents import Row, Tokens, column_of, header_in, tokens
from simulation.versions import Location, Version, Versions, merge_bases


@dataclass(frozen=True)
class RowMerge:
    """The merge of one table or list."""

    location: Location
    ours: Version
    theirs: Version
    bases: list[Version]
    merged: Version

    @cached_property
    def inputs(self) -> list[list[Row]]:
        """The rows of ours, of theirs, and of each merge base."""
        return [version.rows[self.location] for version in (self.ours, self.theirs, *self.bases)]

    @property
    def result(self) -> list[Row]:
        return self.merged.rows[self.location]

    @cached_property
    def headers(self) -> list[list[str]]:
        """The names of the columns in ours, in theirs, and in each merge base of a table."""
        versions = (self.ours, self.theirs, *self.bases)
        return [header_in(version.text(self.location.path)) for version in versions]

    @cached_property
    def columns(self) -> list[list[str]]:
        """The same headers, in which a renamed column still has its first name."""
        return [list(map(column_of, header)) for header in self.headers]

    @cached_property
    def new_columns(self) -> set[str]:
        """The columns that a side has added. A list has none."""
        ours, theirs, *bases = self.columns
        return {*ours, *theirs}.difference(*bases)

    @cached_property
    def dropped_columns(self) -> set[str]:
        """The columns that a side has removed. A list has none."""
        ours, theirs, *bases = self.columns
        return set().union(*bases) - (set(ours) & set(theirs))

    @cached_property
    def ids(self) -> set[str]:
        return ids_of(*self.inputs)

    @cached_property
    def unique_ids(self) -> set[str]:
        """The ids that each input has exactly once."""
        return set.intersection(*map(unique_ids_of, self.inputs))

    @cached_property
    def new_ids(self) -> set[str]:
        """The ids of the rows that a side has added."""
        _, _, *bases = self.inputs
        return self.ids - ids_of(*bases)

    @cached_property
    def deleted_ids(self) -> set[str]:
        """The ids of the rows that a side has deleted."""
        ours, theirs, *bases = self.inputs
        return ids_of(*bases) - (ids_of(ours) & ids_of(theirs))

    def ids_in(self, wanted: Tokens) -> set[str]:
        """Return the ids of the rows that have one of these tokens in some input."""
        return {row["id"] for rows in self.inputs for row in rows if tokens(row) & wanted}

    @cached_property
    def questions(self) -> list[Question]:
        """The conflicts in the result."""
        return self.merged.questions_at(self.location)

    @cached_property
    def asked(self) -> Tokens:
        """The tokens that these conflicts ask about."""
        return Tokens().union(*(question.about for question in self.questions))

    @property
    def asks_about_columns(self) -> bool:
        return any(question.has_header for question in self.questions)

    @property
    def earlier_questions(self) -> list[Question]:
        """The conflicts that the sides or the merge bases had."""
        versions = (self.ours, self.theirs, *self.bases)
        return [each for version in versions for each in version.questions_at(self.location)]

    @property
    def stays_open(self) -> bool:
        """Whether an earlier conflict is still open in the result."""
        return any(question.about & self.asked for question in self.earlier_questions)


def row_merges(versions: Versions, merge: Oid) -> Iterator[RowMerge]:
    """Yield the tables and lists in a merge of two commits, unless files were added or renamed."""
    parents = versions.commits[merge].parents
    if len(parents) != 2:
        return
    for each in _row_merges_of_pairs(versions, merge):
        # After a rename, the same path may be another table.
        if all(
            x.rows.keys() == each.merged.rows.keys() for x in (each.ours, each.theirs, *each.bases)
        ):
            yield each


def _row_merges_of_pairs(versions: Versions, merge: Oid) -> Iterator[RowMerge]:
    """Yield the tables and lists that any two parents of a merge share with their merge bases."""
    merged = versions[merge]
    for pair in combinations(versions.commits[merge].parents if merged.rows else (), 2):
        ours, theirs = (versions[parent] for parent in pair)
        bases = merge_bases(versions, *pair)
        for location in merged.rows:
            if bases and all(location in each.rows for each in (ours, theirs, *bases)):
                yield RowMerge(location, ours=ours, theirs=theirs, bases=bases, merged=merged)


def ids_of(*tables: list[Row]) -> set[str]:
    return {row["id"] for table in tables for row in table}


def unique_ids_of(table: list[Row]) -> set[str]:
    return {row_id for row_id, times in Counter(row["id"] for row in table).items() if times == 1}
