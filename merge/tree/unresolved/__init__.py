"""Merge files that still have unresolved (*open*) conflicts from earlier merges.

Conflicts are committed and synced, so base, ours and theirs can each contain some. A file can't be
merged separately from its conflict files: if one merge put Bob's value in the file and Ann's in the
conflict file, the next would mistake that for an edit from her value to his. Instead, the competing
contents of each conflict are merged as a set, by `merge_siblings` (merge/conflicts/siblings.py). A
content stays if both heads have it, or if one head has added it since the base.

That alone could lose content, so a side of a conflict is also kept in two cases:

1. It is *contested*: both heads' histories resolved a conflict that included it, or a part of it.
2. Dropping it would lose a line or a scalar that both heads have, or that one head has added.

The code uses these terms:

    hunk            one conflict, as an entry of a conflict file (`ConflictHunk`)
    shown, hidden   the side that a merge put in the file, and the other sides
    copy            a conflict file that is simply another version of the whole file
    document        a data file that merges by value: JSON, YAML, TOML or INI
    address         a reference to a value that survives later edits (merge/json/address.py)
    leaf            a scalar, or one line of a string, with the object keys that lead to it

merge/tree/merge_trees.py first gets the contested `Sides` from resolutions.py. Then it passes them
and three `OpenFile`s to `merge_open_file`, which returns tree entries.

    open_file.py     one version of a file, with its conflict files
    merge_open_file.py
                     start here: merges three versions, as whole files or with the modules below
    values.py        merges the conflicts between values in a document
    document.py      reads and writes the conflicting values
    lines.py         merges the conflicts between lines in a text file
    rows.py          does so for a table, row by row, or cell by cell if it has a key
    undisputed_cells.py  gives all sides of a row without a key the edits of its other cells
    layouts.py       keeps the conflicts about a table's columns or order apart from its rows
    new_layouts.py   separates them in the first place
    regions.py       finds the lines that each conflict covers in all three versions
    fallbacks.py     handles the other conflicts, such as list order or those in a deleted file
    resolutions.py   searches the history for conflicts that both heads have resolved
    choices.py       recognizes the sides of those conflicts after later merges have changed them
    cell_choices.py  does so for the cells of a table with a key

Most examples in the comments are in tests/merge/tree/test_open_files.py, or in
test_opposed_choices.py beside it.
Tests: tests/merge/tree/, tests/laws/.
"""
