"""Three-way merge of CSV and TSV files. Start with merge_table.py, which runs these steps.

    1. Read   take_apart.py    sets aside the lines above the header, and evens out separators;
                               dialect.py finds rows and cells, and keyed_table.py keys and columns
    2. Match  by_key.py        gives a row one name in all versions; without_key.py needs no key
    3. Merge  matched_rows.py  takes each row from the side that changed it; so do columns.py with
                               each column, and cells.py with each cell
    4. Order  row_order.py     orders the names; disputes.py asks if that undoes a move
    5. Check  balance.py       objects to a wrong running total; without a key, also row_checks.py
    6. Write  merge_table.py   returns chunks of lines. A conflict is one row, or the whole layout

Without a key, rows match by their values in the columns that all versions have: by_content.py finds
the equal ones, and edited_rows.py the edited ones. Before cells merge, same_row.py makes sure that
no side has replaced the row. guess_key.py and cell_text.py only name rows for people.
With a key, scaled_columns.py finds the new rows that may have an old unit, and table_pair.py those
whose key has changed. It also pairs rows for `diff` and `blame`, with the help of respelling.py.
If the result would mix two encodings, encodings.py converts the versions for a second try.

If step 1 or 5 objects, a table with a key merges without it, and needs a review. One without a key
merges by lines, and moved_rows.py makes sure that choosing a side neither drops nor doubles a row.
row_cards.py helps to refuse different sides in the two conflicts of such a row, and
corrected_keys.py any answer that would lose or double a row with a new key.

While conflicts are open, merge/conflicts/row_hunks.py finds their rows, and
merge/tree/unresolved/rows.py runs the same steps, but merges those rows with all their sides.
Tests: tests/merge/table/, tests/laws/.
"""
