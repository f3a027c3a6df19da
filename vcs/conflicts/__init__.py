"""List, describe and resolve conflicts. Start with open_conflicts.py.

A conflict is represented by a different type at each stage. The first three are in `pyvcs.merge`:

    FileConflict      found by the merge of one file, in memory
    ConflictHunk      stored in a conflict file, with the same bytes on every replica
    OpenConflict      a stored conflict with its current path and pointer (open_conflicts.py)
    ConflictDetails   adds our side, the authors and a suggested resolution (describe.py)
    pyvcs.Conflict    the public type, with plain Python values (api/conflicts.py)

messages.py formats a conflict as a sentence, or for `--json`. line_suggestion.py suggests
resolutions for a whole file, using the merge rules from file_rules.py.

The other parts follow the life of a conflict, which docs/guides/conflicts.md shows in a diagram:

    stopped   stop.py               depending on sync.conflicts, the conflict blocks a sync
    open      ours/                 it reaches your files, and pyvcs records which side is yours
    marked    local_markers.py      if you run `merge`, your file gets markers to edit away
    decided   plan_resolutions.py   `resolve` removes it from the conflict file
    resolved                        `commit` records that, and the commit syncs like any other

Markers are an uncommitted edit, so no other replica sees them. removed_markers.py finds those that
you have edited away.

plan_resolutions.py applies `Resolutions` to `PlannedFiles` (planned_files.py), which
operations/resolve/ then writes or commits. choose_sides.py finds the sides of one writer.

stop.py also determines which conflicts a commit introduces. A command such as `pyvcs merge` keeps
them in a *draft*, a commit that is on no branch (operations/common/merge_in_progress.py), so they
never sync.

check_merge.py warns about merges that have no conflict, but look wrong. check_resolutions.py
rejects a resolution that leaves a data file invalid. returned_files.py detects ignored files that a
merge has made tracked again.
"""
