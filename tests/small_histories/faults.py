"""The kinds of faults that a merge can have."""

KINDS = {
    "crash": "the merge fails",
    "lost": "a token that nobody replaced or rejected is neither shown nor in a side",
    "closed": "a side is gone after an edit of the file, although nobody resolved the conflict",
    "undone": "a commit saw all other work, but the merge silently shows something else",
    "opposed": "two people rejected each other's choice, and what one of them chose is gone",
    "asked": "a resolution saw all other work, but the merge asks again",
    "back": "a token is there, although each writing or choice of it was later rejected",
    "stale": "a token is there, although somebody replaced it who had no conflict",
    "twice": "the file shows a token twice, although no commit of a person does",
    "pile": "a file has as many conflict files as it has writers, or more",
    "identity": "a side that only adds another file changes the conflicts",
    "swap": "merging two heads in the other order gives another tree",
}

GRAVE = frozenset({"crash", "lost", "closed", "undone", "opposed"})
"""A history with one of these is not continued, so that its fault counts once."""
