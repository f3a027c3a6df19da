"""Continue a merge, rebase, cherry-pick or revert after you have resolved its conflict."""

from functools import partial

from pyvcs.cli.dialogs.commit_message import reworded_message
from pyvcs.cli.exit_codes import CONFLICTS, DONE
from pyvcs.cli.format.text import conflict_lines
from pyvcs.cli.output import info
from pyvcs.conflicts.stop import new_conflicts
from pyvcs.hooks import Hooks
from pyvcs.queries.commit_files import read_commit
from pyvcs.replica import Replica
lazy from pyvcs.cli.reports.pick import report_picks
lazy from pyvcs.operations.rewrite.resume import resume


def resume_and_report(replica: Replica, *, quiet: bool = False) -> int:
    """Apply the remaining commits of a rebase, cherry-pick or revert, and return the exit code.

    A sync may have added commits to the branch in the meantime. Warns if they conflict with yours.
    """
    if code := _pick_the_rest(replica, quiet=quiet):
        return code
    tip = replica.refs.current_tip
    if tip is None or not read_commit(replica, tip).is_automatic:
        return DONE
    conflicts = new_conflicts(replica, tip)
    if conflicts:
        info("warning: the result conflicts with other commits that your branch has got")
        for line in conflict_lines(replica, conflicts, tip):
            info(f"Conflict: {line}")
        info("hint: run `pyvcs merge`, resolve that, and commit")
    return CONFLICTS if conflicts else DONE


def _pick_the_rest(replica: Replica, *, quiet: bool) -> int:
    """Go on with a cherry-pick, revert or rebase, if one is in progress. Return the exit code."""
    if replica.refs.merging is None:
        return DONE
    picks = resume(replica, partial(reworded_message, replica, Hooks(replica)))
    if quiet:
        return CONFLICTS if picks.conflicts else DONE
    return report_picks(replica, picks)
