"""Ask the user which changes a commit should record, and for its message."""

from dataclasses import dataclass

from pyvcs.cli.dialogs.commit_message import written_message
from pyvcs.errors import NothingToCommit
from pyvcs.hooks import Hooks
from pyvcs.operations.commit import CommitOptions, CommitPlan, planned_index
from pyvcs.operations.steps.new_commit import nothing_to_commit
from pyvcs.operations.steps.recording import Contents
from pyvcs.replica import Replica
from pyvcs.worktree.changes import ChangedFile
from pyvcs.worktree.skipped import skipped_warnings
lazy from pyvcs.cli.dialogs.choose_changes import choose_changes
lazy from pyvcs.queries.worktree_diff import diff_staged


def ask_about_changes(replica: Replica, changes: list[ChangedFile]) -> Contents:
    """Return what `commit --patch` should record."""
    contents = choose_changes(replica, changes)
    if changes and not contents:
        raise NothingToCommit("nothing to commit: you left out all changes")
    return contents


@dataclass
class CommitDialog:
    """Gets the message for a `plan`. Without a `text`, it opens an editor, but only once."""

    replica: Replica
    hooks: Hooks
    text: str | None
    verbose: bool = False
    plan: CommitPlan | None = None

    def message(self, options: CommitOptions, plan: CommitPlan) -> str:
        """Return the message, after the hook commit-msg. Warns of what is skipped."""
        self.plan = plan
        ignore_file = self.replica.worktree.ignore_file()
        for warning in skipped_warnings(plan.selection.skipped, ignore_file, plan.selection.advice):
            self.replica.warn(warning)
        if self.text is None:
            self.text = self._ask(options, plan)
        return self.hooks.checked_message(self.text)

    def _ask(self, options: CommitOptions, plan: CommitPlan) -> str:
        if not (plan.files or plan.resolves or options.amend or plan.refs.merging):
            raise nothing_to_commit()
        files = diff_staged(self.replica, planned_index(self.replica, plan))
        return written_message(self.replica, files, amend=options.amend, verbose=self.verbose)
