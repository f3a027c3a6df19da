"""`pyvcs merge`."""

from __future__ import annotations

from dataclasses import replace

from pyvcs.cli.exit_codes import CONFLICTS, DONE
from pyvcs.cli.format.json import merge_shape
from pyvcs.cli.format.suggestion import accepted_line
from pyvcs.cli.format.text import conflict_lines, refresh_hints
from pyvcs.cli.hooks import telling_of_moves
from pyvcs.cli.parser.command import argument, command, option, quiet_option
from pyvcs.cli.session import Session
from pyvcs.cli.terminal.output import info, write, write_json, write_warning
from pyvcs.cli.warn_of_checks import warn_of_checks
from pyvcs.conflicts.unresolved import sorted_conflicts
from pyvcs.merge.file_format import is_lock_file
from pyvcs.merge.suggestions.names import SETTING, accepted_names
from pyvcs.objects.errors import IdentityUnknown
from pyvcs.objects.store.tree_files import merged_files
from pyvcs.porcelain.accept import commit_accepted
from pyvcs.porcelain.merge import MergeKind, MergeOutcome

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
    exit code is 1, and you resolve them in a later commit. If the setting merge.accept names
    suggestions, they are accepted in a commit of yours, on top of the merge.

    Without OTHER, update your files to the tip of the current branch, in case other replicas
    synced commits to it. `pyvcs status` tells you if there are any.

    \b
    Example:
      pyvcs merge topic
      pyvcs merge -m "Bring in both" topic other
    """
    repository = session.repository
    names = accepted_names(repository.config.get(SETTING))
    with telling_of_moves(session, "post-merge"), repository.ref_store.one_command():
        outcome = merged = repository.merge(*others, message=message)
        if names and merged.conflicts and merged.kind is not MergeKind.UP_TO_DATE:
            outcome = _accept(session, merged, names)
    if as_json:
        write_json(merge_shape(outcome))
    else:
        write(f"{_WORDS[outcome.kind.value]} {merged.tip.short()}")
        if outcome.tip != merged.tip:
            write(f"Accepted suggestions in {outcome.tip.short()}")
        for line in conflict_lines(outcome.conflicts):
            write_warning(f"Conflict: {line}")
    failed = []
    if merged.before != merged.tip:
        failed = warn_of_checks(session, merged.tip, result=outcome.tip, schemas=True)
    if not as_json:
        _tell_lock_files(session, replace(outcome, tip=merged.tip), failed)
    if outcome.conflicts and not as_json:
        info("hint: edit the files or use `pyvcs resolve`, then `pyvcs commit`")
    return CONFLICTS if outcome.conflicts else DONE


def _accept(session: Session, merged: MergeOutcome, names: frozenset[str]) -> MergeOutcome:
    """Commit the suggestions of these names on top of a merge, and print each of them."""
    store = session.repository.store
    try:
        accepted, tip = commit_accepted(session.repository, names)
    except IdentityUnknown as error:
        info(f"warning: no suggestion is accepted: {error.message}")
        return merged
    for item, suggestion in accepted:
        info(accepted_line(item.conflict.path, item.conflict.pointer, suggestion))
    if tip is None:
        return merged
    return replace(merged, tip=tip, conflicts=sorted_conflicts(store, store.commit(tip).conflicts))


def _tell_lock_files(session: Session, outcome: MergeOutcome, told: list[bytes]) -> None:
    """Say how to update the lock files that differ from all sides of the merge."""
    store = session.repository.store
    tip = store.commit(outcome.tip)
    if len(tip.parents) > 1 and outcome.before not in (None, outcome.tip):
        sides = [store.commit(parent).tree for parent in tip.parents]
        lock_files = sorted({*merged_files(store, tip.tree, sides, is_lock_file)} - {*told})
        for line in refresh_hints(lock_files, {each.path for each in outcome.conflicts}):
            info(line)
