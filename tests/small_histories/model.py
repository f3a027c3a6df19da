"""The model judges a merge by what people saw and did. It reads no merge base, and never merges."""

from collections.abc import Collection, Iterator, Sequence

from small_histories.actions import Kind
from small_histories.shapes import GONE, tokens
from small_histories.steps import Step, heads_of, is_known_to, written_in
from small_histories.view import View


def faults_in(merged: View, history: Collection[Step]) -> Iterator[str]:
    """Yield the kinds of faults that the merge of a history has. `faults.py` explains them."""
    work = [step for step in history if step.kind is not Kind.ELSEWHERE]
    for token in written_in(work):
        if token not in merged.contents:
            yield from _faults_of_missing(token, work, merged)
        elif token != GONE:
            yield from _faults_of_present(token, work)
    yield from _faults_against_last_word(work, merged)
    for token, times in merged.times_shown.items():
        if times > 1 and all(step.after.times_shown[token] <= 1 for step in history):
            yield "twice"
    writers = {step.writer for step in work} - {None}
    if len(merged.conflict_files) >= max(2, len(writers)):
        yield "pile"


def _faults_of_missing(token: str, work: Sequence[Step], merged: View) -> Iterator[str]:
    writings = [step for step in work if token in step.written]
    if len(writings) > 1:  # diff3 can't tell a value that was written again from the old one
        return
    removals = [step for step in work if token in step.removed | step.superseded]
    if not removals:
        if token != GONE:
            yield "lost"
        return
    resolutions = [step for step in work if step.kind is Kind.RESOLUTION]
    is_new = token != GONE and token not in tokens(merged.shape.first)
    stayed_listed = all(token in step.after.listed - step.superseded for step in removals)
    if is_new and stayed_listed and not resolutions:
        yield "closed"
    for choice in resolutions:
        if token in choice.after.shown and all(_are_opposed(choice, step) for step in removals):
            yield "opposed"


def _are_opposed(resolution: Step, other: Step) -> bool:
    """Return whether two people resolved the same conflict, and rejected each other's choice."""
    if other.kind is not Kind.RESOLUTION or resolution.before.contents != other.before.contents:
        return False
    if resolution in other.past or other in resolution.past:
        return False
    return bool(resolution.removed & other.after.shown and other.removed & resolution.after.shown)


def _faults_of_present(token: str, work: Sequence[Step]) -> Iterator[str]:
    # An edit carries the neighbouring tokens into its side, so it supports all that it shows.
    supports = [step for step in work if token in step.after.shown]
    removals = [step for step in work if token in step.removed]
    rejections = [step for step in removals if step.kind is Kind.RESOLUTION]
    replacements = [step for step in removals if not step.before.conflict_files]
    if all(is_known_to(step, rejections) for step in supports):
        yield "back"
    elif all(is_known_to(step, replacements) for step in supports):
        yield "stale"


def _faults_against_last_word(work: Sequence[Step], merged: View) -> Iterator[str]:
    """Compare the merge with a step that knew all others, or with resolutions that agree."""
    latest = heads_of(work)
    wanted = latest[0].after.shown
    is_settled = all(
        step.kind is Kind.RESOLUTION
        and not step.after.conflict_files
        and step.after.shown == wanted
        for step in latest
    )
    if len(latest) > 1 and not is_settled:
        return
    is_offered = bool(merged.conflict_files) and wanted <= merged.contents | merged.in_reviews
    if merged.shown != wanted and not is_offered:
        yield "undone"
    elif merged.sides and is_settled:
        yield "asked"
