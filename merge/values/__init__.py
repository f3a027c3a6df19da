"""Compare two versions of a document or table, select some changes, and take them back.

    selector.py   which values a pointer with `*` means
    change.py     what a change is, and what each format provides
    documents.py  JSON, YAML, TOML and INI; list items match as in merges
    tables.py     CSV and TSV; rows match as in blame
    compare.py    the way in, and `take`, which is all that restore, revert, add and resolve need

Changes only apply to the two versions that they came from. Bringing them to a third one is a merge.
The merge engine never imports this package, so its guesses can't change a stored merge.
"""
