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

Begin with `faults.py`, and with the examples in `test_smallest_faults.py`.
"""
