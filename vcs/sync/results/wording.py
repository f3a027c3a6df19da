"""Format the results of a sync as messages for the user.

The command line, `pyvcs watch` and the library all use these functions, which never read a
repository. The messages of exceptions are written where they are raised, not here.
"""

from collections.abc import Collection, Iterable, Iterator
from shlex import quote
from typing import assert_never

from pyvcs.conflicts.stop import Stop
from pyvcs.errors import PyvcsError
from pyvcs.merge.engine_version import ENGINE
from pyvcs.objects.oid import Oid
from pyvcs.operations.remotes.tracking import lost_there
from pyvcs.paths.path_text import some_of
from pyvcs.refs.ref import BranchUpdate, Refs
from pyvcs.state.config import PUSH_KEY
from pyvcs.sync.results.outcome import (
    DamagedHere,
    Disputed,
    ForcedOut,
    LeftOut,
    LostThere,
    NewerMerge,
    NotSent,
    NotSentReason,
    Refusal,
    Remark,
    Restorable,
    RolledBack,
    Said,
    Skipped,
    StepResult,
    TagMovedThere,
    TagUpdate,
    Unmerged,
)

_REPACK = "run `pyvcs sync --repack` in a repository that has all commits"

# -- outcomes ------------------------------------------------------------------------------------


def sync_notes(
    before: Refs, pulled: StepResult, pushed: StepResult, stop: Stop | None
) -> Iterator[str]:
    """Yield the warnings to show after a sync, such as which branches were not sent and why.

    `before` are the local refs from before the sync. `stop` is the conflict that blocked the update
    of the working tree, if any.
    """
    current = before.position.branch or ""
    yield from dict.fromkeys(remark_notes(pulled.remarks + pushed.remarks))
    is_held_for_conflict = any(
        name == current and why.conflict for name, why in pushed.of(NotSent).items()
    )
    if stop is not None and not is_held_for_conflict:  # Otherwise, one note says both.
        yield f"{current} was not checked out: {stop.sentence}"
    for name, outcome in (*sorted(pushed.outcomes.items()), *sorted(pulled.outcomes.items())):
        match outcome:
            case NotSent():
                yield _not_sent_note(name, outcome, files_stayed=bool(stop) and name == current)
            case Unmerged():
                yield from _unmerged_notes(before, name)
            case BranchUpdate() | TagUpdate() | LeftOut.REFUSED:
                pass  # The caller lists the changes, and passes on the refusal.
            case LeftOut.LOST:
                pass  # One note below names them all.
            case _:
                assert_never(outcome)
    if pulled.lost:
        yield lost_there(pulled.lost)
    if pushed.lost:
        yield _lost_here(pushed.lost)


def push_notes(pushed: StepResult) -> Iterator[str]:
    """Yield the warnings and hints to show to the user after a push."""
    yield from remark_notes(pushed.remarks)
    if pushed.lost:
        yield _lost_here(pushed.lost)


def why_not_sent(branch: str, why: NotSent) -> Refusal:
    """Return a message that explains why a branch was not sent, and what to do about it."""
    match why.reason:
        case NotSentReason.PULL_ONLY:
            return Refusal(f"this repository only pulls, because {PUSH_KEY} is false")
        case NotSentReason.BEHIND:
            return Refusal(
                f"the remote has commits on {branch} that you lack, so pull first",
                hint="`pyvcs pull` merges them, and `pyvcs pull --rebase` puts yours on top",
            )
        case NotSentReason.CONFLICT:
            assert why.conflict is not None
            hint = f"resolve it on {branch}, commit, and push again"
            return Refusal(why.conflict.sentence, hint)
        case NotSentReason.REBASE:
            return Refusal(
                f"a rebase is replacing commits of {branch}, so finish it first",
                hint="`pyvcs rebase --continue` finishes it, and `--abort` gives it up",
            )
        case NotSentReason.DELETION:
            return Refusal("its deletion waits until your other branches are sent")
        case NotSentReason.DROPPED:
            return Refusal(
                f"the remote no longer has {some_of(why.dropped)}. If that was intended, run"
                f" `{why.how_to_drop}` in each replica. If not, as after restoring a backup, keep"
                f" your version with `{why.how_to_keep}`"
            )
        case NotSentReason.EMPTIED:
            return Refusal(
                "the git host is empty, and someone may have purged it;"
                f" `pyvcs push REMOTE {quote(branch)}` sends your whole history"
            )
        case NotSentReason.NOT_THERE:
            return Refusal(
                f"the git host lacks it; `pyvcs push REMOTE {quote(branch)}` creates it. If it was"
                " renamed, run `pyvcs fetch`, `pyvcs switch NAME` and `pyvcs branch --share NAME`"
            )
        case _:
            assert_never(why.reason)


def _not_sent_note(branch: str, why: NotSent, *, files_stayed: bool) -> str:
    reason = why_not_sent(branch, why).message
    if why.commits == 1:
        return f"1 commit on {branch} was not sent: {reason}"
    if why.commits:
        return f"{why.commits} commits on {branch} were not sent: {reason}"
    if why.dropped:
        return f"{branch} was not synced: {reason}"
    if why.conflict and files_stayed:
        return f"{branch} was neither checked out nor sent: {reason}"
    return f"{branch} was not sent: {reason}"


def _unmerged_notes(before: Refs, branch: str) -> Iterator[str]:
    """Yield a warning that a branch was not synced because it conflicts with the remote.

    Yields nothing if the sync itself tries to merge the branch, which is reported separately.
    """
    what = f"{branch} was not synced, because it has a conflict with the remote"
    if branch != before.position.branch:
        yield f"{what}: `pyvcs switch {quote(branch)}`, and sync again"
    elif before.merging is not None:
        yield f"{what}: finish your {before.merging.command}, and sync again"


def _lost_here(names: Collection[str]) -> str:
    """Return the warning that refs couldn't be sent because the local store has lost objects."""
    return (
        f"{', '.join(names)} could not be sent, because objects are lost here:"
        " `pyvcs fsck --repair --from REPOSITORY` restores them from another replica"
    )


# -- remarks -------------------------------------------------------------------------------------


def remark_notes(remarks: Iterable[Remark]) -> Iterator[str]:
    """Format the warnings and hints that a sync has collected as messages for the user."""
    for remark in remarks:
        match remark:
            case Skipped():
                yield from _skipped_notes(remark)
            case Said(text):
                yield text
            case RolledBack(storage):
                yield (
                    f"{storage} was rolled back: it lacks changes that it had at the last sync."
                    " A sync from each repository writes them again"
                )
            case Disputed(branch):
                yield (
                    f"{branch}: the other side has another merge of the same commits, by the same"
                    " version of pyvcs; yours stays. Run `pyvcs fsck` on both sides; your next"
                    " commit ends this"
                )
            case DamagedHere(copied):
                restored = f"copied {copied} objects that were missing here; " if copied else ""
                yield f"{restored}this repository is damaged: run `pyvcs fsck`"
            case Restorable(branch, tip):
                yield f"`pyvcs branch {quote(branch)} {tip.short()}` brings it back here"
            case ForcedOut(branch, commit, byline):
                yield f"dropped from {branch}: {commit.short()} {byline}"
            case LostThere(names):
                yield lost_there(names)
            case TagMovedThere(tag):
                yield f"the remote has another tag {tag}; {hint_for_moved_tag(tag)}"
            case NewerMerge(branch, tip, engine):
                yield (
                    f"{branch}: took the merge of a newer pyvcs (engine {engine}, yours is"
                    f" {ENGINE}); {_compare(tip)}, and `pyvcs merge -m MESSAGE` commits yours"
                    " instead"
                )
            case _:
                assert_never(remark)


def _compare(tip: Oid) -> str:
    return f"`pyvcs show {tip.short()}` compares it with your own merge"


def _skipped_notes(skipped: Skipped) -> Iterator[str]:
    storage, damage_by_file, with_stubs = skipped
    for name, damage in damage_by_file.items():
        if name in with_stubs:
            yield f"{damage}. To remove that blob from the history, {filter_with_0_8_0(storage)}"
        elif damage:
            yield f"{damage}; it was skipped. If this stays, {_REPACK}, then delete it"
    if late := [name for name, damage in damage_by_file.items() if damage is None]:
        yield (
            f"files for {some_of(late)} have not arrived in {storage} yet: the next sync"
            f" tries again. If they are lost, {_REPACK}"
        )


def filter_with_0_8_0(storage: str) -> str:
    """Return a hint for a folder or bucket with the stub of an erased file, which we can't read."""
    command = f"pyvcs filter --lost --replace {quote(storage)}"
    return f"run `{command}` with pyvcs 0.8.0, in a new repository"


def hint_for_moved_tag(name: str) -> str:
    """Return a hint on how to update a local tag that has been moved on the remote."""
    return f"to get that one, run `pyvcs tag -d {quote(name)}`, and fetch"


# -- errors of other modules, as a sync passes them on -------------------------------------------


def not_merged(branch: str, error: PyvcsError) -> Refusal:
    """Wrap an error that prevented merging `branch`, for inclusion in the sync report."""
    return Refusal(f"{branch} was not merged: {error.message}", error.hint)


def not_sent(error: PyvcsError) -> Refusal:
    """Wrap the error of a failed pre-push hook, for inclusion in the sync report."""
    return Refusal(f"nothing was sent: {error.message}", error.hint)
