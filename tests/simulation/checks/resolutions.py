"""Check that a resolution changes only its conflicts, and note what the person rejected."""

from collections.abc import Sequence

from simulation.conflict_files import Question
from simulation.contents import BLOCK, Tokens, all_values, records_in, rows_in, tokens
from simulation.versions import State, Version
from simulation.world import World


def check_resolution(
    world: World, name: str, what: str, asked: Sequence[Question], before: State, after: Version
) -> None:
    """Check the files before and after a resolution of the `asked` conflicts."""
    at_stake = Tokens().union(*(_at_stake(question, before) for question in asked))
    rejected = _rejected_by_edit(world, name, asked, before)
    if lost := world.unexcused("rejected-by-edit", before.held - after.held - at_stake, rejected):
        world.fault("lost-on-resolve", f"{what}: {sorted(lost)}")
    is_inside_files = all(question.form in ("values", "lines") for question in asked)
    if is_inside_files and not before.with_markers:
        if changed := (before.shown ^ after.shown) - at_stake:
            is_order = all(question.kind == "order" for question in asked)
            world.fault(
                "order-resolution" if is_order else "misplaced", f"{what}: {sorted(changed)}"
            )
        _check_other_files(world, what, asked, before, after)
        _check_other_records(world, what, asked, before, after)
    world.model.removed |= at_stake & after.removed_since(before)
    world.model.copied |= after.shown - before.shown


def _rejected_by_edit(world: World, name: str, asked: Sequence[Question], before: State) -> Tokens:
    """Return the sides that a person has deleted with their markers, in the files of `asked`.

    In a merge in progress, `resolve` also closes these conflicts, as the next commit would.
    """
    if not (before.refs.merging and before.refs.merging.draft):
        return Tokens()
    paths = {each.path for each in asked if (name, each.path) in world.unmarked}
    paths -= before.with_markers
    sides = Tokens().union(*(each.held for each in before.questions if each.path in paths))
    return (sides - before.shown) & world.model.removed


def _at_stake(question: Question, version: Version) -> Tokens:
    """Return the tokens that a resolution of a conflict may remove or bring back."""
    text = version.text(question.path)
    if question.form == "paths":  # only a side that deleted the file can delete it
        return tokens(text) if "" in question.wanted_paths else Tokens()
    if question.kind == "order":
        return Tokens()
    between_markers = tokens(*(block[0] for block in BLOCK.finditer(text)))
    # To drop a column is to drop all its cells, also those that were written since.
    in_columns = (row.get(column) for column in question.dropped_columns for row in rows_in(text))
    return question.in_sides | question.base | between_markers | tokens(*in_columns)


def _check_other_files(
    world: World, what: str, asked: Sequence[Question], before: Version, after: Version
) -> None:
    paths = before.ordinary.keys() | after.ordinary.keys()
    for path in sorted(paths - {question.path for question in asked}):
        if before.files.get(path) != after.files.get(path):
            world.fault("misplaced", f"{what} changed {path}")


def _check_other_records(
    world: World, what: str, asked: Sequence[Question], before: Version, after: Version
) -> None:
    """Check the records with an id that neither contain one of the conflicts, nor are in a side."""
    if any(question.form != "values" for question in asked):
        return
    meant: set[str] = set()
    for question in asked:
        meant |= tokens(question.address) | _at_stake(question, before)
    for path in sorted({question.path for question in asked}):
        old = records_in(before.document(path))
        new = records_in(after.document(path))
        for record_id in sorted((old.keys() | new.keys()) - meant):
            has_changed = old.get(record_id) != new.get(record_id)
            if has_changed and not _has_conflict(record_id, asked, before):
                world.fault("other-record", f"{what} changed {record_id} in {path}")


def _has_conflict(record_id: str, asked: Sequence[Question], version: Version) -> bool:
    """Return whether a conflict is inside a record. An address names no id outside of a list."""
    for question in asked:
        record = records_in(version.document(question.path)).get(record_id)
        disputed = version.value_in(question)
        if disputed is not None and any(value is disputed for value in all_values(record)):
            return True
    return False
