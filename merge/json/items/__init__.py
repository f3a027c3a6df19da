"""Recognize the items of a JSON list in its other versions. Start with name_items.py.

Items with equal names in base, ours and theirs are the same item (ItemNames). The merge of lists
needs these names, and so does an address, which finds an item again after later edits.

    plain_lists.py          names plain values, with diff3
    string_lists.py         names distinct strings, by their values
    name_items.py           names records, from the Matches of base with each side
    match_items.py          finds Matches: by identity, equality, similarity and position
    similar_items.py        measures that similarity
    unique_strings.py       finds the strings that tell a record from the others
    replaced_records.py     notices records that a side may have replaced by a similar one
    renumbered_records.py   notices ids that a tool has assigned anew
    free_order.py           settles the order of items that both sides inserted at one position
    lookalikes.py           notices if such items may be two forms of one thing

Tests: tests/merge/json/lists/, tests/laws/.
"""
