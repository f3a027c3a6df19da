"""Check a merge, pick or rebase in progress. `sharing.py` checks that no peer gets its draft."""

from collections.abc import Sequence
from pathlib import PurePosixPath

from simulation.conflict_files import Question
from simulation.versions import State, ancestors
from simulation.world import World

_ENDING_WORDS = {"commit", "--continue", "--skip", "--abort", "--hard", "undo"}


def is_between_picks(state: State) -> bool:
    """Return whether a pick is committed or skipped, and the next one has not begun."""
    return state.refs.merging is not None and state.refs.merging.draft is None


def has_picks_left(state: State) -> bool:
    """Return whether a commit would go on with further picks, which can conflict again."""
    merging = state.refs.merging
    return merging is not None and (merging.draft is None or len(merging.todo) > 1)


def new_deletion_conflicts(world: World, state: State) -> list[Question]:
    """Return the open conflicts about a deleted file that a draft has, but none of its parents."""
    merging, versions = state.refs.merging, world.versions
    if merging is None or merging.draft is None:
        return []
    parents = [versions[oid] for oid in versions.commits[merging.draft].parents]
    return [
        question
        for question in state.questions
        if question.kind in ("modify/delete", "rename/delete")
        and not any(question in parent.questions for parent in parents)
    ]


def check_merge_in_progress(
    world: World, words: Sequence[str], before: State, after: State
) -> None:
    """Check that no ref has a draft, and that only a few commands change the record."""
    versions = world.versions
    tagged = (versions.tagged[oid] for heads in after.tags.values() for oid in heads)
    named = [*after.refs.tips.values(), *(oid for oid in tagged if oid in versions.commits)]
    if drafts := versions.drafts & ancestors(versions, named):
        world.fault("kept-draft", f"{min(drafts).short()} after {' '.join(words)}")
    merging = before.refs.merging
    if merging and after.refs.merging != merging and _ENDING_WORDS.isdisjoint(words):
        world.fault("left-merge", " ".join(words))


def check_finished_merge(world: World, what: str, before: State, after: State) -> None:
    """Check that the result has all that was there before the first draft, unless it was removed.

    While a rebase is in progress, the files rightly lack the commits that are still to come.
    """
    merging = before.refs.merging
    if merging is None or after.refs.merging:
        return
    kept = after.held | world.versions[after.refs.position.commit].held  # A file may be waiting.
    gone = world.versions[merging.before].held - kept - world.model.removed
    is_rewound = before.refs.position.branch in world.model.rewound
    if gone and not world.excuse("rewound-branch", applies=is_rewound):
        world.fault("lost-in-merge", f"{what} has finished a {merging.command}: {sorted(gone)}")


def left_uncommitted(before: State, after: State) -> set[str]:
    """Return the edits that a commit has left, except those from before a merge in progress."""
    merging = before.refs.merging
    if merging is None:
        return after.edited_paths
    earlier = [path.decode() for path in merging.edited]
    return {
        path
        for path in after.edited_paths - after.with_markers  # The next pick may have stopped.
        if not any(map(PurePosixPath(path).is_relative_to, earlier))
    }
