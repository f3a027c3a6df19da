"""Three-way merge of trees, path by path, with rename detection. Start with merge_trees.py.

Three `TreeSide`s (side.py) become a `MergedTree`, in these steps:

    renames/           a `RenamePlan` brings the versions of each file to one path
    open/              a file that has conflict files merges together with them, as an `OpenFile`
    merge_entries.py   an `EntryMerge` merges one file, and passes its contents to merge/driver.py
    assign_names.py    if two entries of a folder want one name, one of them steps aside
    new_conflicts.py   `NewConflicts` collects the hunks of all steps, and writes their files last

Each side of a hunk names its writer. latest_sides.py finds the writer of a value, and
side_writers.py that of lines or a path. Both read older versions through file_history.py.
value_history.py reads single values of these versions.

Why not stop at a conflict, or write markers into the file? A merge runs during a sync, when there
may be no person to ask, and programs go on reading the file. So the file shows one side, and a
conflict file beside it keeps the others.

Why not simply show our side? Ann's "ours" is Bob's "theirs", and both must compute the same tree.
So contents, oids or paths break every tie; see merge/shown_head.py.
"""
