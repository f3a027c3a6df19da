"""Merge one file, in its format. Start with merge_file.py.

    merge_file.py         chooses the format, and calls merge/text, merge/table or merge_document.py
    merge_document.py     merges a document by value, with merge/documents and merge/json
    cards_in_lines.py     keeps each card once if a document has to merge by lines
    keys_in_blocks.py     finds the conflicts of a table that share a row with a corrected key
    merged_file.py        the result, a `MergedFile`
    explain_conflict.py   says what is at stake in a conflict of values
    obstacles.py          says why a file can't be merged as finely as usual
    stale_save.py         tells whether a file was saved from an old copy

Tests: tests/merge/file/, tests/merge/.
"""
