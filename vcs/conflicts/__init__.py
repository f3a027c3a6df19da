"""Open conflicts: list them, describe them, and plan resolutions. Start with open_conflicts.py.

    found       FileConflict      by the merge of one file, in memory
    stored      ConflictHunk      in a conflict file; the same bytes on every replica
    listed      OpenConflict      a hunk with its present path and pointer (open_conflicts.py)
    described   ConflictDetails   with our side, authors and a suggestion (describe.py)
    public      pyvcs.Conflict    with plain values (api/conflicts.py)

The first three types belong to `pyvcs.merge`. messages.py turns a conflict into a sentence, and its
`conflict_json` has the fields for `--json`. line_suggestion.py repeats a merge of JSON by lines.
file_rules.py reads the rules that a suggestion needs.

The other parts follow the life of a conflict, which docs/guides/conflicts.md shows in a diagram:

    stopped   stop.py               if you ask for that, `sync` stops before it reaches your files
    open      ours/                 it arrives in a conflict file, and pyvcs notes your side
    marked    local_markers.py      if you run `merge`, your file gets markers to edit away
    decided   plan_resolutions.py   `resolve` takes its hunk out of the conflict file
    resolved                        `commit` records that, and the commit syncs like any other

Markers are an uncommitted edit, so no other replica sees them. removed_markers.py finds those that
you have edited away.

plan_resolutions.py applies `Resolutions` to `PlannedFiles` (planned_files.py), which
operations/resolve/ then writes or commits. choose_sides.py finds the sides of one writer.

stop.py also says which syncs send an open conflict, and which conflicts are new. A command by hand
keeps those in a draft (operations/common/merge_in_progress.py), so they never sync.

check_merge.py warns of merges that have no conflict, but look wrong. check_resolutions.py refuses a
resolution that breaks a document. returned_files.py finds the conflicts that mean that an ignored
file came back.
"""
