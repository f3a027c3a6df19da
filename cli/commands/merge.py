"""`pyvcs merge`."""

from __future__ import annotations

from pyvcs.cli.exit_codes import CONFLICTS, DONE
from pyvcs.cli.format.text import conflict_lines, refresh_hints
from pyvcs.cli.hooks import telling_of_moves
from pyvcs.cli.parser.command import argument, command, option, quiet_option
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import info, write, write_json, write_warning
from pyvcs.merge.file_format import REFRESH
from pyvcs.objects.store.tree_files import merged_files
from pyvcs.porcelain.merge import MergeOutcome

_WORDS = {
    "up-to-date": "Already up to date",
    "fast-forward": "Fast-forward to",
    "canonical": "Merged into",
    "authored": "Merged into",
}


@command("merge")
@argument("others", metavar="[OTHER]...", nargs=-1, completes="revisions")
@option("-m", "--message", metavar="MSG", help="Create a merge commit with this message.")
@quiet_option
@option("--json", "as_json", is_flag=True, help="Print the new tip and the conflicts as JSON.")
def merge(session: Session, others: tuple[str, ...], message: str | None, as_json: bool) -> int:
    """Merge branches or commits into the current branch.

    Without -m, you get the canonical merge: every replica that merges the same commits computes
    the same one. With -m, you create a merge commit of your own. Conflicts are recorded, the
    exit code is 1, and you resolve them in a later commit.

    Without OTHER, update your files to the tip of the current branch, in case other replicas
    synced commits to it. `pyvcs status` tells you if there are any.

    \b
    Example:
      pyvcs merge topic
      pyvcs merge -m "Bring in both" topic other
    """
    with telling_of_moves(session, "post-merge"):
        outcome = session.repository.merge(*others, message=message)
    if as_json:
        from pyvcs.cli.format.json import merge_shape

        write_json(merge_shape(outcome))
    else:
        write(f"{_WORDS[outcome.kind.value]} {outcome.tip.short()}")
        for line in conflict_lines(outcome.conflicts):
            write_warning(f"Conflict: {line}")
        _tell_lock_files(session, outcome)
    if outcome.conflicts and not as_json:
        info("hint: edit the files or use `pyvcs resolve`, then `pyvcs commit`")
    return CONFLICTS if outcome.conflicts else DONE


def _tell_lock_files(session: Session, outcome: MergeOutcome) -> None:
    """Say how to update the lock files that differ from all sides of the merge."""
    store = session.repository.store
    tip = store.commit(outcome.tip)
    if len(tip.parents) > 1 and outcome.before not in (None, outcome.tip):
        sides = [store.commit(parent).tree for parent in tip.parents]
        lock_files = sorted(merged_files(store, tip.tree, sides, REFRESH))
        for line in refresh_hints(lock_files, {each.path for each in outcome.conflicts}):
            info(line)
