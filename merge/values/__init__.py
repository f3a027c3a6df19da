"""Compare two versions of a document or table, select some changes, and take them back.

    selector.py       which values a pointer with `*` means
    change.py         what a change is, and what each format provides
    compare.py        the way in: what pointers select in a file, and the file without that
    documents.py      JSON, YAML, TOML and INI
    quotes.py         keeps `"no"` from becoming `no` when a document is written
    tables.py         CSV and TSV
    spelling.py       undoes what a spreadsheet did to a table
    match_records.py  which record was which, if some of their fields are damaged
    records_in_lists.py  prepares the items of a list for that
    violations.py     which values break a rule such as `unique`; checked_data.py reads them

Changes only apply to the two versions that they came from. Bringing them to a third one is a merge.
The merge engine never imports this package, so its guesses can't change a stored merge.
Tests: tests/merge/values/, tests/cli/commands/test_pointers.py.
"""
