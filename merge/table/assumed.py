r"""List the assumptions that the merge of a table makes, or turn them into conflicts.

If both sides append a row, the merge keeps both, and assumes that their order doesn't matter. It
reports that as an `Assumption` (merge/assumptions.py has all kinds). The rule `ordered` makes a
conflict of each assumption about order, and `strict` also of those about cells. These rules only
add conflicts. Rows are numbered from 1, including the header.

>>> from pyvcs.merge import merge_file
>>> texts = dict(base=b"tree\nash\n", ours=b"tree\nash\nelm\n", theirs=b"tree\nash\noak\n")
>>> [(each.kind, each.row) for each in merge_file("t.csv", **texts).assumed]
[('order-of-new-rows', 3)]
>>> merge_file("t.csv", **texts, rules={"": {"ordered": True}}).is_clean
False
"""

from collections.abc import Hashable, Iterator, Sequence
from dataclasses import replace

from pyvcs.errors import InvalidDocument
from pyvcs.merge.assumptions import Assumption
from pyvcs.merge.json.value_rules import FileRules
from pyvcs.merge.sequence.merge_order import (
    has_three_orders,
    moved_and_deleted,
    moved_items,
    rival_replacements,
    undoes_a_move,
)
from pyvcs.merge.table.matched_rows import MatchedRows, MergedRows


def numbered_assumptions(
    matching: MatchedRows, rows: MergedRows, rules: FileRules
) -> Iterator[Assumption]:
    """Yield the assumptions with their rows in the result. A stretch of new rows counts once."""
    assumes_order = not _has_declared_order(rules) and not is_cautious(rules)
    unordered = matching.in_assumed_order if assumes_order else ()
    yield from matching.assumed_about_header()
    if _loses_a_move(matching, list(rows), rules):
        yield Assumption("moved-items")
    row, above = 1, None
    for name, (ours, theirs) in rows.items():
        row += bool(ours or theirs)
        for assumption in matching.assumed_about(name):
            key = matching.key_text(ours or max(matching.row(name)))
            label = " ".join(filter(None, (key, assumption.label))) or None
            yield replace(assumption, row=row if ours else None, label=label)
        if ours == theirs and name not in matching.doubtful:
            if name in unordered and above not in unordered:
                yield Assumption("order-of-new-rows", row=row)
            above = name


def _loses_a_move(matching: MatchedRows, order: Sequence[Hashable], rules: FileRules) -> bool:
    """Return whether the sides moved rows or columns differently, or deleted a moved one.

    A row that a side has replaced beyond recognition may be such a deleted one.
    """
    if matching.loses_a_column_move:
        return True
    if rules.ignores_moves(rules.rule_for(())):
        return False
    base, ours, theirs = matching.tables
    for replaced, other in zip(matching.replaced, (theirs, ours), strict=False):
        if replaced and replaced & moved_items([[*base], [*other], [*base]]):
            return True
    if undoes_a_move([name for name in order if name in ours and name in theirs], matching.tables):
        return True
    deleted = moved_and_deleted(matching.tables)
    return has_three_orders(matching.tables) or not all(any(matching.merged(n)) for n in deleted)


def is_cautious(rules: FileRules) -> bool:
    """Return whether a table is `strict` or `ordered`."""
    return any(rule.strict or rule.ordered for _, rule in rules.value_rules)


def may_merge_neighbours(rules: FileRules) -> bool:
    """Return whether the rules let a table without a key merge by rows if its lines conflict."""
    return not is_cautious(rules) or _has_declared_order(rules)


def rival_rows(matching: MatchedRows, order: Sequence[Hashable], rules: FileRules) -> set[Hashable]:
    """Return the rows that are in conflict because `strict` or `ordered` forbids an assumption.

    Raises InvalidDocument if they forbid losing a move, so that the table merges by lines instead.
    """
    if not is_cautious(rules):
        return set()
    if _loses_a_move(matching, order, rules):
        raise InvalidDocument("a move of rows or columns would be lost")
    if not _has_declared_order(rules):
        return matching.in_assumed_order
    rivals = rival_replacements(matching.tables) if rules.has_strict_rule else set()
    # The conflict also shows the row that they may both replace.
    base, ours, theirs = matching.tables
    return rivals and rivals | set(base).difference(ours, theirs)


def _has_declared_order(rules: FileRules) -> bool:
    rule = rules.rule_for(())
    return rule.appended or rule.unordered
