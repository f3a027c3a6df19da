"""Check open conflicts and their resolutions in all small histories, on the real merge, in memory.

Idea.        People edit one file, and resolve its conflicts. Each edit writes a token, such as
             `T123`. The parent of each commit is the canonical merge of some earlier ones. Whenever
             a history has several heads, their merge is compared with a model.
Invariant.   The model knows only what each person saw and did. It never reads a merge base, so it
             can't share a mistake with the engine.
Cost.        Each further commit gives about 20 times as many histories.
Source.      The small scope hypothesis, in Jackson, "Software Abstractions" (2006). The model is an
             observed-remove set, from Shapiro and others, "A comprehensive study of Convergent and
             Commutative Replicated Data Types" (2011).

Begin with `faults.py`, and with the examples in `test_smallest_faults.py`. When you fix a bug, add
its history there. `make test` covers histories of four commits. Serious bugs tend to need five or
more, so run `make fuzz` when you change how files with unresolved conflicts are merged.

In `tests/`, `../.venv/bin/python -m small_histories all 5 --core --shapes line --show` prints the
smallest history for each failure. With `dense 200` in place of `all 5`, it draws histories of eight
commits in which people often act on the same conflict. With `bystanders 200`, one person resolves
while another merges the same edits one by one. With `opponents 200`, two people resolve one
conflict differently, and then receive further edits. With `--resolve-in merges`, people resolve a
conflict inside their merge commit, as they do by hand.
"""
