"""Open conflicts: list them, describe them, and plan resolutions. Start with open_conflicts.py.

    found       FileConflict      by the merge of one file, in memory
    stored      ConflictHunk      in a conflict file; the same bytes on every replica
    listed      OpenConflict      a hunk with its present path and pointer (open_conflicts.py)
    described   ConflictDetails   with our side, authors and a suggestion (describe.py)
    public      pyvcs.Conflict    with plain values (api/conflicts.py)

The first three types belong to `pyvcs.merge`. messages.py turns a conflict into a sentence, and its
`conflict_json` has the fields for `--json`. line_suggestion.py repeats a merge of JSON by lines.
counters.py finds the conflicts in which a suggestion could lose an increment, by the rules that
file_rules.py reads.

To resolve conflicts, `plan_resolutions` in resolutions.py applies `Resolutions` to `PlannedFiles`.
The commands in operations/resolve/ then write or commit these files. local_markers.py puts markers
into working files, and removed_markers.py finds those that you have edited away. stop.py and
unfinished_merge.py tell a sync which conflicts wait for you. For hints, returned_files.py finds
ignored files that came back, and left_behind.py new files in a folder that has moved.

Why doesn't a conflict file say which side is ours? Every replica must compute the same merge
commit, and "ours" differs between them. The file on the disk can't tell either, because after the
merge it may show the other side. So note_sides.py notes our side when a conflict arrives, and
our_side.py looks it up. worktree/conflict_notes.py stores these notes, which are never synced.
"""
