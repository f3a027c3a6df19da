"""What a check accepts although it looks like a fault.

A real fault can hide behind each of these, so the summary says how often it has applied. Remove an
excuse that a few hundred seeds no longer need.
"""

EXCUSES = {
    # Conflicts about rows, items and columns that nobody disputes
    "open-stretch": "a change became a part of an open conflict about several rows",
    "resolved-under-two-headers": "both sides resolved a conflict, and their columns differ",
    "replaced-row": "a new row may be an edit of one that the other side changed or deleted",
    "replaced-kept-row": "a new row may be an edit of one that a resolution has kept",
    "unidentified-row": "both sides edited a row, and too little of it stayed",
    "lookalikes": "the item has the label of another one",
    "open-order": "the item is in a conflict about the order",
    "rival-moves": "a side moved items, and the other moved or deleted some",
    "replaced-string": "a new string may replace one that both sides lack, or that was disputed",
    "equal-additions": "the sides added some equal strings",
    "rows-under-open-columns": "the rows weren't checked, because the columns are in conflict",
    "columns-after-a-conflict": "the columns are in conflict, and a side has had a conflict before",
    # Files
    "copied-token": "a token is twice in a file, and a conflict or an old buffer has copied it",
    "built-on-our-side": "markers show our lines below, in a side that others have built on",
    "rejected-by-edit": "`resolve` also dropped a side that a person had deleted with its markers",
    "waiting-file": "a token is missing from the files, because its file waits to be written",
    "waiting-move": "`mv` was refused, because that file waits to be written",
    "rewound-branch": "tokens or commits are gone from a branch that somebody has taken back",
    "staged-and-reverted": "a commit left a file modified that was staged, and reverted on disk",
    "untracked-after-abort": "--abort left a file that was first committed during the merge",
    "below-unusable-rules": "a commit skipped a new file below a disputed or emptied ignore file",
    "moved-below-unusable-rules": "that file was moved there, so the commit kept its old name",
    # Commands that fail, and undo
    "partial-exchange": "a failed sync, fetch or pull has kept the branches or tags that it got",
    "amended-in-a-backup": "a last sync refused an amended commit, after a backup was restored",
    "partial-rebase": "a rebase failed after one of its picks",
    "killed-after-logging": "a killed command had already recorded its operation",
    "tags-of-a-pull": "undo kept the tags that a pull had fetched",
    "undone-sync": "undo took received commits off a branch, and said so",
    # Watchers and signatures
    "objects-taken-from-a-sync": "a sync failed, because another one or a filter took its objects",
    "sync-across-a-filter": "a watcher's sync failed, and said that a filter was the reason",
    "unsigned-stash": "a stash has no signature",
    "unsigned-page-edit": "the server has not signed the edit of a page",
}
