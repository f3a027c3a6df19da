"""Merge three versions of a file that are in no repository.

`pyvcs merge-file`, git's driver and the function `merge_file` all take these steps.
"""

from dataclasses import dataclass
from functools import partial

from pyvcs.merge.file.merge_file import merge_versions
from pyvcs.merge.file.merged_file import FileConflict, MergedFile, SideCost
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.result import SideName
from pyvcs.merge.suggestions.checks import with_checks
from pyvcs.merge.text.conflict_markers import Labels, Style
from pyvcs.merge.versions import Versions
lazy from pyvcs.merge.suggestions.side_cost import choice_in, side_cost
lazy from pyvcs.merge.suggestions.suggest_file import accept_suggestions


@dataclass(frozen=True, slots=True)
class LooseFile:
    """A file to merge. `base` is None if both sides added it."""

    path: bytes
    base: bytes | None
    ours: bytes
    theirs: bytes
    rules: FileRules
    labels: Labels | None = None

    def merge(self, style: Style = "diff3") -> MergedFile:
        """Merge the versions in the format that the path and the rules select, and check them."""
        merge = partial(merge_versions, rules=self.rules, labels=self.labels, style=style)
        return self.checked(merge(self.path, base=self.base, ours=self.ours, theirs=self.theirs))

    def checked(self, merged: MergedFile) -> MergedFile:
        """Return a clean result with a conflict for each check that it fails."""
        return with_checks(self.path, merged, ours=self.ours, theirs=self.theirs)

    def accept(self, merged: MergedFile) -> tuple[MergedFile, tuple[FileConflict, ...]]:
        """Accept the suggestions of a result. Return it checked, and the resolved conflicts."""
        remaining, accepted = accept_suggestions(self.path, merged, like=(self.ours, self.theirs))
        return self.checked(remaining), accepted

    def cost_of_side(self, merged: MergedFile, side: SideName) -> SideCost | None:
        """Return why a side of a result must be refused, or None if it may be taken."""
        texts = Versions(self.base or b"", self.ours, self.theirs)
        return side_cost(choice_in(self.path, self.rules, merged, texts, side))
