"""Three-way merge of trees, path by path, with rename detection. Start with merge_trees.py.

Unlike in git, a conflict neither stops this merge nor puts markers in the file. Merges run during a
sync, when there may be no person to ask, and programs go on reading the file. So the merged file
contains one side of the conflict, the *shown* side, and a *conflict file* next to it lists all
sides. Each entry of a conflict file is a *hunk*. See docs/formats/conflicts.md.

Three `TreeSide`s (side.py) become a `MergedTree`, in these steps:

    renames/           a `RenamePlan` lines up the versions of each renamed file at one path
    unresolved/        a file with unresolved conflicts merges together with its conflict files
    merge_entries.py   an `EntryMerge` merges one file, and passes its contents to merge/file
    merge_bases.py     after a criss-cross, tells it which moves in that file are real
    assign_names.py    if two entries of a folder have the same name, one of them is renamed
    new_conflicts.py   `NewConflicts` collects the hunks of all steps, and writes their files last

overwritten.py makes conflicts without a merge of trees, for what a stale save has overwritten.

Each side of a conflict records who wrote it. latest_sides.py looks that up for values, and
side_writers.py for lines and paths. They read older versions of the file through file_history.py,
and the values or cells in those versions through value_history.py and cell_history.py.

Why not always show our side? Ann's "ours" is Bob's "theirs", and both must compute the same tree.
Ties are therefore broken by comparing contents, oids or paths; see merge/shown_head.py.
Tests: tests/merge/tree/, tests/laws/.
"""
