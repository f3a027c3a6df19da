"""Diff and three-way merge of sequences of hashable elements. Start with diff3.py.

    myers.py         searches for a short edit script, with a limit on the effort
    matching.py      prepares that search, and returns the runs that two sequences share
    pairs.py         pairs records by a name, wherever they stand
    diff.py          turns one matching into a Hunk for each change
    diff3.py         turns two matchings into a MergedSequence of Chunks (merge/result.py)
    merge_order.py   merges the order of unique items, such as keys, into a MergedOrder
    sort_order.py    finds out how the rows of a table or the records of a list are sorted

Why not take any shortest edit script? There are often several, and the choice decides which edits
conflict. matching.py follows git's choice, so a change there changes the results of merges.

Why are there two merges? For diff3, a move is a deletion and an insertion. If the sides move one
item to different positions, it may end up at both. `merge_order` knows that it is one item.
Tests: tests/merge/sequence/, tests/laws/.
"""
